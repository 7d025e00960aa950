package report_test

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	"mirnode/conformance"
	"mirnode/conformance/cases"
	"mirnode/conformance/report"
)

// findings is a target that answers each case with the finding under its ID.
type findings map[string]cases.Finding

func (f findings) Play(_ context.Context, c *cases.Case) cases.Finding { return f[c.ID] }

const noRecords = "records from other nodes do not arrive at node 2"

// run runs a MUST for each finding. The case "log/listed" is an expected failure.
func (f findings) run(t *testing.T) *conformance.Result {
	t.Helper()
	options := conformance.Options{Player: f, Expected: map[string]string{"log/listed": "known"}}
	for id := range f {
		options.Cases = append(options.Cases, *newCase(id, cases.Must, "a title", "the rule of "+id, "API", "why"))
	}
	result, err := conformance.Run(t.Context(), options)
	if err != nil {
		t.Fatal(err)
	}
	return result
}

func TestAnUntestedCaseNeverConforms(t *testing.T) {
	for _, id := range []string{"log/private", "log/listed"} {
		r := findings{"log/fine": {Passed: true}, id: {Untested: true, Cause: noRecords, Message: "step 4"}}.run(t)
		counts := conformance.Counts{Pass: 1, Skip: 1}
		if r.Code() != conformance.CodeUnfinished || r.Conforms() || r.Counts() != counts {
			t.Errorf("%s: got the code %d, conforms %v and %+v, want 3, false, one pass and one skip",
				id, r.Code(), r.Conforms(), r.Counts())
		}
		const why = "1 case could not be tested, because " + noRecords
		for format, want := range map[report.Format]string{
			report.Text:  "Verdict: no verdict: in 1 of 2 cases, nothing failed; " + why + "\n",
			report.JUnit: `<error message="` + why,
			report.HTML:  "Could not be tested, because " + noRecords,
			report.JSON:  `"untested": true`,
		} {
			if got := string(write(t, format, r)); !strings.Contains(got, want) {
				t.Errorf("%s: the %s report lacks %q:\n%s", id, format, want, got)
			}
		}
		if got := string(badge(t, r)); !strings.Contains(got, "1 could not be tested") {
			t.Errorf("%s: the badge does not say that a case could not be tested:\n%s", id, got)
		}
	}
}

func TestTheReportLeadsWithTheMostFrequentCause(t *testing.T) {
	r := findings{
		"log/a-mail":  {Untested: true, Cause: "an email does not arrive"},
		"log/b-note":  {Untested: true, Cause: noRecords, Message: "step 4"},
		"log/c-home":  {Untested: true, Cause: noRecords},
		"log/spreads": {Cause: noRecords},
		"log/wrong":   {Message: "it was accepted"},
	}.run(t)
	if r.Code() != conformance.CodeMustFailed {
		t.Errorf("got the code %d, want 1, since a MUST has failed", r.Code())
	}
	_, text, _ := strings.Cut(string(write(t, report.Text, r)), "\n\n")
	want := "Could not be tested (3)\n\n  2 cases, because " + noRecords + "\n        log/b-note, log/c-home\n" +
		"        The same cause may explain why these failed: log/spreads\n        found: log/b-note, step 4\n"
	if !strings.HasPrefix(text, want) || strings.Contains(text, "the rule of log/b-note") {
		t.Errorf("got the report\n%s\nwant it to quote no untested rule, and to begin with\n%s", text, want)
	}
	var document struct {
		Causes []struct{ Untested, Failed []string }
	}
	if err := json.Unmarshal(write(t, report.JSON, r), &document); err != nil {
		t.Fatal(err)
	}
	if got := document.Causes; len(got) != 2 || len(got[0].Untested) != 2 || len(got[0].Failed) != 1 {
		t.Errorf("got the causes %+v in JSON, want two, the first with two untested cases and one failure", got)
	}
}
