package layout_test

import (
	"os/exec"
	"strings"
	"testing"
)

func TestProgressCountsPackagesAndHidesNoFailure(t *testing.T) {
	t.Chdir(root)
	for _, test := range []struct {
		script, want string
		code         int
	}{
		{`echo net/http >&2; printf 'ok  \tmirnode/api\t1s\n'; false`, "Working: 2 of 3 packages", 1},
		{`echo net/http`, "Working: 3 of 3 packages", 0},
		{`printf 'a.go:1:2: undefined: x' >&2; exit 2`, "a.go:1:2: undefined: x\n", 2},
		{`printf 'FAIL\tmirnode/api\n'; exit 1`, "FAIL\tmirnode/api\n", 1},
		{`kill -9 $$`, "Working: 0 of 3 packages", 137},
	} {
		command := exec.CommandContext(t.Context(), "scripts/progress", "Working", "3", "sh", "-c", test.script)
		output, err := command.Output()
		if command.ProcessState.ExitCode() != test.code || !strings.Contains(string(output), test.want) {
			t.Errorf("with %q, progress printed %q (%v), want %q and exit code %d",
				test.script, output, err, test.want, test.code)
		}
	}
}
