package node_test

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/patience"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/base/retry"
	"mirnode/internal/base/wait"
	"mirnode/internal/serving/services/backup"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/pgtest"
	"mirnode/internal/testkit/proctest"
	"mirnode/node"
	"mirnode/protocol"
	"mirnode/store/kv"
	"mirnode/translog"
)

var (
	kills     = flag.Int("kills", 6, "of processes in TestProcessesUnderFire; there is a failover for every twenty")
	fullSuite = flag.Bool("suite", false, "run all of the conformance suite on PostgreSQL")
)

// shared is a node of several processes on a database.
type shared struct {
	*testNetwork
	t  *testing.T
	pg *pgtest.Pair
}

func newShared(t *testing.T) *shared {
	t.Parallel()
	return sharedOn(t, pgtest.Start(t))
}

func sharedOn(t *testing.T, pg *pgtest.Pair) *shared {
	s := &shared{newTestNetwork(t), t, pg}
	s.publish(t, "shop.test")
	s.publish(t, "node.test")
	c := &s.config
	c.NodeKey, c.Accounts.KeyFile = filepath.Join(s.dir, "node.pem"), writeFile(t, "master", strings.Repeat("ab", 32))
	if err := pemfile.WriteKey(c.NodeKey, keyOf("node.test")); err != nil {
		t.Fatal(err)
	}
	c.Store.URL = s.pg.URL("mirnode")
	return s
}

// process starts a process of the node, with further settings as NAME=VALUE.
func (s *shared) process(i int, settings ...string) *child {
	s.config.DataDir = filepath.Join(s.dir, fmt.Sprint("data", i))
	c := &s.config
	return s.start(s.t, fmt.Sprintf("export MIR_STORE_URL='%s' MIR_NODE_KEY=%s MIR_ACCOUNTS_KEY_FILE=%s MIR_OPERATOR_LISTEN=%s",
		c.Store.URL, c.NodeKey, c.Accounts.KeyFile, s.operator(i))+" "+strings.Join(settings, " "))
}

func (s *shared) operator(i int) string { return fmt.Sprintf("unix:%s/%d", s.dir, i) }

func (s *shared) command(args ...string) *exec.Cmd {
	program, _ := clustertest.Program()
	command := proctest.Command(s.t.Context(), s.t, program, args...)
	command.Env = append(os.Environ(), patience.Setting())
	return command
}

func (s *shared) mir(args ...string) string {
	s.t.Helper()
	out, err := s.command(args...).CombinedOutput()
	if err != nil {
		s.t.Fatalf("%v: %v\n%s", args, err, out)
	}
	return string(out)
}

func (s *shared) await(what string, done func() bool) {
	s.t.Helper()
	for end := time.Now().Add(patience.Scale(90 * time.Second)); !done(); {
		if !wait.For(s.t.Context(), 20*time.Millisecond) || time.Now().After(end) {
			s.t.Fatal("in vain: ", what)
		}
	}
}

func (s *shared) awaitText(url, want string) {
	s.t.Helper()
	s.await(url+" "+want, func() bool {
		_, body := get(s.t, http.DefaultClient, url)
		return strings.Contains(body, want)
	})
}

func (s *shared) ready(c *child) *child {
	s.t.Helper()
	s.awaitText(c.url+"/readyz", `"ready":true`)
	s.awaitText(c.url+"/log/checkpoint", "node.test/mir")
	return c
}

// holds checks that the log is whole, and has each receipt's entry and checkpoint.
func (s *shared) holds(url string, receipts []translog.Receipt) {
	s.mir("log", "verify", url, "--records", "--key", s.config.NodeKey)
	node, _ := client.New(url, client.Options{HTTP: retry.WhileBusy(time.Minute, client.DefaultTimeout)})
	key, _ := translog.NewVerifier("node.test/mir-dev", keyOf("node.test").Public().(ed25519.PublicKey))
	var tree translog.Frontier
	var roots []translog.Hash
	for _, receipt := range receipts {
		_, c, err := receipt.Verify(key)
		for err == nil && uint64(len(roots)) < c.Size {
			entries, err := node.Log().Entries(s.t.Context(), uint64(len(roots)), 0)
			if len(entries) == 0 {
				s.t.Fatalf("the log ends at %d, and %d entries were signed: %v", len(roots), c.Size, err)
			}
			for _, e := range entries {
				tree.Append(translog.LeafHash(e.Canonical()))
				roots = append(roots, tree.Root())
			}
		}
		if err != nil || roots[c.Size-1] != c.Root {
			s.t.Fatalf("the checkpoint of size %d contradicts the log: %v", c.Size, err)
		}
	}
}

