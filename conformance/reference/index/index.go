// Package index is the suite's own implementation of a log's verifiable index.
//
// It follows "The index" in docs/spec/peers.md, and shares no code with the node, so that the two check
// each other and the page. It is meant to be read, and recomputes the whole tree for every root.
package index

import (
	"bytes"
	"crypto/sha256"
	_ "embed" // for the test vectors
	"encoding/binary"
	"errors"
	"maps"
	"slices"
)

// Vectors are the test vectors, in JSON. They must not be changed.
//
//go:embed vectors.json
var Vectors []byte

// Hash is a SHA-256 hash, or a key.
type Hash = [sha256.Size]byte

func hash(parts ...[]byte) Hash { return sha256.Sum256(slices.Concat(parts...)) }

func u64(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }

func bitOf(key Hash, bit byte) byte { return key[bit/8] >> (7 - bit%8) & 1 }

// Item is an entry of a log that is filed under a key.
type Item struct {
	Index  uint64
	Kind   string
	Record Hash
}

// Earlier stands for a key's first items.
type Earlier struct {
	Count uint64
	Chain Hash
}

func (e Earlier) with(items []Item) Earlier {
	for _, item := range items {
		e = Earlier{e.Count + 1, hash([]byte{2}, e.Chain[:], u64(item.Index), item.Record[:], []byte(item.Kind))}
	}
	return e
}

func (e Earlier) value() Hash { return hash([]byte{3}, u64(e.Count), e.Chain[:]) }

func leaf(key, value Hash) Hash { return hash([]byte{0}, key[:], value[:]) }

func inner(bit byte, left, right Hash) Hash { return hash([]byte{1, bit}, left[:], right[:]) }

// Index has the items of each key, in log order.
type Index map[Hash][]Item

// Add files an item under keys.
func (x Index) Add(item Item, keys []Hash) {
	for _, key := range keys {
		x[key] = append(x[key], item)
	}
}

// Root returns the root of the tree.
func (x Index) Root() Hash { return x.root(x.sorted()) }

func (x Index) sorted() []Hash {
	return slices.SortedFunc(maps.Keys(x), func(a, b Hash) int { return bytes.Compare(a[:], b[:]) })
}

func (x Index) root(keys []Hash) Hash {
	switch len(keys) {
	case 0:
		return hash()
	case 1:
		return leaf(keys[0], Earlier{}.with(x[keys[0]]).value())
	}
	bit, left, right := split(keys)
	return inner(bit, x.root(left), x.root(right))
}

// split divides two or more sorted keys at the first bit in which they differ.
func split(keys []Hash) (bit byte, left, right []Hash) {
	for bitOf(keys[0], bit) == bitOf(keys[len(keys)-1], bit) {
		bit++
	}
	at := slices.IndexFunc(keys, func(key Hash) bool { return bitOf(key, bit) == 1 })
	return bit, keys[:at], keys[at:]
}

const (
	maxItems  = 256
	stepBytes = 1 + sha256.Size
)

// Proof shows the items of one key, or that it has none.
type Proof struct {
	Path, Other []byte
	Items       []Item
	Earlier     Earlier
}

// Verify checks the proof for a key against a root.
func (p Proof) Verify(root, key Hash) error {
	var reached Hash
	switch {
	case len(p.Items) > maxItems || len(p.Path)%stepBytes != 0 || len(p.Items) == 0 && p.Earlier != Earlier{}:
		return errors.New("the proof is malformed")
	case len(p.Items) > 0 && len(p.Other) == 0:
		reached = leaf(key, p.Earlier.with(p.Items).value())
	case len(p.Items) == 0 && len(p.Other) == 2*sha256.Size && Hash(p.Other) != key:
		reached = leaf(Hash(p.Other), Hash(p.Other[sha256.Size:]))
	case len(p.Items)+len(p.Other)+len(p.Path) == 0:
		reached = hash()
	default:
		return errors.New("the proof needs either items or the leaf of another key")
	}
	previous := 256
	for step := range slices.Chunk(p.Path, stepBytes) {
		bit, sibling := step[0], Hash(step[1:])
		if int(bit) >= previous {
			return errors.New("the bits of the path do not decrease")
		}
		if previous = int(bit); bitOf(key, bit) == 0 {
			reached = inner(bit, reached, sibling)
		} else {
			reached = inner(bit, sibling, reached)
		}
	}
	if reached != root {
		return errors.New("the path does not lead to the root")
	}
	return nil
}
