package node_test

import (
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"mirnode/internal/serving/services/backup"
	"mirnode/internal/testkit/proctest"
	"mirnode/node"
	"mirnode/protocol"
	"mirnode/store/kv/postgres"
	"mirnode/translog"
)

func TestARehearsalTouchesNoDatabase(t *testing.T) {
	d := newOnDatabase(t)
	n, kept := d.onNewDisk(), claim(t, "shop.test", 1)
	submit(t, &child{url: n.URL()}, kept)
	archive := d.backUp()
	d.sh.says(d.fails("restore", archive, "--to", d.pg.URL("second")), "the node is running", "To rehearse")
	d.config.DataDir = t.TempDir() // as on another machine
	d.sh.says(d.fails("restore", archive, "--to", d.pg.URL("second")), "the node is running")
	d.sh.must(n.stop())
	before := d.rows("mirnode")

	d.sh.says(d.fails("restore", archive), "--to URL", "MIR_DATA_DIR=FOLDER")
	d.sh.says(d.fails("restore", archive, "--to", t.TempDir()), "MIR_DATA_DIR=FOLDER")
	d.sh.says(d.fails("restore", archive, "--to", d.config.Store.URL), "will not be overwritten")
	d.sh.says(d.fails("node", "--inspect", "--data-dir", t.TempDir()), "found no restored backup", "--store-url")
	folder := filepath.Join(t.TempDir(), "rehearsal")
	d.sh.env = append(d.sh.env, "MIR_DATA_DIR="+folder)
	d.sh.says(d.succeeds("restore", archive), "database was not touched", "mir node --inspect")

	listen := proctest.FreeAddress(t).String()
	inspection := d.command("node", "--inspect", "--config", d.settings(), "--data-dir", folder, "--listen", listen,
		"--resolver", d.config.Discovery.Resolvers[0], "--operator-listen", d.operator(0))
	d.sh.must(inspection.Start())
	d.await("the copy has the claim", func() bool {
		answer, err := http.Get("http://" + listen + "/claims/" + kept.ID())
		return err == nil && answer.Body.Close() == nil && answer.StatusCode == http.StatusOK
	})
	d.sh.must(inspection.Process.Signal(os.Interrupt), inspection.Wait())
	if after := d.rows("mirnode"); after != before {
		t.Error("the rehearsal has changed the node's database")
	}
}

// restoreStory is a node that has revoked an API key and erased a claim since its backup, and is stopped.
type restoreStory struct {
	*onDatabase
	archive      string
	erased, kept *protocol.Claim
}

func newRestoreStory(t *testing.T) *restoreStory {
	r := &restoreStory{onDatabase: newOnDatabase(t), erased: claim(t, "shop.test", 1), kept: claim(t, "shop.test", 2)}
	r.config.Accounts.URL, r.config.Accounts.Signup, r.config.Accounts.MailDir = "https://node.test", "open", r.sh.mail
	n := r.onNewDisk()
	r.sh.grant()
	submit(t, &child{url: n.URL()}, r.erased)
	submit(t, &child{url: n.URL()}, r.kept)
	r.archive = r.backUp()
	r.sh.revoke()
	r.sh.mir("admin", "erase", "--reason", "asked for", r.erased.ID())
	submit(t, &child{url: n.URL()}, claim(t, "shop.test", 3))
	r.sh.must(n.stop())
	r.config.DataDir = filepath.Join(t.TempDir(), "node") // the restore cannot use the files of that process
	return r
}

// wantNothingBack starts the restored node with its next log.
func (r *restoreStory) wantNothingBack(start func() running) {
	r.t.Helper()
	r.config.Origin.Epoch = 2
	n := start()
	r.sh.url, r.sh.operator = n.URL(), n.Operator()
	r.sh.want("after the restore", 401, 401)
	if status, _, _ := r.sh.send("GET", "/claims/"+r.erased.ID(), ""); status != http.StatusGone {
		r.t.Errorf("the erased claim gives %d, want 410", status)
	}
	_, answer, _ := r.sh.send("GET", "/claims/"+r.kept.ID(), "")
	r.sh.says(answer, r.kept.Subject)
	if review := n.status(r.t).Machine.Restore; review == nil || review.Incomplete {
		r.t.Errorf("the review is %+v, want a complete one", review)
	}
	r.sh.mir("admin", "acknowledge-restore")
	r.sh.must(n.stop())
	if review := start().status(r.t).Machine.Restore; review != nil {
		r.t.Errorf("after the review and a restart, there is another: %+v", review)
	}
}

func (r *restoreStory) wantRetired(url string) {
	r.t.Helper()
	before := r.config.Store.URL
	r.config.Store.URL = url
	r.sh.says(r.refused(), "has moved it away")
	r.sh.says(r.fails("restore", r.archive, "--to", r.pg.URL("another")), "an earlier restore or copy")
	r.sh.says(r.fails("backup", r.t.TempDir()), "has moved it away")
	r.config.Store.URL = before
}

