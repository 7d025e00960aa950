package main

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"mirnode/internal/base/patience"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

// TestRunbookForAHomeThatIsGone runs the commands of docs/guides/move-an-issuer.md in one shell. Before the first
// revocation, it also checks what the command says when it finds the home gone.
func TestRunbookForAHomeThatIsGone(t *testing.T) {
	testtier.Scenario(t)
	t.Parallel()
	page, err := os.ReadFile(filepath.Join("..", "..", "docs", "guides", "move-an-issuer.md"))
	if err != nil {
		t.Fatal(err)
	}
	script := "trap 'kill %1; wait %1' EXIT\n"
	for i, block := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllSubmatch(page, -1) {
		if script += string(block[1]); i == 0 {
			script += `mir assertion revoke "$WRONG" --retry-for 0s || echo "exit code $?"` + "\n"
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience.Scale(2*time.Minute))
	defer cancel()
	shell := proctest.Command(ctx, t, "bash", "-eu", "-c", script)
	shell.Dir = t.TempDir()
	shell.Env = asUser(t, shell.Dir)
	out, err := shell.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	t.Logf("%s", out)
	rest := string(out)
	for _, want := range []string{
		"any other node accepts this revocation", "exit code 3",
		"has logged the revocation", "The release is ours after all", "has logged the revocation", "not trusted since",
		"Keep the old record", "has not moved yet", "moved   issuer_",
		"Second edition", "active", "superseded", "revoked", "Second edition", "ACCEPT", "The issuer moved from",
	} {
		_, after, found := strings.Cut(rest, want)
		if !found {
			t.Fatalf("%q is not printed, or not in its place", want)
		}
		rest = after
	}
}
