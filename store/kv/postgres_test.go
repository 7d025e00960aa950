package kv_test

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/internal/testkit/pgtest"
	"mirnode/internal/testkit/tlstest"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

func connect(t testing.TB, pg *pgtest.Pair, schema string) *postgres.Server {
	t.Helper()
	server, err := postgres.Open(pg.URL(url.QueryEscape(schema)), postgres.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Close)
	return server
}

// owning closes its server too.
type owning struct {
	kv.DB
	server *postgres.Server
}

func (o owning) Close() error {
	defer o.server.Close()
	return o.DB.Close()
}

func TestPostgres(t *testing.T) {
	t.Parallel()
	pg := pgtest.Start(t)
	testEngine(t, func(t testing.TB, name string) kv.DB {
		server := connect(t, pg, name)
		return owning{server.DB("log", 0), server}
	})
}

// A bucket is larger here than what one transaction of Clear deletes.
func TestClearRemovesLargeBuckets(t *testing.T) {
	t.Parallel()
	pg := pgtest.Start(t)
	server := connect(t, pg, "a")
	cleared, other := server.DB("index", 0), server.DB("log", 0)
	mustPut(t, other, "a", "1")
	before := pg.Exec("SELECT count(*) FROM a.keys")
	err := cleared.Update(func(tx kv.Tx) error {
		bucket, err := tx.CreateBucket([]byte("test"))
		for i := 0; i < 100_010 && err == nil; i++ {
			err = bucket.Put(fmt.Appendf(nil, "%06d", i), nil)
		}
		return err
	})
	if err := errors.Join(err, cleared.Clear()); err != nil {
		t.Fatal(err)
	}
	if after := pg.Exec("SELECT count(*) FROM a.keys"); after != before {
		t.Errorf("%s rows are left, want the %s of the other database", after, before)
	}
}

func put(db kv.DB, value string) error {
	return db.Update(func(tx kv.Tx) error { return tx.Bucket([]byte("test")).Put([]byte("a"), []byte(value)) })
}

func TestCommitsWaitForTheStandby(t *testing.T) {
	t.Parallel()
	pg := pgtest.Start(t)
	db := connect(t, pg, "a").DB("log", 0)
	mustPut(t, db, "a", "1")
	const waiting = " FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
	done := make(chan error, 1)
	for _, interrupt := range []string{"pg_terminate_backend", "pg_cancel_backend"} {
		pg.KillStandby()
		go func() { done <- put(db, interrupt) }()
		pg.Await("count(*) = 1" + waiting)
		first := pg.Exec("SELECT backend_xid" + waiting)
		pg.Exec("SELECT " + interrupt + "(pid)" + waiting)
		pg.Await("backend_xid <> " + first + waiting) // it asks for the outcome
		if len(done) > 0 {
			t.Fatal("it was answered without the standby")
		}
		if pg.AddStandby(); <-done != nil {
			t.Fatal("a commit that is there was reported as failed")
		}
	}
	pg.KillStandby()
	go func() { done <- put(db, "lost") }()
	pg.Await("count(*) = 1" + waiting)
	mustHave(t, db, "a", "pg_cancel_backend")
	if pg.Failover(); !errors.Is(<-done, kv.ErrUnavailable) {
		t.Fatal("a lost commit was reported as done")
	}
	mustHave(t, db, "a", "pg_cancel_backend")
}

