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

// TestPartnersPage runs the commands of docs/guides/send-events.md from top to bottom in one shell.
func TestPartnersPage(t *testing.T) {
	testtier.Program(t, "curl")
	t.Parallel()
	page, err := os.ReadFile(filepath.Join("..", "..", "docs", "guides", "send-events.md"))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	writePrograms(t, string(page), dir, map[string]string{"php": "send.php", "js": "send.mjs"})
	proctest.LinkPackage(t, dir, filepath.Join("..", ".."))
	runClusterPage(t, dir, string(page),
		"API key  in owner.key", "name   _mir-verify.shop.test", "name   _mir-key.shop.test", "shop.test is ready", "API key  in server.key",
		`"duplicate":false`, `"private":true`, `"receipt":"c2sp.org`, "ACCEPT", "201 {", "already known: claim_", "3 events: 2 new, 1 already known", `"status":200`, "mir.transaction.fulfilled", `Not sent: "E-Mail", "Betrag"`, "Left out line 4", "2 events: 2 new",
		"ACCEPT", "secret.txt", "mir.transaction.completed", "API key  in server2.key",
		"Next: the new key is now signing. The record with", "key.pem", "mir erasure request --domain shop.test", "stopped", "Keep this record",
	)
}

// TestAuditPages does the same for docs/guides/read-histories.md, and for
// docs/guides/watch-a-domain.md, which goes on from it.
func TestAuditPages(t *testing.T) {
	testtier.Program(t, "curl")
	t.Parallel()
	pages := ""
	for _, name := range []string{"guides/read-histories.md", "guides/watch-a-domain.md"} {
		page, err := os.ReadFile(filepath.Join("..", "..", "docs", name))
		if err != nil {
			t.Fatal(err)
		}
		pages += string(page)
	}
	pages += "```sh\nmir audit export --out .mir/key.pem || grep PRIVATE .mir/key.pem\nmir audit export --key-id key_0\n```"
	pages += "```sh\nmir watch --alerts --type link.ended --cursor 0 --count 1\n" +
		"! mir webhook add not-a-url --alerts --type link.accepted\n```"
	runClusterPage(t, t.TempDir(), pages, "1 event over 0 days", `"events":1`, "enters this code", "not linked", "enters this code",
		"POST /resolve", "is entry", "ACCEPT", "feed.test", "key.published", "claim.logged", `"type":"claim.logged"`, "known, has signed",
		"will not be overwritten", "BEGIN PRIVATE KEY", "No row matches",
		"link.ended is never an alert", "link.accepted is never an alert")
}

// runClusterPage runs the shell commands of a page, which must print these texts in this order.
func runClusterPage(t *testing.T, dir, page string, printed ...string) {
	t.Helper()
	script := "trap 'kill %1; wait %1' EXIT\n"
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(page, -1) {
		script += block[1]
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience.Scale(3*time.Minute))
	defer cancel()
	shell := proctest.Command(ctx, t, "bash", "-eu", "-c", script)
	shell.Dir = dir
	shell.Env = asUser(t, shell.Dir)
	out, err := shell.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	rest := string(out)
	for _, want := range printed {
		_, after, found := strings.Cut(rest, want)
		if !found {
			t.Fatalf("%q is not printed, or not in its place:\n%s", want, out)
		}
		rest = after
	}
}
