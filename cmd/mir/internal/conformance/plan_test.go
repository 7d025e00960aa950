package conformance

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"mirnode/conformance"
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

// TestOnlyOwnNodesAreFlooded makes plans, and so contacts no node.
func TestOnlyOwnNodesAreFlooded(t *testing.T) {
	for _, test := range []struct{ nodes, operators, only, want string }{
		{"https://node.example", "", "", ""},
		{"https://node.example", "", "level=MUST */*", ""},
		{"https://localhost.example", "", "", ""},
		{"http://127.0.0.1:1 https://node.example", "", "", ""},
		{"https://node.example", "", "hostile level=MUST", "hostile"},
		{"https://node.example", "", "limits/long-url", "limits"},
		{"https://node.example", "http://127.0.0.1:2", "", "hostile limits"},
		{"http://127.0.0.1:1 http://localhost:2 http://[::1]:3", "", "", "hostile limits"},
	} {
		run := &conformanceRun{nodes: strings.Fields(test.nodes), operators: strings.Fields(test.operators)}
		if test.only != "" {
			run.only = strings.Fields(test.only)
		}
		target, err := newNodesTarget(run)
		if err != nil {
			t.Fatal(err)
		}
		plan, err := run.plan(target)
		if err != nil {
			t.Fatal(err)
		}
		var flooding []string
		for _, c := range plan.chosen {
			floods := c.Section() == "hostile" || c.Section() == "limits"
			if floods && len(conformance.Unmet(&c, plan.offers)) == 0 {
				flooding = append(flooding, c.Section())
			}
		}
		if got := strings.Join(slices.Compact(flooding), " "); got != test.want {
			t.Errorf("--node %q --operator %q --only %q runs the sections %q, want %q", test.nodes, test.operators,
				test.only, got, test.want)
		}
	}
}
