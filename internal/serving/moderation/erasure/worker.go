package erasure

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"mirnode/internal/base/initiative"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// settleAfter is when a request is applied a second time. A claim or a row of the access log may
	// have been on its way to the disk at the first.
	settleAfter = time.Minute
	// roundEvery is how often the Worker looks for requests that are due, and retryEvery how long it
	// waits after a failure.
	roundEvery = time.Minute
	retryEvery = 2 * time.Second
	// erasingAtOnce is how many erasures share a write to the disk.
	erasingAtOnce = 64
)

// Traces is a place other than claims in which a node keeps subjects. Its methods are safe for
// concurrent use.
type Traces interface {
	// EachSubject passes every subject to visit, possibly several times.
	EachSubject(ctx context.Context, visit func(subject string)) error
	// Forget removes what a domain may have removed about a subject. owned says that the subject's
	// first claim was the domain's.
	Forget(ctx context.Context, domain, subject string, owned bool) error
}

// Worker applies requests. A node runs one, in the process that leads.
type Worker struct {
	Requests *Requests
	Eraser   Eraser // its Sign makes the notices for nodes that do not support requests
	Traces   Traces
	// ForgetTimes deletes the times that a subject's erased events have left, up to the time of a request.
	// It may be nil.
	ForgetTimes func(ctx context.Context, domain, subject string, issued time.Time) error
	// Alert tells the domain's owner of a new request, which will be applied at due.
	Alert func(r *protocol.ErasureRequest, due time.Time) error
	// CaughtUp reports whether the node has had the chance to read its named peers' logs since it started.
	// It may be nil if there are none.
	CaughtUp func() bool
}

// Part applies requests as they become due.
func (w *Worker) Part() view.Part {
	q := w.Requests
	return view.Part{Learned: q.noticeArrived, Jobs: []view.Job{
		{
			Failure: "an erasure request has not been applied yet", Role: view.Leader,
			Step: w.Round, Wake: &q.wake, Retry: retryEvery,
		},
		{
			Failure: "cannot read when an erasure request was logged",
			Step:    view.Once(q.dateNew), Wake: &q.wakeDating, Retry: retryEvery,
		},
	}}
}

// Round raises the alerts about new requests, and applies the requests that are due. It returns how
// long the next round can wait. Calls must not overlap.
func (w *Worker) Round(ctx context.Context) (pause time.Duration, err error) {
	q := w.Requests
	q.searches.expire(q.o.Now())
	q.catchingUp.Store(w.CaughtUp != nil && !w.CaughtUp())
	q.mu.RLock()
	all := slices.Collect(maps.Values(q.byHash))
	q.mu.RUnlock()
	pause = roundEvery
	due := make(map[string][]*request)
	var failures []error
	for _, r := range all {
		if left := q.dueAt(r).Sub(q.o.Now()); left > 0 {
			pause = min(pause, left)
		}
		switch err := errors.Join(w.alert(ctx, r), q.review(ctx, r)); {
		case err != nil:
			failures = append(failures, err) // nothing is erased unnoticed
		case !w.isDue(r):
		case q.awaitsPeers(r):
			pause = min(pause, retryEvery)
		default:
			due[r.Domain] = append(due[r.Domain], r)
		}
	}
	if err := initiative.Held(ctx); err != nil && q.o.Delay > 0 && len(due) > 0 {
		return pause, err // the delay may only seem to be over
	}
	for domain, requests := range due {
		failures = append(failures, w.applyAll(ctx, domain, requests))
	}
	if first := slices.IndexFunc(failures, func(err error) bool { return err != nil }); first >= 0 {
		return pause, failures[first]
	}
	return pause, nil
}

func (w *Worker) alert(ctx context.Context, r *request) error {
	q := w.Requests
	p := q.progressOf(r)
	if p.Alerted {
		return nil
	}
	record, err := protocol.ParseErasureRequest(r.text)
	if err != nil {
		return err
	}
	if err := w.Alert(record, q.dueAt(r)); err != nil {
		return err
	}
	q.o.Logger.InfoContext(ctx, "a domain has requested an erasure", "domain", r.Domain, "request", r.id(),
		"due", q.dueAt(r))
	p.Alerted = true
	return q.save(ctx, r, p)
}

// isDue reports whether a request has to be applied: for the first time, for a claim that it has
// missed, to settle it, or because its key has been linked to further keys since.
func (w *Worker) isDue(r *request) bool {
	q := w.Requests
	p := q.progressOf(r)
	unfinished := p.AppliedAt.IsZero() || len(p.Erasing) > 0 || r.missed.Load()
	return q.inForce(r) && (unfinished || !p.Settled && q.o.Now().Sub(p.AppliedAt) >= settleAfter ||
		p.Keys != len(q.o.Keys.Status.Lineage(r.Domain, r.key)))
}

