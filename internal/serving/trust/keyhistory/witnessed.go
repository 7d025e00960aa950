package keyhistory

import (
	"context"
	"time"
)

// Witnessed returns the time during which this node, or a quorum of observers, saw a domain publish a
// key. It lasts until the key expired or was withdrawn or revoked, or else until it was last seen. Both
// times are zero without such evidence. The error is the store's.
func (h *History) Witnessed(ctx context.Context, domain, fingerprint string) (since, until time.Time, _ error) {
	key, err := h.Timeline(ctx, domain, fingerprint, time.Time{})
	if until, _ = key.Witnessed(h.options.Now()); !until.IsZero() {
		since = key.FirstSeen
	}
	return since, until, err
}

// Ended reports whether a domain is known to have revoked or withdrawn a key, or to have let it expire.
// If not, the time that Witnessed returns is only that of the last look. The error is the store's.
func (h *History) Ended(ctx context.Context, domain, fingerprint string) (bool, error) {
	key, err := h.Timeline(ctx, domain, fingerprint, time.Time{})
	_, ended := key.Witnessed(h.options.Now())
	return ended, err
}
