package index

import (
	"encoding/binary"
	"slices"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/runs"
	"mirnode/store/kv"
)

// Naming is the kind of hash that a record is looked up by: its own, or the one in its ID.
type Naming int

// The kinds of hashes. Each is also the number of its set in a File.
const (
	ByIDHash Naming = iota
	ByRecordHash

	terms    = 2 // the set of index keys
	setCount = 3
)

// nameKey returns the key of a record in a set of hashes.
func nameKey(hash []byte, seq uint64) indexkey.Key {
	return indexkey.Key{IndexKey: binary.BigEndian.Uint64(hash), At: indexkey.SortOf(0, 0, seq)}
}

// seqOf returns the sequence in a nameKey.
func seqOf(key indexkey.Key) uint64 {
	_, _, seq := key.At.Fields()
	return seq
}

// Lookup looks for a record by one of its hashes.
type Lookup struct {
	By         Naming
	Kind       protocol.Kind // the kind of record that has the ID
	Hash       [32]byte
	Candidates []uint64 // records that the index has for the hash's first 8 bytes
}

// Matches reports whether the record has the hash. A replaced record has none.
func (l *Lookup) Matches(r *envelope.Decoded) bool {
	if r.Erased && (envelope.HomeLogOnly(r.Kind) || r.Reason == "") { // replaced, or dropped by a partial node
		return false
	}
	if l.By == ByIDHash {
		return r.IDHash == l.Hash && r.Kind == l.Kind
	}
	return r.RecordHash == l.Hash
}

// MaxAmendments bounds what is read of the revocations and successors of one assertion. All of them
// are its own issuer's. A home accepts one revocation, so there are more only if a home breaks the
// rules for its own issuers.
const MaxAmendments = 32

// Amendments are what the index on disk has for an index key of amendments.
type Amendments struct {
	IndexKey uint64 // 0: nothing is looked up
	Any      bool   // there are amendments
	Inactive bool   // a revocation is among them
}

// View answers look-ups from the file alone, in one transaction. It reports damage with a panic, as
// package kv does, and allocates nothing once it has been used.
type View struct {
	path    string
	cursors [setCount]runs.Cursor
}

// Open sets the transaction to read.
func (v *View) Open(file *File, tx kv.Tx) {
	v.path = file.Path
	for i := range v.cursors {
		v.cursors[i].Open(&file.sets[i], tx)
	}
}

// Close drops all references to the file.
func (v *View) Close() {
	for i := range v.cursors {
		v.cursors[i].Close()
	}
}

// seekWithin goes to a key, and leaves out the entries with other index keys.
func seekWithin(c *runs.Cursor, from indexkey.Key) {
	c.Seek(from, indexkey.Key{IndexKey: from.IndexKey, At: indexkey.Last()})
}

// AppendCandidates appends the records that the file has for the first 8 bytes of the look-up's hash.
func (v *View) AppendCandidates(found []uint64, l *Lookup) []uint64 {
	defer kv.Ascribe(v.path)
	c := &v.cursors[l.By]
	seekWithin(c, nameKey(l.Hash[:], 0))
	for e, more := c.Next(); more; e, more = c.Next() {
		found = append(found, seqOf(e.Key))
	}
	return found
}

// FindAmendments fills in what the file has for their index key.
func (v *View) FindAmendments(a *Amendments) {
	defer kv.Ascribe(v.path)
	c := &v.cursors[terms]
	seekWithin(c, indexkey.Key{IndexKey: a.IndexKey})
	for range MaxAmendments {
		e, found := c.Next()
		if !found {
			return
		}
		a.Any = true
		a.Inactive = a.Inactive || e.Attribute == indexkey.RevocationAttribute
	}
}

// Batch gathers look-ups, so that a database answers many in one round trip. The zero value is empty.
type Batch struct {
	lookups    [terms][]*Lookup
	amendments []*Amendments
	view       View
}

// Ask adds a look-up of a record, whose Candidates Answer sets.
func (b *Batch) Ask(l *Lookup) { b.lookups[l.By] = append(b.lookups[l.By], l) }

// AskAmendments adds a look-up of amendments.
func (b *Batch) AskAmendments(a *Amendments) { b.amendments = append(b.amendments, a) }

// Answer does the look-ups in one view of the file, and empties the batch.
func (b *Batch) Answer(file *File) error {
	defer b.empty()
	return file.Read(func(tx kv.Tx) error {
		v := &b.view
		v.Open(file, tx)
		for by, lookups := range b.lookups {
			for some := range slices.Chunk(lookups, runs.MaxExpected) {
				v.cursors[by].Expect(len(some), func(i int) indexkey.Key { return nameKey(some[i].Hash[:], 0) })
				for _, l := range some {
					l.Candidates = v.AppendCandidates(l.Candidates[:0], l)
				}
			}
		}
		for some := range slices.Chunk(b.amendments, runs.MaxExpected) {
			v.cursors[terms].Expect(len(some), func(i int) indexkey.Key {
				return indexkey.Key{IndexKey: some[i].IndexKey}
			})
			for _, a := range some {
				v.FindAmendments(a)
			}
		}
		return nil
	})
}

func (b *Batch) empty() {
	b.view.Close()
	for by := range b.lookups {
		clear(b.lookups[by])
		b.lookups[by] = b.lookups[by][:0]
	}
	clear(b.amendments)
	b.amendments = b.amendments[:0]
}

// scan passes the entries of a set to visit, from a key on, until visit returns false.
func (x *File) scan(set int, from indexkey.Key, visit func(indexkey.Key) bool) error {
	return x.Read(func(tx kv.Tx) error {
		var c runs.Cursor
		c.Open(&x.sets[set], tx)
		c.Seek(from, runs.End())
		for {
			if e, found := c.Next(); !found || !visit(e.Key) {
				return nil
			}
		}
	})
}

// HashesOf is Memtable.HashesOf for the file.
func (x *File) HashesOf(seqs map[uint64]bool, named map[uint64]uint64) error {
	return x.scan(int(ByRecordHash), indexkey.Key{}, func(key indexkey.Key) bool {
		if seq := seqOf(key); seqs[seq] {
			named[key.IndexKey] = seq
		}
		return true
	})
}