func TestARestoreIntoADatabaseTakesOverFromTheOldOne(t *testing.T) {
	r := newRestoreStory(t)
	old, restored := r.config.Store.URL, r.pg.URL("restored")
	server, err := postgres.Open(restored, postgres.Options{})
	r.sh.must(err)
	server.Close()
	r.pg.Exec("ALTER TABLE restored.keys ADD CONSTRAINT midway CHECK (position('shop.test' IN v) = 0)")
	r.fails("restore", r.archive, "--to", restored)
	r.config.Store.URL = restored
	r.sh.says(r.refused(), "`mir restore` has not finished")
	r.config.Store.URL = old
	r.pg.Exec("ALTER TABLE restored.keys DROP CONSTRAINT midway")

	r.sh.says(r.succeeds("restore", r.archive, "--to", restored),
		"restored into the database", "is retired", "until it stopped", "!API keys that were revoked", "!passkeys")
	if left, _ := os.ReadDir(r.config.DataDir); len(left) != 0 {
		t.Errorf("the restore has left %v", left)
	}
	r.config.Store.URL = restored
	r.wantRetired(old)
	r.sh.says(r.fails("restore", r.archive, "--to", restored), "will not be overwritten")
	r.wantNothingBack(r.onNewDisk)
}

func TestARestoredDatabaseKnowsWhereTheOldLogEnded(t *testing.T) {
	r := newRestoreStory(t)
	r.succeeds("restore", r.archive, "--to", r.pg.URL("restored"))
	r.config.Store.URL = r.pg.URL("restored")
	for i := range 2 { // not even this setting lets it sign a second history
		p := r.process(i, "MIR_ORIGIN_START_ALONE=true")
		r.awaitText(p.url+"/readyz", "--origin-epoch 2")
		if status, _, _ := post(t, p.url+"/claims", claim(t, "shop.test", 4).Raw()); status != 503 {
			t.Errorf("process %d answers a claim with %d, want 503", i, status)
		}
	}
}

func TestARestoreFromADatabaseIntoFiles(t *testing.T) {
	r := newRestoreStory(t)
	old := r.config.Store.URL
	r.sh.must(os.Mkdir(r.config.DataDir, 0o700), os.WriteFile(filepath.Join(r.config.DataDir, "copy.db"), nil, 0o600))
	r.sh.says(r.succeeds("restore", r.archive, "--to", r.config.DataDir), "is retired", "Remove store.url")
	r.config.Store.URL = ""
	r.wantRetired(old)
	r.wantNothingBack(func() running { return r.run(t) })
}

func TestARestoreWithoutTheOldDatabase(t *testing.T) {
	r := newRestoreStory(t)
	restored := r.pg.URL("restored")
	r.config.Store.URL = "postgres:///mir?host=" + t.TempDir()
	r.sh.says(r.succeeds("restore", r.archive, "--to", restored),
		"cannot be reached", "!is retired", "API keys that were revoked")
	r.config.Store.URL = restored
	r.sh.says(r.refused(), "no peer can tell", "origin.epoch to 2")
	_, err := backup.Copy(t.Context(), restored, t.TempDir(), backup.CopyOptions{})
	r.sh.says(textOf(err), "it was restored")

	r.config.Origin.Epoch = 2
	n := r.onNewDisk()
	r.sh.want("after the restore", 200, 401)
	r.sh.says(r.sh.mir("status"), "revoked access may work again", "API keys that were revoked", "passkeys")
	r.sh.must(n.stop())
}

func TestARestoredNodeAsksTheStoredPeersWhereItsLogEnded(t *testing.T) {
	d := newOnDatabase(t)
	n := d.onNewDisk()
	d.changePeer(n.Operator(), "add", "peer.test")
	named := d.backUp()
	d.sh.must(n.stop())
	d.config.Peers.Domains, d.config.Origin.StartAlone = []string{"peer.test", "listed.test"}, true
	n = d.onNewDisk()
	d.changePeer(n.Operator(), "remove", "peer.test")
	d.changePeer(n.Operator(), "remove", "listed.test")
	d.sh.must(n.stop())
	removed := d.backUp()
	d.config.Origin.StartAlone = false
	restore := func(archive, schema string) {
		d.config.DataDir, d.config.Store.URL = t.TempDir(), "postgres:///mir?host="+t.TempDir()
		d.succeeds("restore", archive, "--to", d.pg.URL(schema))
		d.config.Store.URL = d.pg.URL(schema)
	}

	restore(removed, "removed")
	d.sh.says(d.refused(), "no peer can tell")

	d.config.Peers.Domains = nil
	revocations, err := d.config.RevocationsFile()
	d.sh.must(err, os.RemoveAll(revocations)) // as on a new machine
	restore(named, "named")
	d.awaitText(d.run(t).URL()+"/readyz", "peer.test")
}

