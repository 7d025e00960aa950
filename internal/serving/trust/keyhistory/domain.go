package keyhistory

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/protocol"
)

// maxListedObservations bounds the observations of each observer that Keys reads.
const maxListedObservations = 256

// DomainKey is a key that a domain publishes, or has published.
type DomainKey struct {
	Fingerprint     string
	client.ClaimKey // without the facts that concern one claim
}

// Keys returns up to limit of the keys that this node or its named peers have seen a domain publish,
// and reports whether it has left any out. The most recently seen come first, and then the earlier
// keys that these continue. A nil History knows no keys. The error is the store's.
func (h *History) Keys(ctx context.Context, domain string, limit int) (keys []DomainKey, more bool, _ error) {
	if h == nil {
		return nil, false, nil
	}
	fingerprints, more, err := h.RecentKeys(ctx, domain)
	if err != nil {
		return nil, false, fmt.Errorf("reading the observations of a domain: %w", err)
	}
	for i := 0; i < min(len(fingerprints), limit); i++ {
		k, err := h.loadKey(ctx, keyName{domain, fingerprints[i]})
		if err != nil {
			return nil, false, err
		}
		if k.facts.FirstSeenAt.IsZero() {
			continue // anybody can make up an earlier key
		}
		keys = append(keys, DomainKey{Fingerprint: fingerprints[i], ClaimKey: k.facts})
		for _, earlier := range h.options.Status.Status(domain, fingerprints[i]).Continues {
			if !slices.Contains(fingerprints, earlier) {
				fingerprints = append(fingerprints, earlier)
			}
		}
	}
	return keys, more || len(fingerprints) > limit, nil
}

// RecentKeys returns the fingerprints in the latest observations of a domain, the most recently seen
// first, and reports whether there may be older observations. The error is the store's.
func (h *History) RecentKeys(ctx context.Context, domain string) (fingerprints []string, more bool, err error) {
	lastSeen, read := make(map[string]time.Time), make(map[string]int)
	err = h.Store.Observed(ctx, domain, "", h.currentObservers().Observers(),
		func(o *protocol.Observation) bool {
			if o.Network() == h.options.Network {
				lastSeen[o.Key.Fingerprint] = latest(lastSeen[o.Key.Fingerprint], o.LastSeen)
			}
			read[o.Observer]++
			more = more || read[o.Observer] == maxListedObservations
			return read[o.Observer] < maxListedObservations
		})
	return slices.SortedFunc(maps.Keys(lastSeen), func(a, b string) int {
		return cmp.Or(lastSeen[b].Compare(lastSeen[a]), cmp.Compare(a, b))
	}), more, err
}
