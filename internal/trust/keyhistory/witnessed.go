package keyhistory

import (
	"cmp"
	"context"
	"time"

	"mirnode/internal/trust/keyend"
)

// Witnessed returns the time during which this node, or a quorum of observers, saw a domain publish a
// key. It lasts until the key expired or was withdrawn or revoked, or else until it was last seen. Both
// times are zero without such evidence. The error is the store's.
func (h *History) Witnessed(ctx context.Context, domain, fingerprint string) (since, until time.Time, err error) {
	o, err := h.readObserved(ctx, domain, fingerprint, h.options.Observers.Get())
	if err != nil || o.lastSeen.IsZero() {
		return since, until, err
	}
	ends := h.observedEnds(o, domain, fingerprint)
	ends.Withdrawn = cmp.Or(ends.Withdrawn, o.lastSeen)
	return o.firstSeen, ends.First(), nil
}

// Ended reports whether a domain has revoked a key, or an observer has seen it withdraw the key or let it
// expire. If not, the time that Witnessed returns is only that of the last look. The error is the store's.
func (h *History) Ended(ctx context.Context, domain, fingerprint string) (bool, error) {
	o, err := h.readObserved(ctx, domain, fingerprint, h.options.Observers.Get())
	if err != nil {
		return false, err
	}
	return !h.observedEnds(o, domain, fingerprint).First().IsZero(), nil
}

// observedEnds returns the ends of a key that are in the logs, apart from a theft.
func (h *History) observedEnds(o observed, domain, fingerprint string) keyend.Ends {
	k := knownKey{observed: o}
	now := h.options.Now()
	return keyend.Ends{
		Revoked: h.RevokedAt(domain, fingerprint), Withdrawn: k.publication(look{}, fingerprint, now).withdrawnAt,
		Expired: k.expiredAt(look{}, fingerprint, now, 0),
	}
}