func TestProcessesUnderFire(t *testing.T) {
	s := newShared(t)
	var all [3]atomic.Pointer[child]
	for i := range all {
		all[i].Store(s.ready(s.process(i)))
	}
	balancer := httptest.NewServer(&httputil.ReverseProxy{ErrorLog: log.New(io.Discard, "", 0), Rewrite: func(r *httputil.ProxyRequest) {
		r.Out.URL.Scheme, r.Out.URL.Host, _ = strings.Cut(all[rand.N(3)].Load().url, "://")
	}})
	defer balancer.Close()
	front, _ := client.New(balancer.URL, client.Options{Patience: client.NoRetries})
	ctx, stop := context.WithCancel(t.Context())
	var mu sync.Mutex
	var receipts []translog.Receipt
	var next, answered atomic.Int64
	var clients sync.WaitGroup
	defer clients.Wait()
	defer stop()
	indexOf := map[string]uint64{}
	for range 12 {
		clients.Go(func() {
			for c := claim(t, "shop.test", int(next.Add(1))); wait.For(ctx, 10*time.Millisecond); {
				got, err := front.SubmitClaim(ctx, c.Raw())
				if err != nil {
					continue
				}
				_, err = front.Claim(ctx, c.ID())
				if refusal, ok := errors.AsType[*client.Error](err); ok && refusal.Status < http.StatusBadGateway {
					t.Error("a claim that was just answered:", err)
				}
				receipt, _ := translog.ParseReceipt([]byte(got.Receipt))
				mu.Lock()
				receipts, indexOf[c.ID()] = append(receipts, receipt), receipt.Index
				mu.Unlock()
				answered.Add(1)
				c = claim(t, "shop.test", int(next.Add(1)))
			}
		})
	}
	dead := &child{url: "http://" + clustertest.ClosedAddress(t)} // another listener may get a dead process's port
	for round := range *kills {
		enough, i := answered.Load()+200, rand.N(3)
		if s.await("more claims", func() bool { return answered.Load() >= enough }); round%20 == 3 {
			s.pg.Failover()
		}
		all[i].Load().end(t, os.Kill)
		all[i].Store(dead)
		all[i].Store(s.process(rand.N(2)*3 + i)) // half of them on another machine
	}
	stop()
	clients.Wait()
	for i := range all {
		node, _ := client.New(s.ready(all[i].Load()).url, client.Options{HTTP: retry.WhileBusy(time.Minute, client.DefaultTimeout)})
		listed := map[string]int{}
		for query := (client.ClaimQuery{Domain: "shop.test", Limit: 200}); ; {
			page, err := node.Claims(t.Context(), query)
			if err != nil {
				t.Fatal(err)
			}
			for _, c := range page.Claims {
				listed[c.ClaimID]++
			}
			if query.Cursor = page.NextCursor; query.Cursor == "" {
				break
			}
		}
		for id, index := range indexOf {
			if listed[id] != 1 {
				t.Fatalf("process %d lists entry %d %d times", i, index, listed[id])
			}
		}
	}
	s.holds(balancer.URL, receipts)
	t.Logf("%d kills, %d receipts", *kills, len(receipts))
}

