package index_test

import (
	"cmp"
	"encoding/binary"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirnode/store/internal/index"
	"mirnode/store/internal/indexkey"
	"mirnode/store/kv"
)

// sequences returns the records that have an index key, newest first.
func sequences(file *index.File, lock *sync.RWMutex, memtables [2]*index.Memtable, from indexkey.Key) (
	found []uint64, _ error,
) {
	err := file.Read(func(tx kv.Tx) error {
		var r index.Reader
		r.Open(file, tx)
		r.Choose(lock, memtables, indexkey.MaxSequence)
		r.Start(from, false)
		for e, more := r.Next(); more; e, more = r.Next() {
			found = append(found, e.At.Seq())
		}
		return nil
	})
	return found, err
}

// One domain has all claims here, so its shard passes through every arrangement of pieces.
func TestAMemtableKeepsTheLastStateOfEachKeyInOrder(t *testing.T) {
	file, hasher := openFile(t)
	random, m := rand.New(rand.NewPCG(1, 51)), index.NewMemtable(0)
	timeOf := func(seq uint64) time.Time { return time.Unix(int64(seq*7919%1009), 0) }
	held := map[uint64]bool{}
	for range 1_200 {
		seq := 1 + random.Uint64N(500)
		keys := hasher.OfClaimTexts("subject", "shop.example", "type", timeOf(seq))
		if random.IntN(4) == 0 {
			m.Remove(seq, keys.Keys(seq))
			delete(held, seq)
		} else {
			m.Add(&index.Names{Seq: seq}, &keys)
			held[seq] = true
		}
		want := slices.SortedFunc(maps.Keys(held), func(a, b uint64) int {
			return cmp.Or(timeOf(b).Compare(timeOf(a)), cmp.Compare(b, a))
		})
		want = slices.DeleteFunc(want, func(other uint64) bool { return timeOf(other).After(timeOf(seq)) })
		got, err := sequences(file, new(sync.RWMutex), [2]*index.Memtable{m}, keys.Keys(seq)[1])
		if err != nil || !slices.Equal(got, want) {
			t.Fatalf("from record %d on, found %v (%v), want %v", seq, got, err, want)
		}
	}
}

// Readers follow the store's protocol: they choose the memtables first, and view the file afterwards.
func TestReadersMissNothingDuringFlushesAndMerges(t *testing.T) {
	const records, perFlush = 1_500, 25
	file, hasher := openFile(t)
	keys := hasher.OfClaimTexts("subject", "shop.example", "type", time.Unix(1_700_000_000, 0))
	hashOf := func(seq uint64) (hash [32]byte) {
		binary.BigEndian.PutUint64(hash[:], seq*0x9e3779b97f4a7c15)
		return hash
	}
	var lock sync.RWMutex
	now := index.Index{File: file, Active: index.NewMemtable(0)}
	last := uint64(0) // each multiple of five is erased when the next one arrives
	var done atomic.Bool
	var readers sync.WaitGroup
	defer readers.Wait()
	defer done.Store(true)
	for range 2 {
		readers.Go(func() {
			for !done.Load() {
				lock.RLock()
				memtables, upTo := now.Memtables(), last
				lock.RUnlock()
				found, err := sequences(file, &lock, memtables, indexkey.Key{IndexKey: keys.IndexKeys[0]})
				slices.Reverse(found)
				for seq := uint64(1); seq <= upTo; seq++ {
					_, has := slices.BinarySearch(found, seq)
					if err != nil || seq%5 != 0 && !has || seq%5 == 0 && seq+5 <= upTo && has {
						t.Errorf("after record %d, record %d is found: %v (%v)", upTo, seq, has, err)
						return
					}
				}
			}
		})
	}
	locked := func(change func()) {
		lock.Lock()
		defer lock.Unlock()
		change()
	}
	for seq := uint64(1); seq <= records; seq++ {
		locked(func() {
			now.Active.Add(&index.Names{Seq: seq, Record: hashOf(seq)}, &keys)
			if last = seq; seq%5 == 0 && seq > 5 {
				now.Active.Remove(seq-5, keys.Keys(seq-5))
			}
			now.Active.LastSeq = 0
		})
		if seq%perFlush != 0 {
			continue
		}
		locked(func() { now.Flushing, now.Active = now.Active, index.NewMemtable(0) })
		err := file.Flush(now.Flushing, unhurried)
		if err == nil && seq > records/2 { // before that, the flushes have to merge by themselves
			_, err = file.Merge(unhurried)
		}
		if err != nil {
			t.Fatal(err)
		}
		locked(func() { now.Flushing = nil })
	}

	var batch index.Batch
	lookups := make([]index.Lookup, records+2)
	for seq := range lookups {
		lookups[seq] = index.Lookup{By: index.ByRecordHash, Hash: hashOf(uint64(seq))}
		batch.Ask(&lookups[seq])
	}
	if err := batch.Answer(file); err != nil {
		t.Fatal(err)
	}
	for seq, l := range lookups {
		if held := seq >= 1 && seq <= records; held != slices.Equal(l.Candidates, []uint64{uint64(seq)}) {
			t.Errorf("record %d has the candidates %v", seq, l.Candidates)
		}
	}
}
