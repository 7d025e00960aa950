//go:build !windows

package domain

import (
	"io/fs"
	"syscall"
	"testing"
	"testing/fstest"
)

// Only root could give real files these owners.
func TestANewDocumentLocksNoReaderOut(t *testing.T) {
	file := func(uid, gid uint32, mode fs.FileMode) fs.FileInfo {
		info, err := fstest.MapFS{"mir.json": {Mode: mode, Sys: &syscall.Stat_t{Uid: uid, Gid: gid}}}.Stat("mir.json")
		if err != nil {
			t.Fatal(err)
		}
		return info
	}
	for _, c := range []struct {
		mode     fs.FileMode
		uid, gid uint32 // of the new file; the old one has 1000 and 33
		refused  bool
	}{
		{0o640, 1000, 33, false},
		{0o640, 1000, 1000, true},
		{0o664, 1000, 1000, true},
		{0o604, 1000, 1000, true},
		{0o644, 1000, 1000, false},
		{0o600, 1000, 1000, false},
		{0o644, 0, 33, true},
	} {
		if got := lostAccess(file(1000, 33, c.mode), file(c.uid, c.gid, c.mode)); (got != "") != c.refused {
			t.Errorf("lostAccess(1000:33 to %d:%d, mode %o) = %q, want a loss: %t", c.uid, c.gid, c.mode, got, c.refused)
		}
	}
}
