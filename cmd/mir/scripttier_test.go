package main

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"mirnode/internal/testkit/testtier"
)

// scriptTest is the key under which a script keeps its testing.TB.
type scriptTest struct{}

// needsPrograms is the scripts' command `needs`.
func needsPrograms(ts *testscript.TestScript, neg bool, programs []string) {
	if neg || len(programs) == 0 {
		ts.Fatalf("usage: needs PROGRAM…")
	}
	for _, name := range programs {
		testtier.Program(ts.Value(scriptTest{}).(testing.TB), name)
	}
}

// declares turns a function of testtier into a command for scripts.
func declares(need func(testing.TB)) func(*testscript.TestScript, bool, []string) {
	return func(ts *testscript.TestScript, neg bool, args []string) {
		if neg || len(args) != 0 {
			ts.Fatalf("this command takes no arguments")
		}
		need(ts.Value(scriptTest{}).(testing.TB))
	}
}

// gnuOption matches the uses of common tools that fail on a Mac, or do something else there.
var gnuOption = regexp.MustCompile(
	`\b(sed -[irz]|sed [^|]*\\[r+?]|head -[cn] ?-\d|stat -c|date -d|base64 -w|readlink -f|grep -\w*P|xargs -d)`)

func TestTheFirstTiersScriptsNeedNoGNUOptions(t *testing.T) {
	scripts, err := filepath.Glob("testdata/script/*.txtar")
	if err != nil || len(scripts) == 0 {
		t.Fatalf("found %d scripts (%v), want some", len(scripts), err)
	}
	secondTier := regexp.MustCompile(`(?m)^(scenario|needs )`)
	for _, script := range scripts {
		text, err := os.ReadFile(script)
		if err != nil {
			t.Fatal(err)
		}
		if use := gnuOption.Find(text); use != nil && !secondTier.Match(text) {
			t.Errorf("%s uses %q, want only options that macOS has too", script, use)
		}
	}
}
