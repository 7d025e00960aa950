package partner

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/format/eventtraits"
	"mirnode/internal/serving/rules/intake"
	"mirnode/internal/serving/services/events"
	"mirnode/store"
	"mirnode/translog"
)

// An event is a user, a type and a time, and may have the shop's own ID. This file finds out whether the node
// has an event or has erased it, before anything is signed. So it does not matter which key signed the event,
// for which of the issuer's domains, into which log, or whether in private.

// Claims knows what is held about events: a *store.Store.
type Claims interface {
	Visit(ctx context.Context, q store.Query, visit func(*store.Record)) (cursor string, err error)
	FindPrivate(ctx context.Context, events []store.Event) ([]store.PrivateResult, error)
	ReadPasts(ctx context.Context, pasts []*store.Past) error
	ErasedEvents(ctx context.Context, events []store.Event) ([]*store.ErasedError, error)
	ProvePrivate(ctx context.Context, claims ...store.HeldClaim) []store.PrivateProof
	LogReceipt(ctx context.Context, recordHash [32]byte) (translog.Receipt, error)
}

// user is one user of a request.
type user struct {
	subjects   []events.Subject // at the present domain, and then at the earlier ones
	open       []*row           // the rows that findExact has not answered
	pasts      []*store.Past    // one for each subject
	candidates []*candidate     // the events that the open rows may repeat
}

// row is a valid event of a request.
type row struct {
	stamp
	item      *intake.Item
	user      *user
	claimType string   // at the present domain
	kind      string   // see kindOf
	digests   []string // of the shop's ID, one for each of the user's subjects; nil without an ID
	follows   *row     // an earlier row of the request for the same event, or nil
}

// recognise answers the rows whose events are known or erased, and returns the others in their order. The
// caller holds the users' locks. The errors are those of the store.
func (s *Sender) recognise(ctx context.Context, rows []*row) (fresh []*row, _ error) {
	open, users, err := s.findExact(ctx, rows)
	if err != nil {
		return nil, err
	}
	if err := s.readPasts(ctx, users); err != nil {
		return nil, err
	}
	if err := s.findMarks(ctx, open); err != nil {
		return nil, err
	}
	for _, u := range users {
		match(u.open, u.candidates)
	}
	if err := s.findErased(ctx, users); err != nil {
		return nil, err
	}
	for _, r := range unanswered(open) {
		if r.follows != nil {
			r.follow()
		} else {
			fresh = append(fresh, r)
		}
	}
	return fresh, nil
}

// findExact answers the rows that have the ID of a private event, or that repeat one of the present domain
// exactly. That is all that most rows of a nightly export need. It returns the other rows and their users.
func (s *Sender) findExact(ctx context.Context, rows []*row) (open []*row, users []*user, _ error) {
	sought, seekers := make([]store.Event, 0, len(rows)), make([]*row, 0, len(rows))
	for _, r := range rows {
		for i := range max(1, len(r.digests)) {
			sought, seekers = append(sought, r.eventAt(i)), append(seekers, r)
		}
	}
	results, err := s.events.Claims.FindPrivate(ctx, sought)
	if err != nil {
		return nil, nil, err
	}
	for i, r := range seekers {
		switch result := &results[i]; {
		case result.Duplicate:
			c := newCandidate(r.kind, stamp{at: result.ClaimedAt}, sought[i].Digest)
			c.claim, c.taken = &result.HeldClaim, true
			r.user.candidates = append(r.user.candidates, c)
			r.answer(c)
		case !isErasure(result.Err) && !r.isAnswered():
			r.item.Err = result.Err
		}
	}
	open = unanswered(rows)
	for _, r := range open {
		if r.user.open == nil {
			users = append(users, r.user)
		}
		r.user.open = append(r.user.open, r)
	}
	return open, users, nil
}

// readPasts reads the past of each user once, and makes candidates of its stored and erased events.
func (s *Sender) readPasts(ctx context.Context, users []*user) error {
	var pasts []*store.Past
	for _, u := range users {
		pasts = append(pasts, u.preparePasts()...)
	}
	if err := s.events.Claims.ReadPasts(ctx, pasts); err != nil {
		return err
	}
	for _, u := range users {
		for _, past := range u.pasts {
			for i := range past.Claims {
				u.candidates = append(u.candidates, s.storedCandidate(&past.Claims[i]))
			}
		}
		for _, past := range u.pasts {
			for _, erased := range past.Erased {
				isMinute := erased.Traits.IsMinute || s.signer.PredatesTraits(erased.Logged)
				c := newCandidate(erased.Type, stampOf(erased.At, isMinute), erased.Traits.Digest)
				c.erased = erased.Erasure
				u.candidates = append(u.candidates, c)
			}
		}
	}
	return nil
}