func TestABackupOfFilesCanBeRestoredIntoADatabase(t *testing.T) {
	d := newOnDatabase(t)
	database := d.config.Store.URL
	d.config.Store.URL = ""
	n := d.onNewDisk()
	receipt := submit(t, &child{url: n.URL()}, claim(t, "shop.test", 1))
	archive := regexp.MustCompile(`(?m)^/.*`).FindString(d.sh.mir("backup", t.TempDir()))
	d.sh.says(d.fails("restore", archive, "--to", database), "the node is running")
	d.sh.says(d.fails("restore", archive), "would replace its data", "To rehearse")
	d.sh.must(n.stop())
	d.sh.says(d.succeeds("restore", d.backUp(), "--to", database), "is retired")
	if _, err := node.New(t.Context(), d.config, slog.New(slog.DiscardHandler)); !errors.Is(err, backup.ErrNotCurrent) {
		t.Errorf("a start from the old folder gives %v, want ErrNotCurrent", err)
	}
	d.sh.says(d.fails("restore", archive), "has moved away", "put that database into store.url")
	d.config.Store.URL = database
	if _, err := backup.RemoveCopied(t.Context(), d.config.DataDir, nil, time.Now().AddDate(1, 0, 0)); err != nil ||
		backup.DataFiles(d.config.DataDir) == nil {
		t.Errorf("a year after a restore, RemoveCopied = %v, want it to leave the old files alone", err)
	}
	d.holds(d.onNewDisk().URL(), []translog.Receipt{receipt}) // nothing was signed after the backup
}

func TestACopyLeavesTheFolderToItsOwner(t *testing.T) {
	d := newOnDatabase(t)
	database, dir := d.config.Store.URL, d.config.DataDir
	d.config.Store.URL = ""
	d.sh.must(d.run(t).stop())
	owner := os.Geteuid()
	if owner == 0 { // only root can write files that the folder's owner cannot open
		owner = 65534
		d.sh.must(os.Chown(dir, owner, owner))
	}
	d.sh.run("store", "copy", "--from", dir, "--to", database)
	mark := filepath.Join(dir, "copy.db")
	info, err := os.Stat(mark)
	if d.sh.must(err); int(info.Sys().(*syscall.Stat_t).Uid) != owner {
		t.Errorf("copy.db belongs to %d, want %d", info.Sys().(*syscall.Stat_t).Uid, owner)
	}
	d.sh.must(os.Remove(mark), os.Mkdir(mark, 0o700))
	d.sh.says(d.refused(), "copy.db", "is a directory", "!has not finished")
}

func TestAReadOnlyDatabaseCanBeBackedUpAndRestored(t *testing.T) {
	r := newRestoreStory(t)
	r.pg.Exec("CREATE DATABASE spare")
	restored := strings.Replace(r.pg.URL("restored"), "/postgres?", "/spare?", 1)
	r.pg.Exec("ALTER DATABASE postgres SET default_transaction_read_only = on")

	r.sh.says(r.succeeds("restore", r.backUp(), "--dry-run"), "the backup is good")
	refusal, _ := r.sh.try("store", "copy", "--from", r.config.Store.URL, "--to", restored)
	r.sh.says(refusal, "is read-only", "`mir backup`", "`mir restore --to`")
	r.sh.says(r.succeeds("restore", r.archive, "--to", restored), "has read the old database", "it was not retired")
	r.config.Store.URL = restored
	r.wantNothingBack(r.onNewDisk)
}

func TestARunningNodeBacksUpItsReadOnlyDatabase(t *testing.T) {
	d := newOnDatabase(t)
	n := d.onNewDisk()
	submit(t, &child{url: n.URL()}, claim(t, "shop.test", 1))
	d.pg.Exec(`BEGIN; ALTER DATABASE postgres SET default_transaction_read_only = on; COMMIT;
		SELECT pg_terminate_backend(pid) FROM pg_stat_activity
		WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()`)
	d.await("the node reports that it cannot write", func() bool { return n.status(t).Machine.WriteError != "" })
	archive := strings.TrimSpace(d.sh.run("backup", t.TempDir(), "--operator", n.Operator()))
	d.sh.says(d.succeeds("restore", archive, "--dry-run"), "the backup is good")
}

