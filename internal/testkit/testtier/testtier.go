// Package testtier divides the tests into two tiers: `make check` runs the quick ones, and
// `make test` runs them all.
package testtier

import "testing"

// Long skips the test under `go test -short`. Call it first in a test that starts processes or takes
// more than about a second.
func Long(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("this test is too long for -short; `make test` or `make soak` runs it")
	}
}
