package guidetest

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

// Table checks that the Markdown table which begins with head has exactly the given rows, which have
// no line ends. The head consists of the table's first two lines, with their line ends. If it is
// indented, as in a YAML file, so are the rows. With update, Table writes the rows into the file.
func Table(t testing.TB, file, head string, rows []string, update bool) {
	t.Helper()
	page, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, found := strings.Cut(string(page), head)
	if !found || len(rows) == 0 {
		t.Fatalf("%s has the table: %t, and the code has %d rows for it; want both\n%s", file, found, len(rows), head)
	}
	indent, _, _ := strings.Cut(head, "|")
	end := 0
	for line := range strings.Lines(rest) {
		if !strings.HasPrefix(line, indent+"|") {
			break
		}
		end += len(line)
	}
	want := indent + strings.Join(rows, "\n"+indent) + "\n"
	if rest[:end] == want {
		return
	}
	if !update {
		t.Errorf("a table in %s differs from the code:\n%sIf you meant to change it, run `go generate ./...`.",
			file, Difference(strings.Split(rest[:end], "\n"), strings.Split(want, "\n")))
		return
	}
	//nolint:gosec // the calling test names a file of the repository
	if err := os.WriteFile(file, []byte(before+head+want+rest[end:]), 0o600); err != nil {
		t.Fatal(err)
	}
}

// Difference describes the rows that only one of two tables has, on a line each. If both have the same rows, it
// names the first that is out of place. It returns "" for equal tables.
func Difference(got, want []string) string {
	var text strings.Builder
	for _, row := range got {
		if !slices.Contains(want, row) {
			text.WriteString("the page has: " + row + "\n")
		}
	}
	for _, row := range want {
		if !slices.Contains(got, row) {
			text.WriteString("it should have: " + row + "\n")
		}
	}
	if text.Len() > 0 || slices.Equal(got, want) {
		return text.String()
	}
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			return fmt.Sprintf("row %d is: %s\nit should be: %s\n", i+1, got[i], want[i])
		}
	}
	return fmt.Sprintf("the page has %d rows, and should have %d\n", len(got), len(want))
}

// Row returns a row of a Markdown table.
func Row(cells ...string) string { return "| " + strings.Join(cells, " | ") + " |" }

// Code returns the names as Markdown code, with commas between them.
func Code[Name ~string](names ...Name) string {
	quoted := make([]string, len(names))
	for i, name := range names {
		quoted[i] = "`" + string(name) + "`"
	}
	return strings.Join(quoted, ", ")
}
