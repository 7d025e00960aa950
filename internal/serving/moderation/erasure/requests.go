package erasure

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/internal/serving/trust/declaration"
	"mirnode/internal/serving/trust/keyfacts"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
)

// MaxDelay bounds [Options.Delay].
const MaxDelay = 30 * 24 * time.Hour

// Any domain can sign requests that erase nothing, so their number is bounded: for each registrable
// domain, and in all. A request that erases a claim which the node holds is always accepted.
const (
	maxIdlePerOwner = 2_000
	maxIdle         = 20_000
)

// stateSpace holds the progress of each request, under its ID.
const stateSpace = "erasure-requests"

// Options are the settings of [Requests]. Only Delay may be left out.
type Options struct {
	Store        *store.Store
	Declarations *declaration.Service
	Keys         keyfacts.Parts
	// Delay is how long a request waits, from its arrival at this node. A log could backdate any
	// other time.
	Delay time.Duration
	// Owner returns the registrable domain of a name.
	Owner func(domain string) string
	// ReadKeys reads a domain's keys again, so that the verifier finds the present ones. If it cannot, the
	// verifier keeps those that it has.
	ReadKeys func(ctx context.Context, domain string)
	Logger   *slog.Logger
	Now      func() time.Time
}

// Requests knows the erasure requests that the node holds, and says from memory which claims they
// cover. It is safe for concurrent use. A nil Requests knows none.
type Requests struct {
	o    Options
	wake view.Signal // tells the Worker that there is a new request

	undated    *view.Pending[*request] // the requests that a further log has named
	wakeDating view.Signal             // of undated

	searches searches

	catchingUp atomic.Bool // as the Worker found at the start of its latest round

	mu      sync.RWMutex
	byHash  map[[32]byte]*request
	domains map[string]names
	idle    map[string]int // the requests that have erased nothing, by owner; "" has the sum
	listed  int            // the claims that they list
}

// names has a domain's requests, under each claim that they list and under their subject's tag.
type names map[[32]byte][]*request

// request is an erasure request that the node holds. A node keeps every one in memory, so it keeps
// nothing that refers to the parsed record.
type request struct {
	scope
	hash    [32]byte
	key     string // the fingerprint of its key
	arrived time.Time
	applied chan struct{} // closed once it has been applied
	text    []byte        // only for the alert, after which the Worker drops it
	missed  atomic.Bool   // a claim that it covers was stored after its latest pass began

	// These are guarded by the lock of the Requests.
	progress  progress
	positions []store.LogPosition // the entries that name it, once they have been read
	late      bool                // it was logged after its key had been removed or had expired
	subject   string              // known only in memory, and only until the request is settled
}

// scope has the fields of a [protocol.ErasureRequest] that say what it erases.
type scope struct {
	Domain string
	Claims [][32]byte
	Tag    [32]byte
	Issued time.Time
}

// unsigned returns a request with only these fields, for the methods that need no others.
func (s *scope) unsigned() *protocol.ErasureRequest {
	return &protocol.ErasureRequest{Domain: s.Domain, Claims: s.Claims, Tag: s.Tag, Issued: s.Issued}
}

func (r *request) id() string { return "erasure_" + hex.EncodeToString(r.hash[:]) }

// progress is what the node has done about a request. Its JSON is a stored format.
type progress struct {
	Alerted   bool      `json:"alerted,omitempty"`
	AppliedAt time.Time `json:"appliedAt,omitzero"`
	Settled   bool      `json:"settled,omitempty"` // it was applied again after settleAfter
	Keys      int       `json:"keys,omitempty"`    // how many earlier keys its key continued then
	Erased    int       `json:"erased,omitempty"`
	Kept      int       `json:"kept,omitempty"`
	// Erasing has the hashes of the IDs of the claims that were about to be erased, one after the other.
	// Erased does not count them yet.
	Erasing []byte `json:"erasing,omitempty"`
}

// Open reads the requests that the store holds, and registers the rule for new ones.
func Open(ctx context.Context, o Options) (*Requests, error) {
	q := &Requests{
		o: o, byHash: make(map[[32]byte]*request), domains: make(map[string]names),
		idle: make(map[string]int),
	}
	q.undated = view.NewPending[*request](&q.wakeDating)
	saved, err := o.Store.State(stateSpace)
	if err != nil {
		return nil, err
	}
	o.Declarations.Register(protocol.KindErasureRequest, declaration.Rule{
		Public: true, Check: q.check, Learned: func(d protocol.Declaration) { q.undated.Add(q.add(d, o.Now())) },
	})
	err = o.Store.EachDeclaration(ctx, protocol.KindErasureRequest, func(d store.LoggedDeclaration) error {
		r := q.add(d.Declaration, d.IngestedAt)
		q.place(r, d.Positions)
		var p progress
		// Without its progress a request is applied again, which does no harm.
		if json.Unmarshal(saved[r.id()], &p) == nil {
			q.advance(r, p)
		}
		return nil
	})
	return q, err
}

