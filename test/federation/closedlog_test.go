package federation_test

import (
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
)

// A proxy gives the answer of a node that has just rebooted, so that the test does not race the node.
func TestANewKeyWaitsForTheLog(t *testing.T) { bubble.Test(t, testANewKeyWaitsForTheLog) }

func testANewKeyWaitsForTheLog(t *testing.T) {
	w := startWorld(t, cluster.Options{Nodes: 1})
	home, err := url.Parse(w.Node(0).URL)
	w.Must(err)
	var closed atomic.Bool
	proxy := bubble.NewServer(t, http.HandlerFunc(func(answer http.ResponseWriter, request *http.Request) {
		if strings.HasSuffix(request.URL.Path, "/keys") && closed.Swap(false) {
			http.Error(answer, `{"error":"the log is not open yet"}`, http.StatusServiceUnavailable)
			return
		}
		httputil.NewSingleHostReverseProxy(home).ServeHTTP(answer, request)
	}))
	d := desk{w, t.TempDir()}
	issuer := d.says(0, true, `issuer_\w+`, "admin", "issuer", "new", "--name", "Example News", "--api-key-file", "desk.key")
	d.says(0, true, ".", "issuer", "new", "--issuer", issuer, "--api-key-file", "desk.key", "--node", proxy.URL)

	closed.Store(true)
	output, err := d.run(0, "issuer", "key", "new", "--node", proxy.URL)
	if want := "the log is not open yet: trying again"; err != nil || !strings.Contains(output, want) {
		t.Errorf("mir issuer key new: %v, want success after %q:\n%s", err, want, output)
	}
}
