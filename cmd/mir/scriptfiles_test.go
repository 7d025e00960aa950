package main

import (
	"os"
	"regexp"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"mirnode/internal/testkit/proctest"
)

// rewriteFile is the scripts' command `rewrite`. It stands in for sed and head, whose options differ
// between systems.
func rewriteFile(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: rewrite FILE PATTERN TEXT")
	}
	pattern, err := regexp.Compile(args[1])
	ts.Check(err)
	text := ts.ReadFile(args[0])
	match := pattern.FindStringIndex(text)
	if match == nil {
		ts.Fatalf("%s has no match of %q", args[0], pattern)
		return
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(text[:match[0]]+args[2]+text[match[1]:]), 0o600))
}

// reserveAddresses is the scripts' command `reserve`.
func reserveAddresses(ts *testscript.TestScript, neg bool, names []string) {
	if neg || len(names) == 0 {
		ts.Fatalf("usage: reserve NAME…")
	}
	for _, name := range names {
		ts.Setenv(name, proctest.FreeAddress(ts.Value(scriptTest{}).(testing.TB)).String())
	}
}
