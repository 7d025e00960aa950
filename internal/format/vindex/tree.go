package vindex

import (
	"slices"

	"mirnode/internal/base/mapped"
)

// MaxTreeItems bounds the items of a [Tree].
const MaxTreeItems = 1<<31 - 1

// Tree is an index. Only its upper levels are in memory, where they take about 15 bytes for each key.
// The lowest levels are hashed again whenever they are needed (see twig), from mapped files that take
// 152 bytes for each item and are only ever appended to. The zero value is an empty tree.
// Several goroutines may call [Tree.Prove] at once, but not while another method runs.
type Tree struct {
	// Folder is where the files are created. Without it, or while its disk is full, the items stay in
	// memory. A tree with a Folder must be cleared after use.
	Folder *mapped.Folder

	root   ref // meaningless while there are no items
	inners slab[inner]
	twigs  slab[twig]
	items  mapped.List[item]
	// leaves has, for each item, the hash of its key's leaf while that item is the latest. Most reads
	// are of these hashes, and a list of their own lets the system cache them in less room.
	leaves mapped.List[Hash]
}

// ref is the number of an inner node, or the complement of the number of a twig.
type ref int32

func (r ref) isTwig() bool { return r < 0 }

// inner has the hashes of its children instead of its own, so that a proof reads only the nodes on
// its path. In a large tree, much of a proof's time is spent waiting for memory.
type inner struct {
	hashes   [2]Hash
	children [2]ref
	bit      uint8
	stale    [2]bool // the child's hash is out of date, and so are all hashes above it
}

// item is an [Item] under a key. It has the list that ends with it, so that a long list is never
// hashed again.
type item struct {
	key      Key
	record   Hash
	chain    Hash
	index    uint64
	count    uint32
	previous int32 // of the same key; meaningless if count is 1
	filing   uint8
}

func (it *item) list() List { return List{Count: uint64(it.count), Chain: it.chain} }

// Len returns the number of items.
func (t *Tree) Len() int { return t.items.Len() }

// Clear empties the tree and frees its files.
func (t *Tree) Clear() {
	t.items.Clear()
	t.leaves.Clear()
	*t = Tree{Folder: t.Folder}
}

func (t *Tree) twig(r ref) *twig { return t.twigs.at(int32(^r)) }

func (t *Tree) addTwig(w twig) ref { return ^ref(t.twigs.add(w)) }

func (t *Tree) addInner(bit uint8, children [2]ref) ref {
	return ref(t.inners.add(inner{bit: bit, children: children, stale: [2]bool{true, true}}))
}

// Add files an item under a key. Items must come in log order, their kinds must be ones that the
// index [Covers], and there must be fewer than [MaxTreeItems].
func (t *Tree) Add(key Key, it Item) {
	if t.Len() == 0 {
		t.root = t.addTwig(twigOf(t.file(key, it, List{}, 0)))
		return
	}
	w := t.search(&key)
	latest := &w.latest[w.search(&key)]
	nearest := t.items.At(int(*latest))
	split := firstDifference(&key, &nearest.key)
	place := t.markStale(&t.root, &key, split)
	if nearest.key == key {
		*latest = t.file(key, it, nearest.list(), *latest)
		return
	}
	if place.isTwig() && w.len == twigKeys {
		bit, right := w.split()
		*place = t.addInner(bit, [2]ref{*place, t.addTwig(right)})
		place = t.markStale(place, &key, split)
	}
	added, bit := t.file(key, it, List{}, 0), uint8(split)
	if place.isTwig() {
		t.twig(*place).insert(&key, bit, added)
		return
	}
	children := [2]ref{*place, *place}
	children[key.bit(bit)] = t.addTwig(twigOf(added))
	*place = t.addInner(bit, children)
}

