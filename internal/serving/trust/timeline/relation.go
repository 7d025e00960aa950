package timeline

import "slices"

// Handover says that one key has passed its authority on to another. Both are fingerprints.
type Handover struct{ From, To string }

// relation has the keys to which each key leads directly.
type relation map[string][]string

// successorsBy returns the relation that leads along some handovers.
func successorsBy(handovers ...[]Handover) relation {
	r := relation{}
	for _, h := range slices.Concat(handovers...) {
		r[h.From] = append(r[h.From], h.To)
	}
	return r
}

// predecessorsBy returns the relation that leads back along some handovers.
func predecessorsBy(handovers ...[]Handover) relation {
	r := relation{}
	for _, h := range slices.Concat(handovers...) {
		r[h.To] = append(r[h.To], h.From)
	}
	return r
}

func (r relation) from(keys ...string) []string { return follow([]relation{r}, keys...) }

// follow returns some keys, followed by up to [MaxLineage] keys to which the relations lead, the nearest first.
func follow(relations []relation, keys ...string) []string {
	found := slices.Clone(keys)
	for i := 0; i < len(found); i++ {
		for _, r := range relations {
			for _, next := range slices.Sorted(slices.Values(r[found[i]])) {
				if len(found) < len(keys)+MaxLineage && !slices.Contains(found, next) {
					found = append(found, next)
				}
			}
		}
	}
	return found
}
