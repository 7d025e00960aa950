package store

import (
	"github.com/tidwall/btree"

	"mirnode/protocol"
)

// indexEntry is a key in memory.
type indexEntry struct {
	key
	attribute uint64 // see indexKeyHasher.attribute; or removed
}

// removed, in place of an attribute, marks the entry of an erased record, or one that moved. It
// stays until the next flush, to hide and then remove the one on disk. The lowest bit of any
// attribute is 0.
const removed = 1

// shortHash is as much of a hash as distinguishes records in memory. The record itself is compared
// when it is read.
type shortHash [16]byte

func short(hash [32]byte) shortHash { return shortHash(hash[:]) }

// memtable is one generation of index keys in memory. Its keys and values hold no pointers, so the
// garbage collector skips them. Store.state guards it.
type memtable struct {
	ids       map[shortHash]uint64 // IDHash to sequence, of claims, assertions and revocations
	hashes    map[shortHash]uint64 // record hash to sequence
	indexKeys *btree.BTreeG[indexEntry]
	lastSeq   uint64   // the newest record in it
	erased    []uint64 // sequences of erased records, whose entries are marked as removed

	// filter has a bit for each index key that the memtable may have, chosen by the index key's own
	// bits, which are those of a hash. Most look-ups find their records on disk alone, and need not
	// search the tree.
	filter [filterBits / 64]uint64
}

// filterBits is the number of bits, half a MiB of them. A full memtable has some half a million
// index keys, and sets one bit in eight.
const filterBits = 1 << 22

func newMemtable() *memtable {
	less := func(a, b indexEntry) bool { return compareKeys(a.key, b.key) < 0 }
	return &memtable{
		ids: make(map[shortHash]uint64), hashes: make(map[shortHash]uint64),
		indexKeys: btree.NewBTreeGOptions(less, btree.Options{NoLocks: true}),
	}
}

// names are the hashes that a record is looked up by.
type names struct {
	seq            uint64
	idHash, record [32]byte
	hasID          bool // it has an ID; statements have none
	claim          bool
}

func (r *Record) names() names {
	return names{
		seq: r.Seq, idHash: r.IDHash, record: r.RecordHash, hasID: hasID(r.Kind), claim: r.Kind == protocol.KindClaim,
	}
}

// hasID reports whether records of the kind have an ID, which is a hash besides their own that they
// are looked up by.
func hasID(kind protocol.Kind) bool {
	return kind == protocol.KindClaim || kind == protocol.KindAssertion || kind == protocol.KindRevocation
}

// HomeLogOnly reports whether records of the kind count only in the logs of their issuer's home.
// They are verified by what these logs have before them.
func HomeLogOnly(kind protocol.Kind) bool {
	switch kind {
	case protocol.KindAssertion, protocol.KindRevocation, protocol.KindIssuer, protocol.KindMetadata,
		protocol.KindContentCode:
		return true
	}
	return false
}

// add adds the keys of a record. Adding them again changes nothing. An erased record has no index
// keys.
func (m *memtable) add(n *names, indexKeys *recordIndexKeys) {
	entries := indexKeys.entries(n.seq)
	for _, e := range entries[:indexKeys.count] {
		m.set(e)
	}
	m.name(n)
	m.lastSeq = max(m.lastSeq, n.seq)
}

// set adds an entry, or changes its attribute.
func (m *memtable) set(e indexEntry) {
	m.addToFilter(e.indexKey)
	m.indexKeys.Set(e)
}

// addToFilter sets the bit of an index key.
func (m *memtable) addToFilter(indexKey uint64) {
	bit := indexKey % filterBits
	m.filter[bit/64] |= 1 << (bit % 64)
}

// mayHave is false if the memtable has no entries with the index key.
func (m *memtable) mayHave(indexKey uint64) bool {
	bit := indexKey % filterBits
	return m.filter[bit/64]&(1<<(bit%64)) != 0
}

// name adds the hashes that a record is looked up by.
func (m *memtable) name(n *names) {
	if n.hasID {
		m.ids[short(n.idHash)] = n.seq
	}
	m.hashes[short(n.record)] = n.seq
}

// sequence returns the record that the memtable has for a hash.
func (m *memtable) sequence(l *lookup) (seq uint64, known bool) {
	hashes := m.hashes
	if l.by == byIDHash {
		hashes = m.ids
	}
	seq, known = hashes[short(l.hash)]
	return seq, known
}

// remove marks the keys of an erased record.
func (m *memtable) remove(seq uint64, keys [3]key) {
	for _, k := range keys {
		m.set(indexEntry{key: k, attribute: removed})
	}
	m.erased = append(m.erased, seq)
}

// end moves an assertion's entry among those of its artifact to the inactive ones.
func (m *memtable) end(seq uint64, indexKeys *recordIndexKeys) {
	at := sortKeyOf(indexKeys.at, seq)
	m.set(indexEntry{key: key{indexKeys.indexKeys[0], at.activeKey()}, attribute: removed})
	m.set(indexEntry{key: key{indexKeys.indexKeys[0], at.inactiveKey()}, attribute: indexKeys.attribute})
}

// amends reports whether the memtable has entries with an index key of amendments, and whether a
// revocation is among the first of them.
func (m *memtable) amends(indexKey uint64) (found, inactive bool) {
	if !m.mayHave(indexKey) {
		return false, false
	}
	left := maxAmendments
	m.indexKeys.Ascend(indexEntry{key: key{indexKey: indexKey}}, func(e indexEntry) bool {
		if left--; e.indexKey != indexKey || left < 0 {
			return false
		}
		found, inactive = true, inactive || e.attribute == revocationAttribute
		return !inactive
	})
	return found, inactive
}

// size is the number of records whose keys the memtable has, with erasures.
func (m *memtable) size() int { return len(m.hashes) + len(m.erased) }

// next returns up to cap(into) entries with the index key of from, from that key on, or after it.
func (m *memtable) next(from key, after bool, into []indexEntry) []indexEntry {
	into = into[:0]
	if !m.mayHave(from.indexKey) {
		return into
	}
	m.indexKeys.Ascend(indexEntry{key: from}, func(e indexEntry) bool {
		if e.indexKey != from.indexKey || len(into) == cap(into) {
			return false
		}
		if !after || e.key != from {
			into = append(into, e)
		}
		return true
	})
	return into
}
