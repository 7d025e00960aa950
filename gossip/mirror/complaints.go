package mirror

import (
	"errors"
	"fmt"
	"net/http"
	"sync"

	"mirnode/internal/base/contain"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/store"
)

// badPeers are peers that a pull does not ask again, with the first error of each. The zero value
// is ready.
type badPeers struct {
	mu     sync.Mutex
	errors map[string]error // owned by mu; by domain
}

func (b *badPeers) add(domain string, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.errors == nil {
		b.errors = make(map[string]error)
	}
	if b.errors[domain] == nil {
		b.errors[domain] = err
	}
}

// of returns the peer's first error, or nil.
func (b *badPeers) of(domain string) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.errors[domain]
}

// noteInvalid logs an InvalidDataError once, and records it in the peer registry. It ignores other
// errors. Callers must not share the error between goroutines before that.
func (m *Mirror) noteInvalid(err error) {
	invalid, ok := errors.AsType[*InvalidDataError](err)
	if !ok || invalid.reported {
		return
	}
	invalid.reported = true
	m.log.Warn("a peer sent invalid data", "peer", invalid.Peer, "error", invalid)
	m.registry.Complain(invalid.Peer, invalid)
}

// noteRefused records that a node logged a record that is refused. The refusal of an issuer's record
// is logged too, and stays in the complaint while it causes the refusal of that issuer's other records.
func (m *Mirror) noteRefused(domain string, index uint64, kind protocol.Kind, o *store.Outcome) {
	complaint := fmt.Errorf("entry %d of its log is refused: %s: %s", index, o.Code, o.Reason)
	if kind == protocol.KindIssuer {
		m.log.Warn("a peer logged an issuer's record that is refused", "peer", domain, "error", complaint)
		m.refusedIssuers.Store(domain, complaint)
	} else if cause, ok := m.refusedIssuers.Load(domain); ok && kind != protocol.KindClaim {
		complaint = fmt.Errorf("%w (an issuer's record); later, %w", cause.(error), complaint)
	}
	m.registry.Complain(domain, complaint)
}

// noteRollback records that an origin shows fewer entries of its log than it signed before. It
// proves no fork: its operator may have restored an older copy, which it then extends from its
// peers.
func (m *Mirror) noteRollback(origin protocol.Origin, from, to uint64) {
	m.registry.Complain(origin.Domain, fmt.Errorf("its log went back from %d entries to %d: it was restored from an "+
		"older copy, or is hiding entries", from, to))
}

// noteHeldUp records why an origin's log is not taken although nobody sent invalid data. A pull
// that took all there was clears it.
func (m *Mirror) noteHeldUp(from peers.Peer, origin protocol.Origin, err error, behind bool) {
	status, answered := errors.AsType[*peers.StatusError](err)
	switch {
	case err == nil && !behind:
		m.registry.HeldUp(origin.Domain, nil)
	case contain.IsBug(err):
		m.registry.HeldUp(origin.Domain, fmt.Errorf("its log cannot be read any further, because %w", err))
	case errors.Is(err, ErrBudget):
		m.registry.HeldUp(origin.Domain, fmt.Errorf("its log is growing faster than this node accepts from one "+
			"origin, so the rest will be fetched later: %w", err))
	case errors.Is(err, store.ErrFull):
		m.registry.HeldUp(origin.Domain, fmt.Errorf("no more entries of its log %s are accepted: %w", origin, err))
	case errors.Is(err, ErrFuture) && m.EndsInFuture(origin.String()): // its operator has begun the next log
	case errors.Is(err, ErrFuture):
		m.registry.HeldUp(origin.Domain, err)
	case answered && status.Code < http.StatusBadRequest && from.Domain == origin.Domain:
		// A redirect or an unwanted encoding, usually from a proxy. The peer may still answer
		// hints, which clears the error of this request.
		m.registry.HeldUp(origin.Domain, fmt.Errorf("its log cannot be read: %w", status))
	}
}

// noteNextLog reports whether a name is that of a later log than the peer's descriptor has. The
// descriptor is then read again.
func (m *Mirror) noteNextLog(p peers.Peer, name string) bool {
	origin, err := protocol.ParseOrigin(name)
	next := err == nil && origin.Domain == p.Domain && origin.Epoch > p.Origin.Epoch
	if next {
		m.registry.Wake(p.Domain)
	}
	return next
}