func TestFences(t *testing.T) {
	t.Parallel()
	pg := pgtest.Start(t)
	server := connect(t, pg, "a")
	free, _ := server.Lease()
	first, _ := server.Take(free, postgres.Holder{})
	if second, err := server.Take(free, postgres.Holder{}); first == 0 || second != 0 || err != nil {
		t.Fatal(first, second, err)
	}
	mustPut(t, server.DB("log", first), "a", "1")
	held, _ := server.Lease()
	_, _ = server.Take(held, postgres.Holder{})
	for i, err := range []error{put(server.DB("log", first), "2"), server.Holds(first), server.Renew(first, held.Holder, 1)} {
		if !errors.Is(err, postgres.ErrDeposed) {
			t.Error(i, err)
		}
	}

	pg.Set("synchronous_standby_names", "")
	for range 2 { // also when the standby is cut off
		checked := server.CheckReplication()
		written := put(server.DB("log", 0), "3")
		if err := cmp.Or(checked, written); !strings.Contains(fmt.Sprint(err), "synchronous_standby_names") {
			t.Error(err)
		}
		pg.KillStandby()
		pg.Await("count(*) = 0 FROM pg_stat_replication")
	}
	mustPut(t, connect(t, pg, "a").DB("log", 0), "a", "a single server may")

	pg.Exec("CREATE USER guest; CREATE SCHEMA AUTHORIZATION guest; REVOKE ALL ON pg_stat_replication FROM public")
	for _, vouched := range []bool{false, true} {
		hidden, err := postgres.Open(strings.Replace(pg.URL("guest"), "user=mir",
			"user=guest", 1), postgres.Options{Synchronous: vouched})
		if err != nil || (hidden.Unsafe() == nil) != vouched {
			t.Fatal(vouched, err)
		}
		hidden.Close()
	}
}

func TestStalledWriterLosesTheLock(t *testing.T) {
	t.Parallel()
	pg := pgtest.Start(t)
	db := connect(t, pg, "a").DB("log", 0)
	mustPut(t, db, "a", "1")
	pg.Stall("BEGIN; SELECT FROM a.locks WHERE name = 'log' FOR UPDATE; COPY a.keys FROM STDIN")
	if err := put(db, "2"); !errors.Is(err, kv.ErrUnavailable) {
		t.Fatal("without the lock:", err)
	}
	mustPut(t, db, "a", "3")
}

func TestLeaderNoticesLostCommits(t *testing.T) {
	t.Parallel()
	pg := pgtest.Start(t)
	server := connect(t, pg, "a")
	free, _ := server.Lease()
	epoch, _ := server.Take(free, postgres.Holder{})
	accounts := server.DB("accounts", epoch)
	mustPut(t, accounts, "a", "a session")
	restore := pg.Dump("a")
	if err := errors.Join(put(accounts, "ended"), server.Renew(epoch, postgres.Holder{}, postgres.LeaseTime), server.Holds(epoch)); err != nil {
		t.Fatal(err)
	}
	pg.Exec("DROP SCHEMA a CASCADE")
	restore()
	if err := server.Renew(epoch, postgres.Holder{}, postgres.LeaseTime); !strings.Contains(fmt.Sprint(err), "lost commits") {
		t.Error(err)
	}
	if err := put(accounts, "2"); !errors.Is(err, postgres.ErrDeposed) {
		t.Error(err)
	}
}

func TestRetire(t *testing.T) {
	t.Parallel()
	server := connect(t, pgtest.Start(t), "a")
	log := server.DB("log", 0)
	early, _ := server.Commits()
	mustPut(t, log, "a", "1")
	if err := server.Retire(early); !errors.Is(err, postgres.ErrWritten) {
		t.Fatal(err)
	}
	mustPut(t, log, "a", "2")
	now, _ := server.Commits()
	free, _ := server.Lease()
	if err := errors.Join(server.Retire(now), server.Retire(now)); err != nil {
		t.Fatal(err)
	}
	epoch, err := server.Take(free, postgres.Holder{})
	for _, db := range []kv.DB{log, server.DB("log", epoch)} {
		if refusal := put(db, "3"); err != nil || !errors.Is(refusal, postgres.ErrRetired) {
			t.Error(err, refusal)
		}
	}
	mustHave(t, log, "a", "2")
}

