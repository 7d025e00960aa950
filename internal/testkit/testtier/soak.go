package testtier

import (
	"os"
	"testing"
)

// SoakVariable names an environment variable. If it is not empty, tests run all their seeds and rows
// instead of the sample that CI takes.
const SoakVariable = "TEST_SOAK"

// Soak skips the test outside the soak. Call it only in a test that repeats another one, as on a further
// store or with a further row of the same kind. The report counts the test as skipped.
func Soak(t testing.TB) {
	t.Helper()
	if os.Getenv(SoakVariable) == "" {
		t.Skipf("This test repeats another one, so `make soak` or TEST_SYSTEM=1 %s=1 runs it.", SoakVariable)
	}
}

// Sized returns whole in the soak, and sample otherwise. Use it for a number of seeds or a list of rows.
func Sized[T any](sample, whole T) T {
	if os.Getenv(SoakVariable) == "" {
		return sample
	}
	return whole
}
