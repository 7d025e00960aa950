package node_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"filippo.io/age"

	"mirnode/client"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/progress"
	"mirnode/internal/base/wait"
	"mirnode/internal/serving/services/backup"
	"mirnode/internal/testkit/traces"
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
	operator, err := client.New(n.Operator(), client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	ctx, tracker := progress.Track(t.Context())
	progress.Begin(ctx, "nothing", 0)
	body, err := operator.Stream(ctx, client.Request{Path: "/admin/backup"})
	if err != nil || tracker.String() == "nothing" {
		t.Fatalf("before a backup, the node reports %s (%v), want its progress", tracker, err)
	}
	_, _ = io.Copy(io.Discard, body)
	body.Close()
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
	identity, _ := age.GenerateX25519Identity() //nolint:staticcheck // a recovery file has an X25519 key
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

// A full disk has room for the next backup only if the old ones go first.
func TestABackupFirstMakesRoomInItsOwnSeries(t *testing.T) {
	for keep, wantOld := range map[int]int{1: 1, 2: 1, 4: 3} {
		network, o := newTestNetwork(t), &operated{t: t}
		whole := backup.Folder{Dir: t.TempDir(), Name: "node.test-scheduled"}
		waiting := backup.Folder{Dir: whole.Dir, Name: whole.Name + "-waiting"}
		for days := range 7 {
			for _, series := range []backup.Folder{whole, waiting} {
				_, err := series.Save(time.Now().AddDate(0, 0, -1-days), func(io.Writer) error { return nil })
				o.must(err)
			}
		}
		unfinished, longAgo := filepath.Join(whole.Dir, atomicfile.Unfinished+"killed"), time.Now().Add(-2*time.Hour)
		o.must(os.WriteFile(unfinished, nil, 0o600), os.Chtimes(unfinished, longAgo, longAgo))

		network.config.Backup = node.Backup{Dir: whole.Dir, Every: 100 * time.Millisecond, Keep: keep}
		var written atomic.Bool
		n := network.runWatched(t, func(line string) {
			if !strings.Contains(line, "wrote a backup") || written.Load() {
				return
			}
			own, _ := whole.List(time.Now())
			others, _ := waiting.List(time.Now())
			if _, err := os.Stat(unfinished); len(own)-1 != wantOld || len(others) != 7 || err == nil {
				t.Errorf("with keep %d, a backup was written beside %d old ones, %d others and an unfinished one (%t), "+
					"want %d, 7 and none", keep, len(own)-1, len(others), err == nil, wantOld)
			}
			written.Store(true)
		})
		o.until("a backup is written", written.Load)
		o.must(n.stop())
	}
}

func TestBackupsWithDamagePushNoWholeOneOut(t *testing.T) {
	network, o := newTestNetwork(t), &operated{t: t}
	network.publish(t, "shop.test")
	whole := backup.Folder{Dir: t.TempDir(), Name: "node.test-scheduled"}
	damaged := backup.Folder{Dir: whole.Dir, Name: whole.Name + "-damaged"}
	list := func(f backup.Folder) []string {
		paths, _ := f.List(time.Now())
		return paths
	}
	n, rotten := network.run(t), claim(t, "shop.test", 1)
	submit(t, &child{url: n.URL()}, rotten)
	o.must(n.stop())
	good, err := whole.Save(time.Now().Add(-time.Hour), network.config.BackupSource().Write)
	o.must(err)
	_, err = whole.Save(time.Now(), network.config.BackupSource().Write)
	o.must(err)
	path := filepath.Join(network.config.DataDir, backup.LogFile)
	data, err := os.ReadFile(path)
	o.must(err, os.WriteFile(path, bytes.ReplaceAll(data, traces.Binary(rotten.Sig), make([]byte, 64)), 0o600))
	const deleted = "This text is only in a free page."
	db, err := kv.OpenBolt(filepath.Join(network.config.DataDir, backup.AuditFile), time.Second)
	o.must(err)
	o.must(db.Update(func(tx kv.Tx) error {
		return tx.Bucket([]byte("meta")).Put([]byte("ballast"), bytes.Repeat([]byte(deleted), 1000))
	}), db.Update(func(tx kv.Tx) error { return tx.Bucket([]byte("meta")).Delete([]byte("ballast")) }), db.Close())
	forRepairs, err := backup.Folder{Dir: t.TempDir()}.Save(time.Now(), network.config.BackupSource().Write)
	if o.must(err); traces.InBackup(t, forRepairs, deleted) == nil {
		t.Error("a backup of damaged data has blank pages, want them kept for a repair")
	}

	network.config.Backup = node.Backup{Dir: whole.Dir, Every: 100 * time.Millisecond, Keep: 2}
	var written atomic.Int32
	n = network.runWatched(t, func(line string) {
		if strings.Contains(line, "wrote a backup") {
			written.Add(1)
		}
	})
	o.until("five backups are written", func() bool { return written.Load() >= 5 })
	if kept, others := list(whole), list(damaged); !slices.Contains(kept, good) || len(others) == 0 || len(others) > 3 {
		t.Errorf("the backups are %v and %v, want %s and the latest ones with damage", kept, others, good)
	}
	o.says(strings.Join(n.status(t).Machine.Scrub.Damage, ""), "1 record is damaged")

	post(t, n.URL()+"/claims", rotten.Raw())
	o.until("a whole backup replaces all others", func() bool {
		return len(list(damaged)) == 0 && !slices.Contains(list(whole), good)
	})
}

func TestBackupsWithoutTheSettingsPushNoWholeOneOut(t *testing.T) {
	network, o := newTestNetwork(t), &operated{t: t}
	identity, err := age.GenerateX25519Identity() //nolint:staticcheck // a recovery file has an X25519 key
	o.must(err)
	whole := backup.Folder{Dir: t.TempDir(), Name: "node.test-scheduled"}
	incomplete := backup.Folder{Dir: whole.Dir, Name: whole.Name + "-incomplete"}
	list := func(f backup.Folder) []string {
		paths, _ := f.List(time.Now())
		return paths
	}
	good, err := whole.Save(time.Now(), func(io.Writer) error { return nil })
	o.must(err)

	settings := fmt.Sprintf("domain: node.test\ndata_dir: %q\nbackup: {dir: %q, keep: 4, recipients: %s}\n",
		network.config.DataDir, whole.Dir, identity.Recipient())
	file := writeFile(t, "node.yaml", settings)
	config, err := node.Load(node.Sources{File: file})
	o.must(err)
	config.Listen = network.config.Listen
	config.OperatorListen = network.config.OperatorListen
	config.Discovery = network.config.Discovery
	config.Backup.Every = 100 * time.Millisecond
	network.config = config
	o.must(os.Rename(file, file+".moved"))

	var written atomic.Int32
	n := network.runWatched(t, func(line string) {
		if strings.Contains(line, "wrote a backup") {
			written.Add(1)
		}
	})
	o.until("five backups are written", func() bool { return written.Load() >= 5 })
	if kept, others := list(whole), list(incomplete); !slices.Contains(kept, good) || len(others) < 4 || len(others) > 5 {
		t.Errorf("the backups are %v and %v, want %s and the latest four incomplete ones", kept, others, good)
	}
	o.says(n.status(t).Machine.BackupError, "not all of the settings and secrets")

	o.must(os.Rename(file+".moved", file))
	o.until("new whole backups replace all others", func() bool {
		return len(list(incomplete)) == 0 && !slices.Contains(list(whole), good)
	})
}

func TestStatusAsksToCompactABloatedFile(t *testing.T) {
	network, s := newTestNetwork(t), newShell(t)
	status := func() string {
		n := network.run(t)
		defer func() { s.must(n.stop()) }()
		return s.run("status", "--verbose", "--operator", n.Operator())
	}
	s.says(status(), "!mir store compact")
	db, err := kv.OpenBolt(filepath.Join(network.config.DataDir, backup.AuditFile), time.Second)
	s.must(err)
	s.must(db.View(func(kv.Tx) error { // which keeps every copy of the value from being overwritten
		for range 70 {
			s.must(db.Update(func(tx kv.Tx) error { return tx.Bucket([]byte("meta")).Put([]byte("ballast"), make([]byte, 4<<20)) }))
		}
		return nil
	}), db.Close())
	s.says(status(), "of unused space", "mir store compact")
	s.must(backup.Compact(network.config.DataDir))
	s.says(status(), "!mir store compact")
}

func TestALostMasterKeyIsNotLeftOutSilently(t *testing.T) {
	data := t.TempDir()
	key := filepath.Join(t.TempDir(), "master")
	settings := writeFile(t, "node.yaml", "data_dir: "+data+"\naccounts: {key_file: "+key+"}")
	config, err := node.Load(node.Sources{File: settings})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := config.Recovery(settings); err != nil {
		t.Errorf("before the key is needed, got %v, want no error", err)
	}
	if err := os.WriteFile(filepath.Join(data, "accounts.db"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if files, err := config.Recovery(settings); files == nil || !strings.Contains(textOf(err), key) {
		t.Errorf("with accounts, got the error %v, want one that names %s, and the other files", err, key)
	}
}
