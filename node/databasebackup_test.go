package node_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"filippo.io/age"

	"mirnode/client"
	"mirnode/internal/serving/rules/problems"
	"mirnode/internal/serving/services/backup"
	"mirnode/internal/testkit/pgtest"
	"mirnode/internal/testkit/traces"
	"mirnode/protocol"
	"mirnode/store/kv/postgres"
)

// onDatabase is a node on PostgreSQL, and a shell with its settings.
type onDatabase struct {
	*shared
	sh       *shell
	identity string // the file of the key that decrypts its backups
}

func newOnDatabase(t *testing.T) *onDatabase {
	t.Parallel()
	d := &onDatabase{shared: sharedOn(t, pgtest.StartSingle(t)), sh: newShell(t)}
	key, err := age.GenerateHybridIdentity()
	d.sh.must(err)
	d.identity = writeFile(t, "backup.key", key.String())
	d.config.Backup.Recipients = []string{key.Recipient().String()}
	d.sh.mail = t.TempDir()
	return d
}

// settings writes the node's present settings into a file.
func (d *onDatabase) settings() string {
	c := &d.config
	return writeFile(d.t, "node.yaml", fmt.Sprintf("domain: node.test\ndata_dir: %q\nnode_key: %q\n"+
		"accounts: {key_file: %q}\noperator_listen: unix:%s/none\nstore: {url: %q}\nbackup: {recipients: %q}\n",
		c.DataDir, c.NodeKey, c.Accounts.KeyFile, d.dir, c.Store.URL, c.Backup.Recipients))
}

// try runs a command with those settings.
func (d *onDatabase) try(args ...string) (string, error) {
	if args[0] == "restore" {
		args = append(args, "--identity", d.identity)
	}
	return d.sh.try(append(args, "--config", d.settings())...)
}

func (d *onDatabase) succeeds(args ...string) string {
	d.t.Helper()
	out, err := d.try(args...)
	if err != nil {
		d.t.Fatalf("%v: %v\n%s", args, err, out)
	}
	return out
}

func (d *onDatabase) fails(args ...string) string {
	d.t.Helper()
	out, err := d.try(args...)
	if err == nil {
		d.t.Fatalf("%v has succeeded:\n%s", args, out)
	}
	return out
}

// backUp writes a backup without asking a process, and returns its path.
func (d *onDatabase) backUp() string {
	d.t.Helper()
	return strings.TrimSpace(d.succeeds("backup", d.t.TempDir()))
}

// onNewDisk starts a process that has never run, and waits until it takes claims.
func (d *onDatabase) onNewDisk() running {
	d.t.Helper()
	d.config.DataDir = filepath.Join(d.t.TempDir(), "node")
	n := d.run(d.t)
	d.sh.url, d.sh.operator = d.ready(&child{url: n.URL()}).url, n.Operator()
	return n
}

// rows returns a digest of all that a schema has.
func (d *onDatabase) rows(schema string) string {
	return d.pg.Exec(fmt.Sprintf(`SELECT md5(string_agg(md5(k || v), '' ORDER BY b, k)) FROM %[1]s.keys
		UNION ALL SELECT md5(string_agg(locks::text, '' ORDER BY name)) FROM %[1]s.locks
		UNION ALL SELECT md5(lease::text) FROM %[1]s.lease`, schema))
}

func TestEveryProcessMakesItsOwnBackups(t *testing.T) {
	d := newOnDatabase(t)
	folders := []string{t.TempDir(), filepath.Join(t.TempDir(), "blocked")}
	d.sh.must(os.WriteFile(folders[1], nil, 0o600))
	var processes []*child
	for i, folder := range folders {
		processes = append(processes, d.ready(d.process(i, "MIR_BACKUP_DIR="+folder, "MIR_BACKUP_EVERY=1s",
			"MIR_BACKUP_RECIPIENTS="+d.config.Backup.Recipients[0])))
	}
	status := func(i int) string {
		out, _ := d.sh.try("status", "--operator", d.operator(i)) // it fails if there is a problem
		return out
	}
	d.await("the follower reports its folder", func() bool {
		return strings.Contains(status(1), "the scheduled backup failed")
	})
	d.await("the leader has a backup", func() bool { return strings.Contains(status(0), "ago, at the process") })
	d.sh.says(status(1), "none yet")
	d.sh.says(status(0), "!backup failed")

	d.sh.must(os.Remove(folders[1]))
	answer := fmt.Sprintf(`{"receipt": %q}`, submit(t, processes[1], claim(t, "shop.test", 1)).Marshal())
	receipt := writeFile(t, "answer.json", answer)
	for _, folder := range folders {
		d.await("a backup has the claim", func() bool {
			_, err := d.try("restore", folder, "--dry-run", "--receipt", receipt)
			return err == nil
		})
	}

	// The follower needs no leader for a backup that its operator asks for.
	byHand := strings.TrimSpace(d.sh.run("backup", t.TempDir(), "--operator", d.operator(1)))
	d.sh.says(d.succeeds("restore", byHand, "--dry-run", "--receipt", receipt), "the backup is good:")
	d.sh.says(d.succeeds("restore", byHand, "--print-key", "master"), strings.Repeat("ab", 32))
}

