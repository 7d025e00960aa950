package vindex_test

import (
	"encoding/binary"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	"mirnode/conformance/reference/index"
	"mirnode/internal/base/mapped"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
)

func treeIn(t testing.TB, folder string) *vindex.Tree {
	tree := &vindex.Tree{Folder: &mapped.Folder{Path: folder, Logger: slog.New(slog.DiscardHandler)}}
	t.Cleanup(tree.Clear)
	return tree
}

// shapes make the keys of trees. Hashes alone would never give long common prefixes or lopsided subtrees.
var shapes = map[string]func(dice *rand.Rand) vindex.Key{
	"mostly new keys": func(dice *rand.Rand) vindex.Key { return artifact(dice.IntN(5000)) },
	"long lists":      func(dice *rand.Rand) vindex.Key { return artifact(dice.IntN(1 + dice.IntN(5))) },
	"three spaces": func(dice *rand.Rand) vindex.Key {
		key := artifact(dice.IntN(500))
		key[0] = byte(1 + dice.IntN(40)/38 + dice.IntN(40)/39)
		return key
	},
	"keys that differ in their last bits": func(dice *rand.Rand) (key vindex.Key) {
		binary.BigEndian.PutUint16(key[len(key)-2:], uint16(dice.IntN(1024)))
		return key
	},
	"keys with few ones": func(dice *rand.Rand) (key vindex.Key) {
		for range dice.IntN(3) {
			key[dice.IntN(len(key))] |= 1 << dice.IntN(8)
		}
		return key
	},
}

// The conformance suite's index computes each root from scratch. Only one proof of a key leads to a
// root, once the number of listed items is given.
func TestTreeAgreesWithTheReferenceIndex(t *testing.T) {
	kinds := []protocol.Kind{protocol.KindAssertion, protocol.KindRevocation, protocol.KindIssuer, protocol.KindMove}
	for name, keyOf := range shapes {
		t.Run(name, func(t *testing.T) {
			for seed, folder := range []string{t.TempDir(), filepath.Join(t.TempDir(), "missing")} {
				tree, want, dice := treeIn(t, folder), index.Index{}, rand.New(rand.NewPCG(uint64(seed), 0))
				for n := range 2000 {
					key, item := keyOf(dice), itemAt(n)
					item.Kind = kinds[dice.IntN(len(kinds))]
					tree.Add(key, item)
					want.Add(index.Item{Index: item.Index, Kind: string(item.Kind), Record: item.Record}, []index.Hash{key})
					if n < 40 || dice.IntN(50) == 0 {
						compare(t, tree, want, key, keyOf(dice), artifact(-n))
					}
				}
				var keys []vindex.Key
				for key := range want {
					keys = append(keys, key, keyOf(dice))
				}
				compare(t, tree, want, keys...)
			}
		})
	}
}

func compare(t *testing.T, tree *vindex.Tree, want index.Index, keys ...vindex.Key) {
	t.Helper()
	root := want.Root()
	if got := tree.Root(); got != root {
		t.Fatalf("with %d items, Root() = %x, want %x", tree.Len(), got, root)
	}
	same := func(got vindex.Item, want index.Item) bool {
		return index.Item{Index: got.Index, Kind: string(got.Kind), Record: got.Record} == want
	}
	for _, key := range keys {
		proof, listed := tree.Prove(key), want[key][max(len(want[key])-vindex.MaxItems, 0):]
		if err := proof.Verify(root, key); err != nil || !slices.EqualFunc(proof.Items, listed, same) {
			t.Fatalf("with %d items, Prove(%x) lists %v, want %v: %v", tree.Len(), key, proof.Items, listed, err)
		}
	}
}

func TestTreeTakesAtMostThirtyBytesForEachItem(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("no files are mapped on Windows")
	}
	heap := func() int64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int64(stats.HeapAlloc)
	}
	const items = 140_000 // more than one file holds
	for _, keys := range []int{items, items / 2} {
		before, tree := heap(), treeIn(t, t.TempDir())
		for n := range items {
			tree.Add(artifact(n%keys), itemAt(n))
		}
		root := tree.Root()
		if taken := (heap() - before) / items; taken > 30 {
			t.Errorf("%d items under %d keys take %d bytes each, want at most 30", items, keys, taken)
		}
		for n := 0; n < keys; n += 97 {
			if err := tree.Prove(artifact(n)).Verify(root, artifact(n)); err != nil {
				t.Fatalf("key %d of %d: %v", n, keys, err)
			}
		}
	}
}
