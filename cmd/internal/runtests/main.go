// Command runtests runs `go test` for the Makefile, keeps its full output in a file, and ends with what a
// person needs: each failing test, its seed and the command that repeats it.
//
//	runtests run [-left-by LOGS] LOG FLAG… PACKAGE…
//	runtests report LOG…
//
// A run writes the output to LOG.log, and the events of `go test -json` to LOG.json. It prints a line for
// each package, and succeeds even if tests fail, so that later runs still take place. The report gives
// the verdict on all of them.
//
// A test that belongs to a later tier skips itself, and says so with an attribute (see package testtier).
// -left-by takes a comma-separated list of earlier logs, and selects exactly those tests. That is how the
// tiers together run each test once.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"
)

var (
	errUsage  = errors.New("usage: runtests run [-left-by LOGS] LOG FLAG… PACKAGE…, or runtests report LOG…")
	errFailed = errors.New("tests have failed")
)

func main() {
	err := execute(context.Background(), os.Args[1:], os.Stdout)
	if err == nil {
		return
	}
	if !errors.Is(err, errFailed) { // the report has said which
		fmt.Fprintln(os.Stderr, "runtests:", err)
	}
	os.Exit(1)
}

func execute(ctx context.Context, args []string, out io.Writer) error {
	if len(args) < 2 {
		return errUsage
	}
	switch args[0] {
	case "report":
		return report(args[1:], out)
	case "run":
		flags := flag.NewFlagSet("run", flag.ContinueOnError)
		leftBy := flags.String("left-by", "", "run only the tests that these logs have left for a later tier")
		if flags.Parse(args[1:]) != nil || flags.NArg() < 2 {
			return errUsage
		}
		return run(ctx, flags.Arg(0), strings.FieldsFunc(*leftBy, isComma), flags.Args()[1:], out)
	}
	return errUsage
}

func isComma(r rune) bool { return r == ',' }
