package peers

import (
	"strings"
	"time"

	"mirnode/internal/base/untrusted"
)

// The backoff after consecutive failures doubles, with jitter, up to a bound.
const (
	backoffFirst = time.Second
	backoffMax   = 10 * time.Minute
	backoffSteps = 16 // avoids overflow
	// awayAfter is the number of consecutive failures from which on a peer counts as away.
	awayAfter = 5
	// contactAge is the age at which a stored time of last contact is stored again.
	contactAge = 5 * time.Minute
	// maxTextBytes bounds what a peer's errors may add to reports.
	maxTextBytes = 200
)

// health is what this node's requests to a peer showed.
type health struct {
	lastContact time.Time // time of the last answer
	keptContact time.Time // lastContact as State has it
	failures    int       // since the last answer
	until       time.Time // no requests before; zero: at any time
	lastError   string    // of the last failure; "" after an answer
	complaint   string    // what it last did wrong although it answered; cleared by Reset
	complained  time.Time // when
	// why its log is not taken although it did nothing wrong; not stored, since the next pull sets
	// it again
	heldUp      string
	heldUpSince time.Time // when
	in, out     int64     // bytes of bodies
}

// Report records a request to a peer: an answer if err is nil, otherwise what went wrong. err is
// shown to the operator. bytes is the size of the answer's body.
func (r *Registry) Report(domain string, err error, bytes int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	e := r.entries[domain]
	if e == nil {
		return
	}
	now := r.o.Now()
	h := &e.health
	h.in += bytes
	if err == nil {
		if h.failures > 0 || now.Sub(h.keptContact) >= contactAge {
			e.dirty = true
		}
		h.lastContact, h.failures, h.until, h.lastError = now, 0, time.Time{}, ""
		return
	}
	h.failures++
	h.lastError = clip(err.Error())
	h.until = now.Add(r.backoff(h.failures, backoffFirst, backoffMax))
	e.dirty = true
}

// Away reports whether a peer has failed several times in a row, and its backoff has not ended. Routine
// requests should then skip it. The planner's polls notice when it returns.
func (r *Registry) Away(domain string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	e := r.entries[domain]
	return e != nil && e.health.failures >= awayAfter && e.health.until.After(r.o.Now())
}

// Complain records what a peer did wrong although it answers: it sent invalid data, or its log
// cannot be taken as it is. Unlike the error of a request it is shown, with its time, until Reset,
// since the peer's other answers may be valid. err is shown to the operator.
func (r *Registry) Complain(domain string, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	e := r.entries[domain]
	if e == nil || err == nil {
		return
	}
	e.health.complaint, e.health.complained, e.dirty = clip(err.Error()), r.o.Now(), true
}

// HeldUp records why a peer's log is not taken although it did nothing wrong, as with a wrong clock
// or a full budget. It is shown if there is no complaint, until it is called with nil. err is shown
// to the operator.
func (r *Registry) HeldUp(domain string, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	e := r.entries[domain]
	switch {
	case e == nil:
	case err == nil:
		e.health.heldUp, e.health.heldUpSince = "", time.Time{}
	default:
		e.health.heldUp, e.health.heldUpSince = clip(err.Error()), r.o.Now()
	}
}

// problem returns what to show of a peer that answers, and since when.
func (h *health) problem() (words string, since time.Time) {
	if h.complaint != "" {
		return h.complaint, h.complained
	}
	return h.heldUp, h.heldUpSince
}

// Sent counts the bytes of a request's body.
func (r *Registry) Sent(domain string, bytes int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if e := r.entries[domain]; e != nil {
		e.health.out += bytes
	}
}

// Reset clears a peer's failures, at the operator's request. The peer is asked again at once. It
// returns ErrUnknown if the registry does not have the domain.
func (r *Registry) Reset(domain string) error {
	domain = strings.ToLower(domain)
	r.mu.Lock()
	e := r.entries[domain]
	if e == nil {
		r.mu.Unlock()
		return ErrUnknown
	}
	e.health.failures, e.health.until, e.health.lastError, e.refusal, e.dirty = 0, time.Time{}, "", "", true
	e.health.complaint, e.health.complained = "", time.Time{}
	e.health.heldUp, e.health.heldUpSince = "", time.Time{}
	r.makeDue(domain, r.o.Now())
	r.mu.Unlock()
	r.signal()
	return nil
}

// backoff returns the wait after n failures: between half of the step and the whole. The caller
// holds mu.
func (r *Registry) backoff(n int, first, most time.Duration) time.Duration {
	step := min(first<<min(max(n-1, 0), backoffSteps), most)
	return step/2 + time.Duration(r.o.Random.Int64N(int64(step/2)+1))
}

// clip makes text from outside printable and short.
func clip(s string) string { return untrusted.Printable(s, maxTextBytes) }
