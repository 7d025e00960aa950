package kv_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"mirnode/internal/base/patience"
	"mirnode/internal/base/wait"
	"mirnode/internal/testkit/pgtest"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

func eventually(t *testing.T, what string, done func() bool) {
	t.Helper()
	for end := time.Now().Add(patience.Scale(time.Minute)); !done(); {
		if !wait.For(t.Context(), 20*time.Millisecond) || time.Now().After(end) {
			t.Fatal("timed out waiting until ", what)
		}
	}
}

func mentions(err error, text string) bool { return strings.Contains(fmt.Sprint(err), text) }

func TestCrashedBackendShowsNoUnconfirmedCommit(t *testing.T) {
	t.Parallel()
	pg := pgtest.Start(t)
	checkUnconfirmedCommitStaysHidden(t, pg, pg.KillStandby, func() { pg.CrashBackend("wait_event = 'SyncRep'") })
}

func TestPromotedServerShowsNoUnconfirmedCommit(t *testing.T) {
	t.Parallel()
	for name, restart := range map[string]func(*pgtest.Pair){
		"a backend crashes":    func(pg *pgtest.Pair) { pg.CrashBackend("wait_event = 'SyncRep'") },
		"it is promoted again": (*pgtest.Pair).RestartAndPromote,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pg := pgtest.Start(t)
			checkUnconfirmedCommitStaysHidden(t, pg, pg.PromoteRunning, func() { restart(pg) })
		})
	}
}