func newRequest(d protocol.Declaration, arrived time.Time) *request {
	record, _ := d.(*protocol.ErasureRequest) // the only type of its kind
	_, key := record.Signer()
	return &request{
		scope: scope{strings.Clone(record.Domain), record.Claims, record.Tag, record.Issued},
		text:  slices.Clone(record.Raw()), hash: record.RecordHash(), key: strings.Clone(key),
		arrived: arrived.UTC().Truncate(time.Millisecond), applied: make(chan struct{}),
	}
}

// add returns the entry of a request that the store holds, and creates it if necessary.
func (q *Requests) add(d protocol.Declaration, arrived time.Time) *request {
	r, hash := newRequest(d, arrived), d.RecordHash()
	q.mu.Lock()
	defer q.mu.Unlock()
	if known := q.byHash[hash]; known != nil {
		return known
	}
	q.byHash[hash] = r
	if q.domains[r.Domain] == nil {
		q.domains[r.Domain] = make(names)
	}
	named := q.domains[r.Domain]
	for _, claim := range r.Claims {
		named[claim] = append(named[claim], r)
	}
	if r.unsigned().HasSubject() {
		named[r.Tag] = append(named[r.Tag], r)
	}
	q.listed += len(r.Claims)
	q.idle[""]++
	q.idle[q.o.Owner(r.Domain)]++
	q.wake.Send()
	return r
}

// Size returns how many requests the node holds, and how many claims they list together.
func (q *Requests) Size() (requests, claims int) {
	if q == nil {
		return 0, 0
	}
	q.mu.RLock()
	defer q.mu.RUnlock()
	return len(q.byHash), q.listed
}

// advance sets the progress of a request in memory.
func (q *Requests) advance(r *request, p progress) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if r.progress.Erased == 0 && p.Erased > 0 {
		q.idle[""]--
		q.idle[q.o.Owner(r.Domain)]--
	}
	if r.progress.AppliedAt.IsZero() && !p.AppliedAt.IsZero() {
		close(r.applied)
	}
	if p.Alerted {
		r.text = nil
	}
	if r.progress = p; p.Settled {
		r.subject = ""
	}
}

func (q *Requests) progressOf(r *request) progress {
	q.mu.RLock()
	defer q.mu.RUnlock()
	return r.progress
}

func (q *Requests) dueAt(r *request) time.Time { return r.arrived.Add(q.o.Delay) }

func (q *Requests) inForce(r *request) bool {
	return (q.o.Delay == 0 || !q.o.Now().Before(q.dueAt(r))) && !q.cancelled(r)
}

// mayErase reports whether the request's key is the claim's own, or continues it.
func (q *Requests) mayErase(r *request, claim *protocol.Claim) bool {
	return claim.KeyFingerprint == r.key || slices.Contains(q.o.Keys.Status.Lineage(r.Domain, r.key), claim.KeyFingerprint)
}

// naming returns the requests that name a claim.
func (q *Requests) naming(claim *protocol.Claim) []*request {
	q.mu.RLock()
	defer q.mu.RUnlock()
	named := q.domains[claim.Host()]
	if named == nil {
		return nil
	}
	found := slices.Concat(named[claim.SigHash()], named[protocol.ErasureTag(claim.Host(), claim.Subject)])
	return slices.DeleteFunc(found, func(r *request) bool { return !r.unsigned().Names(claim) })
}

// Erased returns the erasure of a claim that a request in force covers, or nil. Whoever is about to
// store a claim asks first, so that the order in which records arrive does not matter.
func (q *Requests) Erased(claim *protocol.Claim) *store.ErasedError {
	if r := q.covering(claim); r != nil {
		return &store.ErasedError{Reason: r.reason(), At: q.dueAt(r)}
	}
	return nil
}

