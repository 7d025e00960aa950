package layout_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var namedTest = regexp.MustCompile(`\[` + "`(Test\\w+)`" + `\]\(\.\./\.\./([\w/]+_test\.go)\)`)

// promiseStart matches the beginning of a quoted promise, or the heading of a promise of our own.
var promiseStart = regexp.MustCompile(`\n\n(?:>|####) `)

// TestSecurityPage finds the tests that docs/design/threats.md names. Each row of a table whose last column
// is "shown by" needs one, and each promise ends with a paragraph that begins with "Shown by".
func TestSecurityPage(t *testing.T) {
	t.Chdir(root)
	page, err := os.ReadFile("docs/design/threats.md")
	if err != nil {
		t.Fatal(err)
	}
	rows, threats := 0, false
	for line := range strings.Lines(string(page)) {
		line = strings.TrimSpace(line)
		switch {
		case !strings.HasPrefix(line, "|"):
			threats = false
			continue
		case strings.HasSuffix(line, "| shown by |"):
			threats = true
			continue
		case !threats || strings.HasPrefix(line, "|---"):
			continue
		}
		rows++
		columns := strings.Split(strings.Trim(line, "|"), "|")
		if len(columns) != 3 {
			t.Errorf("this row does not have three columns: %s", line)
		}
		checkNamedTests(t, line, columns[len(columns)-1])
	}
	promises := promiseStart.Split(string(page), -1)[1:]
	for _, promise := range promises {
		promise, _, _ = strings.Cut(promise, "\n\n#")
		_, shownBy, _ := strings.Cut(promise, "\n\nShown by")
		checkNamedTests(t, promise, shownBy)
	}
	rights, err := os.ReadFile("docs/reference/security.md")
	if err != nil {
		t.Fatal(err)
	}
	checkNamedTests(t, "docs/reference/security.md", string(rights))
	if rows < 33 || len(promises) < 33 {
		t.Errorf("the page has only %d threats and %d promises", rows, len(promises))
	}
}

// checkNamedTests requires that shownBy links to at least one test, and that all its tests exist.
func checkNamedTests(t *testing.T, passage, shownBy string) {
	t.Helper()
	tests := namedTest.FindAllStringSubmatch(shownBy, -1)
	if len(tests) == 0 || len(tests) != strings.Count(shownBy, "Test") {
		t.Errorf("no test, or one without its file: %s", passage)
	}
	for _, test := range tests {
		source, err := os.ReadFile(filepath.FromSlash(test[2]))
		if err != nil || !strings.Contains(string(source), "\nfunc "+test[1]+"(t *testing.T) {") {
			t.Errorf("%s is not in %s: %v", test[1], test[2], err)
		}
	}
}

// TestAccountsKnowNoClaims: what a person does cannot be kept beside who the person is.
func TestAccountsKnowNoClaims(t *testing.T) {
	t.Chdir(root)
	may := []string{"internal/base", "internal/format", "internal/serving/moderation/restore", "store/kv"}
	for _, p := range listPackages(t) {
		if p.ImportPath != "mirnode/internal/serving/services/accounts" {
			continue
		}
		for _, imported := range p.Imports {
			if isOurs(imported) && !within(imported, may...) {
				t.Errorf("package accounts imports %s, want only %q", imported, may)
			}
		}
		return
	}
	t.Error("there is no package accounts")
}
