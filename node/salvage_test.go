package node_test

import (
	"bytes"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/internal/base/patience"
	"mirnode/internal/base/wait"
	"mirnode/internal/serving/services/backup"
	"mirnode/node"
	"mirnode/store/kv"
)

func TestADamagedFeedOrAccessLogStopsNeitherStartsNorBackups(t *testing.T) {
	t.Parallel()
	network, s := newTestNetwork(t), newShell(t)
	dir := network.config.DataDir
	feedPath, auditPath := filepath.Join(dir, backup.FeedFile), filepath.Join(dir, backup.AuditFile)
	edit := func(path string, change func(kv.Tx)) {
		db, err := kv.OpenBolt(path, time.Second)
		s.must(err)
		s.must(db.Update(func(tx kv.Tx) error {
			change(tx)
			return nil
		}), db.Close())
	}
	s.must(network.run(t).stop())
	edit(feedPath, func(tx kv.Tx) {
		s.must(tx.Bucket([]byte("watches")).Put([]byte("issuer"), []byte(`{"rotten`)),
			tx.Bucket([]byte("forks")).Put([]byte("a log"), []byte{1}))
	})
	term := bytes.Repeat([]byte("a term"), 300) // which gets a page of its own that no start reads
	edit(auditPath, func(tx kv.Tx) { s.must(tx.Bucket([]byte("terms")).Put(term, nil)) })
	data, err := os.ReadFile(auditPath)
	s.must(err)
	clear(data[bytes.Index(data, term)/4096*4096:][:4096])
	s.must(os.WriteFile(auditPath, data, 0o600))

	n := network.run(t)
	_, archive := get(t, http.DefaultClient, n.Operator()+"/admin/backup")
	report, err := backup.Unpack(t.Context(), strings.NewReader(archive), t.TempDir(), backup.Expect{})
	if err != nil || report.Damage == nil || !slices.Equal(report.Damage.Files, []string{backup.AuditFile}) {
		t.Errorf("Unpack() reports %+v, %v, want only a damaged audit.db", report.Damage, err)
	}
	status, _ := s.try("status", "--operator", n.Operator())
	s.says(strings.Join(strings.Fields(status), " "),
		"feed.db.damaged-", "a part of audit.db is damaged", "mir store compact")
	s.must(n.stop(), backup.Compact(dir))
	_, err = backup.Check(t.Context(), dir, backup.Expect{})
	s.must(err)
	edit(feedPath, func(tx kv.Tx) {
		if tx.Bucket([]byte("forks")).Get([]byte("a log")) == nil {
			t.Error("the salvaged feed lacks a value that was whole")
		}
	})

	for _, path := range []string{feedPath, auditPath} {
		s.must(os.WriteFile(path, bytes.Repeat([]byte("nothing is left "), 2_000), 0o600))
	}
	s.must(network.config.BackupSource().Write(io.Discard))
	n = network.run(t)
	kept, _ := filepath.Glob(filepath.Join(dir, "*.damaged-*"))
	if len(kept) != 4 {
		t.Errorf("the node has kept %q, want all four damaged files", kept)
	}
	for _, path := range kept {
		s.must(os.Remove(path))
	}
	s.says(s.run("status", "--operator", n.Operator()), "!damaged")
}

func TestAnEmptiedDatabaseIsDamaged(t *testing.T) {
	t.Parallel()
	network, s := newTestNetwork(t), newShell(t)
	c := &network.config
	c.Accounts.URL, c.Accounts.MailDir = "https://node.test", t.TempDir()
	s.must(network.run(t).stop())
	for _, name := range []string{backup.AccountsFile, backup.AuditFile, backup.FeedFile, "store/index.db"} {
		s.must(os.Truncate(filepath.Join(c.DataDir, name), 0))
	}

	_, checking := backup.Check(t.Context(), c.DataDir, c.Expect())
	_, starting := node.New(t.Context(), *c, slog.New(slog.DiscardHandler))
	for what, err := range map[string]error{
		"a check": checking, "a start": starting, "a backup": c.BackupSource().Write(io.Discard),
	} {
		for _, want := range []string{"accounts.db is damaged: it is empty", "mir restore", "if there were no accounts"} {
			if !strings.Contains(textOf(err), want) {
				t.Errorf("%s returned %v, want %q", what, err, want)
			}
		}
	}

	s.must(os.Remove(filepath.Join(c.DataDir, backup.AccountsFile)))
	status, _ := s.try("status", "--operator", network.run(t).Operator())
	s.says(status, "audit.db.damaged-", "feed.db.damaged-", "!index.db")
}

func TestBackupsWithAnEmptiedAccessLogReplaceNoGoodOnes(t *testing.T) {
	t.Parallel()
	network, s := newTestNetwork(t), newShell(t)
	c := &network.config
	c.Backup.Dir, c.Backup.Every, c.Backup.Keep = t.TempDir(), 10*time.Millisecond, 1
	backups := func(pattern string) []string {
		paths, _ := filepath.Glob(filepath.Join(c.Backup.Dir, "node.test-scheduled-"+pattern+"*.zst"))
		return paths
	}
	runUntil := func(what string, done func() bool) {
		n := network.run(t)
		for end := time.Now().Add(patience.Scale(10 * time.Second)); !done(); {
			if !wait.For(t.Context(), 5*time.Millisecond) || time.Now().After(end) {
				t.Fatalf("the backups are %q, want %s", backups(""), what)
			}
		}
		s.must(n.stop())
	}
	runUntil("a whole one", func() bool { return len(backups("2")) > 0 })
	good := backups("2")
	s.must(os.Truncate(filepath.Join(c.DataDir, backup.AuditFile), 0))
	runUntil("two damaged ones", func() bool { return len(backups("damaged-")) >= 2 })
	if got := backups("2"); !slices.Equal(got, good) {
		t.Fatalf("the whole backups are %q, want still %q", got, good)
	}

	archive, err := os.Open(good[0])
	s.must(err)
	defer archive.Close()
	_, _, err = backup.Restore(t.Context(), archive, c.DataDir, c.Expect())
	if kept, _ := filepath.Glob(filepath.Join(c.DataDir, "*.damaged-*")); err != nil || kept != nil {
		t.Errorf("the restore returned %v and left %q, want neither", err, kept)
	}
}