// save stores the progress of a request. If there is no room for it, the request is applied again
// after a restart.
func (q *Requests) save(ctx context.Context, r *request, p progress) error {
	value, err := json.Marshal(p)
	if err == nil {
		err = q.o.Store.PutState(ctx, stateSpace, r.id(), value)
	}
	q.advance(r, p)
	if errors.Is(err, store.ErrFull) {
		return nil
	}
	return err
}

// applyAll applies the requests of one domain, which share the search for their subjects.
func (w *Worker) applyAll(ctx context.Context, domain string, requests []*request) error {
	for _, r := range requests {
		r.missed.Store(false) // if this pass fails, the one that settles the request makes up for it
	}
	subjects, err := w.findSubjects(ctx, domain, requests)
	for _, r := range requests {
		if err == nil {
			err = w.apply(ctx, r, subjects[r.Tag])
		}
	}
	return err
}

// findSubjects returns the subjects behind the requests' tags, as far as the node knows them. A
// listed claim usually has the answer. Otherwise all claims of the domain are read. If a request has
// erased its claims here and was interrupted or restored from a backup, only traces can have it.
func (w *Worker) findSubjects(ctx context.Context, domain string, requests []*request) (map[[32]byte]string, error) {
	q := w.Requests
	subjects, wanted := make(map[[32]byte]string), make(map[[32]byte]bool)
	try := func(subject string) {
		if tag := protocol.ErasureTag(domain, subject); wanted[tag] {
			subjects[tag] = subject
			delete(wanted, tag)
		}
	}
	interrupted := false
	for _, r := range requests {
		if !r.unsigned().HasSubject() || subjects[r.Tag] != "" {
			continue
		}
		wanted[r.Tag] = true
		q.mu.RLock()
		try(r.subject)
		settled := r.progress.Settled
		interrupted = interrupted || len(r.progress.Erasing) > 0
		q.mu.RUnlock()
		for i := 0; i < len(r.Claims) && wanted[r.Tag]; i++ {
			record, err := q.o.Store.Claim(ctx, r.Claims[i])
			if erased, ok := errors.AsType[*store.ErasedError](err); ok {
				interrupted = interrupted || !settled && erased.Reason == r.reason()
			} else if claim, err := protocol.ParseClaim(record.Raw); err == nil {
				try(claim.Subject) // after any error, the search below finds the subject or fails
			}
		}
	}
	for query := (store.Query{Domain: domain, Limit: store.MaxLimit}); len(wanted) > 0; {
		claims, cursor, err := q.page(ctx, query)
		if err != nil {
			return nil, err
		}
		for _, claim := range claims {
			try(claim.Subject)
		}
		if query.Cursor = cursor; cursor == "" {
			break
		}
	}
	if interrupted && len(wanted) > 0 {
		return subjects, w.Traces.EachSubject(ctx, try)
	}
	return subjects, nil
}

// heldClaim is a claim that the node holds.
type heldClaim struct {
	*protocol.Claim
	own bool // the local log has it
}

// page returns one page of claims, and the cursor of the next.
func (q *Requests) page(ctx context.Context, query store.Query) (claims []heldClaim, cursor string, err error) {
	cursor, err = q.o.Store.Visit(ctx, query, func(record *store.Record) {
		if claim, err := protocol.ParseClaim(bytes.Clone(record.Raw)); err == nil { // as it did when it arrived
			claims = append(claims, heldClaim{claim, record.Own})
		}
	})
	return claims, cursor, err
}

// pass is one application of a request.
type pass struct {
	*Worker
	request *request
	own     bool     // the local log has the request
	before  progress // as the pass found it
	erased  atomic.Int64
	kept    map[[32]byte]bool // the claims that the request names, and that its key may not erase
	remain  bool              // the domain still has claims about the subject
}

// apply erases what a request covers. subject is "" if the request has none, or the node does not
// know it. Every step can be repeated, and the progress is saved last.
func (w *Worker) apply(ctx context.Context, r *request, subject string) error {
	q := w.Requests
	record, err := q.o.Store.Record(ctx, r.hash)
	if err != nil && !errors.Is(err, store.ErrNotFound) && !store.RecordDamaged(err) && !isErased(err) {
		return err
	}
	q.mu.Lock()
	if subject != "" {
		r.subject = subject
	}
	p := r.progress
	q.mu.Unlock()
	keys := len(q.o.Keys.Status.Lineage(r.Domain, r.key))
	s := &pass{Worker: w, request: r, before: p, own: record.Own, kept: make(map[[32]byte]bool)}
	if err := s.countInterrupted(ctx); err != nil {
		return err
	}
	p.Erasing = nil
	err = s.eraseListed(ctx)
	if err == nil && subject != "" {
		err = s.eraseSubject(ctx, subject)
	}
	if err == nil && subject != "" && w.ForgetTimes != nil && !q.cancelled(r) {
		err = w.ForgetTimes(ctx, r.Domain, subject, r.Issued)
	}
	// A person who has come back since keeps their new link, unless old claims were still here.
	if err == nil && subject != "" && !s.remain && (!p.Settled || s.erased.Load() > 0) {
		err = s.forget(ctx, subject)
	}
	if p.Erased += int(s.erased.Load()); err != nil || q.cancelled(r) {
		q.advance(r, p)
		return err
	}
	if now := q.o.Now().UTC().Truncate(time.Millisecond); p.AppliedAt.IsZero() {
		p.AppliedAt = now
		q.o.Logger.InfoContext(ctx, "an erasure request was applied", "domain", r.Domain, "request", r.id(),
			"erased", p.Erased, "kept", len(s.kept))
	} else if now.Sub(p.AppliedAt) >= settleAfter {
		p.Settled = true
	}
	p.Keys, p.Kept = keys, len(s.kept)
	return q.save(ctx, r, p)
}

