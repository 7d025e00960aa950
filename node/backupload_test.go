package node_test

import (
	"cmp"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/retry"
	"mirnode/internal/base/wait"
)

var (
	backupLoad = flag.Int("backed-up", 2_000, "claims in TestABackupUnderWrites, which adds a tenth as many events")
	pooled     = flag.Bool("pooled", false, "connect through PgBouncer in TestABackupUnderWrites")
)

// writtenNode is two processes on PostgreSQL, and the claims and private events that they have acknowledged.
type writtenNode struct {
	*onDatabase
	processes []*child
	apiKey    string

	mu     sync.Mutex
	next   int
	claims []string // IDs
	events []string
}

func (w *writtenNode) clientOf(url string) *client.Client {
	c, err := client.New(url, client.Options{APIKey: w.apiKey, HTTP: retry.WhileBusy(time.Minute, client.DefaultTimeout)})
	w.sh.must(err)
	return c
}

func (w *writtenNode) openShop() {
	w.sh.run("admin", "issuer", "new", "Boots", "--api-key-file", "owner.key", "--operator", w.operator(0))
	setup := []string{"issuer", "events", "setup", "boots.test", "--node", w.processes[0].url, "--api-key-file", "owner.key"}
	out, _ := w.sh.try(setup...) // it is not ready yet
	for _, record := range regexp.MustCompile(`(?m)^_mir.*`).FindAllString(out, -1) {
		w.sh.run("cluster", "publish", "boots.test", "--dir", w.dir, "--record", record)
	}
	w.sh.run(setup...)
	key, err := os.ReadFile(filepath.Join(w.sh.dir, ".mir", "issuer-api-key"))
	w.sh.must(err)
	w.apiKey = strings.TrimSpace(string(key))
}

// write sends claims to one process, and a tenth as many events to the other.
func (w *writtenNode) write(count int) {
	first, t := w.next, w.t
	w.next += count
	claims := func(yield func([]byte) bool) {
		for i := first; i < first+count && yield(claim(t, "shop.test", i).Raw()); i++ {
		}
	}
	events := func(yield func(client.Event) bool) {
		at := time.Now().Add(-time.Hour).UTC().Format(time.RFC3339)
		for i := first; i < first+count; i += 10 {
			if !yield(client.Event{UserExternalID: fmt.Sprint("customer-", i), Type: "transaction.completed", OccurredAt: at}) {
				return
			}
		}
	}
	note := func(ids *[]string, result *client.BatchResult, err error) {
		if err != nil || result.Err() != nil {
			t.Errorf("a write gives %+v, %v", result, err)
			return
		}
		w.mu.Lock()
		defer w.mu.Unlock()
		*ids = append(*ids, result.ClaimID)
	}
	options := client.SubmitOptions{NoReceipts: true}
	anonymous, err := client.New(w.processes[first%2].url, client.Options{HTTP: retry.WhileBusy(time.Minute, client.DefaultTimeout)})
	w.sh.must(err)
	for result, err := range anonymous.SubmitClaims(t.Context(), claims, options) {
		note(&w.claims, result, err)
	}
	for result, err := range w.clientOf(w.processes[(first+1)%2].url).SendEvents(t.Context(), events, options) {
		note(&w.events, result, err)
	}
}

// underWrites runs a job while single claims and events arrive, and logs what it has cost.
func (w *writtenNode) underWrites(what string, job func()) {
	ctx, stop := context.WithCancel(w.t.Context())
	var writer sync.WaitGroup
	var delays []time.Duration
	var memory, disk int64
	writer.Go(func() {
		for more := true; more; more = wait.For(ctx, 10*time.Millisecond) {
			began := time.Now()
			w.write(1)
			delays = append(delays, time.Since(began))
			private, temporary := footprint(w.processes[1].Process.Pid)
			memory, disk = max(memory, private), max(disk, temporary)
		}
	})
	began := time.Now()
	func() {
		defer writer.Wait()
		defer stop()
		job()
	}()
	slices.Sort(delays)
	w.t.Logf("%s: %v, with %d MB of private memory and %d MB of temporary files at the follower; a claim and an event "+
		"took %v (median), %v (p99) and %v (longest)", what, time.Since(began), memory>>20, disk>>20,
		delays[len(delays)/2], delays[len(delays)*99/100], delays[len(delays)-1])
}

