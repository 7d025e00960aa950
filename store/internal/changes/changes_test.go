package changes_test

import (
	"errors"
	"path/filepath"
	"testing"
	"time"

	"mirnode/store/internal/changes"
	"mirnode/store/kv"
)

// withMeta runs a test in one transaction of an empty file.
func withMeta(t *testing.T, test func(meta kv.Bucket)) {
	t.Helper()
	db, err := kv.OpenBolt(filepath.Join(t.TempDir(), "log.db"), time.Second)
	if err != nil {
		t.Fatal(err)
	}
	err = db.Update(func(tx kv.Tx) error {
		meta, err := tx.CreateBucket([]byte("meta"))
		if err == nil {
			test(meta)
		}
		return err
	})
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
}

func appendNotes(t *testing.T, meta kv.Bucket, count int) {
	t.Helper()
	for i := range count {
		if err := changes.Append(meta, changes.Note{Placed: []uint64{uint64(i)}}); err != nil {
			t.Error(err)
		}
	}
}

func TestAReaderGetsEachNoteOnce(t *testing.T) {
	withMeta(t, func(meta kv.Bucket) {
		at := changes.End(meta)
		for _, count := range []int{0, 3, 0, 1, 1_023, 1_023} {
			appendNotes(t, meta, count)
			if err := changes.Append(meta, changes.Note{}); err != nil {
				t.Error(err)
			}
			notes, end, err := changes.After(meta, at)
			if err != nil || len(notes) != count || count > 0 && notes[0].Placed[0] != 0 || end != changes.End(meta) {
				t.Errorf("after %d more notes, the reader gets %d: %v", count, len(notes), err)
			}
			at = end
		}
		appendNotes(t, meta, 1_024)
		if _, _, err := changes.After(meta, at); !errors.Is(err, changes.ErrMissed) {
			t.Errorf("a reader that is too far behind gets %v", err)
		}
	})
}

func TestAReaderNoticesARestore(t *testing.T) {
	var at changes.Position
	withMeta(t, func(meta kv.Bucket) {
		appendNotes(t, meta, 2)
		at = changes.End(meta)
	})
	withMeta(t, func(restored kv.Bucket) {
		for count := range 4 {
			if _, _, err := changes.After(restored, at); !errors.Is(err, changes.ErrMissed) {
				t.Errorf("with %d other notes, the reader gets %v", count, err)
			}
			appendNotes(t, restored, 1)
		}
	})
}
