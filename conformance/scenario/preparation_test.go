package scenario_test

import (
	"net/http"
	"testing"
)

func TestAFailedPreparationLeavesTheRuleUntested(t *testing.T) {
	w := testWorld(t, 2, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/ok" {
			w.WriteHeader(http.StatusNotFound)
		}
		_, _ = w.Write([]byte(`{"note":"secret"}`))
	})
	const (
		submit  = `{"request":{"path":"/ok","body":"{}"},"expect":{"status":200}}`
		check   = `{"request":{"path":"/ok"},"expect":{"body":{"note":"secret"}}}`
		refused = `{"request":{"path":"/claims/${unique}","body":"{}"},"expect":{"status":201}}`
		wait    = `{"request":{"node":2,"path":"/late"},"within":"1ms",`
		late    = "records from other nodes do not arrive at node 2"
	)
	for name, test := range map[string]struct {
		steps []string
		cause string // "": the rule has failed
	}{
		"a record does not arrive": {
			[]string{submit, wait + `"expect":{"status":200}}`, check}, late,
		},
		"a verdict waits for a record": {
			[]string{
				submit, `{"request":{"node":2,"path":"/verify","body":"{}"},"within":"1ms","expect":{"status":201}}`, check,
			},
			late,
		},
		"nothing forbidden is seen": {
			[]string{submit, wait + `"expect":{"status":200,"lacks":"password"}}`, check}, late,
		},
		"a submission is refused": {
			[]string{refused, check}, "node 1 does not answer POST /claims/… as expected",
		},
		"a verb fails": {
			[]string{`{"publish":{"domain":"d1"}}`, check}, `the step "publish" does not succeed`,
		},
		"the case says that a check prepares": {
			[]string{`{"request":{"path":"/ok"},"expect":{"contains":"x"},"prepares":true}`, check},
			"node 1 does not answer GET /ok as expected",
		},
		"something forbidden is seen": {
			[]string{submit, wait + `"expect":{"status":200,"lacks":"secret"}}`, check}, "",
		},
		"the wait is the last check": {
			[]string{submit, wait + `"expect":{"status":200}}`, `{"note":"end"}`}, "",
		},
		"the case waits for a refusal": {
			[]string{submit, wait + `"expect":{"status":401}}`, check}, "",
		},
		"the case says that a wait tests": {
			[]string{submit, wait + `"expect":{"status":200},"prepares":false}`, check}, "",
		},
		"a request fails after a check": {
			[]string{check, refused, check}, "",
		},
		"a record is gone": {
			[]string{submit, `{"request":{"path":"/gone"},"expect":{"status":200}}`, check}, "",
		},
		"a body is wrong": {
			[]string{`{"request":{"path":"/ok"},"expect":{"contains":"x"}}`, check}, "",
		},
	} {
		found := w.Play(t.Context(), testCase(test.steps...))
		untested := test.cause != ""
		if found.Passed || found.Untested != untested || (untested && found.Cause != test.cause) {
			t.Errorf("%s: got passed %v, untested %v and the cause %q (%s), want untested %v and the cause %q",
				name, found.Passed, found.Untested, found.Cause, found.Message, untested, test.cause)
		}
	}
}