// preparePasts asks for the claims that an open row may repeat, by its time or by its ID.
func (u *user) preparePasts() []*store.Past {
	stamps := make([]stamp, len(u.open))
	var digests []string
	for i, r := range u.open {
		stamps[i], digests = r.stamp, append(digests, r.digests...)
	}
	slices.SortFunc(stamps, func(a, b stamp) int { return a.at.Compare(b.at) })
	var times timeline[stamp]
	for _, s := range stamps {
		times.add(s)
	}
	wanted := func(at time.Time) bool { return times.has(stampOf(at, true), near) }
	after, before := stamps[0].at.Add(-time.Minute), stamps[len(stamps)-1].at.Add(time.Minute)
	for _, s := range u.subjects {
		u.pasts = append(u.pasts, &store.Past{
			Domain: s.Domain, Subject: s.Hash, After: after, Before: before, Wanted: wanted, Digests: digests,
		})
	}
	return u.pasts
}

func (s *Sender) storedCandidate(claim *store.PastClaim) *candidate {
	traits, hasOnlyTraits := eventtraits.Parse(claim.Metadata)
	logged := claim.IngestedAt
	if len(claim.Positions) > 0 { // a peer may have returned the claim after a restore
		logged = claim.Positions[0].IngestedAt
	}
	isMinute := traits.IsMinute || s.signer.PredatesTraits(logged)
	c := newCandidate(claim.Type, stampOf(claim.ClaimedAt, isMinute), traits.Digest)
	if !hasOnlyTraits {
		c.metadata = string(claim.Metadata)
	}
	c.claim = &claim.HeldClaim
	return c
}

// findMarks adds candidates for the erased events of which only a mark is left. A mark can only be tested
// against a row's exact time or its ID. They come last, so a stored event or an erased time decides first.
func (s *Sender) findMarks(ctx context.Context, rows []*row) error {
	sought := make([]store.Event, 0, len(rows))
	for _, r := range rows {
		for i := range r.user.subjects {
			sought = append(sought, r.eventAt(i))
		}
	}
	public, err := s.events.Claims.ErasedEvents(ctx, sought)
	if err != nil {
		return err
	}
	next := 0
	for _, r := range rows {
		for _, past := range r.user.pasts {
			event := sought[next]
			if event.Digest != "" {
				r.addMark(past.Erasure(event), event.Digest)
				event.Digest = ""
			}
			r.addMark(past.Erasure(event), "")
			r.addMark(public[next], "")
			next++
		}
	}
	return nil
}

func (r *row) addMark(erased *store.ErasedError, digest string) {
	if erased != nil {
		c := newCandidate(r.kind, stampOf(r.at, false), digest)
		c.erased = erased
		r.user.candidates = append(r.user.candidates, c)
	}
}

// refuse answers a row with an erasure, unless that is nil, or the row has an answer or follows another.
func (r *row) refuse(erased *store.ErasedError) {
	if erased != nil && !r.isAnswered() && r.follows == nil {
		r.item.Err = erased
	}
}

// answer gives a row the answer of the event that it repeats, unless it has one.
func (r *row) answer(c *candidate) {
	switch {
	case r.isAnswered():
	case c.erased != nil:
		r.item.Err = c.erased
	default:
		if r.item.Err = r.conflictWith(c.at); r.item.Err == nil {
			r.item.Record, r.item.Salt, r.item.Duplicate = c.claim.Record, c.claim.Salt, true
		}
	}
}

// follow gives a row the answer that the earlier row for its event has, or is going to get.
func (r *row) follow() {
	first, stored := r.follows.item, r.follows.at
	if first.Duplicate {
		stored = first.Record.ClaimedAt
	}
	if first.Err == nil {
		r.item.Err = r.conflictWith(stored)
	}
	if r.item.Err == nil {
		r.item.Repeats = first
	}
}

// conflictWith returns an error if the row's time is too far from that of its event. That happens only if the
// two have the same ID. To keep the first silently would drop a second partial refund.
func (r *row) conflictWith(stored time.Time) error {
	if r.at.Sub(stored).Abs() < time.Minute {
		return nil
	}
	return refusal.New(refusal.Conflict,
		"if this is the same event, it already counts, so check the time zone. If the stored time is wrong, undo its "+
			"list. If this is another event, such as a second refund, give it an ID of its own",
		"an event with this user, type and eventExternalId is already known, and its time is %s",
		stored.Format(time.RFC3339Nano))
}

// eventAt returns the row's event as it would have been signed for the user's subject at that index.
func (r *row) eventAt(i int) store.Event {
	subject := r.user.subjects[i]
	event := store.Event{Domain: subject.Domain, Subject: subject.Hash, Type: r.claimType, At: r.at}
	if _, name, isOwn := strings.Cut(r.claimType, ":"); isOwn {
		event.Type = subject.Domain + ":" + name
	}
	if r.digests != nil {
		event.Digest = r.digests[i]
	}
	return event
}

// digest returns the digest of the row's ID at the present domain, or "".
func (r *row) digest() string {
	if r.digests == nil {
		return ""
	}
	return r.digests[0]
}

func (r *row) isAnswered() bool { return r.item.Duplicate || r.item.Err != nil }

func unanswered(rows []*row) []*row { return slices.DeleteFunc(rows, (*row).isAnswered) }

func isErasure(err error) bool {
	_, is := errors.AsType[*store.ErasedError](err)
	return is
}
