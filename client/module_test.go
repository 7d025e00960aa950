package client_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirnode/internal/testkit/testtier"
)

// TestOwnModule builds the program of docs/reference/api.md in a module of its own, with the commands there.
func TestOwnModule(t *testing.T) {
	testtier.Scenario(t)
	page, err := os.ReadFile(filepath.Join("..", "docs", "reference", "api.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "## From Go\n")
	program := regexp.MustCompile("(?s)```go\n(.*?)```").FindStringSubmatch(section)
	commands := regexp.MustCompile("(?s)```text\n(.*?)```").FindStringSubmatch(section)
	if program == nil || commands == nil {
		t.Fatal("docs/reference/api.md has no program, or no commands")
	}
	source, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	link := filepath.Join(t.TempDir(), "mirnode") // go cannot vendor a module whose path has a space
	if err := os.Symlink(source, link); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "main.go"), []byte(program[1]), 0o600); err != nil {
		t.Fatal(err)
	}
	script := "go mod init example.com/shop\n" + strings.ReplaceAll(commands[1], "/src/mirnode", link) + "go run -mod=vendor . " + resolver
	run := exec.CommandContext(t.Context(), "sh", "-eu", "-c", script)
	// The modules come from the cache that this module has filled and verified, so no network is needed.
	run.Dir, run.Env = dir, append(os.Environ(), "MIR_NODE="+nodeURL, "GOSUMDB=off", "GOPROXY=off")
	run.Env = append(run.Env, "CGO_ENABLED=0") // as for the program, whose compiled packages can then be used
	run.Stdin = strings.NewReader(string(signClaim("of another module").Raw()))
	if out, err := run.CombinedOutput(); err != nil || !strings.Contains(string(out), "\nACCEPT claim_") {
		t.Errorf("%v\n%s", err, out)
	}
}
