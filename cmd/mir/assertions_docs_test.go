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

// TestAssertionsPage runs the commands of docs/guides/sign-assertions.md in one shell, with those of
// publish-codes.md after the denial. It then runs the programs of docs/reference/api.md for that issuer.
func TestAssertionsPage(t *testing.T) {
	testtier.Program(t, "openssl")
	t.Parallel()
	read := func(name string) string {
		data, err := os.ReadFile(filepath.Join("..", "..", "docs", name))
		if err != nil {
			t.Fatal(err)
		}
		return string(data)
	}
	denial, withdrawal, _ := strings.Cut(read("guides/sign-assertions.md"), "\n## Revoke and supersede\n")
	guides := denial + read("guides/publish-codes.md") + withdrawal
	page, dir := read("reference/api.md"), t.TempDir()
	for kind, file := range map[string]string{"js": "say.mjs", "python": "look.py"} {
		blocks := regexp.MustCompile("(?s)`"+regexp.QuoteMeta(file)+"`[^\n]*:\n\n```"+kind+"\n(.*?)```").FindAllStringSubmatch(page, -1)
		if len(blocks) != 1 || strings.Count(page, "```"+kind+"\n") != 1 {
			t.Fatalf("the page has %d programs called %s: mend this test", len(blocks), file)
		}
		if err := os.WriteFile(filepath.Join(dir, file), []byte(blocks[0][1]), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	var script strings.Builder
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(guides, -1) {
		script.WriteString(block[1])
	}
	script.WriteString("NODE=$MIR_NODE API_KEY=$(cat desk.key)\ncp laptop.pem key.pem\n")
	script.WriteString(regexp.MustCompile("export NODE ISSUER[^`]*").FindString(page))
	// a look-up that never succeeds is asked for again and again
	ctx, cancel := context.WithTimeout(t.Context(), patience.Scale(2*time.Minute))
	defer cancel()
	shell := proctest.Command(ctx, t, "bash", "-eu", "-c", "trap 'kill %1; wait %1' EXIT\n"+script.String())
	shell.Dir = dir
	shell.Env = asUser(t, dir)
	out, err := shell.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	rest := string(out)
	for _, want := range []string{
		"API key  in desk.key", "not verified", "news.test: verified", "ISSUED_BY  photo.jpg", "No assertions found", "NOT_ISSUED_BY  fake.mp4", `"context":"Impersonates our CFO"`,
		"news.test says this file is not theirs", "the same scene as one that news.test says is not", `"distance":`, "filled in: content code ISCC:EE",
		"further codes", "is complete", "possibly related to a picture that news.test", "other views of it",
		"Fabricated; the police know", ": revoked ", "Withdrawn or replaced", "ACCEPT", "proved", "ACCEPT  proof.json",
		"/assertions?hash=", "news.test says",
	} {
		_, after, found := strings.Cut(rest, want)
		if !found {
			t.Fatalf("%q is not printed, or not in its place:\n%s", want, out)
		}
		rest = after
	}
}
