package api_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"mirnode/api"
)

// The values of Cache-Control for a public look-up, and for an answer that no cache may keep.
const (
	brief  = "public, max-age=0, s-maxage=5, must-revalidate, stale-if-error=0"
	unkept = "private, no-store, max-age=0"
)

func TestPublicLookUpsAreCachedBriefly(t *testing.T) {
	f := newFixture(t, unlimited, with(func(o *api.Options) { o.LookupURL = "https://node.example" }))
	hash := strings.Repeat("ab", 32)
	claim := f.submitted(t, 1)[0]
	for _, target := range []string{
		"/assertions?hash=" + hash, "/assertions/lookup?hash=" + hash, "/a/" + hash, "/claims/" + claim.ID(),
		"/claims?domain=" + claim.Domain,
	} {
		first := f.get(t, target).Header()
		vary := first.Values("Vary")
		if first.Get("Cache-Control") != brief || len(vary) != 1 || !strings.HasSuffix(vary[0], "Cache-Control, Cookie, X-Api-Key") {
			t.Errorf("%s has %v", target, first)
		}
		if got := f.get(t, target, "Accept", "text/html").Header().Get("Vary"); got != first.Get("Vary") {
			t.Errorf("%s has Vary: %s for browsers, want %s as for programs", target, got, first.Get("Vary"))
		}
		again := f.get(t, target, "If-None-Match", first.Get("Etag"))
		if again.Code != http.StatusNotModified || again.Body.Len() > 0 || again.Header().Get("Cache-Control") != brief {
			t.Errorf("%s with its ETag: %d %v", target, again.Code, again.Header())
		}
		for name, want := range map[string]string{
			"Cookie": unkept, "Authorization": unkept, "X-Api-Key": unkept, "Cache-Control": "private, no-cache, max-age=0",
		} {
			if got := f.get(t, target, name, "any").Header().Get("Cache-Control"); got != want {
				t.Errorf("%s with %s has %q, want %q", target, name, got, want)
			}
		}
	}

	before := f.get(t, "/claims?domain="+claim.Domain).Header().Get("Etag")
	f.operated(t, "POST", "/admin/claims/"+claim.ID()+"/erase", `{"reason":"asked for"}`, http.StatusOK)
	if w := f.get(t, "/claims?domain="+claim.Domain, "If-None-Match", before); w.Code != http.StatusOK {
		t.Errorf("an answer that has changed: %d", w.Code)
	}
	for _, target := range []string{"/assertions?hash=00", "/assertions/assertion_" + hash, "/a/nothing", "/", "/claims/" + claim.ID()} {
		if w := f.get(t, target); w.Header().Get("Cache-Control") != unkept {
			t.Errorf("%s is answered with %d and %v", target, w.Code, w.Header())
		}
	}
}

// Otherwise a request with another Host could leave its links in a cache.
func TestPagesThatRepeatTheHostAreNotCached(t *testing.T) {
	f := newFixture(t)
	if w := f.get(t, "/a/"+strings.Repeat("ab", 32)); w.Code != http.StatusOK || w.Header().Get("Cache-Control") != unkept {
		t.Errorf("the page has %d %v, want 200 and a Cache-Control that keeps nothing", w.Code, w.Header())
	}
}

func TestOtherOriginsMayBypassCaches(t *testing.T) {
	w := httptest.NewRecorder()
	newFixture(t).api.Handler().ServeHTTP(w, request("OPTIONS", "/assertions", ""))
	if allowed := w.Header().Get("Access-Control-Allow-Headers"); !strings.Contains(allowed, "Cache-Control") {
		t.Errorf("the preflight allows only %q", allowed)
	}
}

func TestBrowsersAreKeptOnHTTPS(t *testing.T) {
	for _, c := range []struct{ network, target, proxied, want string }{
		{"production", "https://node.example/healthz", "", "max-age=31536000"},
		{"production", "/healthz", "https", "max-age=31536000"},
		{"production", "/healthz", "", ""},
		{"production", "https://shop.example/.well-known/mir.json", "", ""},
		{"development", "https://localhost/healthz", "", ""},
	} {
		f, w := newFixture(t, with(func(o *api.Options) { o.Network = c.network })), httptest.NewRecorder()
		f.api.Handler().ServeHTTP(w, request("GET", c.target, "", "X-Forwarded-Proto", c.proxied))
		if got := w.Header().Get("Strict-Transport-Security"); got != c.want {
			t.Errorf("%+v: the header is %q", c, got)
		}
	}
}
