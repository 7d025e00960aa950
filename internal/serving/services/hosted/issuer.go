package hosted

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"mirnode/internal/base/refusal"
	"mirnode/internal/base/untrusted"
	"mirnode/protocol"
	"mirnode/store"
)

// hostedIssuer is an issuer whose home is this node.
type hostedIssuer struct {
	id string
	// lock is held while the issuer is changed, from reading its record until the new record and
	// the document are written.
	lock     chan struct{}
	document atomic.Pointer[document] // replaced under lock
	summary  atomic.Pointer[summary]  // of the latest record; replaced under lock

	// appending is locked while a record of the issuer is appended, and read-locked by callers for
	// whom the record must not change.
	appending sync.RWMutex

	logged atomic.Bool // the current log has the issuer's record

	tokenMissed atomic.Bool  // the last periodic check found no token, so the next one decides
	looked      atomic.Int64 // Unix seconds of the last look for an awaited token; not kept over a restart
	// searched is the sequence of the record that recoverGap has last dealt with; not kept over a restart.
	searched atomic.Uint64
	loaded   uint64 // the sequence of the record that the store had at the start

	counted atomic.Int64 // Unix seconds of Run's last count of its assertions; not kept over a restart

	mu         sync.Mutex
	challenges []challenge // oldest first

	checks    *rate.Limiter // of live DNS checks that the issuer asks for
	verifying *rate.Limiter // of verified domains, since each adds a record to the log
}

// summary is what the periodic checks need of a record. The record itself is read from the store
// when it is needed.
type summary struct {
	sequence   uint64
	name       string
	status     protocol.IssuerStatus
	verifiedBy string
	verifiedAt time.Time
	domain     string // in lower case; "" unless it is verified
}

// Limits of what an issuer may ask for. The operator has none.
const (
	checksPerMinute, checksBurst   = 12, 6
	verifiedPerDay, verifiedsBurst = 10, 10
)

func newHostedIssuer(id string, d *document) *hostedIssuer {
	issuer := &hostedIssuer{
		id: id, lock: make(chan struct{}, 1),
		checks:    rate.NewLimiter(checksPerMinute/60.0, checksBurst),
		verifying: rate.NewLimiter(verifiedPerDay/(24*60*60.0), verifiedsBurst),
	}
	issuer.document.Store(d)
	return issuer
}

func (issuer *hostedIssuer) setSummary(r *protocol.Issuer) {
	issuer.summary.Store(&summary{ // the record's own texts would keep its whole document in memory
		sequence: r.Sequence, name: strings.Clone(r.Name), status: protocol.IssuerStatus(strings.Clone(string(r.Status))),
		verifiedBy: strings.Clone(r.VerifiedBy), verifiedAt: r.VerifiedAt, domain: strings.Clone(strings.ToLower(r.Domain)),
	})
}

