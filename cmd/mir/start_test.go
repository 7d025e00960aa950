package main

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

const module = "mirnode"

// A script pays for the packages' initialisation with every command that it runs.
func TestOurPackagesAllocateLittleAtTheStart(t *testing.T) {
	const maxBytes = 256 << 10
	testtier.Long(t)
	t.Parallel()
	program, err := clustertest.Program()
	if err != nil {
		t.Fatal(err)
	}
	version := proctest.Command(t.Context(), t, program, "version")
	version.Env = append(version.Environ(), "GODEBUG=inittrace=1")
	trace, err := version.CombinedOutput()
	if err != nil {
		t.Fatalf("mir version: %v\n%s", err, trace)
	}
	var lines []string
	total := 0
	for _, match := range regexp.MustCompile(`init `+module+`/.* (?P<size>\d+) bytes`).FindAllSubmatch(trace, -1) {
		size, err := strconv.Atoi(string(match[1]))
		if err != nil {
			t.Fatal(err)
		}
		total += size
		lines = append(lines, string(match[0]))
	}
	if total == 0 || total > maxBytes {
		t.Errorf("our packages allocate %d bytes at the start, want 1 to %d. Use lazyregexp or sync.OnceValue.\n%s",
			total, maxBytes, strings.Join(lines, "\n"))
	}
}
