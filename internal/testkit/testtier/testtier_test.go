package testtier_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/internal/testkit/testtier"
)

const childVariable = "TESTTIER_CHILD"

// again runs the calling test in a process of its own, and returns what that prints.
func again(t *testing.T, system string, flags ...string) string {
	child := exec.CommandContext(t.Context(), os.Args[0], append(flags, "-test.v", "-test.run", t.Name())...)
	child.Env = append(os.Environ(), childVariable+"=1", testtier.Variable+"="+system)
	output, _ := child.CombinedOutput()
	return string(output)
}

func TestAMissingProgramSkipsTheFirstTierAndFailsTheSecond(t *testing.T) {
	if os.Getenv(childVariable) != "" {
		testtier.Program(t, "no-such-program")
		return
	}
	t.Setenv(testtier.SampleVariable, "")
	for system, want := range map[string]string{"": "--- SKIP", "1": "--- FAIL"} {
		if got := again(t, system); !strings.Contains(got, want) || !strings.Contains(got, "needs no-such-program") {
			t.Errorf("with %s=%q, the test printed %q, want %q and the reason", testtier.Variable, system, got, want)
		}
	}
}

// `go test` reads the file of -test.testlogfile to learn what a cached result depends on.
func TestACachedResultDependsOnTheScripts(t *testing.T) {
	if os.Getenv(childVariable) != "" {
		testtier.RegisterSources()
		return
	}
	path := filepath.Join(t.TempDir(), "log")
	again(t, "", "-test.testlogfile", path)
	log, err := os.ReadFile(path)
	for _, folder := range []string{"api/pages/js/mir", "api/pages/portal/js", "test/browser/public"} {
		if !strings.Contains(string(log), "/"+folder+"\n") {
			t.Errorf("the test's inputs lack %s (error: %v), want every folder with scripts", folder, err)
		}
	}
}

func TestConsecutiveSeedsSampleATestOnce(t *testing.T) {
	if os.Getenv(childVariable) != "" {
		testtier.System(t, "is an example")
		return
	}
	t.Setenv(testtier.SampleVariable, "3")
	var printed strings.Builder
	for _, seed := range []string{"7", "8", "9"} {
		t.Setenv(testtier.SeedVariable, seed)
		printed.WriteString(again(t, "1"))
	}
	if got := printed.String(); strings.Count(got, "--- PASS") != 1 || strings.Count(got, "--- SKIP") != 2 {
		t.Errorf("three seeds printed %q, want one run and two skips", got)
	}
}
