package index

import (
	"github.com/tidwall/btree"

	"mirnode/store/internal/indexkey"
)

// shardBits is how many leading bits of an index key choose its tree. They are those of a hash, so
// the trees of a full memtable have about fifty different index keys each.
const shardBits = 12

// sortedEntries is a sorted set of entries in many small trees. One large tree would cost a search
// several more cache misses. The zero value is empty.
type sortedEntries struct {
	trees [1 << shardBits]*btree.BTreeG[indexkey.Entry] // nil until it has an entry
	count int
}

func shardOf(indexKey uint64) uint64 { return indexKey >> (64 - shardBits) }

func entryLess(a, b indexkey.Entry) bool { return indexkey.Compare(a.Key, b.Key) < 0 }

// treeFor returns the tree that takes the entries of an index key.
func (s *sortedEntries) treeFor(indexKey uint64) *btree.BTreeG[indexkey.Entry] {
	tree := &s.trees[shardOf(indexKey)]
	if *tree == nil {
		*tree = btree.NewBTreeGOptions(entryLess, btree.Options{NoLocks: true})
	}
	return *tree
}

// Set adds an entry, or replaces the one with the same key.
func (s *sortedEntries) Set(e indexkey.Entry) {
	if _, replaced := s.treeFor(e.IndexKey).Set(e); !replaced {
		s.count++
	}
}

// Load is Set, and is faster if entries come in order.
func (s *sortedEntries) Load(e indexkey.Entry) {
	if _, replaced := s.treeFor(e.IndexKey).Load(e); !replaced {
		s.count++
	}
}

// Len returns the number of entries.
func (s *sortedEntries) Len() int { return s.count }

// Ascend passes the entries that have the index key of from to visit, starting at from, until visit
// returns false.
func (s *sortedEntries) Ascend(from indexkey.Key, visit func(indexkey.Entry) bool) {
	if tree := s.trees[shardOf(from.IndexKey)]; tree != nil {
		tree.Ascend(indexkey.Entry{Key: from}, func(e indexkey.Entry) bool {
			return e.IndexKey == from.IndexKey && visit(e)
		})
	}
}

// Each passes all entries to visit, in order.
func (s *sortedEntries) Each(visit func(indexkey.Entry)) {
	for _, tree := range &s.trees {
		if tree != nil {
			tree.Scan(func(e indexkey.Entry) bool {
				visit(e)
				return true
			})
		}
	}
}
