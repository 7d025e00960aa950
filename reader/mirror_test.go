package reader_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// testFalseMirrors declares addresses that are not a mirror's. No node may then hear of the file.
func (n *newsroom) testFalseMirrors(t *testing.T, ask lookUp) {
	public := startMock(t, n.Node(0).URL, nil)
	ordinary := startMock(t, n.Node(0).URL, nil)
	got := ask(t, question{Nodes: public.url, OwnMirror: ordinary.url, File: "denied.txt"})
	if !strings.Contains(got.Error, "is not a mirror") || ordinary.requests.Load() != 1 {
		t.Errorf("an ordinary node as the mirror gave %q after %d requests, want a refusal after 1",
			got, ordinary.requests.Load())
	}
	redirect := httptest.NewServer(http.RedirectHandler(public.url+"/coverage", http.StatusTemporaryRedirect))
	defer redirect.Close()
	got = ask(t, question{Nodes: public.url, OwnMirror: redirect.URL, File: "denied.txt"})
	if got.Error == "" || public.requests.Load() != 0 {
		t.Errorf("a redirect as the mirror gave %q after %d requests to another node, want an error after none",
			got, public.requests.Load())
	}
}
