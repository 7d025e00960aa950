package api_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"mirnode/protocol"
)

func (f *fixture) searchBox(t *testing.T, text string) *httptest.ResponseRecorder {
	t.Helper()
	return f.get(t, "/?q="+url.QueryEscape(text), "Accept", "text/html")
}

func leadsTo(t *testing.T, w *httptest.ResponseRecorder, want string) {
	t.Helper()
	if got := w.Header().Get("Location"); w.Code != 302 || got != want {
		t.Errorf("got %d to %q, want %s", w.Code, got, want)
	}
}

func TestSearchTellsSubjectsFromFiles(t *testing.T) {
	f := newFixture(t)
	claim := f.shop.claim(t)
	leadsTo(t, f.searchBox(t, claim.Subject), "/a/"+claim.Subject)
	answered(t, "a claim", f.post(t, "/claims", string(claim.Raw())), 201)
	leadsTo(t, f.searchBox(t, claim.Subject), "/claims?subject="+claim.Subject)
	leadsTo(t, f.get(t, "/?q="+claim.Subject), "/a/"+claim.Subject) // programs get what they always got

	f.publisher(t, "Stranger").asserts(t, "ISSUED_BY", claim.Subject)
	answered(t, "both", f.searchBox(t, claim.Subject), 200,
		"says this file is theirs", `href="/a/`+claim.Subject, `href="/claims?subject=`+claim.Subject)

	node := members(t, f.get(t, "/node"))["log"].(map[string]any)
	if w := f.searchBox(t, node["origin"].(string)); !strings.HasPrefix(w.Header().Get("Location"), "/logs/") {
		t.Errorf("a log's name: %d %v", w.Code, w.Header())
	}
}

func TestSearchByShortenedHash(t *testing.T) {
	f := newFixture(t)
	hash := file("video")
	answered(t, "nothing", f.searchBox(t, hash[:32]), 200, "has no file whose fingerprint begins")
	f.publisher(t, "News").asserts(t, "NOT_ISSUED_BY", hash)
	leadsTo(t, f.searchBox(t, hash[:32]+"..."), "/a/"+hash)
	leadsTo(t, f.searchBox(t, hash[:63]), "/a/"+hash)
	answered(t, "other digits", f.searchBox(t, hash[:32]+"00000"), 200, "has no file whose fingerprint begins")
	answered(t, "too short", f.searchBox(t, hash[:31]), 200, "It has 31 characters, and we need at least the first 32")
	leadsTo(t, f.get(t, "/assertions?hash="+hash[:16]+"...", "Accept", "text/html"), "/?q="+hash[:16]+"...")
	leadsTo(t, f.get(t, "/a/"+hash[:32], "Accept", "text/html"), "/?q="+hash[:32])
	answered(t, "a program", f.get(t, "/assertions?hash="+hash[:32]), 400)

	// Made-up hashes cost nothing. They must neither be chosen, nor push the first one off the list.
	forger := f.publisher(t, "Forger")
	for i := range 11 {
		forger.asserts(t, "ISSUED_BY", fmt.Sprintf("%s%032x", hash[:32], i))
		w := f.searchBox(t, hash[:32])
		answered(t, "made-up hashes", w, 200, "More than one fingerprint")
		_, first, _ := strings.Cut(w.Body.String(), `href="/a/`)
		if cut := strings.Contains(w.Body.String(), "may be missing"); !strings.HasPrefix(first, hash) || cut != (i >= 9) {
			t.Errorf("with %d made-up hashes the first is %.64s, and cut is %t", i+1, first, cut)
		}
	}
	leadsTo(t, f.searchBox(t, hash[:48]), "/a/"+hash)
}

func TestAClaimShowsBothOfItsTimes(t *testing.T) {
	f := newFixture(t)
	claim := f.shop.sign(t, fmt.Sprintf(
		`{"mir":1,"type":"mir.transaction.completed","domain":%q,"subject":%q,"timestamp":"2019-03-04T05:06:07Z"}`,
		f.shop.domain, protocol.Subject(f.shop.domain, "4711")))
	answered(t, "the claim", f.post(t, "/claims", string(claim.Raw())), 201)
	answered(t, "its page", f.get(t, "/a/"+claim.ID()), 200,
		"Signed<dd>4 March 2019, 05:06 UTC", "Recorded<dd>"+start.UTC().Format("2 January 2006"))
}

func TestASharedFileIsNeverRead(t *testing.T) {
	body := strings.NewReader("a private picture")
	r, w := httptest.NewRequest(http.MethodPost, "/shared", body), httptest.NewRecorder()
	r.Header.Set("Accept", "text/html")
	newFixture(t).api.Handler().ServeHTTP(w, r)
	if answered(t, "sharing", w, 400, "choose the file there"); int64(body.Len()) != body.Size() {
		t.Error("the node read the file")
	}
}
