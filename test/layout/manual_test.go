package layout_test

import (
	"flag"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"mirnode/internal/testkit/guidetest"
)

//go:generate go test -vet=off . -run TestTableOf -update

var update = flag.Bool("update", false, "write the manual's tables of cautions and metrics")

// A node's /manual and the package have no source code, so their readers cannot follow a link to it.
func TestManualNeedsNoInternalSource(t *testing.T) {
	t.Chdir(root)
	pointer := regexp.MustCompile(`(?:\]\(|\]: |go doc (?:-\w+ )*)[^\s)]*\binternal\b[^\s)]*`)
	for _, file := range glob(t, "docs/start/*.md", "docs/guides/*.md", "docs/reference/*.md") {
		page, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if filepath.Base(file) == "security.md" {
			page = namedTest.ReplaceAll(page, nil)
		}
		for _, found := range pointer.FindAll(page, -1) {
			t.Errorf("%s sends its readers to %q, want the facts on the page itself", file, found)
		}
	}
}

// TestTableOfCautions takes each caution's meaning from the comment of its constant.
func TestTableOfCautions(t *testing.T) {
	t.Chdir(root)
	var rows []string
	for _, constant := range syntaxIn[*ast.ValueSpec](t, "internal/reading/position/*.go") {
		kind, ok := constant.Type.(*ast.Ident)
		if !ok || kind.Name != "Caution" || len(constant.Values) == 0 {
			continue
		}
		comment := strings.Join(strings.Fields(constant.Doc.Text()), " ")
		opening := constant.Names[0].Name + " means that "
		meaning, ok := strings.CutPrefix(comment, opening)
		if !ok {
			t.Fatalf("a caution has the comment %q, want one that begins with %q", comment, opening)
		}
		code := guidetest.Code(literalText(constant.Values[0]))
		rows = append(rows, guidetest.Row(code, strings.ToUpper(meaning[:1])+meaning[1:]))
	}
	guidetest.Table(t, "docs/reference/answers.md", "| Caution | Meaning |\n|---|---|\n", rows, *update)
	guidetest.Table(t, "api/openapi.yaml", "        | Caution | Meaning |\n        |---|---|\n", rows, *update)
}

// TestTableOfMetrics reads the source, because no single node shows all metrics. Each metric's name
// is followed there by its help text, either as an argument or as a field.
func TestTableOfMetrics(t *testing.T) {
	t.Chdir(root)
	var rows []string
	for _, node := range syntaxIn[ast.Expr](t, "api/internal/*/*.go") {
		var values []ast.Expr
		switch node := node.(type) {
		case *ast.CallExpr:
			values = node.Args
		case *ast.CompositeLit:
			values = node.Elts
		}
		if len(values) < 2 || !strings.HasPrefix(literalText(values[0]), "mir_") {
			continue
		}
		name, help := literalText(values[0]), literalText(values[1])
		if help == "" {
			t.Errorf("the name %s is followed by no literal, want the metric's help text", name)
		}
		rows = append(rows, guidetest.Row(guidetest.Code(name), help))
	}
	slices.Sort(rows)
	guidetest.Table(t, "docs/reference/metrics.md", "| Metric | Meaning |\n|---|---|\n", rows, *update)
}

// literalText returns the value of a string literal, of a sum of literals, or of a field that is set
// to either. It returns "" for other expressions.
func literalText(expression ast.Expr) string {
	switch e := expression.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(e.Value) // a number has no text
		return text
	case *ast.BinaryExpr:
		return literalText(e.X) + literalText(e.Y)
	case *ast.KeyValueExpr:
		return literalText(e.Value)
	}
	return ""
}

// syntaxIn returns the syntax nodes of one type in the files that match a pattern, apart from tests.
func syntaxIn[Node ast.Node](t *testing.T, pattern string) (nodes []Node) {
	t.Helper()
	for _, name := range glob(t, pattern) {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			if wanted, ok := node.(Node); ok {
				nodes = append(nodes, wanted)
			}
		}
	}
	return nodes
}

func glob(t *testing.T, patterns ...string) (files []string) {
	t.Helper()
	for _, pattern := range patterns {
		matches, err := filepath.Glob(pattern)
		if err != nil || len(matches) == 0 {
			t.Fatalf("Glob(%s) = %v, %v, want some files", pattern, matches, err)
		}
		files = append(files, matches...)
	}
	return files
}
