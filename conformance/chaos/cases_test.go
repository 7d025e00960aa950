package chaos_test

import (
	"strings"
	"testing"

	"mirnode/conformance/chaos"
)

func TestCasesAreValid(t *testing.T) {
	seen := make(map[string]bool)
	for _, c := range chaos.Cases() {
		if seen[c.ID] || c.Section() != "chaos" || c.Title == "" || c.Why == "" || c.Requirement.Level == "" || strings.Contains(c.Title, "\n") {
			t.Errorf("the case is %+v, want a unique ID in the section chaos, a title of one line, a reason and a level", c)
		}
		seen[c.ID] = true
	}
	if len(seen) < 10 {
		t.Errorf("there are %d cases", len(seen))
	}
}
