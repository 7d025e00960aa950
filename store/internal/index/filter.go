package index

import (
	"encoding/binary"
	"sync/atomic"
	"time"

	"mirnode/store/internal/indexkey"
)

// Filter is a Bloom filter of either the IDs or the index keys that the file has. The zero value is
// one of IDs. A store on a database looks for a new claim twice, before it is verified and under the
// log's lock, and that filter saves both round trips. A filter of index keys saves the search of the
// file for an artifact that nobody has asserted anything about.
//
// It has everything that this process has no longer in a memtable: Fill reads what the file has, and
// AddAll adds what a memtable has before that is dropped. So a caller chooses the memtables first,
// and asks the filter then. A nil filter, like one that is not filled yet, excludes nothing. It is
// safe for concurrent use.
type Filter struct {
	words  [1 << filterWordBits]atomic.Uint64
	filled atomic.Bool
	ofKeys bool
}

// NewKeyFilter returns an empty filter of index keys.
func NewKeyFilter() *Filter { return &Filter{ofKeys: true} }

const (
	// filterWordBits gives 32 MiB. An ID sets four bits of one word.
	filterWordBits = 22
	// MaxFiltered is the number of records at which about a sixth of new IDs pass the filter. A larger
	// store does not read them all at each start.
	MaxFiltered = 64_000_000
	// filterPage is how many keys Fill reads between two pauses.
	filterPage = 65_536
)

// place returns the word and the bits of an index key, or of the first 8 bytes of the hash in an ID.
// Both are random enough.
func (f *Filter) place(n uint64) (*atomic.Uint64, uint64) {
	return &f.words[n>>(64-filterWordBits)], 1<<(n&63) | 1<<(n>>6&63) | 1<<(n>>12&63) | 1<<(n>>18&63)
}

func (f *Filter) add(n uint64) {
	if word, bits := f.place(n); word.Load()&bits != bits {
		word.Or(bits)
	}
}

func (f *Filter) lacks(n uint64) bool {
	if f == nil || !f.filled.Load() {
		return false
	}
	word, bits := f.place(n)
	return word.Load()&bits != bits
}

// AddAll adds the IDs or the index keys of a memtable, which may be nil.
func (f *Filter) AddAll(t *Memtable) {
	switch {
	case f == nil || t == nil:
	case f.ofKeys:
		t.indexKeys.Each(func(e indexkey.Entry) { f.add(e.IndexKey) })
	default:
		for hash := range t.ids {
			f.add(binary.BigEndian.Uint64(hash[:]))
		}
	}
}

// Excludes reports, for a filter of IDs, that the file need not be asked.
func (f *Filter) Excludes(l *Lookup) bool {
	return l.By == ByIDHash && f.lacks(binary.BigEndian.Uint64(l.Hash[:]))
}

// MayHave sets, for a filter of index keys, found[i] to whether the file or a memtable may have
// entries with keys[i]. The caller guards the memtables, which may be nil. Each key is a cache miss,
// and the processor overlaps the misses of such short loops.
func (f *Filter) MayHave(memtables [2]*Memtable, keys []uint64, found []bool) {
	for i, key := range keys {
		found[i] = !f.lacks(key)
	}
	for _, t := range memtables {
		for i := 0; t != nil && i < len(keys); i++ {
			found[i] = t.mayHave(keys[i]) || found[i]
		}
	}
}

// Fill reads the IDs or the index keys of the file while the store is in use. It leaves the file
// alone for half of the time, and tries again after the retry interval if it fails. file returns the
// file that is in use. Fill returns when the filter is complete, or quit is closed.
func (f *Filter) Fill(file func() *File, retry time.Duration, quit <-chan struct{}) {
	set := int(ByIDHash)
	if f.ofKeys {
		set = terms
	}
	var from indexkey.Key
	for more := true; more; {
		began, left := time.Now(), filterPage
		err := file().scan(set, from, func(key indexkey.Key) bool {
			f.add(key.IndexKey)
			from = key
			left--
			return left > 0
		})
		more = left == 0 || err != nil
		pause := time.Since(began)
		if err != nil {
			pause = retry
		}
		select {
		case <-quit:
			return
		case <-time.After(pause):
		}
	}
	f.filled.Store(true)
}

// Filled reports whether Fill has completed the filter.
func (f *Filter) Filled() bool { return f != nil && f.filled.Load() }