// footprint returns the bytes of a process's private memory and of its backup's temporary files, or zeros without /proc.
func footprint(pid int) (memory, disk int64) {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	_, private, _ := strings.Cut(string(status), "RssAnon:")
	_, _ = fmt.Sscan(private, &memory)
	files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid))
	for _, file := range files {
		target, _ := os.Readlink(file)
		if info, err := os.Stat(file); err == nil && strings.Contains(target, atomicfile.Unfinished) {
			disk += info.Size()
		}
	}
	return memory << 10, disk
}

// wantAll checks that a node lists these claims and events.
func (w *writtenNode) wantAll(url string, claims, events []string) {
	node, listed := w.clientOf(url), map[string]bool{}
	for query := (client.ClaimQuery{Domain: "shop.test", Limit: 200}); ; {
		page, err := node.Claims(w.t.Context(), query)
		w.sh.must(err)
		for _, c := range page.Claims {
			listed[c.ClaimID] = true
		}
		if query.Cursor = page.NextCursor; query.Cursor == "" {
			break
		}
	}
	for _, id := range events {
		_, err := node.PrivateEvent(w.t.Context(), id)
		listed[id] = err == nil
	}
	if lost := slices.DeleteFunc(slices.Concat(claims, events), func(id string) bool { return listed[id] }); len(lost) > 0 {
		w.t.Errorf("%d of %d claims and %d events are lost, such as %s", len(lost), len(claims), len(events), lost[0])
	}
}

func TestABackupUnderWrites(t *testing.T) {
	w := &writtenNode{onDatabase: newOnDatabase(t)}
	schema := w.pg.URL
	if *pooled {
		pooler := w.pg.Pooler("pool_mode = session")
		schema = func(name string) string { return pooler + "&search_path=" + name }
	}
	w.config.Store.URL = schema("mirnode")
	for i := range 2 {
		w.processes = append(w.processes, w.ready(w.process(i, "MIR_BACKUP_RECIPIENTS="+w.config.Backup.Recipients[0],
			`MIR_LIMITS_EXEMPT_DOMAINS=shop.test; set -- "$@" --store-merge-claims 200000`)))
	}
	w.openShop()
	w.write(*backupLoad)
	t.Log("the database has", w.pg.Exec("SELECT pg_size_pretty(pg_total_relation_size('mirnode.keys'))"))
	w.underWrites("nothing", func() { w.pg.Exec(fmt.Sprintf("SELECT pg_sleep(%d / 100000)", *backupLoad)) })
	w.underWrites("pg_dump", func() { w.pg.Dump("mirnode") })
	var claims, events []string
	var written struct{ File string }
	w.underWrites("mir backup", func() {
		w.mu.Lock()
		claims, events = slices.Clone(w.claims), slices.Clone(w.events)
		w.mu.Unlock()
		w.sh.must(json.Unmarshal([]byte(w.sh.run("backup", t.TempDir(), "--json", "--operator", w.operator(1))), &written))
	})
	for _, p := range slices.Backward(w.processes) {
		p.end(t, os.Interrupt)
	}

	w.config.Origin.Epoch = 2 // it has no peers
	for _, url := range []string{schema("restored"), ""} {
		w.config.DataDir = filepath.Join(t.TempDir(), "node")
		began := time.Now()
		w.succeeds("restore", written.File, "--to", cmp.Or(url, w.config.DataDir))
		t.Logf("a restore into %s: %v", cmp.Or(url, "files"), time.Since(began))
		w.config.Store.URL = url
		n := w.run(t)
		w.wantAll(w.ready(&child{url: n.URL()}).url, claims, events)
		w.sh.must(n.stop())
	}
}
