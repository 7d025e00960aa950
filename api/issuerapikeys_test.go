package api_test

import (
	"net/http/httptest"
	"testing"
	"time"
)

// TestRotationOfAPIKeys replaces API keys with and without an overlap. What a key may do ends with
// the next request after its revocation.
func TestRotationOfAPIKeys(t *testing.T) {
	f := newFixture(t, unlimited)
	news := f.publisher(t, "Harbour News")
	keys := "/issuers/" + news.id + "/api-keys"
	status := func(apiKey string) int {
		t.Helper()
		return f.post(t, "/assertions/lookup", hashes(file("a")), "x-api-key", apiKey).Code
	}
	want := func(what string, got, want int) {
		t.Helper()
		if got != want {
			t.Errorf("%s: %d, want %d", what, got, want)
		}
	}
	rotate := func(id, body string) (apiKey, keyID string) {
		t.Helper()
		w := news.post(t, keys+"/"+id+"/rotate", body)
		if w.Code != 201 {
			t.Fatalf("rotating with %s: the answer is %d %s, want 201", body, w.Code, w.Body)
		}
		answer := members(t, w)
		return answer["apiKey"].(string), answer["key"].(map[string]any)["id"].(string)
	}

	first, firstID := news.newAPIKey(t, "lookup")
	second, secondID := rotate(firstID, "")
	want("replaced at once", status(first), 401)
	want("its successor", status(second), 200)

	for _, odd := range []string{`{"overlapSeconds":604801}`, `{"overlapSeconds":-1}`, `{"overlapSeconds":1.5}`, `{"overlap":"24h"}`} {
		want(odd, news.post(t, keys+"/"+secondID+"/rotate", odd).Code, 400)
	}
	third, thirdID := rotate(secondID, `{"overlapSeconds":86400}`)
	f.clock.advance(24*time.Hour - time.Second)
	want("replaced, for a day", status(second), 200)
	f.clock.advance(time.Second)
	want("after the day", status(second), 401)
	want("its successor", status(third), 200)
	for _, k := range members(t, news.send(t, "GET", keys, ""))["apiKeys"].([]any) {
		if k := k.(map[string]any); k["id"] == secondID && (k["replacedBy"] != thirdID || k["expiresAt"] != "2026-11-23T10:00:00.000Z") {
			t.Error(k)
		}
	}

	want("revoking", news.send(t, "DELETE", keys+"/"+thirdID, "").Code, 200)
	want("the next request", status(third), 401)
	want("with a letter too few", status(news.apiKey[:len(news.apiKey)-1]), 401)
}

func TestAnAPIKeyLearnsItsIssuerAndScopes(t *testing.T) {
	f := newFixture(t, unlimited)
	shop := f.newSeller(t, "boots.example")
	key, id := shop.newAPIKey(t, "audit")
	ask := func(key string) *httptest.ResponseRecorder { return f.get(t, "/api-key", "x-api-key", key) }
	answered(t, "without a domain", ask(key), 200, `{"issuerId":"`+shop.id+`","scopes":["audit"]}`)
	shop.verifies(t, shop.domain)
	answered(t, "with a domain", ask(key), 200, `"domain":"boots.example"`)
	shop.badge(t, "SUSPENDED")
	answered(t, "of a suspended issuer", ask(key), 200, shop.id)
	answered(t, "without a key", f.get(t, "/api-key"), 401)
	answered(t, "the revocation", shop.send(t, "DELETE", "/issuers/"+shop.id+"/api-keys/"+id, ""), 200)
	answered(t, "a revoked key", ask(key), 401)
}
