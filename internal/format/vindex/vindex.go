// Package vindex has the formats of a log's verifiable index, with which a node proves that an
// answer leaves nothing out. It does no I/O, apart from the scratch files of a [Tree].
//
// The index of a log maps a [Key] to the list of all entries that are about it. A key stands for an
// artifact's hash, an assertion's ID or an issuer's ID. [KeysOf] derives the keys from a record's
// bytes and never asks whether the record is valid, so every node computes the same index.
//
// The map is a binary Merkle Patricia tree. With H for SHA-256 and big-endian numbers:
//
//	chain = H(0x02 || chain || position (8) || record hash || kind)   for each item, from 32 zeros
//	value = H(0x03 || number of items (8) || chain)
//	leaf  = H(0x00 || key || value)
//	inner = H(0x01 || bit (1) || left || right)
//
// The bit of an inner node is the first in which the keys below it differ, and the keys on its left
// have a zero there. The root of an empty tree is the hash of nothing. Because each inner node
// commits to its bit, the search for a key ends at exactly one leaf under a given root. A [Proof] is
// the path of that search. The key is present if the leaf is its own, and absent otherwise.
//
// The log's key signs the root in a [Head], together with the log's size and the time.
package vindex

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"

	"mirnode/protocol"
)

// Hash is a SHA-256 hash.
type Hash = [sha256.Size]byte

// The errors of this package wrap one of these.
var (
	ErrMalformed = errors.New("malformed")
	ErrSignature = errors.New("the signature is missing or wrong")
	ErrProof     = errors.New("the proof does not match the root of the index")
)

// The first bytes of what is hashed, which keep the four uses of the hash apart.
const (
	leafPrefix = iota
	innerPrefix
	chainPrefix
	valuePrefix
)

// Item is an entry of the log that is filed under a key.
type Item struct {
	Index  uint64 // the entry's position in the log
	Kind   protocol.Kind
	Record Hash
}

// List commits to the items of a key, in log order. The zero value is the empty list.
type List struct {
	Count uint64
	Chain Hash
}

// Append returns the list with a further item.
func (l List) Append(item Item) List {
	var buffer [128]byte
	b := append(append(buffer[:0], chainPrefix), l.Chain[:]...)
	b = append(binary.BigEndian.AppendUint64(b, item.Index), item.Record[:]...)
	return List{Count: l.Count + 1, Chain: sha256.Sum256(append(b, item.Kind...))}
}

// Value returns the hash that stands for the list in its leaf.
func (l List) Value() Hash {
	var buffer [1 + 8 + sha256.Size]byte
	b := binary.BigEndian.AppendUint64(append(buffer[:0], valuePrefix), l.Count)
	return sha256.Sum256(append(b, l.Chain[:]...))
}

// EmptyRoot returns the root of an index without keys.
func EmptyRoot() Hash { return sha256.Sum256(nil) }

func leafHash(key Key, value Hash) Hash {
	var buffer [1 + 2*sha256.Size]byte
	return sha256.Sum256(append(append(append(buffer[:0], leafPrefix), key[:]...), value[:]...))
}

func innerHash(bit uint8, left, right Hash) Hash {
	var buffer [2 + 2*sha256.Size]byte
	return sha256.Sum256(append(append(append(buffer[:0], innerPrefix, bit), left[:]...), right[:]...))
}
