package main

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"mirnode/conformance/cases"
	"mirnode/conformance/scenario"
	"mirnode/internal/base/patience"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

// TestConformancePage runs the shell commands of docs/guides/test-an-implementation.md in one shell, from top to
// bottom, and checks the case that docs/spec/conformance.md shows.
func TestConformancePage(t *testing.T) {
	testtier.Scenario(t)
	t.Parallel()
	data, err := os.ReadFile(filepath.Join("..", "..", "docs", "guides", "test-an-implementation.md"))
	if err != nil {
		t.Fatal(err)
	}
	spec, err := os.ReadFile(filepath.Join("..", "..", "docs", "spec", "conformance.md"))
	if err != nil {
		t.Fatal(err)
	}
	page, dir := string(data), t.TempDir()
	known := regexp.MustCompile("(?s)```text known.txt\n(.*?)```").FindStringSubmatch(page)
	shown := regexp.MustCompile("(?s)```json scenario\n(.*?)```").FindStringSubmatch(string(spec))
	if known == nil || shown == nil {
		t.Fatal("the page shows no list of expected failures, or no case: mend this test")
	}
	if err := os.WriteFile(filepath.Join(dir, "known.txt"), []byte(known[1]), 0o600); err != nil {
		t.Fatal(err)
	}
	var example cases.Case
	if err := json.Unmarshal([]byte(shown[1]), &example); err != nil {
		t.Fatal(err)
	}
	if err := scenario.Check(&example); err != nil {
		t.Errorf("the page's case cannot be played: %v", err)
	}

	var script strings.Builder
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(page, -1) {
		script.WriteString(block[1])
	}
	// a node that never comes up is waited for again and again
	ctx, cancel := context.WithTimeout(t.Context(), patience.Scale(3*time.Minute))
	defer cancel()
	shell := proctest.Command(ctx, t, "bash", "-eu", "-o", "pipefail", "-c", script.String())
	shell.Dir, shell.Env = dir, asUser(t, dir)
	out, err := shell.CombinedOutput()
	if err != nil {
		report, _ := os.ReadFile(filepath.Join(dir, "report.txt"))
		t.Fatalf("%v\n%s\n%s", err, out, report)
	}
	for _, file := range []string{"report.json", "report.txt", "report.html", "badge.svg", "report.xml", "publish/zone.txt", "exported/vectors/keys.json", "exported/cases/canonical/array-order-changed.json"} {
		if info, err := os.Stat(filepath.Join(dir, file)); err != nil || info.Size() == 0 {
			t.Errorf("%s: Stat() = %v, want a file that is not empty", file, err)
		}
	}
	report, err := os.ReadFile(filepath.Join(dir, "report.txt"))
	if err != nil || !strings.Contains(string(report), "nobody publishes its key") {
		t.Errorf("the report names no reason for the expected failure: %v\n%s", err, report)
	}
}
