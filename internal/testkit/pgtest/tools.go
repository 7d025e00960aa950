package pgtest

import (
	"crypto/rand"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"sync"
	"syscall"
	"time"

	"mirnode/internal/base/patience"
	"mirnode/internal/base/wait"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

// CrashBackend sends SIGKILL to the one backend of the primary that meets a condition on
// pg_stat_activity. The server then ends all sessions and recovers, but keeps its start time.
// CrashBackend returns when the server accepts connections again.
func (p *Pair) CrashBackend(condition string) {
	const checkpointer = "(SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer')"
	before := p.Exec("SELECT " + checkpointer)
	pid, err := strconv.Atoi(p.Exec("SELECT pid FROM pg_stat_activity WHERE " + condition))
	p.must(err)
	p.must(syscall.Kill(pid, syscall.SIGKILL))
	p.Await(checkpointer + " <> " + before)
}

// Folder creates an empty folder in which PostgreSQL's tools may write.
func (p *Pair) Folder() string {
	folder := filepath.Join(p.dir, rand.Text())
	p.run("mkdir", folder)
	return folder
}

// Run runs one of PostgreSQL's tools against the primary, and waits until it has succeeded. The
// connection string may be empty, or have options such as application_name.
func (p *Pair) Run(tool, connection string, args ...string) {
	p.run(tool, append(args, p.target(connection))...)
}

// Background is like Run, but leaves the tool running until stop is called or the test ends.
func (p *Pair) Background(tool, connection string, args ...string) (stop func()) {
	return p.background(p.command(tool, append(args, p.target(connection))...))
}

func (p *Pair) target(connection string) string {
	return fmt.Sprintf("--dbname=host=%s port=%d user=mir %s", p.dir, 5430+p.primary, connection)
}

func (p *Pair) background(c *exec.Cmd) (stop func()) {
	group := proctest.NewGroup(p.t) // pg_basebackup forks
	if err := group.Add(c).Start(); err != nil {
		p.t.Fatalf("%s (`make deps` installs it): %v", c.Path, err)
	}
	stop = sync.OnceFunc(func() { _, _ = syscall.Kill(-group.ID, syscall.SIGKILL), c.Wait() })
	p.t.Cleanup(stop)
	return stop
}

// Pooler starts PgBouncer in front of the primary, with further lines for its settings. It returns
// a URL that names no schema.
func (p *Pair) Pooler(settings string) string {
	dir := p.Folder()
	file := filepath.Join(dir, "pgbouncer.ini")
	text := fmt.Sprintf(`[databases]
postgres = host=%s port=%d user=mir
[pgbouncer]
unix_socket_dir = %s
listen_port = 6432
auth_type = any
default_pool_size = 60
%s
`, p.dir, 5430+p.primary, dir, settings)
	p.must(os.WriteFile(file, []byte(text), 0o644)) //nolint:gosec // PgBouncer may run as another user
	p.background(p.command(testtier.Program(p.t, "pgbouncer"), file))
	for end := time.Now().Add(patience.Scale(time.Minute)); ; {
		conn, err := new(net.Dialer).DialContext(p.t.Context(), "unix", filepath.Join(dir, ".s.PGSQL.6432"))
		if err == nil {
			p.must(conn.Close())
			return "postgres:///postgres?user=mir&port=6432&host=" + dir
		}
		if !wait.For(p.t.Context(), 20*time.Millisecond) || time.Now().After(end) {
			p.t.Fatal("PgBouncer did not start: ", err)
		}
	}
}

// PreventTakeOver keeps the processes of the node in a schema from taking the lease, until allow is
// called. Its holder can still renew it.
func (p *Pair) PreventTakeOver(schema string) (allow func()) {
	p.Exec(`CREATE OR REPLACE FUNCTION public.skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
		CREATE TRIGGER kept BEFORE UPDATE ON ` + schema + `.lease
		FOR EACH ROW WHEN (NEW.epoch <> OLD.epoch) EXECUTE FUNCTION public.skip()`)
	return func() { p.Exec("DROP TRIGGER kept ON " + schema + ".lease") }
}

// Restart kills a single server, and starts it again.
func (p *Pair) Restart() { p.whileDown(func() {}) }

func (p *Pair) whileDown(work func(), args ...string) {
	p.kill(0)
	work()
	p.start(0, args...)
	p.Await("true")
}

// Snapshot copies the disk of a single server that keeps running. restore starts the server from that
// copy, which it recovers as after a crash.
func (p *Pair) Snapshot() (restore func()) {
	copied := p.copyDisk()
	return func() { p.whileDown(func() { p.swapDisk(copied) }) }
}

// PointInTime makes a base backup of a single server, and notes a later point in its WAL. restore
// replays the WAL up to that point, and promotes the server.
func (p *Pair) PointInTime() (restore func()) {
	copied := p.copyDisk()
	p.Exec("SELECT pg_create_restore_point('" + copied + "')")
	p.run("touch", copied+"/recovery.signal")
	return func() {
		p.whileDown(func() { p.swapDisk(copied) }, "-c", "restore_command=cp ../replaced/pg_wal/%f %p",
			"-c", "recovery_target_name="+copied, "-c", "recovery_target_action=promote")
	}
}

func (p *Pair) copyDisk() (folder string) {
	folder = rand.Text()
	p.Run("pg_basebackup", "", "--no-sync", "-c", "fast", "-D", folder)
	return folder
}

func (p *Pair) swapDisk(folder string) {
	p.must(os.RemoveAll(filepath.Join(p.dir, "replaced")))
	p.run("mv", "0", "replaced")
	p.run("mv", folder, "0")
}
