package conformance

import (
	"encoding/json"
	"strings"
	"testing"

	"mirnode/conformance/cases"
)

// TestBrokenCases checks that an invalid case is reported before the run.
func TestBrokenCases(t *testing.T) {
	steps := func(step string) []cases.Case {
		return []cases.Case{{ID: "keys/mine", Kind: cases.KindScenario, Steps: []json.RawMessage{json.RawMessage(step)}}}
	}
	if err := checkCases(steps(`{"note":"nothing"}`)); err != nil {
		t.Error(err)
	}
	err := checkCases(steps(`{"requst":{"node":1}}`))
	if err == nil || !strings.Contains(err.Error(), "keys/mine") || !strings.Contains(err.Error(), "requst") {
		t.Errorf("error %v, want one that names the case and the verb", err)
	}
}
