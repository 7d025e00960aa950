// Package pgtest runs a real PostgreSQL with a synchronous standby, on Unix sockets, for tests.
package pgtest

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"mirnode/internal/base/patience"
	"mirnode/internal/base/wait"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

// Pair is a primary and its standby. URL and Exec are safe for concurrent use.
type Pair struct {
	t       testing.TB
	dir     string
	user    *syscall.Credential // PostgreSQL does not run as root
	group   proctest.Group
	servers [2]*exec.Cmd
	primary int
}

// Start returns when both run. They end with the test.
func Start(t testing.TB) *Pair {
	t.Helper()
	p := StartSingle(t)
	p.AddStandby()
	p.Set("synchronous_standby_names", "walreceiver")
	p.Await("EXISTS (SELECT FROM pg_stat_replication WHERE sync_state = 'sync')")
	return p
}

// StartSingle starts only the primary, with further arguments for the program postgres.
func StartSingle(t testing.TB, args ...string) *Pair {
	t.Helper()
	testtier.Long(t)
	testtier.Program(t, "postgres")
	dir, err := os.MkdirTemp(parentFolder(), "mir-pg-") //nolint:usetesting // a socket's path must be short
	p := &Pair{t: t, dir: dir, group: proctest.NewGroup(t)}
	p.must(err)
	if os.Geteuid() == 0 {
		const nobody = 65534
		p.user = &syscall.Credential{Uid: nobody, Gid: nobody}
		p.must(os.Chown(dir, nobody, nobody))
	}
	t.Cleanup(func() {
		p.Kill()
		p.must(os.RemoveAll(dir))
	})
	p.createPrimary()
	p.start(0, args...)
	p.Await("true")
	return p
}

// emptyDatabase is a tar archive of what initdb made for the first test. Unpacking it is much
// faster than running initdb again.
var emptyDatabase struct {
	sync.Mutex
	archive []byte
}

// createPrimary creates the data folder of the first server.
func (p *Pair) createPrimary() {
	emptyDatabase.Lock()
	defer emptyDatabase.Unlock()
	if emptyDatabase.archive != nil {
		unpack := p.command("tar", "-xpf", "-")
		unpack.Stdin = bytes.NewReader(emptyDatabase.archive)
		p.must(unpack.Run())
		return
	}
	p.run("initdb", "--no-sync", "--no-locale", "-E", "UTF8", "-U", "mir", "0")
	archive, err := p.command("tar", "-cf", "-", "0").Output()
	p.must(err)
	emptyDatabase.archive = archive
}

// parentFolder returns the temporary folder if a socket's path fits below it and PostgreSQL's user may
// enter it, and /tmp otherwise.
func parentFolder() string {
	const longest = 20 // bytes
	dir := os.TempDir()
	if info, err := os.Stat(dir); err == nil && len(dir) <= longest && info.Mode()&os.ModeSticky != 0 {
		return dir
	}
	return "/tmp"
}

// URL names both servers, and a schema.
func (p *Pair) URL(schema string) string {
	return fmt.Sprintf("postgres:///postgres?user=mir&host=%s,%[1]s&port=5430,5431&target_session_attrs=read-write&search_path=%s", p.dir, schema)
}

// Exec runs statements on the primary, and returns what they print.
func (p *Pair) Exec(sql string) string { return p.run("psql", "-qAt", "-c", sql, p.plainURL()) }

// Stall runs statements whose last is a COPY FROM STDIN, and sends it nothing until the test ends: a client that froze.
func (p *Pair) Stall(sql string) {
	psql := p.command("psql", "-c", sql, p.plainURL())
	input, err := psql.StdinPipe()
	p.must(err)
	p.must(psql.Start())
	p.t.Cleanup(func() { _, _ = input.Close(), psql.Wait() })
	p.Await("EXISTS (SELECT FROM pg_stat_progress_copy)")
}

// Dump makes a backup of a schema with pg_dump. It returns what restores it where the schema is missing.
func (p *Pair) Dump(schema string) (restore func()) {
	file := rand.Text() + ".sql"
	p.run("pg_dump", "--no-sync", "-n", schema, "-f", file, p.plainURL())
	return func() { p.run("psql", "-q1", "-v", "ON_ERROR_STOP=1", "-f", file, p.plainURL()) }
}

func (p *Pair) plainURL() string { return strings.TrimSuffix(p.URL(""), "&search_path=") }

// SetReadOnly makes the primary refuse all writes, as providers do when a database is full, or ends that. Other
// methods fail meanwhile. Running sessions follow before their next statement.
func (p *Pair) SetReadOnly(is bool) {
	p.run("psql", "-qAt", "-c", fmt.Sprint("ALTER SYSTEM SET default_transaction_read_only = ", is),
		"-c", "SELECT pg_reload_conf()", p.plainURL()+"&options=-c%20default_transaction_read_only%3Doff")
}

