package api_test

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// After its owner reported a key, answers say so of what it signed since, and verdicts warn of it.
func TestCompromisedKey(t *testing.T) {
	f := newFixture(t, unlimited)
	news := f.publisher(t, "Harbour News")
	hash := file("a picture")
	sent := encoded(news.signed(news.payload("ISSUED_BY", hash)))
	if w := news.post(t, "/assertions", sent); w.Code != 201 || strings.Contains(w.Body.String(), "keyRevokedAt") {
		t.Fatalf("POST /assertions = %d %s, want 201 without keyRevokedAt", w.Code, w.Body)
	}
	if w := f.post(t, "/verify", sent); w.Code != 200 || strings.Contains(w.Body.String(), "warning") {
		t.Errorf("before: %d %s", w.Code, w.Body)
	}
	keys := members(t, f.get(t, "/issuers/"+news.id))["keys"].([]any)
	f.clock.advance(time.Minute)
	since := f.clock.Now().Add(-time.Minute).UTC().Format(time.RFC3339)
	w := news.post(t, fmt.Sprintf("/issuers/%s/keys/%s/revoke", news.id, keys[0].(map[string]any)["fingerprint"]), `{"compromisedAt":"`+since+`"}`)
	if w.Code != 200 {
		t.Fatalf("revoking the key = %d %s, want 200", w.Code, w.Body)
	}
	want := `"anchor":"home","keyRevokedAt":"2026-11-22T10:01:00.000Z","keyCompromisedAt":"2026-11-22T10:00:00.000Z"}],"conflicts":false,"guidance":"A domain, an issuer or its home node reports`
	if w := f.get(t, "/assertions?hash="+hash); w.Code != 200 || !strings.Contains(w.Body.String(), want) {
		t.Errorf("the look-up = %d %s, want 200 with %s", w.Code, w.Body, want)
	}
	if w := f.post(t, "/verify", sent); !strings.Contains(w.Body.String(), `"result":"ACCEPT"`) || !strings.Contains(w.Body.String(), `"flags":["key_compromised"]`) || !strings.Contains(w.Body.String(), `"warning":"the issuer or its home reports`) {
		t.Errorf("after: %d %s", w.Code, w.Body)
	}
}
