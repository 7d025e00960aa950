package node_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"mirnode/internal/serving/services/backup"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

func TestAMoveToADatabaseRemovesItsSource(t *testing.T) {
	d := newOnDatabase(t)
	c, database := &d.config, d.config.Store.URL
	c.Store.URL, c.Origin.StartAlone = "", true
	newFolder := func() string { return filepath.Join(t.TempDir(), "node") }
	copyOf := func(dir string) string {
		copied := newFolder()
		d.sh.must(os.CopyFS(copied, os.DirFS(dir)))
		return copied
	}
	var receipts []translog.Receipt
	withClaims := func(dir string, numbers ...int) string {
		c.DataDir = dir
		n := d.run(t)
		for _, i := range numbers {
			receipts = append(receipts, submit(t, &child{url: n.URL()}, claim(t, "shop.test", i)))
		}
		d.sh.must(n.stop())
		return dir
	}
	unrelated := withClaims(newFolder(), 1)
	shorter := withClaims(newFolder(), 1)
	forked := withClaims(copyOf(shorter), 3, 4, 5, 6, 7)
	receipts = nil
	source := withClaims(copyOf(shorter), 2)
	same, unmoved, toFiles := copyOf(source), copyOf(source), copyOf(source)
	d.sh.run("store", "copy", "--from", toFiles, "--to", newFolder())
	d.sh.run("store", "copy", "--from", source, "--to", database)
	files := backup.DataFiles(source)

	linked, linkedFile, withoutLog := copyOf(source), copyOf(source), copyOf(source)
	for _, path := range []string{filepath.Join(linked, "store"), filepath.Join(linkedFile, backup.AuditFile)} {
		outside := filepath.Join(t.TempDir(), "outside")
		d.sh.must(os.Rename(path, outside), os.Symlink(outside, path))
	}
	d.sh.must(os.Remove(filepath.Join(withoutLog, backup.LogFile)))
	origin := protocol.Origin{Domain: "node.test", Network: protocol.Development, Epoch: 1}
	signer, err := translog.NewSigner(origin.String(), keyOf("node.test"))
	d.sh.must(err)
	for _, test := range []struct {
		name, dir, current string
		after              time.Duration
		why                string
	}{
		{"too early", source, same, backup.KeepCopied - time.Hour, ""},
		{"never moved", unmoved, same, backup.KeepCopied, ""},
		{"moved to other files", toFiles, same, backup.KeepCopied, ""},
		{"another identity", source, unrelated, backup.KeepCopied, "has not come from those files"},
		{"a shorter log", source, shorter, backup.KeepCopied, "has only"},
		{"another history", source, forked, backup.KeepCopied, "another history"},
		{"a linked folder", linked, same, backup.KeepCopied, "is a link"},
		{"a linked file", linkedFile, same, backup.KeepCopied, "is a link"},
		{"no log", withoutLog, same, backup.KeepCopied, "cannot be compared"},
	} {
		current, err := store.Open(filepath.Join(test.current, "store"),
			store.Options{Log: &store.LogOptions{Origin: origin, Signer: signer}})
		d.sh.must(err)
		before := backup.DataFiles(test.dir)
		_, err = backup.RemoveCopied(t.Context(), test.dir, current, time.Now().Add(test.after))
		d.sh.must(current.Close())
		if left := backup.DataFiles(test.dir); !slices.Equal(left, before) || (err == nil) != (test.why == "") {
			t.Fatalf("%s: RemoveCopied = %v and leaves %v, want %q and %v", test.name, err, left, test.why, before)
		}
		d.sh.says(textOf(err), test.why)
	}

	replaced := filepath.Join(source, "replaced-earlier")
	d.sh.must(os.Mkdir(replaced, 0o700))
	c.Store.URL, c.DataDir, c.Origin.StartAlone = database, source, false
	n := d.run(t)
	d.await("the status says when the files go", func() bool { return !n.status(t).Machine.OldFilesUntil.IsZero() })
	if status := n.status(t); !slices.Equal(status.Machine.OldFiles, files) {
		t.Errorf("the status lists the old files %v, want %v", status.Machine.OldFiles, files)
	}
	d.sh.says(d.sh.run("status", "--verbose", "--operator", n.Operator()), backup.LogFile, "replaced-earlier")
	receipts = append(receipts, submit(t, d.ready(&child{url: n.URL()}), claim(t, "shop.test", 8)))
	d.sh.must(n.stop())

	c.ClockOffset = backup.KeepCopied
	n = d.run(t)
	d.await("the old files are gone", func() bool { return n.status(t).Machine.OldFiles == nil })
	d.sh.must(n.stop())
	_, err = os.Stat(replaced)
	if left := backup.DataFiles(source); left != nil || err != nil || !backup.WasMoved(source) {
		t.Errorf("the folder has the files %v, and replaced data gives %v, want only that and the mark", left, err)
	}

	d.sh.run("store", "copy", "--from", database, "--to", source)
	c.Store.URL = ""
	d.holds(d.run(t).URL(), receipts)
}
