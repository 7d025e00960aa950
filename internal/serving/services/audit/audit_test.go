package audit_test

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/testkit/testtier"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/translog"
)

// world is an access log, the public log beside it, and their clock.
type world struct {
	*audit.Log
	t       *testing.T
	path    string
	ahead   atomic.Int64
	doubted atomic.Bool // peers disagree with the clock

	mu    sync.Mutex
	roots []store.AuditRoot
}

func (w *world) now() time.Time { return time.Now().Add(time.Duration(w.ahead.Load())) }

func (w *world) clock() error {
	if w.doubted.Load() {
		return store.ErrNotConfirmed
	}
	return nil
}

func (w *world) AppendAuditRoot(_ context.Context, root translog.Hash) (store.AuditRoot, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	at := store.LogPosition{Origin: "node.example/mir", Index: uint64(len(w.roots)), IngestedAt: w.now()}
	w.roots = append(w.roots, store.AuditRoot{Root: root, LogPosition: at})
	return w.roots[at.Index], nil
}

func (w *world) LastAuditRoot() (last store.AuditRoot, _ error) {
	for _, last = range w.roots {
	}
	return last, nil
}

// inWorld runs a test in fake time.
func inWorld(t *testing.T, test func(*testing.T, *world)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, path: filepath.Join(t.TempDir(), "audit.db")}
		w.open()
		defer func() { w.must(w.Close()) }()
		test(t, w)
	})
}

func (w *world) open() {
	var err error
	w.Log, err = audit.Open(audit.Options{Path: w.path, Node: "node.example", Public: w, Now: w.now, Clock: w.clock})
	w.must(err)
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// pass moves the clock, and lets the log do what is due.
func (w *world) pass(d time.Duration) {
	for _, step := range []time.Duration{0, d} {
		w.ahead.Add(int64(step))
		w.must(w.Sync(w.t.Context()))
		synctest.Wait()
	}
}

func (w *world) add(n int, row audit.Row) {
	for range n {
		w.Add(row)
	}
}

func (w *world) read(q audit.Query) (all []client.ProvenRow) {
	w.pass(0)
	for q.All, q.Limit = q.Of == nil, max(q.Limit, 97); ; {
		page, err := w.Read(w.t.Context(), q)
		w.must(err)
		if all, q.From = append(all, page.Rows...), page.Next; !page.More {
			return all
		}
	}
}

// proved checks that so many rows are kept, and that all have a proof.
func (w *world) proved(count int) []client.ProvenRow {
	w.t.Helper()
	rows := w.read(audit.Query{Proofs: true})
	if len(rows) != count {
		w.t.Fatalf("%d rows, want %d", len(rows), count)
	}
	for _, row := range rows {
		w.must(audit.Verify(row, w.roots))
	}
	return rows
}

func parsed(row client.ProvenRow) *client.AuditRow {
	r, _ := row.Parse()
	return r
}

// A restore leaves a collector with a cursor that the log has not reached yet.
func TestACursorBeyondTheEndLeadsToTheRowsSinceTheStart(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.add(3, audit.Row{Issuer: "a", Status: 200})
		w.must(w.Close())
		w.open()
		w.add(2, audit.Row{Issuer: "a", Status: 201})
		for _, c := range []struct {
			query audit.Query
			want  []uint64
		}{
			{audit.Query{From: 6}, []uint64{3, 4}},
			{audit.Query{From: 30, Of: []string{"a"}}, []uint64{3, 4}},
			{audit.Query{From: 5}, nil},
			{audit.Query{From: 30, Newest: true}, []uint64{4, 3, 2, 1, 0}},
		} {
			var got []uint64
			for _, row := range w.read(c.query) {
				got = append(got, parsed(row).Event.Sequence)
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("Read(%+v) gave the rows %v, want %v", c.query, got, c.want)
			}
		}
	})
}

func TestDailyRoots(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.add(3, audit.Row{Issuer: "a", Status: 200})
		w.pass(23 * time.Hour)
		early := w.read(audit.Query{Proofs: true})[0]
		if err := audit.Verify(early, w.roots); !errors.Is(err, audit.ErrUnproven) {
			t.Errorf("before the root: %v", err)
		}
		w.must(w.Close())
		w.open()
		w.pass(time.Hour)
		w.add(2, audit.Row{Issuer: "a"}) // in the very millisecond of the root
		w.pass(25 * time.Hour)
		w.pass(72 * time.Hour)
		if rows := w.proved(5); len(w.roots) != 2 || rows[2].Proof.Entry != 0 || rows[3].Proof.Entry != 1 {
			t.Errorf("%d roots", len(w.roots))
		}
		if err := audit.Verify(early, w.roots); !errors.Is(err, audit.ErrProofMissing) {
			t.Errorf("without its proof: %v", err)
		}
		for name, change := range map[string]func(*client.ProvenRow){
			"row":    func(r *client.ProvenRow) { r.Row = strings.Replace(r.Row, ":200", ":403", 1) },
			"salt":   func(r *client.ProvenRow) { r.Proof.Salt[0]++ },
			"hashes": func(r *client.ProvenRow) { r.Proof.Hashes = r.Proof.Hashes[1:] },
			"entry":  func(r *client.ProvenRow) { r.Proof.Entry = 7 },
			"log":    func(r *client.ProvenRow) { r.Proof.Origin = "other.example/mir" },
		} {
			row := w.proved(5)[1]
			if change(&row); audit.Verify(row, w.roots) == nil {
				t.Errorf("it verifies with another %s", name)
			}
		}
	})
}

