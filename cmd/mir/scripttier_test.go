package main

import (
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
