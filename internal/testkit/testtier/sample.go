package testtier

import (
	"hash/crc32"
	"os"
	"strconv"
	"strings"
	"testing"
)

// SampleVariable is the environment variable that limits a run to about one in N of the system tests.
// The seed chooses them, and any N consecutive seeds run each test once.
const SampleVariable = "TEST_SAMPLE"

// skipOutsideSample skips a test that the run's sample leaves out. Subtests go with their top-level test.
func skipOutsideSample(t testing.TB) {
	t.Helper()
	text := os.Getenv(SampleVariable)
	if text == "" {
		return
	}
	shares, err := strconv.ParseUint(text, 10, 64)
	if err != nil || shares == 0 {
		t.Fatalf("%s is %q, want a positive number", SampleVariable, text)
	}
	name, _, _ := strings.Cut(t.Name(), "/")
	if share := uint64(crc32.ChecksumIEEE([]byte(name))) % shares; share != Seed(t)%shares {
		t.Skipf("This test is not in the sample, but %s=%d runs it.", SeedVariable, share)
	}
}