func TestProcessesAreOneNode(t *testing.T) {
	s := newShared(t)
	leader, follower := s.ready(s.process(0)), s.ready(s.process(1))
	other := s.config
	other.DataDir, other.Accounts.KeyFile = t.TempDir(), writeFile(t, "other", strings.Repeat("cd", 32))
	if _, err := node.New(t.Context(), other, slog.New(slog.DiscardHandler)); !strings.Contains(textOf(err), "must not differ") {
		t.Fatal("another master key:", err)
	}
	other.Accounts.KeyFile, other.Submission, other.Store.MergeClaims = s.config.Accounts.KeyFile, "partners", 1000
	if _, err := node.New(t.Context(), other, slog.New(slog.DiscardHandler)); !strings.Contains(textOf(err), "and the leader has submission open where this one has submission partners:") {
		t.Fatal(err)
	}
	if _, err := node.New(t.Context(), s.config, slog.New(slog.DiscardHandler)); !strings.Contains(textOf(err), "give each process its own") {
		t.Fatal("the follower's data_dir:", err)
	}
	if status := s.mir("status", "--operator", s.operator(1)); !regexp.MustCompile(`leader +\S+data0,`).MatchString(status) || strings.Contains(status, "mir backup") {
		t.Error(status)
	}
	erased := claim(t, "shop.test", 1)
	submit(t, follower, erased)
	s.mir("admin", "erase", "--reason", "asked for", erased.ID(), "--operator", s.operator(1))
	if status, _ := get(t, http.DefaultClient, follower.url+"/claims/"+erased.ID()); status != http.StatusGone {
		t.Error("an erased claim:", status)
	}

	file := filepath.Join(s.dir, "api-key")
	issuer := regexp.MustCompile(`issuer_\w+`).FindString(s.mir("admin", "issuer", "new", "News", "--api-key-file", file, "--operator", s.operator(1)))
	as := func(c *child, args ...string) []string {
		return append(args, "--issuer", issuer, "--api-key-file", file, "--node", c.url)
	}
	s.mir(as(follower, "issuer", "usage")...)
	s.mir(as(leader, "issuer", "usage")...)
	// A leader that was frozen must not accept what its successor revoked.
	s.pg.Await("count(*) = 0 FROM pg_stat_activity WHERE state = 'idle in transaction'")
	_ = leader.Process.Signal(syscall.SIGSTOP)
	get(t, &http.Client{Timeout: 25 * time.Second}, follower.url+"/history") // fails unless it ends with the leader's lease
	s.pg.Await("holder->>'name' LIKE '%data1' AND holder->>'closed' = '' FROM mirnode.lease")
	id := regexp.MustCompile(`\b\w*key_\w+`).FindString(s.mir(as(follower, "issuer", "api-key", "list")...))
	s.mir("admin", "issuer", "api-key", "revoke", issuer, id, "--operator", s.operator(1))
	_ = leader.Process.Signal(syscall.SIGCONT)
	s.await("the key is refused", func() bool {
		out, err := s.command(as(leader, "issuer", "usage")...).CombinedOutput()
		if err == nil {
			t.Fatal("a revoked key was accepted")
		}
		return strings.Contains(string(out), "API key")
	})

	s.pg.Exec("CREATE TABLE earlier AS TABLE mirnode.keys")
	submit(t, s.ready(leader), claim(t, "shop.test", 2))
	s.pg.Exec("SELECT FROM mirnode.locks FOR UPDATE; DELETE FROM mirnode.keys; INSERT INTO mirnode.keys TABLE earlier")
	s.awaitText(leader.url+"/readyz", "older copy")
	s.awaitText(follower.url+"/readyz", "older copy")
	s.awaitText(s.process(2).url+"/readyz", "older copy") // which remembers nothing
}

func TestOutagesOfTheDatabaseShow(t *testing.T) {
	s := newShared(t)
	both := []*child{s.ready(s.process(0)), s.ready(s.process(1))}
	metrics := func(i int) string {
		out, _ := exec.CommandContext(t.Context(), "curl", "-sm5", "--unix-socket", s.operator(i)[len("unix:"):], "http://localhost/metrics").Output()
		return string(out)
	}
	for round, loseStandby := range []func(){s.pg.KillStandby, s.pg.Promote} {
		loseStandby()
		for i, p := range both {
			s.awaitText(p.url+"/readyz", "standby does not confirm")
			s.await("mir_ready 0", func() bool { return strings.Contains(metrics(i), "\nmir_ready 0\n") })
		}
		s.pg.AddStandby()
		for i, p := range both {
			s.await("a claim is taken", func() bool {
				status, _, _ := post(t, p.url+"/claims", claim(t, "shop.test", 2*round+i).Raw())
				return status/100 == 2
			})
		}
	}
	s.pg.Kill()
	for i := range both {
		s.await("mir_ready 0", func() bool { return strings.Contains(metrics(i), "\nmir_ready 0\n") })
		if text := metrics(i); !strings.Contains(text, "\nmir_leader ") || !strings.Contains(text, "mir_backup") {
			t.Error(text)
		}
	}
}

func TestALockedDatabaseHoldsUpNoReport(t *testing.T) {
	t.Parallel()
	s := sharedOn(t, pgtest.StartSingle(t))
	s.ready(s.process(0))
	s.ready(s.process(1))
	s.pg.Stall("BEGIN; LOCK TABLE mirnode.keys; CREATE TEMP TABLE nothing (n int); COPY nothing FROM STDIN")
	for i := range 2 {
		for _, path := range []string{"/metrics", "/admin/status"} {
			// Prometheus waits for ten seconds, and the database for fifteen.
			out, err := exec.CommandContext(t.Context(), "curl", "-sSfm10", "--unix-socket", s.operator(i)[len("unix:"):],
				"http://localhost"+path).CombinedOutput()
			if err != nil {
				t.Errorf("at process %d, GET %s = %v: %s, want an answer", i, path, err, out)
			}
		}
	}
}

