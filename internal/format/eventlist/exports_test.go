package eventlist

import (
	"flag"
	"strings"
	"testing"

	"mirnode/internal/testkit/guidetest"
)

//go:generate go test -vet=off . -run TestTableOf -update

var update = flag.Bool("update", false, "write the table of known exports in docs/reference/event-lists.md")

func TestTableOfKnownExports(t *testing.T) {
	var rows []string
	for _, e := range exports {
		var groups []string
		for _, names := range e.signature {
			groups = append(groups, strings.ReplaceAll(guidetest.Code(names...), ", ", " or "))
		}
		rows = append(rows, guidetest.Row(e.product, strings.Join(groups, "; "), guidetest.Code(e.user...),
			guidetest.Code(e.timestamp...), guidetest.Code(e.choices[0]...), guidetest.Code(e.paid)))
	}
	const head = "| Export | Recognised by | User | Time | Status | A purchase's status |\n|---|---|---|---|---|---|\n"
	guidetest.Table(t, "../../../docs/reference/event-lists.md", head, rows, *update)
}
