package anchors

import (
	"slices"
	"time"
)

// Descends reports whether any of the keys is one of the ancestors, or was endorsed by one of them,
// directly or through other keys. All keys are given by their fingerprints.
func (s *Set) Descends(keys, ancestors []string) bool {
	chain := slices.Clone(ancestors)
	for i := 0; s != nil && i < len(chain); i++ {
		for _, e := range s.facts.Endorsements {
			if e.By == chain[i] && s.facts.countsUntil(e, time.Time{}).IsZero() && !slices.Contains(chain, e.Key) {
				chain = append(chain, e.Key)
			}
		}
	}
	return slices.ContainsFunc(keys, func(key string) bool { return slices.Contains(chain, key) })
}
