package privatedb

import (
	"encoding/binary"
	"errors"
	"fmt"

	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
	"mirnode/translog"
)

// A list has two rows. They lie apart, so that an erasure does not write the leaves again.
const leavesRow, heldRow = 1, 2

const numberBytes = 8

func listKey(row byte, at envelope.Position) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32([]byte{row}, at.Log), at.Index)
}

// List is the tree of the claims that share an entry of the log. Their sequences follow each other.
type List struct {
	first  uint64 // the sequence of the first claim
	leaves []translog.Hash
	tree   *translog.TreeAppend
}

// NewList returns the list of at least two claims, which [DB.Put] must store next and in this order.
func (db DB) NewList(commitments [][32]byte) *List {
	leaves := make([]translog.Hash, len(commitments))
	for i := range commitments {
		leaves[i] = leafOf(commitments[i])
	}
	return newList(db.LastSeq()+1, leaves)
}

func leafOf(commitment [32]byte) translog.Hash { return translog.LeafHash(commitment[:]) }

func newList(first uint64, leaves []translog.Hash) *List {
	return &List{first: first, leaves: leaves, tree: translog.Grow(translog.Frontier{}, translog.PartialTiles{}, leaves)}
}

// Root returns the record of the list's entry.
func (l *List) Root() translog.Hash { return l.tree.Root() }

// Prove returns the proof of the claim with this sequence and commitment. The error wraps ErrDamaged.
func (l *List) Prove(seq uint64, commitment [32]byte) (*translog.ListProof, error) {
	index := seq - l.first
	if index >= l.tree.Size() || l.leaves[index] != leafOf(commitment) {
		return nil, fmt.Errorf("%w: its list has another leaf", ErrDamaged)
	}
	path := l.tree.Proof(int(index))
	proof := &translog.ListProof{Index: index, Size: l.tree.Size(), Hashes: make([][]byte, len(path))}
	for i := range path {
		proof.Hashes[i] = path[i][:]
	}
	return proof, nil
}

// PutList stores the list of a new entry.
func (db DB) PutList(at envelope.Position, l *List) error {
	value := make([]byte, 0, numberBytes+len(l.leaves)*translog.HashSize)
	value = binary.BigEndian.AppendUint64(value, l.first)
	for i := range l.leaves {
		value = append(value, l.leaves[i][:]...)
	}
	return errors.Join(
		db.putListRow(listKey(leavesRow, at), value),
		db.putListRow(listKey(heldRow, at), dbfile.Number(l.tree.Size())),
	)
}

func (db DB) putListRow(key, value []byte) error {
	return db.lists.Put(key, logdb.Seal(logdb.PrivateListsBucket, key, value))
}

// List returns the list of an entry, or nil if it has none. The list outlives the transaction. The error
// wraps ErrDamaged.
func (db DB) List(at envelope.Position) (*List, error) {
	key := listKey(leavesRow, at)
	sealed := db.lists.Get(key)
	if sealed == nil {
		return nil, nil
	}
	value := logdb.Unseal(logdb.PrivateListsBucket, key, sealed)
	if len(value) < numberBytes {
		return nil, fmt.Errorf("%w: the leaves of its list cannot be read", ErrDamaged)
	}
	leaves := make([]translog.Hash, (len(value)-numberBytes)/translog.HashSize)
	for i := range leaves {
		leaves[i] = translog.Hash(value[numberBytes+i*translog.HashSize:])
	}
	return newList(binary.BigEndian.Uint64(value), leaves), nil
}

// expectLists lets a database server fetch the counts of these claims' lists in one round trip.
func (db DB) expectLists(claims []*Claim) {
	var keys [][]byte
	asked := make(map[envelope.Position]bool)
	for _, claim := range claims {
		if !asked[claim.First] {
			asked[claim.First] = true
			keys = append(keys, listKey(heldRow, claim.First))
		}
	}
	kv.Expect(db.lists, keys...)
}

// leaveList notes that a claim of an entry has been deleted, and deletes the entry's list with its last claim.
// The leaves stay if their count is damaged, since other claims may need them.
func (db DB) leaveList(at envelope.Position) error {
	key := listKey(heldRow, at)
	value := logdb.Unseal(logdb.PrivateListsBucket, key, db.lists.Get(key))
	if len(value) != numberBytes {
		return nil
	}
	if held := binary.BigEndian.Uint64(value); held > 1 {
		return db.putListRow(key, dbfile.Number(held-1))
	}
	return errors.Join(db.lists.Delete(key), db.lists.Delete(listKey(leavesRow, at)))
}

// damagedLists returns the keys of the leaves that are damaged or missing, although claims need them.
func (db DB) damagedLists() map[string]bool {
	whole, damaged := make(map[string]bool), make(map[string]bool)
	_ = kv.Each(db.lists, func(key, sealed []byte) error { // the leaves come before the counts
		switch {
		case logdb.Unseal(logdb.PrivateListsBucket, key, sealed) == nil:
			damaged[string(key)] = true
		case key[0] == leavesRow:
			whole[string(key)] = true
		default:
			leaves := string([]byte{leavesRow}) + string(key[1:])
			damaged[leaves] = !whole[leaves]
		}
		return nil
	})
	return damaged
}
