package index

import (
	"encoding/binary"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/indexkey"
)

// Index is the index as a whole: the file, and the memtables with what it lacks.
type Index struct {
	File     *File
	Active   *Memtable // gets new records; changed by the committer alone
	Flushing *Memtable // being written to the file, unchanging; nil when there is nothing to flush
}

// Memtables returns the memtables; the second may be nil.
func (x *Index) Memtables() [2]*Memtable { return [2]*Memtable{x.Active, x.Flushing} }

// shortHash is as much of a hash as distinguishes records in memory. The record itself is compared
// when it is read.
type shortHash [16]byte

func short(hash [32]byte) shortHash { return shortHash(hash[:]) }

// Memtable is one generation of index keys in memory. Its keys and values hold no pointers, so the
// garbage collector skips them. The caller guards it with a lock.
type Memtable struct {
	ids       map[shortHash]uint64 // IDHash to sequence, of claims, assertions and revocations
	hashes    map[shortHash]uint64 // record hash to sequence
	indexKeys sortedEntries
	LastSeq   uint64   // the newest record in it
	Erased    []uint64 // sequences of erased records, whose entries are marked as removed

	// filter has a bit for each index key that the memtable may have, chosen by the index key's own
	// bits, which are those of a hash. Most look-ups find their records on disk alone, and need not
	// search a shard.
	filter [filterBits / 64]uint64
}

// filterBits is the number of bits, half a MiB of them. A full memtable has some half a million
// index keys, and sets one bit in eight.
const filterBits = 1 << 22

// NewMemtable returns an empty memtable, with room for so many records.
func NewMemtable(records int) *Memtable {
	m := &Memtable{ids: make(map[shortHash]uint64, records), hashes: make(map[shortHash]uint64, records)}
	m.indexKeys.reserve(records) // as a rule, only the first key of each record is spread evenly
	return m
}

// Names are the hashes that a record is looked up by.
type Names struct {
	Seq            uint64
	IDHash, Record [32]byte
	HasID          bool // it has an ID; statements have none
	Claim          bool
}

// NamesOf returns the names of a record.
func NamesOf(r *envelope.Record) Names {
	return Names{
		Seq: r.Seq, IDHash: r.IDHash, Record: r.RecordHash,
		HasID: envelope.HasID(r.Kind), Claim: r.Kind == protocol.KindClaim,
	}
}

// Add adds the keys of a record. Adding them again changes nothing. An erased record has no index
// keys.
func (m *Memtable) Add(n *Names, indexKeys *indexkey.Set) {
	entries := indexKeys.Entries(n.Seq)
	for _, e := range entries[:indexKeys.Count] {
		m.set(e)
	}
	m.Name(n)
	m.LastSeq = max(m.LastSeq, n.Seq)
}

// set adds an entry, or changes its attribute.
func (m *Memtable) set(e indexkey.Entry) {
	bit := e.IndexKey % filterBits
	m.filter[bit/64] |= 1 << (bit % 64)
	m.indexKeys.Set(e)
}

// mayHave is false if the memtable has no entries with the index key.
func (m *Memtable) mayHave(indexKey uint64) bool {
	bit := indexKey % filterBits
	return m.filter[bit/64]&(1<<(bit%64)) != 0
}

// Name adds the hashes that a record is looked up by.
func (m *Memtable) Name(n *Names) {
	if n.HasID {
		m.ids[short(n.IDHash)] = n.Seq
	}
	m.hashes[short(n.Record)] = n.Seq
}

// Sequence returns the record that the memtable has for a hash.
func (m *Memtable) Sequence(l *Lookup) (seq uint64, known bool) {
	hashes := m.hashes
	if l.By == ByIDHash {
		hashes = m.ids
	}
	seq, known = hashes[short(l.Hash)]
	return seq, known
}

// Remove marks the keys of an erased record.
func (m *Memtable) Remove(seq uint64, keys [3]indexkey.Key) {
	for _, k := range keys {
		m.set(indexkey.Entry{Key: k, Attribute: indexkey.Removed})
	}
	m.Erased = append(m.Erased, seq)
}

// End moves an assertion's entry among those of its artifact to the inactive ones.
func (m *Memtable) End(seq uint64, indexKeys *indexkey.Set) {
	at := indexkey.At(indexKeys.At, seq)
	active := indexkey.Key{IndexKey: indexKeys.IndexKeys[0], At: at.ActiveKey()}
	inactive := indexkey.Key{IndexKey: indexKeys.IndexKeys[0], At: at.InactiveKey()}
	m.set(indexkey.Entry{Key: active, Attribute: indexkey.Removed})
	m.set(indexkey.Entry{Key: inactive, Attribute: indexKeys.Attribute})
}

// Amends reports whether the memtable has entries with an index key of amendments, and whether a
// revocation is among the first of them.
func (m *Memtable) Amends(indexKey uint64) (found, inactive bool) {
	if !m.mayHave(indexKey) {
		return false, false
	}
	left := MaxAmendments
	m.indexKeys.Ascend(indexkey.Key{IndexKey: indexKey}, func(e indexkey.Entry) bool {
		if left--; left < 0 {
			return false
		}
		found, inactive = true, inactive || e.Attribute == indexkey.RevocationAttribute
		return !inactive
	})
	return found, inactive
}

// Size is the number of records whose keys the memtable has, with erasures.
func (m *Memtable) Size() int { return len(m.hashes) + len(m.Erased) }

// next returns up to cap(into) entries with the index key of from, from that key on, or after it.
func (m *Memtable) next(from indexkey.Key, after bool, into []indexkey.Entry) []indexkey.Entry {
	into = into[:0]
	if !m.mayHave(from.IndexKey) {
		return into
	}
	m.indexKeys.Ascend(from, func(e indexkey.Entry) bool {
		if len(into) == cap(into) {
			return false
		}
		if !after || e.Key != from {
			into = append(into, e)
		}
		return true
	})
	return into
}

// HashesOf searches the whole memtable for records by their sequences. It enters those that it finds
// into named, under the first 8 bytes of their hashes.
func (m *Memtable) HashesOf(seqs map[uint64]bool, named map[uint64]uint64) {
	for hash, seq := range m.hashes {
		if seqs[seq] {
			named[binary.BigEndian.Uint64(hash[:])] = seq
		}
	}
}
