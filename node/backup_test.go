package node_test

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"filippo.io/age"

	"mirnode/backup"
	"mirnode/internal/base/wait"
	"mirnode/node"
	"mirnode/store/kv"
)

func TestBackupWhileWriting(t *testing.T) {
	network := newTestNetwork(t)
	network.publish(t, "shop.test")
	n, dir, want := network.run(t), network.config.DataDir, network.config.Expect()
	public := &child{url: n.URL()}
	want.Receipts = append(want.Receipts, submit(t, public, claim(t, "shop.test", 0)))
	var writer sync.WaitGroup
	writer.Go(func() {
		for i := range 100 {
			submit(t, public, claim(t, "shop.test", 1+i))
		}
	})
	_, archive := get(t, http.DefaultClient, n.Operator()+"/admin/backup")
	writer.Wait()
	later, foreign, otherKey := want, want, want
	later.Receipts = append(later.Receipts, submit(t, public, claim(t, "shop.test", 999)))
	foreign.Origin.Domain = "other.test"
	otherKey.KeyPath = filepath.Join(dir, "none") // over TCP a backup has no key
	if _, _, err := backup.Restore(t.Context(), strings.NewReader(archive), dir, want); !errors.Is(err, kv.ErrLocked) {
		t.Fatalf("under a running node: %v", err)
	}
	_ = n.stop()

	half := len(archive) / 2
	for _, c := range []struct {
		archive, says string
		want          backup.Expect
	}{
		{"", "not a backup", want},
		{archive[:half], "truncated", want},
		{archive[:half] + "1234" + archive[half+4:], "damaged", want},
		{archive, "lacks an entry that a receipt proves", later},
		{archive, "belongs to another node", foreign},
		{archive, "the node's key", otherKey},
	} {
		if _, _, err := backup.Restore(t.Context(), strings.NewReader(c.archive), dir, c.want); !strings.Contains(textOf(err), c.says) {
			t.Errorf("want %q: %v", c.says, err)
		}
	}
	_, replaced, err := backup.Restore(t.Context(), strings.NewReader(archive), dir, want)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := backup.Check(t.Context(), replaced, later); err != nil {
		t.Errorf("what was there: %v", err)
	}
	network.config.Origin.SignedFile = filepath.Join(t.TempDir(), "of a new machine")
	if _, err := node.New(t.Context(), network.config, slog.New(slog.DiscardHandler)); !strings.Contains(textOf(err), "origin.epoch to 2") {
		t.Fatalf("a start without peers: %v", err)
	}
	if err := os.WriteFile(filepath.Join(dir, "restore-unfinished"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := node.New(t.Context(), network.config, slog.New(slog.DiscardHandler)); !strings.Contains(textOf(err), "interrupted") {
		t.Errorf("a start from half a restore: %v", err)
	}
}

func TestScheduledBackups(t *testing.T) {
	network := newTestNetwork(t)
	identity, _ := age.GenerateX25519Identity()
	folder := backup.Folder{Dir: t.TempDir(), Name: "node.test-scheduled"}
	byHand := backup.Folder{Dir: folder.Dir, Name: "node.test"}
	for days := range 3 {
		for _, f := range []backup.Folder{folder, byHand} {
			if _, err := f.Save(time.Now().AddDate(0, 0, -1-days), func(io.Writer) error { return nil }); err != nil {
				t.Fatal(err)
			}
		}
	}
	network.config.Backup = node.Backup{Dir: folder.Dir, Every: time.Hour, Keep: 2, Recipients: []string{identity.Recipient().String()}}
	network.run(t)
	var kept []string
	for len(kept) != 2 && wait.For(t.Context(), 20*time.Millisecond) {
		kept, _ = folder.List(time.Now())
	}
	if others, _ := byHand.List(time.Now()); len(others) != 3 {
		t.Errorf("left of other backups: %v", others)
	}
	file, _ := os.ReadFile(kept[1])
	if _, err := backup.Open(bytes.NewReader(file), ""); !errors.Is(err, backup.ErrEncrypted) {
		t.Error(err)
	}
	archive, err := backup.Open(bytes.NewReader(file), identity.String())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := backup.Unpack(t.Context(), archive, t.TempDir(), backup.Expect{Origin: network.config.Expect().Origin}); err != nil {
		t.Error(err)
	}
}
