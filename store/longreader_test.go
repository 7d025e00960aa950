package store_test

import (
	"bytes"
	"io"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/serving/services/backup"
	"mirnode/internal/testkit/testtier"
	"mirnode/store"
	"mirnode/store/kv"
)

// appendSingly appends claims with a commit each, and returns the bytes written and the file's growth.
func appendSingly(t *testing.T, s *store.Store, count int) (written, grown int64) {
	t.Helper()
	written, grown = s.DB().Written(), s.DB().Size()
	for range count {
		mustAppend(t, s, made{id: s.Stats().LastSeq}.claim(t))
	}
	return s.DB().Written() - written, s.DB().Size() - grown
}

func TestALongReaderMakesNoWriteDearer(t *testing.T) {
	testtier.Long(t)
	dir, options := t.TempDir(), withLog(store.Options{})
	s := open(t, dir, options)
	appendSingly(t, s, 300)
	before, _ := appendSingly(t, s, 100)
	succeed(t, s.DB().View(func(kv.Tx) error {
		if _, grown := appendSingly(t, s, 600); grown > 6*before*11/10 {
			t.Errorf("600 writes grew the file by %d bytes, want no more than they write: %d", grown, 6*before)
		}
		return nil
	}))
	if after, _ := appendSingly(t, s, 100); after > before*12/10 {
		t.Errorf("100 writes afterwards wrote %d bytes, want about the %d of before", after, before)
	}

	// A crash now leaves no list of free pages, and bbolt's search for them cannot survive a damaged page.
	for _, damaged := range []bool{false, true} {
		crashed := t.TempDir()
		succeed(t, os.CopyFS(crashed, os.DirFS(dir)))
		if damaged {
			spoilRecord(t, crashed, made{id: 50}.claim(t), spoilings["zeroed page"])
		}
		again := open(t, crashed, options)
		if _, grown := appendSingly(t, again, 20); (grown > 0) != damaged {
			t.Errorf("with damage %t, writes grew the file by %d bytes; want free pages reused only without", damaged, grown)
		}
	}
}

func TestAHangingDestinationKeepsNoViewOpen(t *testing.T) {
	for _, free := range []uint64{0, math.MaxUint64} {
		synctest.Test(t, func(t *testing.T) {
			dir := t.TempDir()
			s := open(t, filepath.Join(dir, "store"), store.Options{})
			mustAppend(t, s, crashClaims(t, 1_000)...) // more than any buffer on the way holds
			source := backup.Source{Dir: dir, Open: map[string]kv.DB{backup.LogFile: s.DB()}}
			view, err := source.View(t.Context(), backup.Expect{})
			succeed(t, err)
			destination, w := io.Pipe()
			go func() { w.CloseWithError(view.Write(t.Context(), w, free)) }()
			time.Sleep(11 * time.Minute) // of the bubble's clock
			if written, grown := appendSingly(t, s, 40); grown > written/4 {
				t.Errorf("with %d bytes free, the file grew by %d of %d written bytes, want pages reused", free, grown, written)
			}
			archive, err := io.ReadAll(destination)
			if free > 0 {
				_, err = backup.Unpack(t.Context(), bytes.NewReader(archive), t.TempDir(), backup.Expect{})
				succeed(t, err)
			} else if err == nil || !strings.Contains(err.Error(), "too slow") {
				t.Errorf("on a full disk the backup ends with %v, want an error that the destination is too slow", err)
			}
		})
	}
}
