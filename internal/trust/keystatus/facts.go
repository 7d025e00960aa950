package keystatus

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/protocol"
)

const (
	// maxFacts bounds the keys in one answer.
	maxFacts = 256
	// maxLineage bounds the earlier keys that are followed from one key.
	maxLineage = 128
)

// Facts describes the keys that a domain publishes, and then the keys that declarations name,
// revoked ones first. The error is the store's.
func (x *Index) Facts(ctx context.Context, domain string, published []protocol.DomainKey) ([]client.KeyFacts, error) {
	if x == nil {
		return nil, nil
	}
	if err := x.Settle(ctx); err != nil {
		return nil, err
	}
	facts, lineages := x.declaredFacts(domain, published)
	seen := make(map[string]time.Time)
	for i := range facts {
		f := &facts[i]
		for _, fingerprint := range slices.Concat([]string{f.Fingerprint}, f.Continues, lineages[i]) {
			if _, known := seen[fingerprint]; known || len(seen) >= maxFacts+maxLineage {
				continue
			}
			first, err := x.firstSeen(ctx, domain, fingerprint)
			if err != nil {
				return nil, err
			}
			seen[fingerprint] = first
		}
		f.FirstSeen = seen[f.Fingerprint]
		// Anybody can make up an earlier key, so only those count that the domain was seen to publish.
		f.Continues = slices.DeleteFunc(f.Continues, func(earlier string) bool { return seen[earlier].IsZero() })
		for _, earlier := range lineages[i] {
			f.LinkedSince = earliest(f.LinkedSince, seen[earlier])
		}
	}
	return facts, nil
}

// declaredFacts returns the facts that need no observations, and the lineage of each key.
func (x *Index) declaredFacts(
	domain string, published []protocol.DomainKey,
) (facts []client.KeyFacts, lineages [][]string) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	k := x.domains[domain]
	var current, revoked, others []string
	for _, key := range published {
		current = append(current, key.Fingerprint)
	}
	for _, fingerprint := range slices.Sorted(maps.Keys(k)) {
		switch {
		case slices.Contains(current, fingerprint):
		case k.revoked(fingerprint):
			revoked = append(revoked, fingerprint)
		default:
			others = append(others, fingerprint)
		}
	}
	all := slices.Concat(current, revoked, others)
	for _, fingerprint := range all[:min(len(all), maxFacts)] {
		facts = append(facts, client.KeyFacts{
			Fingerprint: fingerprint, RevokedAt: x.revokedAt(k, fingerprint), Continues: x.continues(k, fingerprint),
			Compromises: x.notices(k, fingerprint),
		})
		lineages = append(lineages, x.lineage(k, fingerprint))
	}
	return facts, lineages
}

// Notices returns the latest compromise notice of each signer about a key of a domain (in lower
// case), including those that [Index.Status] does not count.
func (x *Index) Notices(domain, fingerprint string) []client.CompromiseNotice {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.notices(x.domains[domain], fingerprint)
}

// notices returns the latest notice of each signer about a key, in the order in which they were
// logged. A signer can thus correct its time. The caller holds mu.
func (x *Index) notices(k keys, fingerprint string) (notices []client.CompromiseNotice) {
	for _, d := range k[fingerprint] {
		if d.kind == protocol.KindKeyCompromise {
			n := client.CompromiseNotice{Since: d.since, LoggedAt: x.loggedAt(d), SignedBy: d.other}
			notices = append(notices, n)
		}
	}
	slices.SortFunc(notices, func(a, b client.CompromiseNotice) int {
		return cmp.Or(a.LoggedAt.Compare(b.LoggedAt), a.Since.Compare(b.Since), strings.Compare(a.SignedBy, b.SignedBy))
	})
	var latest []client.CompromiseNotice
	for i, n := range notices {
		sameSigner := func(o client.CompromiseNotice) bool { return o.SignedBy == n.SignedBy }
		if !slices.ContainsFunc(notices[i+1:], sameSigner) {
			n.Linked = slices.Contains(x.lineage(k, n.SignedBy), fingerprint)
			n.SignerRevoked = k.revoked(n.SignedBy)
			latest = append(latest, n)
		}
	}
	return latest
}

// lineage returns the keys that a key continues, directly or not, without the key itself. The
// caller holds mu.
func (x *Index) lineage(k keys, fingerprint string) []string {
	all := []string{fingerprint}
	for i := 0; i < len(all); i++ {
		for _, earlier := range x.continues(k, all[i]) {
			if len(all) <= maxLineage && !slices.Contains(all, earlier) {
				all = append(all, earlier)
			}
		}
	}
	return all[1:]
}

// firstSeen returns when an observer first saw the domain publish a key, or the zero time.
func (x *Index) firstSeen(ctx context.Context, domain, fingerprint string) (first time.Time, _ error) {
	observers := x.options.Observers.Get().Observers()
	err := x.store.Observed(ctx, domain, fingerprint, observers, func(o *protocol.Observation) bool {
		first = earliest(first, o.FirstSeen)
		return true
	})
	return first, err
}