// countInterrupted counts the claims that an earlier pass erased just before the node stopped.
func (s *pass) countInterrupted(ctx context.Context) error {
	for ids := s.before.Erasing; len(ids) >= sha256.Size; ids = ids[sha256.Size:] {
		_, err := s.Requests.o.Store.Claim(ctx, [sha256.Size]byte(ids))
		switch {
		case isErased(err):
			s.erased.Add(1)
		case err != nil && !errors.Is(err, store.ErrNotFound) && !store.RecordDamaged(err):
			return err
		}
	}
	return nil
}

// announce saves which claims are about to be erased. Afterwards nothing else would lead to them, so a
// stop would lose their number, and leave the other traces of their subject in place.
func (s *pass) announce(ctx context.Context, claims []heldClaim) error {
	p := s.before
	p.Erased += int(s.erased.Load())
	p.Erasing = nil
	for _, claim := range claims {
		id := claim.SigHash()
		p.Erasing = append(p.Erasing, id[:]...)
	}
	return s.Requests.save(ctx, s.request, p)
}

func (s *pass) eraseListed(ctx context.Context) error {
	var claims []heldClaim
	for _, id := range s.request.Claims {
		claim, record, err := s.Requests.held(ctx, id)
		if err != nil {
			return err
		}
		if claim != nil {
			claims = append(claims, heldClaim{claim, record.Own})
		}
	}
	_, err := s.erase(ctx, claims)
	return err
}

func (s *pass) eraseSubject(ctx context.Context, subject string) error {
	query := store.Query{Domain: s.request.Domain, Subject: subject, Limit: store.MaxLimit}
	for {
		claims, cursor, err := s.Requests.page(ctx, query)
		if err != nil {
			return err
		}
		all, err := s.erase(ctx, claims)
		s.remain = s.remain || !all
		if query.Cursor = cursor; cursor == "" || err != nil {
			return err
		}
	}
}

// erase erases those of the claims that the request covers, and reports whether that is all of them.
func (s *pass) erase(ctx context.Context, claims []heldClaim) (all bool, _ error) {
	q, r := s.Requests, s.request
	var covered []heldClaim
	all = true
	for _, claim := range claims {
		switch {
		case !r.unsigned().Names(claim.Claim) || q.cancelled(r):
			all = false
		case !q.mayErase(r, claim.Claim):
			all, s.kept[claim.SigHash()] = false, true
		default:
			covered = append(covered, claim)
		}
	}
	if len(covered) == 0 {
		return all, nil
	}
	if err := s.announce(ctx, covered); err != nil {
		return false, err
	}
	var erasing errgroup.Group
	erasing.SetLimit(erasingAtOnce)
	for _, claim := range covered {
		if q.cancelled(r) {
			return false, erasing.Wait()
		}
		erasing.Go(func() error { return s.eraseClaim(ctx, claim) })
	}
	return all, erasing.Wait()
}

// eraseClaim erases one claim. Nodes that do not support requests honour only the notice of the
// domain's own node or of one that they trust, so only a node that has to do with the claim or the
// request logs a notice.
func (s *pass) eraseClaim(ctx context.Context, claim heldClaim) error {
	eraser := s.Eraser
	if !s.own && !claim.own && claim.Host() != eraser.Node {
		eraser.Sign = nil
	}
	err := eraser.erase(ctx, claim.SigHash(), s.request.reason())
	if err == nil {
		s.erased.Add(1)
	}
	if isErased(err) {
		return nil
	}
	return err
}

// forget removes the traces of a subject. Any domain can sign a claim about any subject, so the
// rows of the access log go only at the request of the subject's owner.
func (s *pass) forget(ctx context.Context, subject string) error {
	counts, err := s.Requests.o.Store.Counts(ctx, subject)
	if err != nil {
		return err
	}
	return s.Traces.Forget(ctx, s.request.Domain, subject, counts.Owner == s.request.Domain)
}
