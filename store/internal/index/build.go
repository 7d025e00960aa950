package index

import (
	"slices"

	"mirnode/store/internal/indexkey"
)

// Part gathers the keys of some records for Build. Each goroutine fills and sorts a part of its own.
type Part struct {
	names   []Names
	entries []indexkey.Entry
}

// NewPart returns a part with room for so many records.
func NewPart(records uint64) Part {
	return Part{names: make([]Names, 0, records), entries: make([]indexkey.Entry, 0, 3*records)}
}

// Add adds the keys of a record.
func (p *Part) Add(n Names, keys *indexkey.Set) {
	p.names = append(p.names, n)
	entries := keys.Entries(n.Seq)
	p.entries = append(p.entries, entries[:keys.Count]...)
}

// Sort makes the part ready for Build.
func (p *Part) Sort() {
	slices.SortFunc(p.entries, func(a, b indexkey.Entry) int { return indexkey.Compare(a.Key, b.Key) })
}

// Build makes a memtable of sorted parts, which is much faster than adding record by record, and uses
// the parts up. count is the number of records that were read, and lastSeq the last of them.
func Build(parts []Part, count, lastSeq uint64) *Memtable {
	t := NewMemtable()
	t.ids, t.hashes = make(map[shortHash]uint64, count), make(map[shortHash]uint64, count)
	for _, p := range parts {
		for i := range p.names {
			t.Name(&p.names[i])
		}
	}
	for e, ok := takeLeast(parts); ok; e, ok = takeLeast(parts) {
		t.addToFilter(e.IndexKey)
		t.indexKeys.Load(e)
	}
	t.LastSeq = lastSeq
	return t
}

// takeLeast takes the least entry of all parts.
func takeLeast(parts []Part) (indexkey.Entry, bool) {
	least := -1
	for i := range parts {
		if len(parts[i].entries) > 0 && (least < 0 ||
			indexkey.Compare(parts[i].entries[0].Key, parts[least].entries[0].Key) < 0) {
			least = i
		}
	}
	if least < 0 {
		return indexkey.Entry{}, false
	}
	e := parts[least].entries[0]
	parts[least].entries = parts[least].entries[1:]
	return e, true
}
