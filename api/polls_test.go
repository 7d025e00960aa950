package api_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestOnlyThePollsOfNodesGetLeanAnswers(t *testing.T) {
	f := newFixture(t)
	claim := f.submitted(t, 1)[0]
	const node, browser = "mirnode (peer.example)", "Mozilla/5.0"
	get := func(path, agent string) http.Header {
		w := httptest.NewRecorder()
		f.api.Handler().ServeHTTP(w, request("GET", path, "", "User-Agent", agent, "Accept-Encoding", "zstd"))
		return w.Header()
	}
	for path, polled := range map[string]bool{
		"/log/heads": true, "/log/index": true, "/log/forks": true, "/log/list": true, "/coverage": true,
		"/log/checkpoint": false, "/claims/" + claim.ID(): false, // a cache may pass these on to a browser
	} {
		for _, agent := range []string{node, browser} {
			header := get(path, agent)
			lean := polled && agent == node
			for _, name := range []string{"Content-Security-Policy", "Access-Control-Allow-Origin"} {
				if absent := header.Get(name) == ""; absent != lean {
					t.Errorf("GET %s as %s: %s is absent = %t, want %t", path, agent, name, absent, lean)
				}
			}
			if got := header.Get("Cache-Control"); lean && !strings.Contains(got, "no-store") {
				t.Errorf("GET %s as %s: Cache-Control = %q, want no-store", path, agent, got)
			}
		}
	}
	if got := get("/log/heads", node).Get("Content-Encoding"); got != "zstd" {
		t.Errorf("a poll that returns one log has the encoding %q, want zstd", got)
	}
}
