package store_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"mirnode/iscc"
	"mirnode/protocol"
	"mirnode/store"
)

var looks = iscc.Code{Medium: iscc.Image, Bits: iscc.MaxBits, Body: [4]uint64{0xffff, 1<<64 - 1, 1<<64 - 1}}

func contentCode(t *testing.T, issuer, artifact, second int, flipped uint64) *protocol.ContentCode {
	p := protocol.ContentCodePayload{Artifact: [32]byte{byte(artifact)}, Code: looks, IssuerID: fmt.Sprintf("issuer_%032x", issuer),
		Timestamp: noon.Add(time.Duration(second) * time.Second).Format(time.RFC3339)}
	p.Code.Body[0] ^= flipped
	c, err := protocol.NewContentCode(p.Encode(), subject(1), make([]byte, 64))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestNobodyCrowdsOutACode(t *testing.T) {
	dir := t.TempDir()
	s, flood, honest := open(t, dir, withLog(store.Options{FlushClaims: 16})), newOtherLog("flood.example"), newOtherLog("other.example")
	honest.add(contentCode(t, 1, 1, 9, 0xff), contentCode(t, 1, 1, 0, 0xfff)) // the later one counts, though it came first
	for i := range 50 {
		flood.add(contentCode(t, 10+i, i, 0, 0))
		honest.add(contentCode(t, 2, i, 0, 0))
	}
	for _, log := range []*otherLog{flood, honest} {
		log.mirror(t, s)
		log.process(t, s, store.Held)
	}
	for range 2 {
		found, more, err := s.SimilarCodes(t.Context(), looks, 4)
		if err != nil || !more || len(found) != 4 || found[3].RecordHash() != honest.records[0].RecordHash() {
			t.Fatal(len(found), more, err)
		}
		if err := errors.Join(s.Close(), os.Remove(filepath.Join(dir, "index.db"))); err != nil {
			t.Fatal(err)
		}
		s = open(t, dir, withLog(store.Options{}))
	}
}

// mirrorCodes stores codes for the artifacts from first to before end, in a log of their own.
func mirrorCodes(t *testing.T, s *store.Store, first, end int) {
	other := newOtherLog(fmt.Sprintf("from%d.example", first))
	for artifact := first; artifact < end; artifact++ {
		other.add(contentCode(t, 1, artifact, 0, 0))
	}
	other.mirror(t, s)
	other.process(t, s, store.Held)
}

func wantSimilar(t *testing.T, s *store.Store, want int) {
	t.Helper()
	if found, _, err := s.SimilarCodes(t.Context(), looks, 99); err != nil || len(found) != want {
		t.Errorf("the search finds %d codes instead of %d: %v", len(found), want, err)
	}
}

func TestCodesArePreloaded(t *testing.T) {
	dir, options := t.TempDir(), withLog(store.Options{ScanKeys: 3})
	s := open(t, dir, options)
	mirrorCodes(t, s, 0, 20)
	s.Close()

	t.Run("without a search", func(t *testing.T) {
		s := open(t, dir, options)
		s.PreloadCodes()
		until(t, "all codes are loaded", func() bool { return s.LoadedCodes() == 20 })
	})
	t.Run("beside a search", func(t *testing.T) {
		s := open(t, dir, options)
		s.PreloadCodes()
		wantSimilar(t, s, 20)
	})
	t.Run("until the store is closed", func(t *testing.T) {
		s := open(t, dir, options)
		s.HoldCodesUntilClose()
		s.PreloadCodes()
		if err := s.Close(); err != nil || s.CodesLoadedUpTo() != 0 {
			t.Errorf("the codes of %d records were loaded after Close was called: %v", s.CodesLoadedUpTo(), err)
		}
	})
}

func testFollowerPreloadsCodes(t *testing.T, url string) {
	leader := openProcess(t, url, t.TempDir(), false, withLog(store.Options{}))
	mirrorCodes(t, leader.Store, 0, 10)
	follower := openProcess(t, url, t.TempDir(), true, withLog(store.Options{ScanKeys: 3}))
	mirrorCodes(t, leader.Store, 10, 15) // the follower cannot read these records before it refreshes
	follower.PreloadCodes()
	until(t, "the follower has loaded the codes", func() bool { return follower.LoadedCodes() == 10 })
	wantSimilar(t, follower.Store, 10)
	if err := follower.Refresh(); err != nil {
		t.Fatal(err)
	}
	wantSimilar(t, follower.Store, 15)
}

func furtherCodes(t *testing.T, further protocol.FurtherCodes) *protocol.ContentCode {
	p := contentCode(t, 1, 1, 0, 0).ContentCodePayload
	p.Code, p.Further = iscc.Code{}, &further
	c, err := protocol.NewContentCode(p.Encode(), subject(1), make([]byte, 64))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestUpgradeFetchesTheFurtherCodesThatWereSkipped(t *testing.T) {
	frames := furtherCodes(t, protocol.FurtherCodes{Frames: []iscc.Code{looks}})
	dir := t.TempDir()
	s, other := open(t, dir, withLog(store.Options{})), newOtherLog("other.example")
	other.add(frames)
	other.mirror(t, s)
	other.process(t, s, store.Skipped)
	s.Close()
	setVersion(t, filepath.Join(dir, "log.db"), 5)
	s = open(t, dir, withLog(store.Options{}))
	if due, err := s.MissingDue(t.Context(), noon, 9, 9); err != nil || len(due) != 1 {
		t.Fatal(due, err)
	}
	if err := s.ResolveMissing(t.Context(), other.name(), 0, other.outcomes(0, 1, store.Held)[0], noon); err != nil {
		t.Fatal(err)
	}
	for _, when := range []string{"after the upgrade", "after a rebuild of the index"} {
		near, err := s.NearCodes(t.Context(), &iscc.Query{Frames: []iscc.Code{looks}})
		if err != nil || len(near) != 1 || !near[0].Further {
			t.Fatal(when, near, err)
		}
		if err := errors.Join(s.Close(), os.Remove(filepath.Join(dir, "index.db"))); err != nil {
			t.Fatal(err)
		}
		s = open(t, dir, withLog(store.Options{}))
	}
}

func TestAPurgeRemovesFurtherCodes(t *testing.T) {
	crops := furtherCodes(t, protocol.FurtherCodes{Crops: []iscc.Code{looks}})
	s, other := open(t, t.TempDir(), withLog(store.Options{})), newOtherLog("other.example")
	other.add(crops)
	other.mirror(t, s)
	other.process(t, s, store.Held)
	removals, _, err := s.Sweep(t.Context(), 0, func(r store.Removable) (cause, reason string) {
		return r.Issuer, "blocked"
	})
	if err != nil {
		t.Fatal(err)
	}
	if removed, err := s.RemoveRecords(t.Context(), removals); err != nil || removed != 1 {
		t.Fatal(removed, err)
	}
	if near, err := s.NearCodes(t.Context(), &iscc.Query{Views: []iscc.Code{looks}}); err != nil || len(near) != 0 {
		t.Error(near, err)
	}
	omitted, err := s.Omissions(t.Context(), store.AnyContentCode())
	if err != nil || len(omitted) != 1 || omitted[0].Cause != crops.IssuerID {
		t.Error(omitted, err)
	}
}

func TestUpgradeFetchesTheCodesThatWereSkipped(t *testing.T) {
	dir := t.TempDir()
	s, other := open(t, dir, withLog(store.Options{})), newOtherLog("other.example")
	other.add(contentCode(t, 1, 1, 0, 0))
	other.mirror(t, s)
	other.process(t, s, store.Skipped)
	other.add(contentCode(t, 1, 2, 0, 0)) // not processed yet
	other.mirror(t, s)
	s.Close()
	setVersion(t, filepath.Join(dir, "log.db"), 3)
	s = open(t, dir, withLog(store.Options{}))
	if due, err := s.MissingDue(t.Context(), noon, 9, 9); err != nil || len(due) != 1 {
		t.Fatal(due, err)
	}
	err := s.ResolveMissing(t.Context(), other.name(), 0, other.outcomes(0, 1, store.Held)[0], noon)
	found, _, _ := s.SimilarCodes(t.Context(), looks, 9)
	if status, _ := s.LogStatus(other.name()); err != nil || len(found) != 1 || status.Missing != 0 {
		t.Error(found, status, err)
	}
}
