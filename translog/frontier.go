package translog

import (
	"math/bits"
)

// Frontier is the right edge of a tree (a compact range from 0): the roots of its largest full
// subtrees, one for each bit of the size. Appending needs nothing else. The zero value is the empty
// tree. Its 1.6 KB can be copied, and the frontiers of equal trees are equal by ==. It is not safe
// for concurrent modification.
type Frontier struct {
	size  uint64
	roots [levels]Hash // roots[l] is the subtree of 2^l leaves when bit l of size is set, else zero
}

// Size returns the number of leaves.
func (f *Frontier) Size() uint64 { return f.size }

// Root returns the root of the tree.
func (f *Frontier) Root() Hash {
	if f.size == 0 {
		return EmptyRoot()
	}
	rest := f.size
	root := f.roots[bits.TrailingZeros64(rest)]
	for rest &= rest - 1; rest != 0; rest &= rest - 1 {
		root = nodeHash(&f.roots[bits.TrailingZeros64(rest)], &root)
	}
	return root
}

// Append appends a leaf's hash. It panics if the tree has MaxSize leaves.
func (f *Frontier) Append(leaf Hash) {
	if f.size >= MaxSize {
		panic("translog: the tree is full")
	}
	level := 0
	for ; f.size>>level&1 == 1; level++ {
		leaf = nodeHash(&f.roots[level], &leaf)
		f.roots[level] = Hash{}
	}
	f.roots[level] = leaf
	f.size++
}