// Set changes a setting of the primary.
func (p *Pair) Set(name, value string) {
	p.Exec(fmt.Sprintf("ALTER SYSTEM SET %s = '%s'", name, value))
	p.Exec("SELECT pg_reload_conf()")
	p.Await(fmt.Sprintf("current_setting('%s') = '%s'", name, value))
}

// Await returns when a condition is true on the primary.
func (p *Pair) Await(condition string) { p.awaitAt(p.plainURL(), condition) }

func (p *Pair) awaitAt(address, condition string) {
	p.t.Helper()
	var out []byte
	for end := time.Now().Add(patience.Scale(time.Minute)); string(out) != "t\n"; {
		if !wait.For(p.t.Context(), 20*time.Millisecond) || time.Now().After(end) {
			p.t.Fatalf("%s: %s", condition, out)
		}
		out, _ = p.command("psql", "-At", "-c", "SELECT "+condition, address).CombinedOutput()
	}
}

// AddStandby makes a new standby, in place of one that was killed.
func (p *Pair) AddStandby() {
	name := strconv.Itoa(1 - p.primary)
	p.must(os.RemoveAll(filepath.Join(p.dir, name)))
	p.run("pg_basebackup", "--no-sync", "-c", "fast", "-R", "-h", p.dir, "-p", strconv.Itoa(5430+p.primary), "-U",
		"mir", "-D", name)
	p.start(1 - p.primary)
	p.Await("EXISTS (SELECT FROM pg_stat_replication WHERE state = 'streaming' AND application_name = 'walreceiver')")
}

// KillStandby leaves commits waiting.
func (p *Pair) KillStandby() { p.kill(1 - p.primary) }

// Kill kills the standby, and then the primary.
func (p *Pair) Kill() {
	p.KillStandby()
	p.kill(p.primary)
}

// Failover is Promote, and gives the new primary a standby.
func (p *Pair) Failover() {
	p.Promote()
	p.AddStandby()
}

// Promote kills the primary, and promotes the standby with what it had when it was cut off. Its commits wait.
func (p *Pair) Promote() {
	p.Kill()
	p.primary = 1 - p.primary
	p.must(os.Remove(filepath.Join(p.dir, strconv.Itoa(p.primary), "standby.signal")))
	p.start(p.primary, "-c", "synchronous_standby_names=walreceiver")
	p.Await("true")
}

// PromoteRunning kills the primary, and promotes the standby without a restart, as an operator does. Its
// commits wait.
func (p *Pair) PromoteRunning() {
	p.kill(p.primary)
	p.primary = 1 - p.primary
	p.promote()
}

// RestartAndPromote kills the primary, starts it as the standby of a server that is gone, and promotes
// it again, as a failover manager may.
func (p *Pair) RestartAndPromote() {
	p.kill(p.primary)
	p.must(os.WriteFile(filepath.Join(p.dir, strconv.Itoa(p.primary), "standby.signal"), nil, 0o644)) //nolint:gosec // empty
	p.start(p.primary, "-c", "primary_conninfo=host="+p.dir+" port=1")
	p.awaitAt(p.ownURL(), "pg_last_wal_receive_lsn() IS NOT NULL")
	p.promote()
}

// ownURL names the primary even while it is in recovery.
func (p *Pair) ownURL() string {
	return "postgres:///postgres?user=mir&host=" + p.dir + "&port=" + strconv.Itoa(5430+p.primary)
}

func (p *Pair) promote() {
	p.run("psql", "-c", "ALTER SYSTEM SET synchronous_standby_names = walreceiver", "-c", "SELECT pg_reload_conf()",
		"-c", "SELECT pg_promote()", p.ownURL())
	p.Await("true")
}

func (p *Pair) start(i int, more ...string) {
	p.servers[i] = p.command("postgres", append(more, "-D", strconv.Itoa(i), "-k", p.dir, "-h", "", "-p",
		strconv.Itoa(5430+i),
		"-c", "max_connections=300", "-c", "wal_keep_size=256")...)
	p.must(p.servers[i].Start())
}

// kill ends all processes of a server at once, without a checkpoint.
func (p *Pair) kill(i int) {
	if server := p.servers[i]; server != nil {
		_, _ = server.Process.Signal(syscall.SIGQUIT), server.Wait() // it may have ended already
	}
}

func (p *Pair) command(name string, args ...string) *exec.Cmd {
	if debian, _ := filepath.Glob("/usr/lib/postgresql/*/bin/" + name); debian != nil {
		name = debian[len(debian)-1]
	}
	c := exec.CommandContext(context.Background(), name, args...) //nolint:gosec // programs of PostgreSQL
	c.Dir, c.SysProcAttr = p.dir, &syscall.SysProcAttr{Credential: p.user}
	return p.group.Add(c)
}

func (p *Pair) run(name string, args ...string) string {
	out, err := p.command(name, args...).CombinedOutput()
	if err != nil {
		p.t.Fatalf("%s (`make deps` installs it): %v\n%s", name, err, out)
	}
	return strings.TrimSpace(string(out))
}

func (p *Pair) must(err error) {
	if err != nil {
		p.t.Fatal(err)
	}
}
