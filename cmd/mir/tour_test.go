package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/guidetest"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

// TestTour runs the commands of the tour as a newcomer would, in the order of the page, against a
// cluster in a folder of the test's own. The commands that need the source (go run, make) and those
// that run until they are interrupted are run elsewhere: CI and the scripts.
func TestTour(t *testing.T) {
	testtier.Program(t, "openssl")
	t.Parallel()
	page, err := os.ReadFile(filepath.Join("..", "..", "docs", "start", "tour.md"))
	if err != nil {
		t.Fatal(err)
	}
	blocks := regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(string(page), -1)
	readme, err := os.ReadFile(filepath.Join("..", "..", "README.md"))
	if err != nil {
		t.Fatal(err)
	}
	var script strings.Builder
	for _, block := range blocks {
		if command := block[1]; strings.Contains(command, "cluster env") || strings.Contains(command, "issuer new") || strings.Contains(command, "curl") {
			script.WriteString(command)
		}
	}
	for _, part := range []string{"cluster env", "claim submit", "receipt verify", "log verify", "issuer verify-domain", "curl -s"} {
		if !strings.Contains(script.String(), part) {
			t.Fatalf("the tour has no command with %q any more: update this test", part)
		}
	}
	script.Write(regexp.MustCompile("(?m)^SUBJECT=[^`]*").Find(readme)) // its example needs a cluster too

	dir := t.TempDir()
	program, err := clustertest.Program()
	if err != nil {
		t.Fatal(err)
	}
	running := proctest.Command(t.Context(), t, program, "cluster", "--dir", filepath.Join(dir, "demo"))
	running.Stdout, running.Stderr = os.Stderr, os.Stderr
	if err := running.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = running.Process.Signal(os.Interrupt)
		if err := running.Wait(); err != nil {
			t.Errorf("the cluster did not end well: %v", err)
		}
	}()
	if out, err := exec.CommandContext(t.Context(), program, "cluster", "status", "--dir", filepath.Join(dir, "demo"), "--wait", "60s").CombinedOutput(); err != nil {
		t.Fatalf("the cluster does not start: %v\n%s", err, out)
	}

	commands := strings.NewReplacer("bin/mir", cli.ShellQuote(program), "/tmp/mir-demo", filepath.Join(dir, "demo")).Replace(script.String())
	shell := proctest.Command(t.Context(), t, "sh", "-eu", "-c", commands)
	shell.Dir = dir
	shell.Env = asUser(t, dir)
	out, err := shell.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	guidetest.CheckOutput(t, string(page), wrapSentences(string(out)))
	if want := `"receipt":.*\s*\{"claims":\[.*"domain":"demo.test".*\s*$`; !regexp.MustCompile(want).Match(out) {
		t.Errorf("the commands printed\n%s\nwant the README's receipt and claim at the end: %s", out, want)
	}
	if strings.Contains(string(out), "warning") {
		t.Errorf("the commands warn:\n%s", out)
	}
	checkIgnored(t, dir)
}

// wrapSentences breaks each long sentence as a terminal of 80 columns does, because the tour shows a terminal.
func wrapSentences(output string) string {
	oneLine := regexp.MustCompile(`(.{1,80})(?: |$)`)
	return regexp.MustCompile(`(?m)^[A-Z][a-z]+ .{75,}$`).ReplaceAllStringFunc(output, func(sentence string) string {
		return strings.TrimSuffix(oneLine.ReplaceAllString(sentence, "$1\n"), "\n")
	})
}

// checkIgnored finds out whether git ignores what the commands left, for they are run in the
// repository.
func checkIgnored(t *testing.T, dir string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", ".gitignore"))
	if err != nil {
		t.Fatal(err)
	}
	left, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	patterns := strings.Fields(regexp.MustCompile("(?m)^#.*$").ReplaceAllString(string(text), ""))
	for _, entry := range left {
		name := entry.Name()
		ignored := slices.ContainsFunc(patterns, func(pattern string) bool {
			matches, err := filepath.Match(strings.Trim(pattern, "/"), name)
			return err == nil && matches
		})
		// the cluster's folder and the home folder lie elsewhere
		if home := name == ".config" || name == "Library"; !ignored && !home && name != "demo" {
			t.Errorf("the commands leave %s in the repository, and .gitignore does not name it", name)
		}
	}
}