// file stores an item that follows a list, and returns its number. previous is the list's last item.
func (t *Tree) file(key Key, it Item, list List, previous int32) int32 {
	list = list.Append(it)
	t.leaves.Append(t.Folder, leafHash(key, list.Value()))
	t.items.Append(t.Folder, item{
		key: key, record: it.Record, index: it.Index, filing: uint8(filingOf(it.Kind)),
		chain: list.Chain, count: uint32(list.Count), previous: previous,
	})
	return int32(t.Len() - 1)
}

// search returns the twig in which the search for a key ends. The tree must not be empty.
func (t *Tree) search(key *Key) *twig {
	r := t.root
	for !r.isTwig() {
		node := t.inners.at(int32(r))
		r = node.children[key.bit(node.bit)]
	}
	return t.twig(r)
}

// markStale follows the search for a key from a place, and marks the hashes on its way as out of date.
// It returns the place of the first twig, or of the first inner node whose bit is at least the limit.
func (t *Tree) markStale(place *ref, key *Key, limit int) *ref {
	for !place.isTwig() {
		node := t.inners.at(int32(*place))
		if int(node.bit) >= limit {
			break
		}
		side := key.bit(node.bit)
		node.stale[side] = true
		place = &node.children[side]
	}
	return place
}

// Root returns the root. It hashes only what has changed, so many additions share that work.
func (t *Tree) Root() Hash {
	if t.Len() == 0 {
		return EmptyRoot()
	}
	return t.hash(t.root)
}

func (t *Tree) hash(r ref) Hash {
	if r.isTwig() {
		w := t.twig(r)
		leaves := t.leavesOf(w)
		return w.hash(&leaves, 0, int(w.len))
	}
	node := t.inners.at(int32(r))
	for side, child := range node.children {
		if node.stale[side] {
			node.hashes[side], node.stale[side] = t.hash(child), false
		}
	}
	return innerHash(node.bit, node.hashes[0], node.hashes[1])
}

// leavesOf reads a twig's leaves in one loop, so that the processor can wait for all of them at once.
func (t *Tree) leavesOf(w *twig) (leaves [twigKeys]Hash) {
	for i, n := range w.latest[:w.len] {
		leaves[i] = t.leaves.At(int(n))
	}
	return leaves
}

// Prove returns the proof of what the tree has under a key. [Tree.Root] must have been called since
// the last addition.
func (t *Tree) Prove(key Key) Proof {
	if t.Len() == 0 {
		return Proof{}
	}
	path, latest := t.path(&key)
	p := Proof{Path: path}
	it := t.items.At(int(latest))
	if it.key != key {
		value := it.list().Value()
		p.Other = slices.Concat(it.key[:], value[:])
		return p
	}
	p.Items = make([]Item, min(it.count, MaxItems))
	for i := range slices.Backward(p.Items) {
		p.Items[i] = Item{Index: it.index, Kind: filings[it.filing].kind, Record: it.record}
		if it.count == 1 {
			return p
		}
		it = t.items.At(int(it.previous))
	}
	p.Earlier = it.list()
	return p
}

// path returns the path of the search for a key, and the latest item of the leaf at which it ends.
func (t *Tree) path(key *Key) (path []byte, latest int32) {
	type step struct {
		bit     uint8
		sibling Hash
	}
	steps := make([]step, 0, 32)
	r := t.root
	for !r.isTwig() {
		node := t.inners.at(int32(r))
		side := key.bit(node.bit)
		steps = append(steps, step{node.bit, node.hashes[1-side]})
		r = node.children[side]
	}
	w := t.twig(r)
	leaves := t.leavesOf(w)
	from, to := 0, int(w.len)
	for to-from > 1 {
		bit, middle := w.fork(from, to)
		if key.bit(bit) == 0 {
			steps = append(steps, step{bit, w.hash(&leaves, middle, to)})
			to = middle
		} else {
			steps = append(steps, step{bit, w.hash(&leaves, from, middle)})
			from = middle
		}
	}
	path = make([]byte, 0, len(steps)*stepBytes)
	for _, s := range slices.Backward(steps) {
		path = append(append(path, s.bit), s.sibling[:]...)
	}
	return path, w.latest[from]
}
