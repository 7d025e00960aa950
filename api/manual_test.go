package api_test

import (
	"net/http"
	"os"
	"strings"
	"testing"
)

// TestEarlierAddressesOfTheManual requests every page of a release, in both of its spellings.
func TestEarlierAddressesOfTheManual(t *testing.T) {
	released, err := os.ReadFile("testdata/manual-3bf0a541.txt")
	if err != nil {
		t.Fatal(err)
	}
	f := newFixture(t)
	for name := range strings.FieldsSeq(string(released) + " start guides reference spec") {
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