func TestFollowerWithAWrongClock(t *testing.T) {
	s := newShared(t)
	leader, ahead := s.ready(s.process(0)), s.process(1, "MIR_CLOCK_OFFSET=24h")
	s.awaitText(ahead.url+"/readyz", "differ by 24h")
	c := claim(t, "shop.test", 1)
	if status, _, answer := post(t, ahead.url+"/claims", c.Raw()); status != http.StatusServiceUnavailable {
		t.Fatal(status, answer)
	}
	submit(t, leader, c)
}

func TestKeysThatOnlyAFollowerSawAreObserved(t *testing.T) {
	s := newShared(t)
	const soon = "MIR_DISCOVERY_REFETCH_AGE=1ms"
	s.ready(s.process(0))
	follower := s.ready(s.process(1, soon))
	for i, key := range []ed25519.PrivateKey{keyOf("shop.test"), keyOf("its next key")} {
		s.change(t, func(p *cluster.Published) {
			p.Domains["shop.test"].Keys[0].Public = protocol.EncodePublicKey(key.Public().(ed25519.PublicKey))
		})
		draft, _ := protocol.ParseDraft(fmt.Appendf(nil, `{"mir":1,"type":"mir.account.created","domain":"shop.test","subject":"%064x","timestamp":%q}`,
			i, time.Now().UTC().Format(time.RFC3339)))
		signed, _ := draft.Sign(key)
		submit(t, follower, signed)
		// Asking the node for the domain's keys would make the leader look them up.
		s.pg.Await(fmt.Sprintf("EXISTS (SELECT FROM mirnode.keys WHERE position('firstSeen' IN v) > 0 AND position('%s' IN v) > 0)", signed.KeyFingerprint))
	}
}

func TestProcessRemembersWithoutItsFile(t *testing.T) {
	s := newShared(t)
	only := s.ready(s.process(0, "MIR_ORIGIN_SIGNED_FILE=/dev/null/signed"))
	submit(t, only, claim(t, "shop.test", 1))
	s.pg.Exec("CREATE TABLE earlier AS TABLE mirnode.keys")
	submit(t, only, claim(t, "shop.test", 2))
	s.pg.Exec("SELECT FROM mirnode.locks FOR UPDATE; DELETE FROM mirnode.keys; INSERT INTO mirnode.keys TABLE earlier")
	s.awaitText(only.url+"/readyz", "memory shows")
}

func TestCopyFencesAFrozenProcess(t *testing.T) {
	s := newShared(t)
	frozen := s.ready(s.process(0))
	submit(t, frozen, claim(t, "shop.test", 1))
	_ = frozen.Process.Signal(syscall.SIGSTOP)
	s.await("the copy", func() bool { // once the lease has run out
		return s.command("store", "copy", "--from", s.config.Store.URL, "--to", t.TempDir()).Run() == nil
	})
	_ = frozen.Process.Signal(syscall.SIGCONT)
	if status, _, answer := post(t, frozen.url+"/claims", claim(t, "shop.test", 2).Raw()); status != http.StatusServiceUnavailable {
		t.Fatal(status, answer)
	}
	s.awaitText(frozen.url+"/readyz", "cannot open")
}

