package assertion

import (
	"strings"

	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// scopeHelp describes --scope, and lists the labels of each type.
func scopeHelp() string {
	terms := map[protocol.AssertionType][]string{}
	for _, label := range position.Labels {
		terms[label.Types[0]] = append(terms[label.Types[0]], label.Terms[0])
	}
	lines := []string{"what exactly the type is about; signed. Readers see these labels in the headline:"}
	for _, typ := range protocol.AssertionTypes() {
		if len(terms[typ]) > 0 {
			lines = append(lines, string(typ)+": "+strings.Join(terms[typ], ", "))
		}
	}
	return strings.Join(lines, "\n")
}
