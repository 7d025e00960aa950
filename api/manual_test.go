package api_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
)

func TestShortAddressesLeadIntoTheManual(t *testing.T) {
	f := newFixture(t)
	for name := range strings.FieldsSeq("start guides reference spec accounts runbooks settings") {
		var location string
		for _, target := range []string{"/manual/" + name, "/manual/" + name + ".md"} {
			moved := f.get(t, target)
			answered(t, target, moved, http.StatusMovedPermanently)
			location = moved.Header().Get("Location")
		}
		page, anchor, hasAnchor := strings.Cut(location, "#")
		want := "<h1"
		if hasAnchor {
			want = `id="` + anchor + `"`
		}
		answered(t, name+" at "+location, f.get(t, page), http.StatusOK, want)
	}
}

func TestSearchingTheManual(t *testing.T) {
	f := newFixture(t)
	answered(t, "a page", f.get(t, "/manual/start/tour"), http.StatusOK, `<form action="/manual" role="search">`)
	for query, want := range map[string]string{
		"Our key was stolen":    "/manual/guides/a-key-was-stolen",
		"How do I erase claims": "/manual/guides/erase-claims",
	} {
		found := f.get(t, "/manual?q="+url.QueryEscape(query))
		answered(t, query, found, http.StatusOK)
		if _, first, _ := strings.Cut(found.Body.String(), `<li><a href="`); !strings.HasPrefix(first, want) {
			t.Errorf("the first result for %q is %.80q, want a link to %s", query, first, want)
		}
	}
	answered(t, "an unknown word", f.get(t, "/manual?q=giraffe"), http.StatusOK, "Nothing in the manual")
	answered(t, "a long query", f.get(t, "/manual?q="+strings.Repeat("x", 201)), http.StatusBadRequest, "too long")
}

// TestSearchResultsStayText covers both the query and the HTML examples that the manual contains.
func TestSearchResultsStayText(t *testing.T) {
	f := newFixture(t)
	for query, want := range map[string]string{
		`"><script>alert(1)</script>`: `value="&#34;&gt;&lt;script&gt;alert(1)&lt;/script&gt;"`,
		"alternate atom+xml":          "&lt;link rel=",
	} {
		answered(t, query, f.get(t, "/manual?q="+url.QueryEscape(query)), http.StatusOK, want)
	}
}