// acquire waits for lock, and release releases it.
func (issuer *hostedIssuer) acquire(ctx context.Context) error {
	select {
	case issuer.lock <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (issuer *hostedIssuer) release() { <-issuer.lock }

// load reads all documents, and removes those of issuers without a record.
func (h *Issuers) load(ctx context.Context) error {
	all, err := h.options.Store.State(stateSpace)
	if err != nil {
		return err
	}
	for _, id := range slices.Sorted(maps.Keys(all)) { // so that insert only appends
		d, err := parseDocument(all[id])
		if err != nil {
			return fmt.Errorf("issuer %s: %w", id, err)
		}
		record, _, err := h.options.Store.Issuer(ctx, id)
		switch {
		case errors.Is(err, store.ErrNotFound):
			h.options.Logger.Info("removing the document of an issuer that was never created", "issuer", id)
			if err := h.options.Store.PutState(ctx, stateSpace, id, nil); err != nil {
				h.options.Logger.Warn("cannot remove an issuer's document", "issuer", id, "error", err)
			}
			continue
		case store.RecordDamaged(err):
			record = new(protocol.Issuer) // Learned brings the record when it is mended
		case err != nil:
			return fmt.Errorf("issuer %s: %w", id, err)
		}
		issuer := newHostedIssuer(id, d)
		issuer.loaded = record.Sequence
		issuer.setSummary(record)
		h.insert(issuer)
	}
	return nil
}

// insert adds the issuer and activates its API keys.
func (h *Issuers) insert(issuer *hostedIssuer) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.byID[issuer.id] = issuer
	h.partners.outdate()
	if at, there := slices.BinarySearch(h.order, issuer.id); !there {
		h.order = slices.Insert(h.order, at, issuer.id)
	}
	for i := range issuer.document.Load().APIKeys {
		h.activate(issuer, &issuer.document.Load().APIKeys[i])
	}
	h.indexEndedKeys(issuer, nil)
	h.join(issuer.document.Load().Organisation, issuer.id)
}

// issuer returns an issuer whose home is this node. Errors are a refusal (NotFound or Forbidden)
// and those of reading.
func (h *Issuers) issuer(ctx context.Context, id string) (*hostedIssuer, error) {
	h.mu.RLock()
	issuer := h.byID[id]
	h.mu.RUnlock()
	if issuer != nil {
		return issuer, nil
	}
	record, err := h.record(ctx, id)
	if err != nil {
		return nil, err
	}
	return h.adopt(record)
}

// lockIssuer is issuer with the lock held: the caller must release it after an answer without an
// error.
func (h *Issuers) lockIssuer(ctx context.Context, id string) (*hostedIssuer, error) {
	issuer, err := h.issuer(ctx, id)
	if err != nil {
		return nil, err
	}
	return issuer, issuer.acquire(ctx)
}

// adopt adds an issuer whose document was lost. Nothing is written before the first change.
func (h *Issuers) adopt(record *protocol.Issuer) (*hostedIssuer, error) {
	h.mu.RLock()
	full := len(h.byID) >= h.options.Policy.MaxIssuers
	h.mu.RUnlock()
	if full {
		return nil, h.full()
	}
	issuer := newHostedIssuer(record.ID, new(document))
	issuer.setSummary(record)
	h.mu.Lock()
	defer h.mu.Unlock()
	if earlier := h.byID[record.ID]; earlier != nil {
		return earlier, nil
	}
	h.byID[record.ID] = issuer
	h.partners.outdate()
	at, _ := slices.BinarySearch(h.order, record.ID)
	h.order = slices.Insert(h.order, at, record.ID)
	h.options.Logger.Info("an issuer's document was lost, so it has no plan and no API keys until the operator "+
		"creates new ones", "issuer", record.ID)
	return issuer, nil
}

func (h *Issuers) full() error {
	return refusal.New(refusal.Forbidden, "", "this node has the maximum of %d issuers", h.options.Policy.MaxIssuers)
}

// record returns the latest record of an issuer whose home is this node, usually from memory.
func (h *Issuers) record(ctx context.Context, id string) (*protocol.Issuer, error) {
	state, err := h.options.Directory.Issuer(ctx, id)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return nil, refusal.New(refusal.NotFound,
			"an issuer's ID is issuer_ and 32 hex digits; the operator of its home creates it",
			"there is no issuer %s", untrusted.Quote(id))
	case err != nil:
		return nil, fmt.Errorf("reading the issuer %s: %w", id, err)
	case state.Record.Home != h.options.Home:
		return nil, refusal.New(refusal.Forbidden, "ask "+state.Record.Home,
			"the home of the issuer %s is %s, not this node",
			id, state.Record.Home)
	}
	return state.Record, nil
}

// errUnchanged is returned by an edit that changes nothing.
var errUnchanged = errors.New("nothing to change")

