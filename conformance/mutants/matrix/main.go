// Command matrix runs the suite against every mutant and reports which cases detect which: `make
// mutants`. It takes a quarter of an hour and more.
//
// With -write it writes up to three cases for each mutant to table.json, preferring those that
// detect the fewest other mutants. With -list it only prints the mutants and their cases. Run it in
// the project's folder.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"mirnode/conformance/mutants"
)

const (
	tablePath = "conformance/mutants/table.json"
	// named is the maximum number of cases in a mutant's row.
	named = 3
	// wholeCluster is the number of nodes for mutants of a node: the most that a case needs.
	wholeCluster = 3
	// readable is the mode of files that belong to the project.
	readable = 0o644
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "matrix:", err)
		os.Exit(1)
	}
}

// matrix is the result: the cases that each mutant failed, and the program without a fault passed.
type matrix struct {
	mu     sync.Mutex
	caught map[string][]string // guarded by mu
}

func run(ctx context.Context) error {
	only := flag.String("only", "", "patterns of cases, separated by commas (default: all)")
	which := flag.String("mutants", "*", "a glob of mutants' names")
	out := flag.String("out", "bin/mutants.json", "where the matrix goes")
	write := flag.Bool("write", false, "update table.json for the mutants that were run")
	list := flag.Bool("list", false, "print each mutant with the cases that detect it, and run nothing")
	parallel := flag.Int("parallel", 2, "how many mutants at a time")
	nodes := flag.Int("nodes", wholeCluster, "how many nodes are run where a mutant is one of a node; no fewer "+
		"than its row says")
	flag.Parse()
	patches, err := mutants.Load()
	if err != nil {
		return err
	}
	rows, err := mutants.Table()
	if err != nil {
		return err
	}
	if *list {
		fmt.Print(mutants.Markdown(patches, rows))
		return nil
	}
	dir, err := os.MkdirTemp("", "mir-mutants-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // a temporary folder
	suite, err := build(ctx, dir, patches)
	if err != nil {
		return err
	}
	var patterns []string
	if *only != "" {
		patterns = strings.Split(*only, ",")
	}
	m := &matrix{caught: make(map[string][]string)}
	if err := m.fill(ctx, suite, rows, *which, patterns, *nodes, *parallel); err != nil {
		return err
	}
	text, err := json.MarshalIndent(m.caught, "", " ")
	if err != nil {
		return err
	}
	if err := errors.Join(os.MkdirAll(filepath.Dir(*out), 0o750),
		os.WriteFile(*out, append(text, '\n'), readable)); err != nil {
		return err
	}
	if *write {
		return m.write(rows)
	}
	return nil
}

func build(ctx context.Context, dir string, patches []mutants.Patch) (*mutants.Suite, error) {
	here, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	suite := &mutants.Suite{Program: filepath.Join(dir, "mir")}
	command := exec.CommandContext(ctx, "go", "build", "-o", suite.Program, "./cmd/mir") //nolint:gosec // into dir
	if output, err := command.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("building the program: %w\n%s", err, output)
	}
	suite.Mutated, err = mutants.Build(ctx, here, dir, patches)
	return suite, err
}

// fill runs the program without a fault, and then each mutant.
func (m *matrix) fill(
	ctx context.Context, suite *mutants.Suite, rows []mutants.Row, which string, only []string, least, parallel int,
) error {
	right := make(map[int]map[string]string) // statuses by nodes
	var failed []error
	slots := make(chan struct{}, parallel)
	var wait sync.WaitGroup
	for _, row := range rows {
		if fits, err := path.Match(which, row.Mutant); err != nil || !fits {
			continue
		}
		nodes := row.Nodes
		if nodes > 0 {
			nodes = max(nodes, least)
		}
		if right[nodes] == nil {
			var err error
			if right[nodes], err = suite.Run(ctx, "", nodes, only); err != nil {
				return err
			}
			for id, status := range right[nodes] {
				if status == "fail" {
					fmt.Printf("without a mutant, with %d nodes: %s fails\n", nodes, id)
				}
			}
		}
		slots <- struct{}{}
		wait.Go(func() {
			defer func() { <-slots }()
			statuses, err := suite.Run(ctx, row.Mutant, nodes, only)
			m.mu.Lock()
			defer m.mu.Unlock()
			if err != nil {
				failed = append(failed, err)
				return
			}
			caught := []string{}
			for id, status := range statuses {
				if status == "fail" && right[nodes][id] == "pass" {
					caught = append(caught, id)
				}
			}
			slices.Sort(caught)
			m.caught[row.Mutant] = caught
			fmt.Printf("%s: %s\n", row.Mutant, cmp.Or(strings.Join(caught, " "), "CAUGHT BY NO CASE"))
		})
	}
	wait.Wait()
	return errors.Join(failed...)
}

// write writes the result to the table.
func (m *matrix) write(rows []mutants.Row) error {
	catches := make(map[string]int) // the number of mutants that a case detects
	for _, ids := range m.caught {
		for _, id := range ids {
			catches[id]++
		}
	}
	for i := range rows {
		ids, ran := m.caught[rows[i].Mutant]
		if !ran || len(ids) == 0 {
			continue
		}
		slices.SortFunc(ids, func(a, b string) int {
			return cmp.Or(cmp.Compare(catches[a], catches[b]),
				cmp.Compare(a, b))
		})
		rows[i].Cases = ids[:min(named, len(ids))]
	}
	text, err := json.MarshalIndent(rows, "", " ")
	if err != nil {
		return err
	}
	return os.WriteFile(tablePath, append(text, '\n'), readable)
}
