package position_test

import (
	"flag"
	"testing"

	"mirnode/internal/reading/position"
	"mirnode/internal/testkit/guidetest"
)

//go:generate go test -vet=off . -run TestTableOf -update

var update = flag.Bool("update", false, "write the table of labels in docs/reference/answers.md")

func TestTableOfLabels(t *testing.T) {
	var rows []string
	for _, label := range position.Labels {
		name := guidetest.Code(label.Name)
		rows = append(rows, guidetest.Row(name, guidetest.Code(label.Types...), guidetest.Code(label.Terms...)))
	}
	const head = "| Label | Types of statement | Terms |\n|---|---|---|\n"
	guidetest.Table(t, "../../../docs/reference/answers.md", head, rows, *update)
}
