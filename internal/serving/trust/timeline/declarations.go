package timeline

import (
	"maps"
	"slices"
	"time"

	"mirnode/internal/reading/keyend"
	"mirnode/protocol"
)

// A thief can sign whatever the stolen key can, and a later owner of the domain can sign with any
// key that it publishes. Therefore:
//
//   - A revocation takes effect when it was first logged, and never earlier.
//   - A link counts only if it was logged before the earlier key was revoked.

// MaxLineage bounds the earlier keys that are followed from one key.
const MaxLineage = 128

// Declaration is a verified key revocation, compromise notice or link.
type Declaration struct {
	Kind   protocol.Kind
	Other  string    // the fingerprint of a notice's signer, or of a link's earlier key
	Since  time.Time // the start of the theft, in a notice
	Logged time.Time // when it was first logged
}

// Declarations are those of one domain, by the fingerprint of the key that is revoked, compromised or
// new. It may be nil.
type Declarations map[string][]Declaration

// Lineage returns up to [MaxLineage] keys that a key continues, directly or not, the nearest first.
func (all Declarations) Lineage(fingerprint string) []string {
	if len(all[fingerprint]) == 0 {
		return nil
	}
	line := []string{fingerprint}
	for i := 0; i < len(line); i++ {
		for _, earlier := range all.continues(line[i]) {
			if len(line) <= MaxLineage && !slices.Contains(line, earlier) {
				line = append(line, earlier)
			}
		}
	}
	return line[1:]
}

// WithLineages returns some keys, followed by up to [MaxLineage] further keys that they continue.
func (all Declarations) WithLineages(keys []string) []string {
	return predecessorsBy(all.links()).from(keys...)
}

// LinkedSince returns the earliest first sight among the keys that each key continues, directly or not.
// firstSeen has those sights by key, and the zero time for a key that nobody has seen.
func (all Declarations) LinkedSince(firstSeen map[string]time.Time) map[string]time.Time {
	successors := successorsBy(all.links())
	since := make(map[string]time.Time)
	oldestFirst := func(a, b string) int { return firstSeen[a].Compare(firstSeen[b]) }
	for _, earlier := range slices.SortedFunc(maps.Keys(firstSeen), oldestFirst) {
		if firstSeen[earlier].IsZero() {
			continue
		}
		for next := slices.Clone(successors[earlier]); len(next) > 0; next = next[1:] {
			if key := next[0]; key != earlier && since[key].IsZero() {
				since[key] = firstSeen[earlier]
				next = append(next, successors[key]...)
			}
		}
	}
	return since
}

// revoked returns when the first revocation of a key was logged, or the zero time.
func (all Declarations) revoked(fingerprint string) (first time.Time) {
	for _, d := range all[fingerprint] {
		if d.Kind == protocol.KindKeyRevocation {
			first = keyend.Earliest(first, d.Logged)
		}
	}
	return first
}

// continues returns the keys whose links to a key count.
func (all Declarations) continues(fingerprint string) (earlier []string) {
	for _, d := range all[fingerprint] {
		if d.Kind != protocol.KindKeySuccession {
			continue
		}
		ends := keyend.Ends{Revoked: keyend.JustAfter(all.revoked(d.Other))}
		if ends.At(d.Logged) == "" {
			earlier = append(earlier, d.Other)
		}
	}
	slices.Sort(earlier)
	return slices.Compact(earlier)
}

// links returns the links that count.
func (all Declarations) links() (links []Handover) {
	for key := range all {
		for _, earlier := range all.continues(key) {
			links = append(links, Handover{From: earlier, To: key})
		}
	}
	return links
}

// report names the compromise notices that one key has signed about another.
type report struct{ key, signer string }

// reports returns each pair of keys with a notice once, in no particular order.
func (all Declarations) reports() (reports []report) {
	listed := map[report]bool{}
	for key, about := range all {
		for _, d := range about {
			if r := (report{key: key, signer: d.Other}); d.Kind == protocol.KindKeyCompromise && !listed[r] {
				listed[r] = true
				reports = append(reports, r)
			}
		}
	}
	return reports
}
