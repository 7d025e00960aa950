package vindex

import "slices"

// twigKeys is the most keys that a twig has. On average it has about eleven. Larger twigs would
// save memory, but a proof reads and hashes all the leaves of one twig.
const twigKeys = 16

// twig is one of the lowest subtrees. It has the subtree's shape, but neither keys nor hashes. A part
// of it is given by the positions of its keys, from one up to but not including another.
type twig struct {
	latest [twigKeys]int32     // the number of each key's latest item, in the order of the keys
	bits   [twigKeys - 1]uint8 // the first bit in which each key differs from the next
	len    uint8
}

func twigOf(item int32) twig { return twig{latest: [twigKeys]int32{item}, len: 1} }

// fork returns the bit of the inner node above two or more keys, and the first key on its right.
func (w *twig) fork(from, to int) (bit uint8, middle int) {
	bits := w.bits[from : to-1]
	bit = slices.Min(bits)
	return bit, from + slices.Index(bits, bit) + 1
}

// descend follows the search for a key until it reaches a leaf, or an inner node whose bit is at
// least the limit. It returns the keys below that place.
func (w *twig) descend(key *Key, limit int) (from, to int) {
	for to = int(w.len); to-from > 1; {
		bit, middle := w.fork(from, to)
		switch {
		case int(bit) >= limit:
			return from, to
		case key.bit(bit) == 0:
			to = middle
		default:
			from = middle
		}
	}
	return from, to
}

// search returns the position of the leaf at which the search for a key ends.
func (w *twig) search(key *Key) int {
	at, _ := w.descend(key, keyBits)
	return at
}

// insert adds a new key, which first differs in a bit from the key that its search has found. The
// twig must not be full.
func (w *twig) insert(key *Key, bit uint8, item int32) {
	from, to := w.descend(key, int(bit))
	at, gap := from, from
	if key.bit(bit) == 1 {
		at, gap = to, to-1
	}
	copy(w.latest[at+1:], w.latest[at:])
	copy(w.bits[gap+1:], w.bits[gap:])
	w.latest[at] = item
	w.bits[gap] = bit
	w.len++
}

// split removes the keys on the right of the twig's highest inner node. It returns that node's bit,
// and a twig with those keys.
func (w *twig) split() (bit uint8, right twig) {
	bit, middle := w.fork(0, int(w.len))
	copy(right.latest[:], w.latest[middle:])
	copy(right.bits[:], w.bits[middle:])
	right.len = w.len - uint8(middle)
	w.len = uint8(middle)
	return bit, right
}

// hash returns the hash of a part of the twig, given the hashes of all its leaves.
func (w *twig) hash(leaves *[twigKeys]Hash, from, to int) Hash {
	if to-from == 1 {
		return leaves[from]
	}
	bit, middle := w.fork(from, to)
	return innerHash(bit, w.hash(leaves, from, middle), w.hash(leaves, middle, to))
}
