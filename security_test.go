package mirnode_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var namedTest = regexp.MustCompile(`\[` + "`(Test\\w+)`" + `\]\(\.\./([\w/]+_test\.go)\)`)

// TestSecurityPage finds the tests that docs/security.md names. Each row of a table whose last column
// is "shown by" needs one, so a new part of the page is a heading and such a table.
func TestSecurityPage(t *testing.T) {
	page, err := os.ReadFile("docs/security.md")
	if err != nil {
		t.Fatal(err)
	}
	rows, promises := 0, false
	for line := range strings.Lines(string(page)) {
		line = strings.TrimSpace(line)
		switch {
		case !strings.HasPrefix(line, "|"):
			promises = false
			continue
		case strings.HasSuffix(line, "| shown by |"):
			promises = true
			continue
		case !promises || strings.HasPrefix(line, "|---"):
			continue
		}
		rows++
		columns := strings.Split(strings.Trim(line, "|"), "|")
		tests := namedTest.FindAllStringSubmatch(columns[len(columns)-1], -1)
		if len(columns) != 3 || len(tests) == 0 || len(tests) != strings.Count(columns[2], "Test") {
			t.Errorf("no test, or one without its file: %s", line)
		}
		for _, test := range tests {
			source, err := os.ReadFile(filepath.FromSlash(test[2]))
			if err != nil || !strings.Contains(string(source), "\nfunc "+test[1]+"(t *testing.T) {") {
				t.Errorf("%s is not in %s: %v", test[1], test[2], err)
			}
		}
	}
	if rows < 33 {
		t.Errorf("the page has %d promises", rows)
	}
}

// TestAccountsKnowNoClaims: what a person does cannot be kept beside who the person is.
func TestAccountsKnowNoClaims(t *testing.T) {
	for _, p := range listPackages(t) {
		if p.ImportPath != "mirnode/accounts" {
			continue
		}
		for _, imported := range p.Imports {
			if strings.HasPrefix(imported, "mirnode/") && !strings.HasPrefix(imported, "mirnode/internal/") && imported != "mirnode/store/kv" {
				t.Errorf("it imports %s", imported)
			}
		}
		return
	}
	t.Error("there is no package accounts")
}