func TestCopyThereAndBack(t *testing.T) {
	s := newShared(t)
	database, dir, back := s.config.Store.URL, s.config.DataDir, t.TempDir()
	var receipts []translog.Receipt
	serve := func(url, dir string) {
		s.config.Store.URL, s.config.DataDir = url, dir
		n := s.run(t)
		s.holds(s.ready(&child{url: n.URL()}).url, receipts)
		for range 100 {
			receipts = append(receipts, submit(t, &child{url: n.URL()}, claim(t, "shop.test", len(receipts))))
		}
		if _, err := backup.Copy(t.Context(), cmp.Or(url, dir), t.TempDir(), backup.CopyOptions{}); !errors.Is(err, kv.ErrLocked) {
			t.Error("a copy of a running node:", err)
		}
		_ = n.stop()
	}
	serve("", dir)
	if _, err := backup.Copy(t.Context(), database, back, backup.CopyOptions{}); !strings.Contains(textOf(err), "no data") {
		t.Error(err)
	}
	s.config.Store.URL = database
	if _, err := node.New(t.Context(), s.config, slog.New(slog.DiscardHandler)); !strings.Contains(textOf(err), "mir store copy") {
		t.Fatal("a start before the copy:", err)
	}
	for to, code := range map[string]int{"postgres://db.test/mir": 2, "postgres:///mir?host=" + t.TempDir(): 3} {
		if failing := s.command("store", "copy", "--from", dir, "--to", to); failing.Run() == nil || failing.ProcessState.ExitCode() != code {
			t.Error(to, failing.ProcessState)
		}
	}
	s.pg.Exec("ALTER TABLE mirnode.keys ADD CONSTRAINT midway CHECK (position('shop.test' IN v) = 0)")
	_, failed := backup.Copy(t.Context(), dir, database, backup.CopyOptions{})
	if _, err := node.New(t.Context(), s.config, slog.New(slog.DiscardHandler)); failed == nil || !errors.Is(err, backup.ErrNotCurrent) {
		t.Fatal(failed, err)
	}
	s.pg.Exec("ALTER TABLE mirnode.keys DROP CONSTRAINT midway")
	elsewhere := t.TempDir() // as if the operator had given up, and copied to another place
	if err := os.CopyFS(elsewhere, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	s.mir("store", "copy", "--from", elsewhere, "--to", t.TempDir())
	if _, err := backup.Copy(t.Context(), elsewhere, database, backup.CopyOptions{}); !errors.Is(err, backup.ErrMoved) {
		t.Fatal("a copy that was given up is continued:", err)
	}
	first, between := database, t.TempDir()
	database = s.pg.URL("second")
	there := s.mir("store", "copy", "--from", dir, "--to", first)
	s.mir("store", "copy", "--from", first, "--to", between)
	if again := s.mir("store", "copy", "--from", between, "--to", database); there != again {
		t.Error(there, again)
	}
	for _, s.config.Store.URL = range []string{"", first} {
		if _, err := node.New(t.Context(), s.config, slog.New(slog.DiscardHandler)); !errors.Is(err, backup.ErrNotCurrent) {
			t.Fatal("a start from a source:", err)
		}
	}
	if _, err := backup.Copy(t.Context(), database, first, backup.CopyOptions{}); !strings.Contains(textOf(err), `DROP TABLE "mirnode".keys, `) {
		t.Error("into a source:", err)
	}
	if _, err := backup.Copy(t.Context(), dir, "host=db password=x", backup.CopyOptions{}); !strings.Contains(textOf(err), "postgres://") {
		t.Error(err)
	}
	for _, source := range []string{dir, first} {
		if _, err := backup.Copy(t.Context(), source, t.TempDir(), backup.CopyOptions{}); !errors.Is(err, backup.ErrMoved) {
			t.Error("a second copy:", err)
		}
	}
	restored := t.TempDir()
	s.mir("store", "copy", "--again", "--from", first, "--to", restored)
	_ = os.WriteFile(filepath.Join(restored, backup.RestoredFile), nil, 0o600)
	if _, err := backup.Copy(t.Context(), restored, t.TempDir(), backup.CopyOptions{}); !strings.Contains(textOf(err), "restored") {
		t.Error(err)
	}
	serve(database, dir)
	if _, err := backup.Copy(t.Context(), database, dir, backup.CopyOptions{}); !strings.Contains(textOf(err), "will not be overwritten") {
		t.Error(err)
	}
	s.mir("store", "copy", "--from", database, "--to", back)
	serve("", back)
}

func TestConformanceOnPostgres(t *testing.T) {
	s := newShared(t)
	program := writeFile(t, "mir", fmt.Sprintf(`#!/bin/sh
export MIR_STORE_URL='%s'$(echo "$3" | cksum | tr -d ' ') MIR_ACCOUNTS_KEY_FILE=%s
exec '%s' "$@"`, s.pg.URL("node"), s.config.Accounts.KeyFile, s.command().Path))
	_ = os.Chmod(program, 0o700)
	only, chaos := []string{"--only", "log", "--only", "accounts", "--only", "assertions"}, "5s"
	if *fullSuite {
		only, chaos = nil, "1m"
	}
	for _, args := range [][]string{only, {"--chaos", "--chaos-time", chaos}} {
		out := s.mir(append([]string{"conformance", "--program", program}, args...)...)
		t.Log(out[max(0, len(out)-500):])
	}
	s.pg.Await("count(*) >= 6 FROM pg_tables WHERE tablename = 'keys'")
}
