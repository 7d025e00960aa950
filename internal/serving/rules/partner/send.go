package partner

import (
	"context"
	"errors"
	"net/netip"
	"runtime"
	"slices"
	"sync"
	"time"

	"mirnode/internal/base/contain"
	"mirnode/internal/base/refusal"
	"mirnode/internal/format/eventtraits"
	"mirnode/internal/serving/rules/intake"
	"mirnode/internal/serving/services/events"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/trust/keyhistory"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// Sender sends the events of one request.
type Sender struct {
	events  *Events
	issuer  string
	from    intake.Sender
	signer  *events.Signer
	secrets events.Secrets // the first is that of the signer's domain
	key     int            // the place in the signer's Keys of the key that signs
}

// Sender checks that an issuer can send events now, and chooses the key that signs them. It is a
// call of its own so that a request can be refused before its events are read.
func (e *Events) Sender(ctx context.Context, client netip.Addr, issuer string, plan intake.Plan) (*Sender, error) {
	// The refusal is temporary, so that a server's outbox keeps its events until it knows the new home.
	if err := e.refuseMoved(ctx, issuer, refusal.Waiting, "nothing was signed"); err != nil {
		return nil, err
	}
	domain, err := e.DomainFor(ctx, issuer, hosted.ActionSendEvents)
	if err != nil {
		return nil, err
	}
	if err := e.Private.Ready(ctx); err != nil {
		return nil, err
	}
	signer, key, err := e.Service.Choose(ctx, issuer, domain, e.lookUpFor(client))
	if err != nil {
		return nil, e.explainChoice(err, issuer, domain)
	}
	if e.KeyStatus.Revoked(domain, signer.Keys[key].Fingerprint) {
		return nil, refusal.New(refusal.Forbidden, replaceRevoked(issuer),
			"the key that signs the events of %s has been revoked", domain)
	}
	from := intake.Sender{
		Client: client, Plan: plan, EventsOf: issuer, Private: e.Service.Visibility(issuer, domain) == events.Private,
	}
	if from.Private && e.Private == nil {
		return nil, errNoPrivateEvents
	}
	secrets, err := e.Service.Secrets(ctx, issuer, domain)
	return &Sender{events: e, issuer: issuer, from: from, signer: signer, secrets: secrets, key: key}, err
}

// KeepsPrivate reports whether the events will be private. Only such events can belong to a run.
func (s *Sender) KeepsPrivate() bool { return s.from.Private }

// Domain returns the verified domain for which the events are signed.
func (s *Sender) Domain() string { return s.signer.Domain }

// maxLiveRows is the most rows that a request can have without being part of an import.
const maxLiveRows = 100

// Imports reports whether a request is part of an import: see [intake.Sender].
func (s *Sender) Imports(r Request) bool { return s.from.Private && len(r.Rows) > maxLiveRows }

// Row is one event of a request, or the reason why it could not be read.
type Row struct {
	Event events.Event
	Err   error
	// MayBeMinute means that the sender's times lack seconds, so that a whole minute stands for its minute.
	MayBeMinute bool
}

// Request is what a partner sends at once.
type Request struct {
	Rows []Row
	// List is false for a single event, which is then the only row.
	List bool
	// Run is the run that new private events belong to, or nil.
	Run *store.RunRequest
	// Receipts asks for the receipts of known events. New events always have theirs.
	Receipts bool
	// Charge counts the rows of a list that have to be signed, or returns why none may be. It is not
	// called for an import.
	Charge func(fresh int) error
}

// Send makes a claim of each event that is neither known nor erased, and has it accepted like a submitted
// claim. It returns an item for each row, in the same order. After an error, nothing has been stored.
//
// If the storage budgets or the plan's quota have room for none of an import's new rows, that refusal is the
// error. Every client then stops, instead of sending the rest of a long list in vain.
func (s *Sender) Send(ctx context.Context, r Request) ([]intake.Item, error) {
	items := make([]intake.Item, len(r.Rows))
	rows, users := s.read(r.Rows, items)
	release, err := s.events.users.hold(ctx, lockOfRows(rows, users))
	if err != nil {
		return nil, err
	}
	defer release()
	fresh, err := s.recognise(ctx, rows)
	if err == nil && r.List && !s.Imports(r) {
		err = r.Charge(len(fresh))
	}
	if err == nil {
		err = s.events.describeKnown(ctx, items, r.Receipts)
	}
	if err != nil {
		return nil, err
	}
	s.signAll(fresh)
	s.accept(ctx, r, items)
	if err := intake.OutOfRoom(items); err != nil && s.Imports(r) {
		return nil, err
	}
	s.explain(ctx, items)
	return items, nil
}

// signAll makes the claims of some rows, on all processors if there are many.
func (s *Sender) signAll(rows []*row) {
	const leastShare = 64
	if len(rows) <= leastShare {
		s.sign(rows)
		return
	}
	var workers sync.WaitGroup
	for share := range slices.Chunk(rows, max(leastShare, len(rows)/runtime.GOMAXPROCS(0)+1)) {
		workers.Go(func() { s.sign(share) })
	}
	workers.Wait()
}

// sign makes the claims of some rows. A bug fails only the row that has set it off.
func (s *Sender) sign(rows []*row) {
	for _, row := range rows {
		row.item.Claim, row.item.Err = contain.Value(nil, func() (*protocol.Claim, error) {
			traits := eventtraits.Traits{Digest: row.digest(), IsMinute: row.unit == time.Minute}
			return s.signer.Sign(row.user.subjects[0].Hash, row.claimType, row.at, traits, s.key)
		})
	}
}

// read returns the rows that are valid events, with their users. The other rows get their answer.
func (s *Sender) read(sent []Row, items []intake.Item) (rows []*row, users []*user) {
	byID := make(map[string]*user)
	digester := s.secrets.EventDigester()
	times := make([]time.Time, 0, len(sent))
	for i, r := range sent {
		next := &row{item: &items[i]}
		if next.item.Err = r.Err; r.Err == nil {
			next.claimType, next.at, next.item.Err = s.signer.Check(r.Event)
		}
		if next.item.Err != nil {
			continue
		}
		if next.user = byID[r.Event.User]; next.user == nil {
			next.user = &user{}
			next.user.subjects, _ = s.secrets.Subjects(r.Event.User) // the ID has been checked
			byID[r.Event.User], users = next.user, append(users, next.user)
		}
		next.stamp, next.kind = stampOf(next.at, r.MayBeMinute), kindOf(next.claimType)
		next.digests = digester.Digests(r.Event.User, next.kind, r.Event.ID)
		rows, times = append(rows, next), append(times, next.at)
	}
	if eventtraits.ShowMinutes(times) {
		for _, r := range rows {
			r.stamp = stampOf(r.at, true)
		}
	}
	return rows, users
}

// accept hands the items to the intake, which leaves those alone that have an answer.
func (s *Sender) accept(ctx context.Context, r Request, items []intake.Item) {
	// A write goes on when its client leaves, and the users must stay locked until it has ended.
	deadline, bounded := ctx.Deadline()
	ctx = context.WithoutCancel(ctx)
	if bounded {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, deadline)
		defer cancel()
	}
	from := s.from
	from.Run = r.Run
	from.Imports = s.Imports(r)
	switch {
	case r.List:
		s.events.Intake.AcceptBatch(ctx, from, items)
	case items[0].Claim != nil:
		item, _ := s.events.Intake.Accept(ctx, from, items[0].Claim) // the item has the error
		items[0] = *item
	case from.Plan != nil:
		_, _ = from.Plan.Charge(0) // the sender still learns what is left
	}
}

