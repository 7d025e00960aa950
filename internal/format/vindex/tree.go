package vindex

import (
	"math/bits"
	"slices"
)

// MaxTreeItems bounds the items of a [Tree].
const MaxTreeItems = 1<<31 - 1

// Tree is an index in memory. It takes about 160 bytes for each key with one item, in large blocks
// without pointers, which cost the garbage collector nothing. The zero value is an empty tree.
// Several goroutines may call [Tree.Prove] at once, but not while another method runs.
type Tree struct {
	root   ref // meaningless while there are no leaves
	inners slab[inner]
	leaves slab[leaf]
	items  slab[item]
	// lists has the list of each leaf with several items, so that a long one is not hashed again
	// for every change.
	lists map[ref]lists
}

// ref is the number of an inner node, or the complement of the number of a leaf.
type ref int32

func (r ref) isLeaf() bool { return r < 0 }

// inner has the hashes of its children instead of its own, so that a proof reads only the nodes on
// its path. In a large tree, nearly all of a proof's time is spent waiting for memory.
type inner struct {
	hashes   [2]Hash
	children [2]ref
	bit      uint8
	stale    [2]bool // the child's hash is out of date, and so are all hashes above it
}

type leaf struct {
	key  Key
	last int32 // its latest item
}

type item struct {
	record   Hash
	index    uint64
	previous int32 // of the same key; -1 for none
	filing   uint8
}

// lists commits to all items of a key, and to those of them that a proof has no room for.
type lists struct {
	all, earlier List
}

// Len returns the number of items.
func (t *Tree) Len() int { return int(t.items.len) }

// Add files an item under a key. Items must come in log order, their kinds must be ones that the
// index [Covers], and there must be fewer than [MaxTreeItems].
func (t *Tree) Add(key Key, it Item) {
	filing := uint8(filingOf(it.Kind))
	added := t.items.add(item{record: it.Record, index: it.Index, previous: -1, filing: filing})
	if t.leaves.len == 0 {
		t.root = ^ref(t.leaves.add(leaf{key, added}))
		return
	}
	found := t.search(&key)
	nearest := t.leaves.at(int32(^found))
	split := firstDifference(&key, &nearest.key)
	place := &t.root
	for !place.isLeaf() && int(t.inners.at(int32(*place)).bit) < split {
		node := t.inners.at(int32(*place))
		side := key.bit(node.bit)
		node.stale[side], place = true, &node.children[side]
	}
	if nearest.key == key {
		t.extend(found, added)
		return
	}
	node := inner{bit: uint8(split), stale: [2]bool{true, true}}
	side := key.bit(node.bit)
	node.children[side], node.children[1-side] = ^ref(t.leaves.add(leaf{key, added})), *place
	*place = ref(t.inners.add(node))
}

// extend appends an item to the list of a leaf.
func (t *Tree) extend(r ref, added int32) {
	l, state := t.leaves.at(int32(^r)), t.listsOf(r)
	t.items.at(added).previous, l.last = l.last, added
	state.all = state.all.Append(t.item(added))
	if state.all.Count > MaxItems {
		dropped := added
		for range MaxItems {
			dropped = t.items.at(dropped).previous
		}
		state.earlier = state.earlier.Append(t.item(dropped))
	}
	if t.lists == nil {
		t.lists = map[ref]lists{}
	}
	t.lists[r] = state
}

func (t *Tree) listsOf(r ref) lists {
	last := t.leaves.at(int32(^r)).last
	if t.items.at(last).previous < 0 {
		return lists{all: List{}.Append(t.item(last))}
	}
	return t.lists[r]
}

func (t *Tree) item(n int32) Item {
	it := t.items.at(n)
	return Item{Index: it.index, Kind: filings[it.filing].kind, Record: it.record}
}

// search returns the leaf at which the search for a key ends. The tree must not be empty.
func (t *Tree) search(key *Key) ref {
	r := t.root
	for !r.isLeaf() {
		node := t.inners.at(int32(r))
		r = node.children[key.bit(node.bit)]
	}
	return r
}

// firstDifference returns the first bit in which two keys differ, or 256 if they are equal.
func firstDifference(a, b *Key) int {
	for i := range a {
		if x := a[i] ^ b[i]; x != 0 {
			return 8*i + bits.LeadingZeros8(x)
		}
	}
	return 8 * len(a)
}

// Root returns the root. It hashes only what has changed, so many additions share that work.
func (t *Tree) Root() Hash {
	if t.leaves.len == 0 {
		return EmptyRoot()
	}
	return t.hash(t.root)
}

func (t *Tree) hash(r ref) Hash {
	if r.isLeaf() {
		return leafHash(t.leaves.at(int32(^r)).key, t.listsOf(r).all.Value())
	}
	node := t.inners.at(int32(r))
	for side, child := range node.children {
		if node.stale[side] {
			node.hashes[side], node.stale[side] = t.hash(child), false
		}
	}
	return innerHash(node.bit, node.hashes[0], node.hashes[1])
}

// Prove returns the proof of what the tree has under a key. [Tree.Root] must have been called since
// the last addition.
func (t *Tree) Prove(key Key) Proof {
	if t.leaves.len == 0 {
		return Proof{}
	}
	type step struct {
		bit     uint8
		sibling Hash
	}
	steps := make([]step, 0, 32)
	r := t.root
	for !r.isLeaf() {
		node := t.inners.at(int32(r))
		side := key.bit(node.bit)
		steps, r = append(steps, step{node.bit, node.hashes[1-side]}), node.children[side]
	}
	p := Proof{Path: make([]byte, 0, len(steps)*stepBytes)}
	for _, s := range slices.Backward(steps) {
		p.Path = append(append(p.Path, s.bit), s.sibling[:]...)
	}
	l := t.leaves.at(int32(^r))
	if l.key != key {
		value := t.listsOf(r).all.Value()
		p.Other = slices.Concat(l.key[:], value[:])
		return p
	}
	for n := l.last; n >= 0 && len(p.Items) < MaxItems; n = t.items.at(n).previous {
		p.Items = append(p.Items, t.item(n))
	}
	slices.Reverse(p.Items)
	p.Earlier = t.lists[r].earlier
	return p
}

// slab is a list that grows by blocks, so that its elements never move and it wastes little room.
type slab[T any] struct {
	blocks []*[blockSize]T
	len    int32
}

// blockSize is small enough for a thousand logs that are almost empty.
const blockSize = 256

func (s *slab[T]) at(n int32) *T { return &s.blocks[n/blockSize][n%blockSize] }

func (s *slab[T]) add(v T) int32 {
	if s.len%blockSize == 0 {
		s.blocks = append(s.blocks, new([blockSize]T))
	}
	*s.at(s.len) = v
	s.len++
	return s.len - 1
}
