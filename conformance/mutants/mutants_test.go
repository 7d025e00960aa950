package mutants_test

import (
	"context"
	"flag"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"mirnode/conformance/cases"
	"mirnode/conformance/mutants"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
)

var (
	everyMutant  = flag.Bool("all", false, "run every mutant, as make soak does, instead of a sample")
	namedMutants = flag.String("mutants", "", "run the mutants with these comma-separated names instead of a sample")
)

// fail is the status of a case that the target failed.
const fail = "fail"

// root is the project's folder.
func root(t *testing.T) string {
	t.Helper()
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(here, "..", "..")
}

func load(t *testing.T) ([]mutants.Patch, []mutants.Row) {
	t.Helper()
	patches, err := mutants.Load()
	if err != nil {
		t.Fatal(err)
	}
	rows, err := mutants.Table()
	if err != nil {
		t.Fatal(err)
	}
	return patches, rows
}

func TestTheTableHasEachMutant(t *testing.T) {
	patches, rows := load(t)
	if len(patches) < 32 {
		t.Errorf("there are %d mutants, and at least 32 must be", len(patches))
	}
	names := make([]string, len(patches))
	for i, p := range patches {
		names[i] = p.Name
	}
	inTable := make([]string, len(rows))
	for i, r := range rows {
		inTable[i] = r.Mutant
		if len(r.Cases) == 0 {
			t.Errorf("%s is caught by no case", r.Mutant)
		}
	}
	if !slices.Equal(names, inTable) {
		t.Errorf("the patches are %q\nthe table has %q", names, inTable)
	}
}

// TestTheTableNamesRealCases finds a renamed case even if its mutant is not in the sample.
func TestTheTableNamesRealCases(t *testing.T) {
	_, table := load(t)
	all, err := cases.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range table {
		for _, id := range slices.Concat(row.Cases, row.PeerCases) {
			if !slices.ContainsFunc(all, func(c cases.Case) bool { return c.ID == id }) {
				t.Errorf("the row of %s names %s, but there is no such case", row.Mutant, id)
			}
		}
	}
}

func TestTheListHasEachMutant(t *testing.T) {
	patches, rows := load(t)
	list := mutants.Markdown(patches, rows)
	for i, p := range patches {
		if want := "| `" + p.Name + "` | " + p.Skips + " | `" + rows[i].Cases[0]; !strings.Contains(list, want) {
			t.Errorf("the list has no row that begins with %q", want)
		}
	}
}

// TestEachMutantIsCaught runs each mutant against the cases in its row of the table: it must fail
// all of them. The same program without a mutant must pass them. Without -all, only a sample of the
// mutants runs, but every patch must still apply and compile.
func TestEachMutantIsCaught(t *testing.T) {
	testtier.Scenario(t)
	patches, table := load(t)
	rows := slices.Concat(table, peerRows(table))
	switch {
	case *namedMutants != "":
		rows = named(t, rows, strings.Split(*namedMutants, ","))
	case !*everyMutant:
		rows = sample(table)
		t.Logf("running %d of %d mutants; -all runs every one", len(rows), len(table))
	}
	suite := build(t, patches)
	// t.Parallel is not used: its bound is the number of processors.
	results := make([]result, len(rows))
	slots := make(chan struct{}, suite.atOnce)
	var wait sync.WaitGroup
	for _, i := range largestFirst(rows) {
		row := rows[i]
		slots <- struct{}{}
		wait.Go(func() {
			defer func() { <-slots }()
			results[i].statuses, results[i].err = suite.Run(t.Context(), row.Mutant, row.Nodes, row.Cases)
		})
	}
	t.Run("none", func(t *testing.T) {
		for nodes, ids := range casesByNodes(rows) {
			statuses, err := suite.Run(t.Context(), "", nodes, ids)
			if err != nil {
				t.Error(err)
			}
			for _, id := range ids {
				if statuses[id] != "pass" {
					t.Errorf("%s: without a mutant, with %d nodes: %q", id, nodes, statuses[id])
				}
			}
		}
	})
	wait.Wait()
	for i, row := range rows {
		t.Run(row.Mutant, func(t *testing.T) {
			if results[i].err != nil {
				t.Fatal(results[i].err)
			}
			for _, id := range row.Cases {
				if results[i].statuses[id] != fail {
					t.Errorf("%s must fail %s, and the outcome is %q", row.Mutant, id, results[i].statuses[id])
				}
			}
		})
	}
}

