package api_test

import (
	"net/http"
	"strings"
	"testing"

	"mirnode/api"
)

const brief = "public, max-age=0, s-maxage=5, must-revalidate"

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
		again := f.get(t, target, "If-None-Match", first.Get("Etag"))
		if again.Code != http.StatusNotModified || again.Body.Len() > 0 || again.Header().Get("Cache-Control") != brief {
			t.Errorf("%s with its ETag: %d %v", target, again.Code, again.Header())
		}
		for name, want := range map[string]string{
			"Cookie": "no-store", "Authorization": "no-store", "X-Api-Key": "no-store", "Cache-Control": "private, no-cache",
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
		if w := f.get(t, target); w.Header().Get("Cache-Control") != "no-store" {
			t.Errorf("%s is answered with %d and %v", target, w.Code, w.Header())
		}
	}
}

// Otherwise a request with another Host could leave its links in a cache.
func TestPagesThatRepeatTheHostAreNotCached(t *testing.T) {
	f := newFixture(t)
	if w := f.get(t, "/a/"+strings.Repeat("ab", 32)); w.Code != http.StatusOK || w.Header().Get("Cache-Control") != "no-store" {
		t.Errorf("%d %v", w.Code, w.Header())
	}
}