func TestARestoreGoesOnOnlyIfTheOldDatabaseIsGone(t *testing.T) {
	r := newRestoreStory(t)
	old := r.config.Store.URL
	r.pg.Exec("CREATE ROLE crowded LOGIN CONNECTION LIMIT 0; CREATE ROLE stranger LOGIN")
	hangsUp, _ := countConnections(t)
	for _, r.config.Store.URL = range []string{
		strings.Replace(old, "user=mir", "user=mistyped", 1),
		strings.Replace(old, "user=mir", "user=crowded", 1),
		strings.Replace(old, "user=mir", "user=stranger", 1), // who may not use the schema
		strings.Replace(r.pg.Pooler(""), "/postgres?", "/unlisted?", 1),
		old + "&passfile=" + filepath.Join(t.TempDir(), "missing"),
		fmt.Sprintf("postgres://mir@127.0.0.1:%d/mir?sslmode=disable", hangsUp),
	} {
		r.sh.says(r.fails("restore", r.archive, "--to", r.pg.URL("restored")),
			"may still be running", "remove its address from store.url")
	}
	r.pg.Exec("DROP TABLE mirnode.locks")
	for i, gone := range []string{
		old,
		strings.Replace(old, "/postgres?", "/dropped?", 1),
		fmt.Sprintf("postgres://mir@%s/mir?sslmode=disable", proctest.FreeAddress(t)),
	} {
		r.config.Store.URL = gone
		r.sh.says(r.succeeds("restore", r.archive, "--to", r.pg.URL(fmt.Sprint("restored", i))),
			"is missing or damaged", "it was not retired")
	}
}

func TestARepeatedRestoreKeepsWhatTheFirstHasInherited(t *testing.T) {
	r := newRestoreStory(t)
	for _, schema := range []string{"first", "second"} {
		r.sh.says(r.succeeds("restore", r.archive, "--to", r.pg.URL(schema)), "is retired", "until it stopped")
		r.config.Store.URL = r.pg.URL(schema)
	}
	r.sh.says(r.succeeds("restore", r.archive, "--to", r.config.DataDir), "is retired", "until it stopped")

	r.config.Store.URL = "postgres:///mir?host=" + t.TempDir() // now only the folder has the revocations
	r.succeeds("restore", r.archive, "--to", r.config.DataDir)
	r.config.Store.URL, r.config.Origin.Epoch = "", 2
	n := r.run(t)
	r.sh.url, r.sh.operator = n.URL(), n.Operator()
	r.sh.want("after four restores", 401, 401)
	r.sh.answers(http.StatusGone, "GET", "/claims/"+r.erased.ID(), "")

	replaced := n.status(t).Machine.ReplacedData
	if len(replaced) != 1 {
		t.Fatalf("the status lists the replaced data %v, want one folder", replaced)
	}
	r.sh.says(r.sh.mir("status", "--verbose"), replaced[0])
	r.sh.must(os.RemoveAll(filepath.Join(r.config.DataDir, replaced[0])))
	r.await("the status lists no replaced data", func() bool { return n.status(t).Machine.ReplacedData == nil })
}

func TestARestoreSaysWhenItCannotRetireTheOldData(t *testing.T) {
	r := newRestoreStory(t)
	restored := r.pg.URL("restored")
	r.pg.Exec("CREATE ROLE partial LOGIN; GRANT USAGE ON SCHEMA mirnode TO partial; " +
		"GRANT ALL ON ALL TABLES IN SCHEMA mirnode TO partial; REVOKE SELECT ON mirnode.keys FROM partial")
	r.config.Store.URL = strings.Replace(r.config.Store.URL, "user=mir", "user=partial", 1)
	r.sh.says(r.fails("restore", r.archive, "--to", restored), "may still be running", "permission denied")
	r.config.Store.URL = restored
	r.sh.says(r.succeeds("restore", r.archive, "--to", restored), "nothing was retired", "fork the log")
}

func TestADatabaseThatHasBegunAnewCannotTellWhereTheLogEnded(t *testing.T) {
	r := newRestoreStory(t)
	r.config.Store.URL = r.pg.URL("emptied")
	r.sh.must(r.onNewDisk().stop())
	r.config.DataDir = filepath.Join(t.TempDir(), "node")
	r.succeeds("restore", r.archive, "--to", r.pg.URL("restored"))
	r.config.Store.URL = r.pg.URL("restored")
	r.sh.says(r.refused(), "no peer can tell")
}

func TestOneProcessCannotTellWhereTheLogOfALostDatabaseEnded(t *testing.T) {
	d := newOnDatabase(t)
	n := d.onNewDisk()
	submit(t, &child{url: n.URL()}, claim(t, "shop.test", 1))
	archive := d.backUp()
	d.sh.must(n.stop())
	d.config.Store.URL = "postgres:///mir?host=" + t.TempDir()
	d.succeeds("restore", archive, "--to", d.config.DataDir)
	d.config.Store.URL = ""
	d.sh.says(d.refused(), "no peer can tell")
}