func TestDeletedRows(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.add(600, audit.Row{Issuer: "a", Subject: "s"})
		w.pass(2 * time.Hour)
		w.add(2, audit.Row{Account: "anna"})
		w.add(3, audit.Row{Account: "anna", Organisation: "shop"})
		w.pass(audit.DefaultKeep - time.Hour)
		w.proved(5)
		w.must(w.Forget(t.Context(), "anna"))
		if w.proved(3); len(w.read(audit.Query{Of: []string{"a", "s", "anna"}})) > 0 {
			t.Error("deleted rows are found")
		}
		w.pass(2 * time.Hour)
		w.must(w.Close())
		w.open()
		w.add(1, audit.Row{Issuer: "a"})
		if w.pass(25 * time.Hour); parsed(w.proved(1)[0]).Event.Sequence != 605 {
			t.Error("the tree began anew")
		}
	})
}

func TestADoubtedClockDeletesAndLogsNothing(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.doubted.Store(true)
		w.add(3, audit.Row{Issuer: "a"})
		w.pass(2 * audit.DefaultKeep)
		if rows := w.read(audit.Query{Of: []string{"a"}}); len(rows) != 3 || len(w.roots) != 0 {
			t.Errorf("there are %d rows and %d roots, want 3 and 0", len(rows), len(w.roots))
		}
		w.doubted.Store(false)
		w.pass(time.Minute)
		if rows := w.read(audit.Query{Of: []string{"a"}}); len(rows) != 0 {
			t.Errorf("once the clock is believed there are %d rows, want 0", len(rows))
		}
	})
}

func TestPagesAcrossSegments(t *testing.T) {
	testtier.Long(t)
	inWorld(t, func(t *testing.T, w *world) {
		var want []uint64
		for i := range uint64(21_000) {
			if w.Add(audit.Row{Issuer: fmt.Sprint("i", i%64), Subject: fmt.Sprint("s", i%8191)}); i%64 == 0 || i%8191 == 0 {
				want = append(want, i)
			}
		}
		for _, newest := range []bool{false, true} {
			var got []uint64
			for _, row := range w.read(audit.Query{Of: []string{"i0", "s0"}, Newest: newest}) {
				got = append(got, parsed(row).Event.Sequence)
			}
			if !slices.Equal(got, want) {
				t.Errorf("newest first %v: %v", newest, got)
			}
			slices.Reverse(want)
		}
		rare := audit.Query{Match: func(row []byte) bool { return strings.Contains(string(row), `"sequence":20000,`) }}
		if got := w.read(rare); len(got) != 1 {
			t.Errorf("the row at which a scan pauses: %v", got)
		}
	})
}

func TestAddressesAreForgottenDaily(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		for _, address := range []string{"192.0.2.1", "192.0.2.2", "192.0.2.1", "192.0.2.1"} {
			w.Add(audit.Row{Issuer: "a", Client: netip.MustParseAddr(address)})
			w.pass(9 * time.Hour) // fake time begins at midnight
		}
		var c []string
		for _, row := range w.read(audit.Query{}) {
			c = append(c, parsed(row).MIR.Client)
		}
		if c[0] == c[1] || c[0] != c[2] || c[2] == c[3] || len(c[0]) != 16 {
			t.Error(c)
		}
	})
}

func TestStrangersAreCounted(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.add(1_500, audit.Row{Status: 401})
		w.add(1, audit.Row{Issuer: "a", Status: 429})
		if rows := w.read(audit.Query{}); len(rows) != 1_002 || parsed(rows[1_001]).MIR.Omitted != 500 {
			t.Errorf("%d rows, the last %s", len(rows), rows[len(rows)-1].Row)
		}
	})
}

func TestFullDisk(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		synctest.Wait()
		full := w.Disk()
		full.Store(true)
		if err := w.Write(t.Context(), audit.Row{Issuer: "a"}); !errors.Is(err, audit.ErrNotWritten) || w.Fault() == nil {
			t.Error(err)
		}
		full.Store(false)
		w.must(errors.Join(w.Write(t.Context(), audit.Row{Issuer: "a"}), w.Fault()))

		// The root gets into the public log, and the node ends before it can note that.
		full.Store(true)
		_, err := w.Publish(t.Context())
		w.must(errors.Join(err, w.Close()))
		w.open()
		w.add(1, audit.Row{Issuer: "a"})
		w.pass(25 * time.Hour)
		w.proved(3)
	})
}

func TestABacklogIsReportedBeforeRowsAreLost(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		synctest.Wait()
		full := w.Disk()
		full.Store(true)
		w.SetBacklog(50)
		for _, step := range []struct {
			rows int
			want bool
		}{{1, false}, {49, true}} {
			for range step.rows {
				w.Add(audit.Row{Issuer: "a"})
			}
			if err := w.Sync(t.Context()); err == nil || w.Backlogged() != step.want {
				t.Errorf("after %d rows, Sync = %v and Backlogged = %t, want an error and %t",
					step.rows, err, w.Backlogged(), step.want)
			}
		}
		full.Store(false)
		w.must(w.Sync(t.Context()))
		if w.Backlogged() {
			t.Error("Backlogged = true after the rows were written, want false")
		}
	})
}

func TestNewerFormat(t *testing.T) {
	path := filepath.Join(t.TempDir(), "audit.db")
	db, err := kv.OpenFormat(nil, path, "3")
	if err != nil || db.Close() != nil {
		t.Fatal(err)
	}
	if _, err := audit.Open(audit.Options{Path: path}); !errors.Is(err, kv.ErrFormat) {
		t.Error(err)
	}
}
