package node_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirnode/internal/serving/services/backup"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
	"mirnode/node"
)

// backedUp is a node with accounts, a recovery file and encrypted daily backups.
type backedUp struct {
	*shell
	network                      *testNetwork
	settings, recovery, key, out string
}

func newBackedUp(t *testing.T) *backedUp {
	b := &backedUp{shell: newShell(t), network: newTestNetwork(t)}
	machine, err := os.MkdirTemp("", "mir") // a socket's path must be short
	b.must(err)
	t.Cleanup(func() { _ = os.RemoveAll(machine) })
	b.settings = filepath.Join(machine, "node.yaml")
	b.recovery = filepath.Join(machine, "node.recovery")
	b.key = filepath.Join(machine, "data-keys", "accounts")
	b.out = filepath.Join(machine, "backups")
	b.run("setup", "--dir", machine, "--domain", "node.test", "--proxy", "--accounts",
		"--resolver", clustertest.ClosedAddress(t))
	b.env = append(b.env, "MIR_CONFIG="+b.settings)
	config, err := node.Load(node.Sources{File: b.settings})
	b.must(err)
	config.Listen = "127.0.0.1:0"
	config.OperatorListen = b.network.config.OperatorListen
	config.Discovery = b.network.config.Discovery
	b.network.config = config
	return b
}

// spoil overwrites a file, and returns a function that puts its content back.
func (b *backedUp) spoil(path, text string) (repair func()) {
	original, err := os.ReadFile(path)
	b.must(err, os.WriteFile(path, []byte(text), 0o600))
	return func() { b.must(os.WriteFile(path, original, 0o600)) }
}

func (b *backedUp) scheduled(mark string) []string {
	paths, _ := backup.Folder{Dir: b.out, Name: "node.test-scheduled" + mark}.List(time.Now())
	return paths
}

func (b *backedUp) untilIncomplete(t *testing.T, n running, why string) {
	b.until(fmt.Sprintf("the status reports a backup with %q", why), func() bool {
		if len(b.scheduled("-incomplete")) == 0 {
			return false
		}
		return strings.Contains(n.status(t).Machine.BackupError, why)
	})
}

func TestAnIncompleteBackupIsReportedUntilAWholeOneFollows(t *testing.T) {
	testtier.Scenario(t)
	t.Parallel()
	b := newBackedUp(t)
	repair := b.spoil(b.settings, "bakup: [")
	for range 2 { // a restart must neither hide the problem nor write another backup
		n := b.network.run(t)
		b.untilIncomplete(t, n, "bakup")
		b.says(b.run("status", "--operator", n.Operator()),
			"the last scheduled backup is incomplete", "!backup.dir")
		b.must(n.stop())
	}
	incomplete := b.scheduled("-incomplete")
	if len(incomplete) != 1 {
		t.Fatalf("two starts within a day wrote %v, want one backup", incomplete)
	}
	repair()
	b.says(b.run("restore", incomplete[0], "--recovery", b.recovery, "--dry-run"), "contains no settings")

	n := b.network.run(t)
	b.until("a whole backup is written on the same day", func() bool { return len(b.scheduled("")) == 1 })
	b.must(n.stop())
	if kept := b.scheduled("-incomplete"); len(kept) != 1 {
		t.Errorf("after one whole backup, the incomplete ones are %v, want %v", kept, incomplete)
	}
}

func TestAWrongMasterKeyMakesBackupsIncomplete(t *testing.T) {
	t.Parallel()
	b := newBackedUp(t)
	b.network.config.Backup.Every = 100 * time.Millisecond
	n := b.network.run(t)
	right, err := os.ReadFile(b.key)
	b.must(err)
	other := strings.Repeat("ab", 32) + "\n"
	whole := func() bool { return len(b.scheduled("-incomplete")) == 0 }
	repair := b.spoil(b.key, other)
	b.untilIncomplete(t, n, b.key)
	b.spoil(b.key, other+string(right))
	b.until("a new key above the right one gives whole backups", whole)
	b.must(n.stop())

	b.spoil(b.key, other)
	n = b.network.run(t)
	b.untilIncomplete(t, n, b.key)
	b.must(n.stop())
	repair()
	b.network.run(t)
	b.until("whole backups replace the incomplete ones", whole)
}

func TestCommandsPointOutAnIncompleteBackup(t *testing.T) {
	t.Parallel()
	b := newBackedUp(t)
	n := b.runWithoutSchedule(t)
	b.says(b.run("backup", b.dir), "!-incomplete")
	b.says(b.run("restore", b.dir, "--dry-run"), "!warning")

	repair := b.spoil(b.settings, "bakup: [")
	b.says(b.run("backup", b.dir, "--operator", n.Operator()),
		"node.test-incomplete-", "bakup", "!--config")
	repair()

	b.must(os.Remove(b.key))
	b.says(b.run("status"), "#if-the-master-key-is-lost-or-leaked", "!If it is damaged")
	b.must(n.stop()) // a running node still has the key
	b.says(b.run("backup", b.dir), "node.test-incomplete-")
	b.says(b.run("restore", b.dir, "--dry-run"), "lacks some of the settings or secrets")
}
