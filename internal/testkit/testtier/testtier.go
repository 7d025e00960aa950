// Package testtier divides the tests by what they need.
//
// The first tier needs only Go, and `make test` or a plain `go test` runs it. The second tier has the
// system tests, which run other programs or take long. `make test-system` installs those programs,
// and turns the tier on with TEST_SYSTEM=1. The Makefile also leaves a few whole packages to the second tier.
package testtier

import (
	"os"
	"testing"
)

// Variable is the environment variable that turns the system tests on when it is not empty.
const Variable = "TEST_SYSTEM"

// LeftAttribute is the attribute of a test that has skipped itself because it belongs to a later tier.
// The Makefile's next stage runs exactly the tests that have it.
const LeftAttribute = "left-for"

// SystemEnabled reports whether this run includes the system tests.
func SystemEnabled() bool {
	return os.Getenv(Variable) != ""
}

// System skips the test unless this run includes the system tests. The reason completes the sentence
// "This test …", as in "needs root".
func System(t testing.TB, reason string) {
	t.Helper()
	if !SystemEnabled() {
		t.Attr(LeftAttribute, "system")
		t.Skipf("This test %s, so `make test-system` or %s=1 runs it.", reason, Variable)
	}
	skipOutsideSample(t)
}

// Scenario makes the test a system test because of its length. Call it first in a test that takes
// more than a few seconds.
func Scenario(t testing.TB) {
	t.Helper()
	Long(t)
	System(t, "is a long scenario")
}

// Long skips the test under `go test -short`, which `make check` uses. Call it first in a test that
// starts processes or takes more than about a second.
func Long(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Attr(LeftAttribute, "long")
		t.Skip("This test is too long for -short, so run it without that flag.")
	}
}
