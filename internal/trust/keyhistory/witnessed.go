package keyhistory

import (
	"context"
	"time"
)

// Witnessed returns the time during which this node, or a quorum of observers, saw a domain publish a
// key. It lasts until the key was withdrawn or revoked, or else until it was last seen. Both times are
// zero without such evidence. The error is the store's.
func (h *History) Witnessed(ctx context.Context, domain, fingerprint string) (since, until time.Time, err error) {
	o, err := h.readObserved(ctx, domain, fingerprint, h.options.Observers.Get())
	if err != nil || o.lastSeen.IsZero() {
		return since, until, err
	}
	k := knownKey{observed: o}
	if until = k.publication(look{}, fingerprint, h.options.Now()).withdrawnAt; until.IsZero() {
		until = o.lastSeen
	}
	return o.firstSeen, earliest(until, h.RevokedAt(domain, fingerprint)), nil
}

// Ended reports whether a domain has revoked a key, or an observer has seen it withdraw the key. If
// not, the time that Witnessed returns is only that of the last look. The error is the store's.
func (h *History) Ended(ctx context.Context, domain, fingerprint string) (bool, error) {
	o, err := h.readObserved(ctx, domain, fingerprint, h.options.Observers.Get())
	if err != nil {
		return false, err
	}
	k := knownKey{observed: o}
	withdrawn := k.publication(look{}, fingerprint, h.options.Now()).withdrawnAt
	return !earliest(withdrawn, h.RevokedAt(domain, fingerprint)).IsZero(), nil
}