// checkUnconfirmedCommitStaysHidden leaves a commit waiting for the standby, and then restarts the server.
func checkUnconfirmedCommitStaysHidden(t *testing.T, pg *pgtest.Pair, loseStandby, restart func()) {
	server := connect(t, pg, "a")
	db := server.DB("log", 0)
	mustPut(t, db, "a", "confirmed")
	read := func() (value string, err error) {
		err = db.Glance(func(tx kv.Tx) error {
			value = string(tx.Bucket([]byte("test")).Get([]byte("a")))
			return nil
		})
		return value, err
	}
	loseStandby()
	eventually(t, "the writer has a connection", func() bool {
		_, err := server.Lease()
		return err == nil
	})
	done := make(chan error, 1)
	go func() { done <- put(db, "unconfirmed") }()
	pg.Await("count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
	if value, err := read(); value != "confirmed" { // the first glance opens a new connection
		t.Fatalf("without a restart, reads must go on: %q, %v", value, err)
	}

	restart()
	eventually(t, "reads are refused", func() bool {
		value, err := read()
		if err == nil {
			t.Fatalf("read %q, although the standby is away", value)
		}
		return mentions(err, "standby does not confirm")
	})
	pg.AddStandby()
	eventually(t, "the standby has confirmed the commit", func() bool {
		value, _ := read()
		return value == "unconfirmed"
	})
	<-done
}

// single is a server without a standby. The node's user has no privileges, so PostgreSQL hides most
// columns of pg_stat_replication from it.
type single struct {
	*pgtest.Pair
	t *testing.T
}

func startSingle(t *testing.T) single {
	t.Parallel()
	pg := pgtest.StartSingle(t, "-c", "wal_level=logical")
	pg.Exec("CREATE USER guest; CREATE SCHEMA AUTHORIZATION guest")
	return single{pg, t}
}

func (s single) open(neverPromoted ...string) *postgres.Server {
	s.t.Helper()
	address := strings.Replace(s.URL("guest"), "user=mir", "user=guest", 1)
	server, err := postgres.Open(address, postgres.Options{NeverPromoted: neverPromoted})
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(server.Close)
	return server
}

func (s single) awaitSenders(n int) {
	s.t.Helper()
	s.Await(fmt.Sprintf("count(*) = %d FROM pg_stat_replication", n))
}

func verdict(server *postgres.Server) error {
	if err := server.CheckReplication(); err != nil {
		return err
	}
	return server.Diagnose()
}

func TestBackupsAreNotStandbys(t *testing.T) {
	pg := startSingle(t)
	running := pg.open()
	check := func(what string) {
		t.Helper()
		started := pg.open() // which waits until it has judged every connection
		defer started.Close()
		if err := errors.Join(started.Unsafe(), verdict(running)); err != nil {
			t.Fatalf("%s: the verdict is %v, want the server to count as safe", what, err)
		}
	}
	for _, mode := range []string{"--wal-method=stream", "--no-slot"} {
		stop := pg.Background("pg_basebackup", "application_name=nightly", "-D", pg.Folder(), "-c", "fast",
			"--max-rate=32k", mode)
		pg.Await("count(*) = 2 FROM pg_stat_replication WHERE state IN ('backup', 'streaming')")
		check("pg_basebackup " + mode)
		stop()
		pg.awaitSenders(0)
	}

	pg.Run("pg_recvlogical", "dbname=postgres", "--slot=changes", "--create-slot")
	stop := pg.Background("pg_recvlogical", "dbname=postgres", "--slot=changes", "--start", "-f", "-")
	pg.Background("psql", "dbname=postgres replication=database", "-c", "SELECT pg_sleep(600)")
	pg.awaitSenders(2)
	check("logical replication, with and without a slot")
	stop()

	pg.Run("pg_receivewal", "", "--slot=archive", "--create-slot")
	check("a slot that was never used")
	for _, connection := range []string{"", "application_name=barman_receive_wal"} {
		stop = pg.Background("pg_receivewal", connection, "--slot=archive", "-D", pg.Folder())
		pg.Await("active AND restart_lsn IS NOT NULL FROM pg_replication_slots WHERE slot_name = 'archive'")
		check("pg_receivewal " + connection)
		stop()
		pg.Await("NOT active FROM pg_replication_slots WHERE slot_name = 'archive'")
	}
	if err := errors.Join(verdict(running), pg.open("archive").Unsafe()); err != nil {
		t.Error("after pg_receivewal has stopped:", err)
	}
	// To a new process, an idle slot looks like that of a standby that is cut off.
	unaware := pg.open()
	if err := unaware.Diagnose(); !mentions(err, `slot "archive"`) || !mentions(err, "store.never_promoted") {
		t.Error(err)
	}
	if err := unaware.Unsafe(); err == nil || mentions(err, "archive") {
		t.Error("the error that strangers may see:", err)
	}
	pg.Exec("SELECT pg_drop_replication_slot('archive')")
	if err := verdict(unaware); err != nil {
		t.Error("after the slot was dropped:", err)
	}
}

func TestWholeBackupNeverInterruptsWrites(t *testing.T) {
	pg := startSingle(t)
	server := pg.open()
	finished, failure := make(chan struct{}), make(chan error, 1)
	go func() {
		for {
			select {
			case <-finished:
				failure <- nil
				return
			default:
			}
			if err := verdict(server); err != nil {
				failure <- err
				return
			}
		}
	}()
	pg.Run("pg_basebackup", "application_name=nightly", "-D", pg.Folder(), "-c", "fast", "--no-sync")
	close(finished)
	if err := <-failure; err != nil {
		t.Error(err)
	}
}

func TestReplicaStopsWritesUnlessNamed(t *testing.T) {
	pg := startSingle(t)
	running, told := pg.open("another"), pg.open("another", "walreceiver")
	pg.AddStandby()
	_, _ = verdict(running), verdict(told)
	if err := pg.open().Diagnose(); !mentions(err, `"walreceiver"`) {
		t.Error("at the start:", err)
	}
	eventually(t, "the replica is noticed", func() bool { return mentions(verdict(running), `"walreceiver"`) })
	if err := errors.Join(verdict(told), pg.open("walreceiver").Unsafe()); err != nil {
		t.Error("although it is named:", err)
	}
	pg.KillStandby()
	pg.awaitSenders(0)
	if err := verdict(running); !mentions(err, `"walreceiver"`) || !mentions(err, "restart") {
		t.Error("after it was cut off:", err)
	}
}
