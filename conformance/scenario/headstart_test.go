package scenario_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"mirnode/conformance/scenario"
)

// If a reference node mirrored a forged record first, the node under test could read the log there, and
// would never get the forgery.
func TestTheNodeUnderTestSeesNewEntriesFirst(t *testing.T) {
	const appendOne = `{"peer":{"as":"p","append":[{"record":"%s","parseAs":"bytes"}]}}`
	wantSize := func(node, size int) string {
		const step = `{"request":{"node":%d,"path":"/"},"expect":{"body":{"tested":"2","reference":"%d"}}}`
		return fmt.Sprintf(step, node, size)
	}
	steps := []string{fmt.Sprintf(appendOne, "forged"), fmt.Sprintf(appendOne, "twin"), wantSize(1, 0), wantSize(2, 2)}
	w, _, played := peerWorld(t, len(steps))
	sizeFor := func(address string) string {
		request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/log/checkpoint", nil)
		request.RemoteAddr = address + ":1"
		answer := httptest.NewRecorder()
		played.ServeHTTP(answer, request)
		return strings.Split(answer.Body.String(), "\n")[1]
	}
	// Both nodes answer with the size that the peer shows to each of them.
	w.Nodes = testWorld(t, 2, func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusAccepted)
		fmt.Fprintf(w, `{"tested":%q,"reference":%q}`, sizeFor("127.0.1.1"), sizeFor("127.0.1.2"))
	}).Nodes
	w.Nodes[1] = scenario.NodeAddress{URL: w.Nodes[1].URL, ReferenceAddress: "127.0.1.2"}
	found := passes(t, w, steps...)

	var order []string
	for _, e := range found.Exchanges {
		order = append(order, strings.NewReplacer(w.Nodes[0].URL, "1", w.Nodes[1].URL, "2").Replace(e.What))
	}
	const want = "POST 1/hint, POST 1/hint, GET 1/, POST 2/hint, POST 2/hint, GET 2/"
	if got := strings.Join(order, ", "); got != want {
		t.Errorf("got the requests %s, want %s", got, want)
	}
}
