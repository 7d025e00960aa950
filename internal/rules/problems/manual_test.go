package problems_test

import (
	"cmp"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirnode/internal/base/amount"
	"mirnode/internal/rules/problems"
)

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile("../../../" + path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestTableOfProblems(t *testing.T) {
	var got, want []string
	row := regexp.MustCompile("(?m)^\\| `(?P<name>[a-z-]+)` \\|.*\\|(?P<wait>.*)\\|$")
	for _, found := range row.FindAllStringSubmatch(read(t, "docs/reference/problems.md"), -1) {
		got = append(got, found[1]+" after "+cmp.Or(strings.TrimSpace(found[2]), "0 seconds"))
	}
	for _, name := range append(problems.Names(), problems.Settings, problems.RecoveryFile) {
		want = append(want, name+" after "+amount.Duration(problems.Patience(name)))
	}
	if !slices.Equal(got, want) {
		t.Errorf("the manual lists\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}