// change makes the issuer's next record by an edit of the last one, and appends it. The caller
// holds the issuer's lock. now is not before the last record's time, so that the new record is
// valid even if the clock was set back. If the edit returns errUnchanged, nothing is written,
// unless the last record lacks a revocation that the journal has.
//
// An append that has begun is finished even if the caller cancels: while it is unknown whether a
// record was written, no other may be made.
func (h *Issuers) change(
	ctx context.Context, issuer *hostedIssuer, edit func(d *protocol.IssuerDraft, now time.Time) error,
) (*protocol.Issuer, error) {
	previous, _, err := h.options.Store.Issuer(ctx, issuer.id)
	if err != nil {
		return nil, fmt.Errorf("reading the issuer's record: %w", err)
	}
	draft := previous.Draft()
	if draft.Name, err = h.options.Withheld.NameToSign(ctx, previous); err != nil {
		return nil, fmt.Errorf("reading the issuer's name: %w", err)
	}
	// The times in the record, for example of a key's revocation, must not be before those of
	// records that are appended meanwhile: see LockRecord.
	issuer.appending.Lock()
	defer issuer.appending.Unlock()
	now := h.options.Now().UTC().Truncate(time.Millisecond)
	if now.Before(previous.Issued) {
		now = previous.Issued
	}
	reapplied := h.reapplyToDraft(issuer.id, &draft, now)
	before := recordAccess(issuer.id, &draft)
	switch err := edit(&draft, now); {
	case errors.Is(err, errUnchanged) && !reapplied:
		return previous, nil
	case err != nil && !errors.Is(err, errUnchanged):
		return nil, err
	}
	draft.Sequence, draft.Issued = previous.Sequence+1, now
	next, err := h.options.Sign(draft)
	if err != nil {
		return nil, asRefusal(err)
	}
	if err := next.Follows(previous); err != nil {
		// not a refusal: the caller cannot correct it
		return nil, fmt.Errorf("this node's own record would be rejected: %w", err)
	}
	// What the journal has takes effect sooner or later, so it must not get what the log will refuse.
	if err := h.options.Store.Ready(); err != nil {
		return nil, err
	}
	replaced := replacedVerification(issuer.id, before, &draft)
	after := recordAccess(issuer.id, &draft)
	maps.Copy(after, replaced)
	if err := h.options.Revocations.Change(ctx, before, after); err != nil {
		return nil, err
	}
	if _, err := h.options.Store.AppendStatement(context.WithoutCancel(ctx), next); err != nil {
		return nil, fmt.Errorf("appending the issuer's record: %w", err)
	}
	issuer.setSummary(next)
	h.partners.outdate()
	h.options.Directory.Learned(next)
	if err := h.options.Revocations.Change(ctx, replaced, nil); err != nil {
		h.warn("cannot record the end of an issuer's earlier verification, so a restore could bring it back", issuer, err)
	}
	return next, nil
}

// LockRecord keeps the issuer's record unchanged until release is called, which must be soon. A
// caller that appends what an issuer's key signed reads the record after LockRecord, and appends
// before release. So no revocation gets in between, and every replica verifies with the same record
// as this node. Several callers may hold it.
func (h *Issuers) LockRecord(ctx context.Context, id string) (release func(), err error) {
	issuer, err := h.issuer(ctx, id)
	if err != nil {
		return nil, err
	}
	if _, err := h.reapplyToRecord(ctx, issuer); err != nil {
		return nil, err
	}
	issuer.appending.RLock()
	return issuer.appending.RUnlock, nil
}

// rewrite replaces the issuer's document by an edited copy, which takes effect once it is on disk.
// The caller holds the issuer's lock.
func (h *Issuers) rewrite(ctx context.Context, issuer *hostedIssuer, edit func(d *document)) error {
	before := issuer.document.Load()
	d := before.clone()
	edit(d)
	d.noteEndedKeys(before)
	h.updateLastUses(d)
	value, err := d.encode()
	if err == nil {
		err = h.options.Revocations.Change(ctx, before.access(issuer.id), d.access(issuer.id))
	}
	if err == nil {
		err = h.options.Store.PutState(context.WithoutCancel(ctx), stateSpace, issuer.id, value)
	}
	if err != nil {
		return fmt.Errorf("saving the issuer's document: %w", err)
	}
	issuer.document.Store(d)
	if !slices.Equal(before.EndedKeys, d.EndedKeys) {
		h.mu.Lock()
		h.indexEndedKeys(issuer, before.EndedKeys)
		h.mu.Unlock()
	}
	return nil
}
