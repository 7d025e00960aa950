package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"os"
	"regexp"
	"slices"
	"strings"

	"mirnode/internal/testkit/testtier"
)

// actionEnd marks the last line of a log, which runtests adds after `go test` has exited.
const actionEnd = "end"

// event is a line of a log. `go doc test2json` describes the first group of fields.
type event struct {
	Action, Package, ImportPath, Test, Output, Key string `json:",omitempty"`

	Seed         string `json:",omitempty"` // the value of TEST_SEED
	Race, Failed bool   `json:",omitempty"`
}

// test has the result and the output of one test, subtest or whole package.
type test struct {
	pkg, name string // the name is empty for a package
	action    string // pass, fail or skip; empty if it never ended
	left      bool   // it belongs to a later tier
	output    strings.Builder
}

// folder returns the test's package as the Makefile names it.
func (t *test) folder() string {
	_, below, found := strings.Cut(t.pkg, "/")
	if !found {
		return "."
	}
	return "./" + below
}

// pattern returns the value of -run that selects the test.
func (t *test) pattern() string {
	levels := strings.Split(t.name, "/")
	for i, level := range levels {
		levels[i] = "^" + regexp.QuoteMeta(level) + "$"
	}
	return strings.Join(levels, "/")
}

// results are what a run has logged.
type results struct {
	log   string
	tests []*test // in the order in which they began
	end   event   // the zero value if the run was cut off
}

func readLogs(logs []string) (all []*results, err error) {
	for _, log := range logs {
		r, err := readLog(log)
		if err != nil {
			return nil, err
		}
		all = append(all, r)
	}
	return all, nil
}

func readLog(log string) (*results, error) {
	data, err := os.ReadFile(log + ".json")
	if errors.Is(err, os.ErrNotExist) {
		return &results{log: log}, nil
	}
	if err != nil {
		return nil, err
	}
	r := &results{log: log}
	known := map[[2]string]*test{}
	for line := range strings.Lines(string(data)) {
		var e event
		if json.Unmarshal([]byte(line), &e) != nil {
			continue // the text log has it
		}
		if e.Action == actionEnd {
			r.end = e
			continue
		}
		built, _, _ := strings.Cut(e.ImportPath, " ") // a compiler's message names its package this way
		key := [2]string{cmp.Or(e.Package, built), e.Test}
		if known[key] == nil {
			known[key] = &test{pkg: key[0], name: key[1]}
			r.tests = append(r.tests, known[key])
		}
		known[key].add(e)
	}
	return r, nil
}

func (t *test) add(e event) {
	t.output.WriteString(e.Output)
	switch e.Action {
	case "pass", "fail", "skip":
		t.action = e.Action
	case "build-fail":
		t.action = "fail"
	case "attr":
		t.left = t.left || e.Key == testtier.LeftAttribute
	}
}

// failures returns the tests that failed or never ended. A parent, or a package, is left out if a test
// within it explains its failure.
func (r *results) failures() []*test {
	failed := slices.DeleteFunc(slices.Clone(r.tests), func(t *test) bool {
		return t.action != "fail" && (t.action != "" || t.name == "")
	})
	return slices.DeleteFunc(slices.Clone(failed), func(outer *test) bool {
		return slices.ContainsFunc(failed, func(inner *test) bool {
			within := outer.name == "" || strings.HasPrefix(inner.name, outer.name+"/")
			return inner != outer && inner.pkg == outer.pkg && within
		})
	})
}
