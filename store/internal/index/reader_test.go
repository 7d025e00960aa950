package index_test

import (
	"errors"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/index"
	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

var unhurried = index.Pace{Stop: func() bool { return false }, Slices: new(atomic.Uint64)}

// openFile opens the index of an empty log. The log has no records, so the tests' memtables must not move
// the high-water mark.
func openFile(t *testing.T) (*index.File, indexkey.Hasher) {
	t.Helper()
	dir, logger := t.TempDir(), slog.New(slog.DiscardHandler)
	log, err := logdb.Open(filepath.Join(dir, logdb.Name), logdb.Options{Logger: logger, LockTimeout: time.Second})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = log.Close() })
	file, err := index.Open(log, 0, index.Options{Dir: dir, Logger: logger, LockTimeout: time.Second, FlushRecords: 16})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = file.Close() })
	return file, indexkey.NewHasher(log.Identity)
}

// The newest of the three places decides: an entry that is removed in memory hides the one on disk.
func TestReaderMergesMemtablesAndFile(t *testing.T) {
	file, hasher := openFile(t)
	keys := hasher.OfClaimTexts("subject", "shop.example", "type", time.Unix(1_700_000_000, 0))
	memtableOf := func(seqs ...uint64) *index.Memtable {
		m := index.NewMemtable(0)
		for _, seq := range seqs {
			m.Add(&index.Names{Seq: seq, Record: [32]byte{byte(seq)}}, &keys)
		}
		m.LastSeq = 0
		return m
	}
	if err := file.Flush(memtableOf(1, 2, 3), unhurried); err != nil {
		t.Fatal(err)
	}
	active, flushing := memtableOf(5, 6), memtableOf(3, 4)
	active.Remove(2, keys.Keys(2))

	var found []uint64
	err := file.Read(func(tx kv.Tx) error {
		var r index.Reader
		r.Open(file, tx)
		r.Choose(new(sync.RWMutex), [2]*index.Memtable{active, flushing}, 5)
		r.Start(indexkey.Key{IndexKey: hasher.Subject("subject")}, false)
		for e, more := r.Next(); more; e, more = r.Next() {
			found = append(found, e.At.Seq())
		}
		return nil
	})
	if want := []uint64{5, 4, 3, 1}; err != nil || !slices.Equal(found, want) {
		t.Errorf("found %v (%v), want %v", found, err, want)
	}
}

func TestAReadFailsIfDamageIsFoundMeanwhile(t *testing.T) {
	file, _ := openFile(t)
	err := file.Read(func(kv.Tx) error {
		_ = file.Noted(&kv.CorruptError{File: file.Path, Reason: "another reader has found damage"})
		return nil
	})
	if !errors.Is(err, dbfile.ErrIndexing) {
		t.Errorf("Read returned %v, want ErrIndexing", err)
	}
}
