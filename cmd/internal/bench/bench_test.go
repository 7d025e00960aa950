package bench_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"mirnode/cmd/internal/bench"
	"mirnode/cmd/internal/bench/benchpeers"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/pgtest"
	"mirnode/internal/testkit/testtier"
)

// TestMain lets the start benchmark run this test program as the process that it kills.
func TestMain(m *testing.M) {
	if len(os.Args) == 5 && os.Args[1] == "append-forever" {
		from, _ := strconv.Atoi(os.Args[3])
		enough, _ := strconv.Atoi(os.Args[4])
		fmt.Fprintln(os.Stderr, bench.AppendForever(context.Background(), os.Args[2], from, enough, func() { fmt.Println("ready") }))
		os.Exit(1)
	}
	os.Exit(clustertest.Tests{M: m}.Run())
}

// TestEveryBenchmark runs all benchmarks on little data. They check the answers that they count.
func TestEveryBenchmark(t *testing.T) {
	testtier.Long(t)
	killed := false
	program, err := clustertest.Program()
	if err != nil {
		t.Fatal(err)
	}
	options := bench.Options{
		Held: 300, Batch: 300, Requests: 100, Spread: 5, Nodes: []int{3}, Missed: 100, Partial: 100, Assertions: 150, Issuers: 10, Subscribers: 20, Photographs: 4, Interval: time.Millisecond, Dir: t.TempDir(), Program: program,
		Kill: func(ctx context.Context, dir string, from, enough int) error {
			killed = true
			child := exec.CommandContext(ctx, os.Args[0], "append-forever", dir, strconv.Itoa(from), strconv.Itoa(enough))
			output, err := child.StdoutPipe()
			if err != nil {
				return err
			}
			if err := child.Start(); err != nil {
				return err
			}
			if _, err := fmt.Fscanln(output, new(string)); err != nil {
				return err
			}
			err = child.Process.Kill()
			_ = child.Wait()
			return err
		},
	}
	options.Rows, options.Stores = []int{50}, []string{bench.StorePostgres}
	options.Database = pgtest.Start(t).URL("bench")
	options.Peers = &bench.Peers{OpenLog: benchpeers.OpenLog, OpenTable: benchpeers.OpenTable}
	options.Names, options.Against = bench.Names(), program
	measured, err := bench.Run(t.Context(), options)
	if err != nil {
		t.Fatal(err)
	}
	if !killed {
		t.Error("the start benchmark killed nothing")
	}
	for _, m := range measured {
		mayBeZero := strings.Contains(m.Name, ": growth in ")
		if m.Value <= 0 && !mayBeZero || m.Limit != "" && (m.Bound <= 0 || m.Ratio != m.Value/m.Bound) {
			t.Errorf("%+v is no measurement", m)
		}
	}
	var table strings.Builder
	if err := bench.Print(&table, measured); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"verify a claim", "a whole node: POST /assertions/lookup of 100, 100 known", "verify claims in batches", "ingest in batches", "POST /claims", "POST /events", "PostgreSQL, 50 private events by time", "beside a greedy one", "during a flood", "GET /claims/{id}", "GET /claims?subject=", "kill -9", "100 issuers: from the start", "GET /history", "20 subscribers", "an assertions-only node", "assertions made", "proved look-ups", "similar codes among", "GET /assertions?hash=, any", "POST /assertions/lookup of 100, 5 known", "disk for a claim", "slow backup", "first history", "three shops at three homes", "before the node counts as silent", "Tessera", "gin with a PostgreSQL table", "a whole node: ingestion", "batches from 2000 domains", "a whole node: catching up", "the page of a link to a copy", "a whole node: GET /assertions/{id}", "share of all flushes", "3000 claims held: from the start", "first run over 4 photographs", "40 small pictures", "a node with 150 pictures", "150 statements: from a start until proofs", "uploads of 1 megapixel"} {
		if !strings.Contains(table.String(), want) {
			t.Errorf("the table has no line for %q:\n%s", want, &table)
		}
	}
}

// The benchmark checks that each send has stored the number of events that it should.
func TestEventsHasEveryShape(t *testing.T) {
	testtier.Scenario(t)
	program, err := clustertest.Program()
	if err != nil {
		t.Fatal(err)
	}
	measured, err := bench.Run(t.Context(), bench.Options{
		Names: []string{"events", "import-scale"}, Rows: []int{50}, Stores: []string{bench.StoreFiles},
		Dir: t.TempDir(), Program: program,
	})
	if err != nil {
		t.Fatal(err)
	}
	var table strings.Builder
	if err := bench.Print(&table, measured); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"by time: disk", "by customer: disk", "of one customer", "known from an earlier domain", "50 public events",
		"with IDs: disk", "default limits: new rows", "p95 of a history", "the larger share", "until the peer has a denial",
	} {
		if !strings.Contains(table.String(), want) {
			t.Errorf("the table has no line for %q:\n%s", want, &table)
		}
	}
}

func TestEventsRefusesWhatItCannotMeasure(t *testing.T) {
	for want, options := range map[string]bench.Options{
		"at least one row":  {Rows: []int{0}, Stores: []string{bench.StoreFiles}},
		"files or postgres": {Rows: []int{50}, Stores: []string{"bolt"}},
	} {
		options.Names = []string{"events"}
		if _, err := bench.Run(t.Context(), options); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Run(rows %v, stores %v) = %v, want an error with %q", options.Rows, options.Stores, err, want)
		}
	}
}

func TestPrintShowsFiguresAndRatios(t *testing.T) {
	var table strings.Builder
	err := bench.Print(&table, []bench.Measurement{{Name: "reads", Value: 300, Unit: "/s", Limit: "gin", Bound: 150, Ratio: 2}})
	want := "WHAT   FIGURE  LIMIT IN THE SAME RUN  RATIO\nreads  300 /s  gin 150 /s             2.00\n"
	if err != nil || table.String() != want {
		t.Errorf("Print() wrote %q, %v, want %q", &table, err, want)
	}
}

func TestUnknownName(t *testing.T) {
	_, err := bench.Run(t.Context(), bench.Options{Names: []string{"verifi"}})
	if err == nil || !strings.Contains(err.Error(), "verify") {
		t.Errorf("got %v, want an error that lists the benchmarks", err)
	}
}

func TestProfilesAreWritten(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new")
	if _, err := bench.Run(t.Context(), bench.Options{Names: []string{"submit"}, Requests: 50, Profiles: dir}); err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(filepath.Join(dir, "submit-01.pprof")); err != nil || info.Size() == 0 {
		t.Errorf("Stat() of the profile = %v, %v, want a file that is not empty", info, err)
	}
}
