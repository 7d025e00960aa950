package index

import (
	"encoding/binary"
	"sync/atomic"
	"time"

	"mirnode/store/kv"
)

// Filter is a Bloom filter of the IDs in the index, for a store on a database. A new claim is looked
// for twice, before it is verified and under the log's lock, and the filter saves both round trips.
//
// It has every ID that this process has no longer in a memtable: Fill reads those that the index
// had at the start, and AddAll adds those of a memtable before that is dropped. So a caller chooses the
// memtables first, and asks the filter then. A nil filter, like one that is not filled yet, excludes
// nothing. It is safe for concurrent use.
type Filter struct {
	words  [1 << filterWordBits]atomic.Uint64
	filled atomic.Bool
}

const (
	// filterWordBits gives 32 MiB. An ID sets four bits of one word.
	filterWordBits = 22
	// MaxFiltered is the number of records at which about a sixth of new IDs pass the filter. A larger
	// store does not read them all at each start.
	MaxFiltered = 64_000_000
	// filterPage is how many IDs Fill reads between two pauses.
	filterPage = 16_384
)

// place returns the word and the bits of an ID. The first 8 bytes of its hash are random enough.
func (f *Filter) place(hash []byte) (*atomic.Uint64, uint64) {
	n := binary.BigEndian.Uint64(hash)
	return &f.words[n>>(64-filterWordBits)], 1<<(n&63) | 1<<(n>>6&63) | 1<<(n>>12&63) | 1<<(n>>18&63)
}

func (f *Filter) add(hash []byte) {
	word, bits := f.place(hash)
	word.Or(bits)
}

// AddAll adds the IDs of a memtable, which may be nil.
func (f *Filter) AddAll(t *Memtable) {
	if f == nil || t == nil {
		return
	}
	for hash := range t.ids {
		f.add(hash[:])
	}
}

// Excludes reports that the index need not be asked.
func (f *Filter) Excludes(l *Lookup) bool {
	if f == nil || l.By != ByIDHash || !f.filled.Load() {
		return false
	}
	word, bits := f.place(l.Hash[:])
	return word.Load()&bits != bits
}

// Fill reads the IDs of the index while the store is in use. It leaves the database alone for half of
// the time, and tries again after the retry interval if it fails. file returns the file that is in use.
// Fill returns when the filter is complete, or quit is closed.
func (f *Filter) Fill(file func() *File, retry time.Duration, quit <-chan struct{}) {
	for from := []byte{0}; from != nil; {
		began := time.Now()
		err := file().Read(func(tx kv.Tx) error {
			cursor := tx.Bucket(idsBucket).Cursor()
			k, _ := kv.SeekWithin(cursor, from, 0)
			for n := 0; k != nil && n < filterPage; n++ {
				if len(k) == 16 {
					f.add(k)
				}
				k, _ = cursor.Next()
			}
			from = append([]byte(nil), k...)
			return nil
		})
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
func (f *Filter) Filled() bool { return f.filled.Load() }
