package scenario_test

import (
	"net/http"
	"strings"
	"testing"
)

func TestAFailedStepNamesItsRoute(t *testing.T) {
	w := testWorld(t, 1, http.NotFound)
	for step, want := range map[string]string{
		`{"request":{"path":"/hint","body":"{}"},"expect":{"status":202}}`: "step 2 (request): after POST /hint: ",
		`{"checkpoint":{}}`: "step 2 (checkpoint): after GET /node: ",
		// A step that sends nothing must not be given the route of the step before it.
		`{"record":{"as":"r","like":"nothing"}}`: "step 2 (record): the case is wrong",
	} {
		found := w.Play(t.Context(), testCase(`{"request":{"path":"/first"}}`, step))
		if !strings.HasPrefix(found.Message, want) {
			t.Errorf("the step %s failed with %q, want a message that begins with %q", step, found.Message, want)
		}
	}
}