// ErasedSubject returns the erasure of a domain's event about a subject, if a request in force names the
// subject and was issued at or after the event's time. It is for the node that would sign the event, so
// it does not matter which key has signed the request.
func (q *Requests) ErasedSubject(domain, subject string, at time.Time) *store.ErasedError {
	if q == nil {
		return nil
	}
	var naming []*request
	q.mu.RLock()
	if named := q.domains[domain]; named != nil {
		naming = slices.Clone(named[protocol.ErasureTag(domain, subject)])
	}
	q.mu.RUnlock()
	for _, r := range naming {
		if !at.Truncate(time.Millisecond).After(r.Issued) && q.inForce(r) && !q.awaitsPeers(r) {
			return &store.ErasedError{Reason: r.reason(), At: q.dueAt(r)}
		}
	}
	return nil
}

// NamesUser reports whether a request names the claim's subject, and was issued at or after the claim's
// time. The request need not be in force here, since the notices of its home can arrive before that. It only
// reads memory.
func (q *Requests) NamesUser(claim *protocol.Claim) bool {
	if q == nil {
		return false
	}
	q.mu.RLock()
	defer q.mu.RUnlock()
	naming := q.domains[claim.Host()][protocol.ErasureTag(claim.Host(), claim.Subject)]
	at := claim.Time().Truncate(time.Millisecond)
	return slices.ContainsFunc(naming, func(r *request) bool { return !at.After(r.Issued) })
}

// Stored has the Worker erase a claim that was just stored, if a request covers it. That happens when
// the request arrives after [Requests.Erased] was asked, and before the claim reaches the disk.
func (q *Requests) Stored(claim *protocol.Claim) {
	if q == nil {
		return
	}
	q.searches.add(claim)
	if r := q.covering(claim); r != nil {
		r.missed.Store(true)
		q.wake.Send()
	}
}

// covering returns a request in force that covers a claim, or nil.
func (q *Requests) covering(claim *protocol.Claim) *request {
	if q == nil {
		return nil
	}
	for _, r := range q.naming(claim) {
		if q.inForce(r) && !q.awaitsPeers(r) && q.mayErase(r, claim) {
			return r
		}
	}
	return nil
}

// reasonPrefix begins the reason of every erasure that a request causes.
const reasonPrefix = "its domain signed the request "

func (r *request) reason() string { return reasonPrefix + r.id() }

// Repeats reports whether a notice only repeats a request for nodes that do not support requests.
func (q *Requests) Repeats(notice *protocol.Erasure) bool {
	return q != nil && RepeatsRequest(notice)
}

// RepeatsRequest reports whether a notice gives a domain's request as its reason.
func RepeatsRequest(notice *protocol.Erasure) bool {
	return strings.HasPrefix(notice.Reason, reasonPrefix)
}

// held returns a claim and its record. The claim is nil if it is unknown, erased or damaged. A
// damaged one is erased when a peer brings it again.
func (q *Requests) held(ctx context.Context, sigHash [32]byte) (*protocol.Claim, store.Record, error) {
	record, err := q.o.Store.Claim(ctx, sigHash)
	if isErased(err) || errors.Is(err, store.ErrNotFound) || store.RecordDamaged(err) {
		return nil, record, nil
	}
	if err != nil {
		return nil, record, err
	}
	claim, err := protocol.ParseClaim(record.Raw)
	return claim, record, err
}

func isErased(err error) bool {
	_, erased := errors.AsType[*store.ErasedError](err)
	return erased
}

// listedWithSubject is how many of a subject's claims a request lists.
const listedWithSubject = 4

// Submit completes a draft for the present time, has it signed and logs it. It returns the request's
// ID. Errors are those of sign and of [declaration.Service.Submit].
func (q *Requests) Submit(
	ctx context.Context, draft protocol.ErasureRequestDraft,
	sign func(protocol.ErasureRequestDraft) (*protocol.ErasureRequest, error),
) (id string, _ error) {
	draft.Network, draft.Issued = q.o.Declarations.Network, q.o.Now()
	if draft.Subject != "" {
		query := store.Query{Domain: draft.Domain, Subject: draft.Subject, Limit: listedWithSubject}
		claims, _, err := q.page(ctx, query)
		if err != nil {
			return "", err
		}
		for _, claim := range claims {
			draft.Claims = append(draft.Claims, claim.ID())
		}
	}
	record, err := sign(draft)
	if err != nil {
		return "", err
	}
	if _, err := q.o.Declarations.Submit(ctx, record); err != nil {
		return "", err
	}
	r := q.add(record, draft.Issued)
	q.mu.Lock()
	defer q.mu.Unlock()
	if r.subject == "" {
		r.subject = draft.Subject // a subject without claims may still have a link
	}
	return r.id(), nil
}