// named returns the rows of the mutants with these names.
func named(t *testing.T, rows []mutants.Row, names []string) []mutants.Row {
	t.Helper()
	for _, name := range names {
		if !slices.ContainsFunc(rows, func(row mutants.Row) bool { return row.Mutant == name }) {
			t.Fatalf("-mutants names %q, but the table has no such mutant", name)
		}
	}
	return slices.DeleteFunc(rows, func(row mutants.Row) bool { return !slices.Contains(names, row.Mutant) })
}

// peerRows returns a row of its own for each list of PeerCases.
func peerRows(table []mutants.Row) (rows []mutants.Row) {
	for _, row := range table {
		if len(row.PeerCases) > 0 {
			rows = append(rows, mutants.Row{Mutant: row.Mutant, Nodes: 2, Cases: row.PeerCases})
		}
	}
	return rows
}

// alwaysSampled keeps the checks of a peer's identity in every run, whatever the stride of their area.
var alwaysSampled = []string{"peer-cosign-unsigned", "peer-key-succession", "peer-own-descriptor"}

// sample returns all mutants of the verifier, which need no cluster, and every fifth of the others
// in each area. It takes longer strides in a large area, so that new mutants add no time to a run.
// A mutant's area is the first word of its name.
func sample(rows []mutants.Row) (chosen []mutants.Row) {
	const sampleEvery, mostOfArea = 5, 4
	sizes := make(map[string]int)
	for _, row := range rows {
		area, _, _ := strings.Cut(row.Mutant, "-")
		sizes[area]++
	}
	seen := make(map[string]int)
	for _, row := range rows {
		area, _, _ := strings.Cut(row.Mutant, "-")
		stride := max(sampleEvery, (sizes[area]+mostOfArea-1)/mostOfArea)
		if row.Nodes == 0 || seen[area]%stride == 0 || slices.Contains(alwaysSampled, row.Mutant) {
			chosen = append(chosen, row)
		}
		seen[area]++
	}
	return chosen
}

// largestFirst returns the indexes of the rows, those with the largest clusters first: they take
// longest.
func largestFirst(rows []mutants.Row) []int {
	order := make([]int, len(rows))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return rows[b].Nodes - rows[a].Nodes })
	return order
}

// result is the result of a mutant's run.
type result struct {
	statuses map[string]string
	err      error
}

// casesByNodes returns the cases of the table, each once, by the size of their cluster.
func casesByNodes(rows []mutants.Row) map[int][]string {
	all := make(map[int][]string)
	for _, r := range rows {
		all[r.Nodes] = append(all[r.Nodes], r.Cases...)
	}
	for nodes, ids := range all {
		slices.Sort(ids)
		all[nodes] = slices.Compact(ids)
	}
	return all
}

// suites runs the cases of a cluster in virtual time, unless TEST_SOCKETS says otherwise. A verifier is
// always a process.
type suites struct {
	ofVerifiers, ofClusters mutants.Suite
	atOnce                  int // how many mutants run in parallel
}

func (s *suites) Run(ctx context.Context, mutant string, nodes int, only []string) (map[string]string, error) {
	if nodes == 0 {
		return s.ofVerifiers.Run(ctx, mutant, nodes, only)
	}
	return s.ofClusters.Run(ctx, mutant, nodes, only)
}

// build builds the mutated program beside the plain one.
func build(t *testing.T, patches []mutants.Patch) *suites {
	t.Helper()
	program, err := clustertest.Program()
	if err != nil {
		t.Fatal(err)
	}
	mutated, err := mutants.BuildTests(t.Context(), root(t), t.TempDir(), patches)
	if err != nil {
		t.Fatal(err)
	}
	processes := mutants.Suite{Program: program, Mutated: mutated}
	if bubble.RealSockets() {
		return &suites{processes, processes, 3 * runtime.GOMAXPROCS(0)} // most of a run is waiting
	}
	return &suites{processes, mutants.Suite{Program: mutated, Mutated: mutated}, runtime.GOMAXPROCS(0)}
}
