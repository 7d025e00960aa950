package main

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"mirnode/internal/base/patience"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

// claimsPage returns docs/guides/sign-claims.md, and a folder with its programs under the names that the page
// gives them.
func claimsPage(t *testing.T) (page, dir string) {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("..", "..", "docs", "guides", "sign-claims.md"))
	if err != nil {
		t.Fatal(err)
	}
	page, dir = string(data), t.TempDir()
	writePrograms(t, page, dir, map[string]string{"python": "sign.py", "js": "sign.mjs", "php": "sign.php"})
	return page, dir
}

// writePrograms writes the programs of a page to a folder. The files are named by language.
func writePrograms(t *testing.T, page, dir string, files map[string]string) {
	t.Helper()
	for kind, file := range files {
		blocks := regexp.MustCompile("(?s)`"+regexp.QuoteMeta(file)+"`:\n\n```"+kind+"\n(.*?)```").FindAllStringSubmatch(page, -1)
		if len(blocks) != 1 {
			t.Fatalf("the page has %d programs called %s: mend this test", len(blocks), file)
		}
		if err := os.WriteFile(filepath.Join(dir, file), []byte(blocks[0][1]), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// TestClaimsPage runs the shell commands of docs/guides/sign-claims.md from top to bottom, in one shell.
func TestClaimsPage(t *testing.T) {
	testtier.Program(t, "openssl")
	t.Parallel()
	page, dir := claimsPage(t)
	var script strings.Builder
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(page, -1) {
		script.WriteString(block[1])
	}
	out := runPage(t, dir, script.String())
	rest := out
	for _, want := range []string{"2 claims: 2 accepted", "2 valid, 0 not", `"claimId":"claim_`} {
		_, after, found := strings.Cut(rest, want)
		if !found {
			t.Fatalf("%q is not printed, or not in its place:\n%s", want, out)
		}
		rest = after
	}
}

// runPage runs the commands of a page that starts a cluster first, and returns their output.
func runPage(t *testing.T, dir, script string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience.Scale(2*time.Minute))
	defer cancel()
	shell := proctest.Command(ctx, t, "bash", "-eu", "-o", "pipefail", "-c", "trap 'kill %1; wait %1' EXIT\n"+script)
	shell.Dir, shell.Env = dir, asUser(t, dir)
	out, err := shell.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return string(out)
}

// TestClaimPrograms signs events with the page's programs, and expects what `mir` signs.
func TestClaimPrograms(t *testing.T) {
	testtier.Program(t, "python3")
	t.Parallel()
	_, dir := claimsPage(t)
	run := func(program string, args ...string) string {
		t.Helper()
		cmd := exec.Command(program, args...)
		cmd.Dir, cmd.Env = dir, asUser(t, dir)
		var errors strings.Builder
		cmd.Stderr = &errors
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%s %s: %v\n%s", program, args, err, errors.String())
		}
		return string(out)
	}
	if err := os.WriteFile(filepath.Join(dir, "secret.txt"), []byte("correct horse battery staple\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	run("mir", "key", "new")
	const at = "2026-02-16T15:30:00Z"
	for user, order := range map[string]string{"4711": "A-17", "Köln/7": "\"Tasse\\\" </b> grün\t☕\u007f\u2028\u0001 007"} {
		event := filepath.Join(dir, "event.json")
		metadata := strings.NewReplacer("\\", `\\`, "\"", `\"`, "\t", `\t`, "\u0001", `\u0001`).Replace(order)
		if err := os.WriteFile(event, []byte(`{"type":"mir.transaction.completed","domain":"shop.test","user":"`+user+
			`","timestamp":"`+at+`","metadata":{"order":"`+metadata+`"}}`), 0o600); err != nil {
			t.Fatal(err)
		}
		want := run("mir", "claim", "sign", "--secret-file", "secret.txt", event)
		for program, file := range map[string]string{"python3": "sign.py", "node": "sign.mjs", "php": "sign.php"} {
			if got := run(program, file, user, at, order); got != want {
				t.Errorf("%s signs\n%s, want\n%s", file, got, want)
			}
		}
	}
}

func TestClaimProgramsStopWithoutTheirSecretOrKey(t *testing.T) {
	testtier.Program(t, "python3")
	t.Parallel()
	_, dir := claimsPage(t)
	const script = `mir key new
mv .mir/key.pem good.pem
for accident in 'rm secret.txt' 'echo > secret.txt' 'rm .mir/key.pem' 'openssl pkey -in good.pem -pubout > .mir/key.pem'; do
	cp good.pem .mir/key.pem
	echo 'correct horse battery staple' > secret.txt
	eval "$accident"
	for program in 'python3 sign.py' 'node sign.mjs' 'php sign.php'; do
		if $program 4711 2026-02-16T15:30:00Z A-17 2> /dev/null; then
			echo "$program succeeds after $accident, want a failure"
			exit 1
		fi
	done
done`
	shell := proctest.Command(t.Context(), t, "bash", "-eu", "-c", script)
	shell.Dir, shell.Env = dir, asUser(t, dir)
	if out, err := shell.CombinedOutput(); err != nil {
		t.Errorf("the script has ended with %v:\n%s", err, out)
	}
}