func TestUserWhoMayNotCreateASchema(t *testing.T) {
	t.Parallel()
	pg := pgtest.Start(t)
	pg.Exec("CREATE USER guest")
	address := strings.Replace(pg.URL("guest"), "user=mir", "user=guest", 1)
	_, err := postgres.Open(address, postgres.Options{})
	_, advice, found := strings.Cut(fmt.Sprint(err), "have its owner run: ")
	if !found {
		t.Fatalf("Open() = %v, want the statement that creates the schema", err)
	}
	pg.Exec(advice)
	server, err := postgres.Open(address, postgres.Options{})
	if err != nil {
		t.Fatalf("after %s, Open() = %v", advice, err)
	}
	server.Close()
}

func TestPassfile(t *testing.T) {
	t.Parallel()
	pg := pgtest.Start(t)
	pg.Exec("CREATE USER guest PASSWORD 'first'; CREATE SCHEMA AUTHORIZATION guest")
	pg.Exec("COPY (VALUES ('local all guest scram-sha-256'), ('local all,replication all trust')) TO PROGRAM 'cat > pg_hba.conf'")
	pg.Set("work_mem", "5MB") // which reloads that
	path := filepath.Join(t.TempDir(), "pgpass")
	address := strings.Replace(pg.URL("guest"), "user=mir", "user=guest&passfile="+url.QueryEscape(path), 1)
	write := func(text string) {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := postgres.CheckPassfile(address); !errors.Is(err, fs.ErrNotExist) {
		t.Error(err)
	}
	for text, want := range map[string]string{
		"first\n": "no line like localhost:5430:postgres:guest:PASSWORD", "*:*:*:*:wrong": "authentication failed",
	} {
		write(text)
		if _, err := postgres.Open(address, postgres.Options{}); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("the file %q: Open() = %v, want %q", text, err, want)
		}
	}
	write("\ufefflocalhost:*:postgres:guest:first\r\n")
	server, err := postgres.Open(address, postgres.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	write("*:*:*:guest:second")
	pg.Exec("ALTER USER guest PASSWORD 'second'; SELECT pg_terminate_backend(pid, 9000) FROM pg_stat_activity WHERE usename = 'guest'")
	_, _ = server.Lease() // on the connection that has ended
	if _, err := server.Lease(); err != nil {
		t.Error("after a change of the password:", err)
	}
}

func TestURLs(t *testing.T) {
	root := filepath.Join(t.TempDir(), "root.pem")
	certificate, _ := tlstest.NewCA(t).PEM(t, tlstest.Leaf{})
	if err := os.WriteFile(root, certificate, 0o600); err != nil {
		t.Fatal(err)
	}
	for address, good := range map[string]bool{
		"postgres://u:hunter2@db.test/mir?sslmode=verify-full": true, "postgres:///mir?host=/run/postgresql": true,
		"postgres://u:hunter2@db.test/mir": false, "postgres://u:hunter2@db.test/mir?sslmode=verify-ca": false,
		"postgres://u:a/hunter2@/mir?host=/run/postgresql": false, "postgres://u:hunter2@db.test/mir?sslmode=verify_full": false,
		"postgres:///mir?host=/run/postgresql&passfile=~/pgpass":           false,
		"postgres://mir@127.0.0.1/mir?sslmode=disable":                     true,
		"postgres://mir@127.0.0.1/mir":                                     false,
		"postgres://mir@127.0.0.1,db.test/mir?sslmode=disable":             false,
		"postgres://mir@db.test/mir?sslmode=verify-ca&sslrootcert=" + root: true,
		"postgres://mir@db.test/mir?sslmode=prefer&sslrootcert=" + root:    false,
		"postgres://u:hunter2%@db.test/mir":                                false,
		"host=db.test password=hunter2":                                    false,
	} {
		if err := postgres.CheckURL(address); (err == nil) != good || strings.Contains(fmt.Sprint(err), "hunter2") {
			t.Error(address, err)
		}
	}
}
