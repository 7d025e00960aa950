package index

import "slices"

// Prove returns the proof for a key, which lists at most so many items.
func (x Index) Prove(key Hash, listed int) (p Proof) {
	keys := x.sorted()
	for len(keys) > 1 {
		bit, near, far := split(keys)
		if bitOf(key, bit) == 1 {
			near, far = far, near
		}
		sibling := x.root(far)
		keys, p.Path = near, slices.Concat([]byte{bit}, sibling[:], p.Path)
	}
	if items := x[key]; items != nil {
		first := max(0, len(items)-listed)
		p.Items, p.Earlier = items[first:], Earlier{}.with(items[:first])
	} else if len(keys) == 1 {
		value := Earlier{}.with(x[keys[0]]).value()
		p.Other = slices.Concat(keys[0][:], value[:])
	}
	return p
}