func TestABackupOfADatabaseLeavesNothingBehind(t *testing.T) {
	d := newOnDatabase(t)
	d.sh.says(d.fails("backup", t.TempDir()), "does not have the node's tables")
	d.sh.says(d.pg.Exec("SELECT count(*) FROM pg_namespace WHERE nspname = 'mirnode'"), "0")
	n := d.onNewDisk()
	submit(t, &child{url: n.URL()}, claim(t, "shop.test", 1))
	d.sh.must(n.stop())
	before := d.rows("mirnode")
	files, _ := filepath.Glob(filepath.Join(d.config.DataDir, "*"))

	server, err := postgres.Open(d.config.Store.URL, postgres.Options{})
	d.sh.must(err)
	defer server.Close()
	source := backup.Source{Dir: d.config.DataDir, Database: backup.NewDatabase(server)}
	d.sh.must(source.Write(writerFunc(func() {
		const open = "SELECT count(*) FROM pg_stat_activity WHERE backend_xmin IS NOT NULL AND " +
			"backend_type = 'client backend' AND pid <> pg_backend_pid()"
		if snapshots := d.pg.Exec(open); snapshots != "0" {
			t.Errorf("%s snapshots are open while the destination is written, want 0", snapshots)
		}
		if now, _ := filepath.Glob(filepath.Join(d.config.DataDir, "*")); !slices.Equal(now, files) {
			t.Errorf("kill -9 would leave %v, want %v", now, files)
		}
	})))
	d.backUp()
	if after := d.rows("mirnode"); after != before {
		t.Error("a backup has changed the database")
	}
}

// writerFunc is a destination that calls a function for each write.
type writerFunc func()

func (f writerFunc) Write(p []byte) (int, error) {
	f()
	return len(p), nil
}

// damage overwrites a part of a claim's signature in the database.
func (d *onDatabase) damage(c *protocol.Claim) {
	d.pg.Exec(fmt.Sprintf(`UPDATE mirnode.keys SET v = overlay(v PLACING '\x00000000' FROM position('\x%x' IN v))
		WHERE position('\x%[1]x' IN v) > 0`, traces.Binary(c.Sig)))
}

func TestABackupFindsDamageInADatabase(t *testing.T) {
	d := newOnDatabase(t)
	n, rotten := d.onNewDisk(), claim(t, "shop.test", 1)
	submit(t, &child{url: n.URL()}, rotten)
	submit(t, &child{url: n.URL()}, claim(t, "shop.test", 2))
	d.damage(rotten)
	d.sh.says(d.sh.mir("backup", t.TempDir()), "1 record is damaged", "node.test-damaged-")
	d.sh.says(d.sh.mir("status"), "1 record is damaged")
}

func TestTheLeaderLearnsOfDamageThatAFollowersBackupFinds(t *testing.T) {
	d := newOnDatabase(t)
	leader, rotten := d.ready(d.process(0)), claim(t, "shop.test", 1)
	d.ready(d.process(1))
	submit(t, leader, rotten)
	submit(t, leader, claim(t, "shop.test", 2))
	d.damage(rotten)
	d.sh.says(d.sh.run("backup", t.TempDir(), "--operator", d.operator(1)), "1 record is damaged")
	d.await("the leader knows the damaged record", func() bool {
		return slices.ContainsFunc(d.status(0).Problems, func(p client.Problem) bool { return p.Name == problems.Damage })
	})
}

func TestTooLittleDiskFailsOnlyTheBackup(t *testing.T) {
	d := newOnDatabase(t)
	p := d.ready(d.process(0, "; ulimit -f 16")) // in KiB, which is less than any copy of a database
	out, err := d.sh.try("backup", t.TempDir(), "--operator", d.operator(0))
	if d.sh.says(out, "the backup failed", "file too large"); err == nil {
		t.Error("the backup has succeeded")
	}
	submit(t, p, claim(t, "shop.test", 1))
}