// describeKnown adds to the known events what has become of their keys, and their receipts if those are
// wanted. A receipt may be from any log.
func (e *Events) describeKnown(ctx context.Context, items []intake.Item, receipts bool) error {
	var known []*intake.Item
	for i := range items {
		if items[i].Duplicate {
			known = append(known, &items[i])
		}
	}
	if len(known) == 0 {
		return nil
	}
	if receipts {
		e.prove(ctx, known)
	}
	return e.Intake.KeyHistory.Read(ctx, func(keys *keyhistory.Reader) error {
		for _, item := range known {
			item.Key = keys.Claim(&item.Record).Key
		}
		return nil
	})
}

// prove adds the receipts to known events. The private ones are proved together, since they may share entries.
func (e *Events) prove(ctx context.Context, known []*intake.Item) {
	var private []*intake.Item
	var claims []store.HeldClaim
	for _, item := range known {
		if item.Salt == nil {
			item.Receipt, item.Err = e.publicReceipt(ctx, item)
			continue
		}
		private = append(private, item)
		claims = append(claims, store.HeldClaim{Record: item.Record, Salt: item.Salt})
	}
	for i, proof := range e.Claims.ProvePrivate(ctx, claims...) {
		private[i].Receipt, private[i].List, private[i].Err = proof.Receipt, proof.List, proof.Err
	}
}

// publicReceipt returns nil for a claim that no log under a checkpoint has.
func (e *Events) publicReceipt(ctx context.Context, item *intake.Item) (*translog.Receipt, error) {
	receipt, err := e.Claims.LogReceipt(ctx, item.Record.RecordHash)
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil
	}
	return &receipt, err
}
