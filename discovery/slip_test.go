package discovery_test

import (
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirnode/discovery"
	"mirnode/protocol"
)

func serveAs(contentType, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", contentType)
		_, _ = io.WriteString(w, body)
	}
}

func TestASlipInTheDocumentWithdrawsNothing(t *testing.T) {
	key, other := newKey(t), newKey(t)
	good, public := document(key, other), protocol.EncodePublicKey(key)
	edit := func(text, old, replacement string) string { return strings.Replace(text, old, replacement, 1) }
	noComma := edit(good, ",", "")
	wide := "\xff\xfe" + strings.Join(strings.Split(good, ""), "\x00")
	loop := func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, r.URL.Path, http.StatusFound) }
	for name, c := range map[string]struct {
		serve http.HandlerFunc
		cause string // "" if the key is gone
	}{
		"a missing comma":              {serveJSON(noComma), "cannot be read"},
		"the same, with a late end":    {serveJSON(edit(noComma, "null", `"2040-01-01T00:00:00Z"`)), "cannot be read"},
		"curly quotes":                 {serveJSON(strings.ReplaceAll(good, `"`, "”")), "cannot be read"},
		"UTF-16":                       {serveJSON(wide), "UTF-16"},
		"a wrong content type":         {serveAs("text/html", strings.Repeat(" ", 480)+good), "Content-Type"},
		"a misspelt algorithm":         {serveJSON(edit(good, "Ed25519", "ed25519")), "its alg"},
		"a redirect loop":              {loop, "redirects"},
		"404":                          {http.NotFound, ""},
		"a web page with the key":      {serveAs("text/html", "<p>"+public), ""},
		"a document without it":        {serveJSON(document(other)), ""},
		"a broken one without it":      {serveJSON(edit(document(other), ",", "")), ""},
		"a list of retired keys":       {serveJSON(`{"keys":[{}],"retired":["` + public + `"]}`), ""},
		"an unreadable end":            {serveJSON(edit(good, "null", `"yesterday"`)), ""},
		"a broken one with a past end": {serveJSON(edit(noComma, "null", `"2020-01-01T00:00:00Z"`)), ""},
	} {
		t.Run(name, func(t *testing.T) {
			w := newFixture(t)
			w.publishDocument("shop.example", key)
			d := w.discoverer(t, nil)
			wantOutcome(t, d, "shop.example", key, "found")
			w.web.handle("shop.example", c.serve)
			wantOutcome(t, w.discoverer(t, nil), "shop.example", key, "KEY_NOT_FOUND") // it has never seen the key
			for range 2 {
				w.clock.Advance(83 * time.Hour)
				wantOutcome(t, d, "shop.example", newKey(t), "KEY_NOT_FOUND")
				if c.cause == "" {
					wantOutcome(t, d, "shop.example", key, "KEY_NOT_FOUND")
					continue
				}
				_, err := d.FindKey(t.Context(), "shop.example", protocol.Fingerprint(key))
				fault, ok := errors.AsType[*discovery.WebServerError](err)
				if !ok || !strings.Contains(fault.Cause, c.cause) {
					t.Errorf("FindKey = %v, want no verdict because of %q", err, c.cause)
				}
			}
			w.clock.Advance(2 * time.Hour) // seven days in all
			wantOutcome(t, d, "shop.example", key, "KEY_NOT_FOUND")
		})
	}
}
