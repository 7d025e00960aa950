package store_test

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirnode/internal/serving/services/backup"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/translog"
)

// zeroPagesWith zeroes every page of a store's log.db in which a text begins.
func zeroPagesWith(t *testing.T, dir string, text []byte) {
	t.Helper()
	spoil(t, filepath.Join(dir, "log.db"), func(data []byte) {
		if !bytes.Contains(data, text) {
			t.Fatalf("log.db does not contain %x", text)
		}
		for at := bytes.Index(data, text); at >= 0; at = bytes.Index(data, text) {
			clear(data[at/4096*4096:][:4096])
		}
	})
}

func TestLostPagesOfTheLocalLogNeedNoPeer(t *testing.T) {
	dir, options := filepath.Join(t.TempDir(), "store"), withLog(store.Options{})
	s := open(t, dir, options)
	for i := range uint64(600) {
		if i%30 == 20 { // so that each page has an entry without a record
			_, err := s.AppendAuditRoot(t.Context(), translog.Hash{byte(i)})
			succeed(t, err)
		} else {
			mustAppend(t, s, made{id: i}.claim(t))
		}
	}
	tree := treeOf(t, s, home)
	early, last := entryAt(t, s, &tree, 255), entryAt(t, s, &tree, 599)
	zeroPagesWith(t, dir, early)
	tree.check(t, s)
	succeed(t, s.Ready())
	restored, _ := restoredCopy(t, s)
	tree.check(t, open(t, restored, options))

	succeed(t, s.Close())
	zeroPagesWith(t, dir, last)
	s = open(t, dir, options)
	tree.check(t, s)
	checkReceipt(t, mustAppend(t, s, made{id: 600}.claim(t))[0])
	if report, err := s.Scrub(t.Context()); err != nil || report.Lines() != nil {
		t.Errorf("after the start, Scrub() = %q, %v, want no damage", report.Lines(), err)
	}
}

func TestAPeerReturnsEntriesThatHaveNoRecords(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "store")
	s := open(t, dir, withLog(store.Options{}))
	other := newOtherLog("other.example")
	other.add(claims(t, 0, 400)...)
	other.mirror(t, s)
	tree := treeOf(t, s, other.origin)
	zeroPagesWith(t, dir, entryAt(t, s, &tree, 100))
	if _, err := s.Scrub(t.Context()); !strings.Contains(fmt.Sprint(err), "from its peers") {
		t.Fatalf("Scrub() = %v, want an error about entries that peers have", err)
	}
	mustAppend(t, s, made{id: 999}.claim(t))
	succeed(t, s.MendEntries(t.Context(), func(_ protocol.Origin, start, end uint64, offer func([]protocol.Entry) bool) {
		if offer(other.entries[start+1 : end+1]) {
			t.Error("the store accepts entries that its tree does not have")
		}
		offer(other.entries[start:end])
	}))
	if left := s.Stats().DamagedSpans; left != 0 {
		t.Errorf("%d spans are still damaged, want none", left)
	}
	tree.check(t, s)
	restored, _ := restoredCopy(t, s)
	succeed(t, backup.Compact(filepath.Dir(restored)))
	tree.check(t, open(t, restored, withLog(store.Options{})))
}

func TestOlderValuesGainChecksums(t *testing.T) {
	const notes = 10_500 // more than one transaction of the upgrade takes
	id := func(i int) []byte { return fmt.Appendf(nil, "%032d", i) }
	dir := folderOf(t, "a419a0c0")
	db, err := kv.OpenBolt(filepath.Join(dir, "log.db"), time.Second)
	succeed(t, err)
	var code []byte
	succeed(t, db.Update(func(tx kv.Tx) error {
		_, value := tx.Bucket([]byte("codes")).Cursor().First()
		code = bytes.Clone(value)
		bucket, tombstones := tx.Bucket([]byte("notes")), tx.Bucket([]byte("tombstones"))
		for i := range notes {
			succeed(t, bucket.Put(id(i), fmt.Appendf(nil, "the note %d.", i)))
		}
		return errors.Join(bucket.SetSequence(bucket.Sequence()+notes), tombstones.SetSequence(tombstones.Sequence()+1),
			tombstones.Put(id(0), append(make([]byte, 8), "a court order"...)))
	}), db.Close())
	s := open(t, dir, withLog(store.Options{}))
	checkRelease(t, s, "a419a0c0")
	spoil(t, filepath.Join(dir, "log.db"), func(data []byte) {
		for _, text := range [][]byte{code, []byte("the note 7."), []byte("a court order")} {
			changed := bytes.Clone(text)
			changed[5] ^= 1 // in a code, nothing but the checksum covers this byte
			copy(data, bytes.ReplaceAll(data, text, changed))
		}
		overwrite(t, []byte("the note 8."))(data)
	})
	if note, err := s.Note(t.Context(), [32]byte(id(8))); err == nil {
		t.Errorf("Note() = %q, want an error for a damaged note", note)
	}
	if report, err := s.Scrub(t.Context()); err != nil || len(report.Harmless) != 3 {
		t.Errorf("Scrub() = %q, %v, want damage in the codes, the tombstones and the notes", report.Lines(), err)
	}
	s = reopen(t, s, dir, withLog(store.Options{}))
	for _, i := range []int{0, 7, 9_999, 10_000, notes - 1} {
		if note, err := s.Note(t.Context(), [32]byte(id(i))); note != fmt.Sprintf("the note %d.", i) {
			t.Errorf("Note(%d) = %q, %v, want the text that was written", i, note, err)
		}
	}
	if report, err := s.Scrub(t.Context()); err != nil || report.Lines() != nil {
		t.Errorf("after a restart, Scrub() = %q, %v, want no damage", report.Lines(), err)
	}
}
