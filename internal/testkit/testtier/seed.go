package testtier

import (
	"os"
	"strconv"
	"testing"
)

// SeedVariable is the environment variable with the seed of the tests that vary from run to run.
const SeedVariable = "TEST_SEED"

// Seed returns the run's seed, which is 1 unless TEST_SEED has another. `make repeat` gives each round
// its own. The test fails if the variable is not a number.
func Seed(t testing.TB) uint64 {
	t.Helper()
	text := os.Getenv(SeedVariable)
	if text == "" {
		return 1
	}
	seed, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		t.Fatalf("%s is %q, want a number", SeedVariable, text)
	}
	return seed
}
