package api_test

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/internal/testkit/traces"
	"mirnode/protocol"
)

// spoil overwrites some bytes in the middle of a document, or of a part of one, in the store's file.
func (f *fixture) spoil(t testing.TB, document []byte) {
	t.Helper()
	path := filepath.Join(f.dir, "log.db")
	data, err := os.ReadFile(path)
	must(t, err)
	at := bytes.LastIndex(data, document)
	if at < 0 {
		t.Fatal("the document is not in the file")
	}
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	must(t, err)
	for ; at >= 0; at = bytes.LastIndex(data[:at], document) { // an older page may have it too
		_, err := file.WriteAt([]byte("rot in many bytes"), int64(at+len(document)/2))
		must(t, err)
	}
	must(t, file.Close())
}

// A damaged claim is missing from lists, and nothing else is. Its own address says why, and
// submitting it again repairs it.
func TestADamagedClaim(t *testing.T) {
	f := newFixture(t, unlimited)
	var claims []*protocol.Claim
	for range 9 {
		claims = append(claims, f.shop.claim(t))
		if w := f.post(t, "/claims", string(claims[len(claims)-1].Raw())); w.Code != 201 {
			t.Fatalf("POST /claims = %d %s, want 201", w.Code, w.Body)
		}
	}
	listed := func() (ids []string) {
		for cursor := ""; ; {
			page := members(t, f.get(t, "/claims?domain=shop.example&limit=2"+cursor))
			for _, claim := range page["claims"].([]any) {
				ids = append(ids, claim.(map[string]any)["claimId"].(string))
			}
			next, more := page["nextCursor"].(string)
			if !more {
				return ids
			}
			cursor = "&cursor=" + next
		}
	}
	all := listed()
	f.spoil(t, traces.Binary(claims[4].Sig))
	if ids := listed(); len(ids) != 8 || strings.Join(ids, " ") != strings.Replace(strings.Join(all, " "), claims[4].ID()+" ", "", 1) {
		t.Errorf("%d claims are listed: %v", len(ids), ids)
	}
	w := f.get(t, "/claims/"+claims[4].ID())
	if w.Code != 503 || w.Header().Get("Retry-After") == "" || !strings.Contains(w.Body.String(), "damaged on this node") {
		t.Errorf("GET of the damaged claim = %d %s, want 503 with Retry-After, saying that it is damaged", w.Code, w.Body)
	}
	if w := f.get(t, "/readyz"); w.Code != 200 || !strings.Contains(w.Body.String(), "not been repaired yet: 1") {
		t.Errorf("GET /readyz = %d %s, want 200 with one record that awaits repair", w.Code, w.Body)
	}
	if metrics := f.metrics(t); !strings.Contains(metrics, "\nmir_store_damaged_records 1\n") {
		t.Error(metrics)
	}
	if w := f.post(t, "/claims", string(claims[4].Raw())); w.Code != 200 {
		t.Errorf("submitted again: %d %s", w.Code, w.Body)
	}
	if w := f.get(t, "/claims/"+claims[4].ID()); w.Code != 200 || len(listed()) != 9 || !strings.Contains(f.metrics(t), "\nmir_store_damaged_records 0\n") {
		t.Errorf("after the repair, GET of the claim = %d %s, want 200, nine listed claims and no damage in the metrics",
			w.Code, w.Body)
	}
}

func (f *fixture) metrics(t testing.TB) string {
	t.Helper()
	w := httptest.NewRecorder()
	f.api.Operator().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "http://127.0.0.1/metrics", nil))
	return w.Body.String()
}

// An answer says that a damaged assertion is missing from it, and still reports the conflict.
func TestADamagedDenial(t *testing.T) {
	f := newFixture(t, unlimited)
	hash := file("a video")
	news, rival := f.publisher(t, "Harbour News"), f.publisher(t, "Rival")
	news.asserts(t, "ISSUED_BY", hash)
	id := rival.asserts(t, "NOT_ISSUED_BY", hash)
	parsed, err := protocol.ParseAssertionID(id)
	must(t, err)
	denial, err := f.store.Assertion(t.Context(), parsed)
	must(t, err)
	f.spoil(t, denial.Raw)
	for _, w := range []*httptest.ResponseRecorder{f.get(t, "/assertions?hash="+hash), news.post(t, "/assertions/lookup", hashes(hash))} {
		body := w.Body.String()
		if w.Code != 200 || strings.Contains(body, id) || !strings.Contains(body, "Harbour News") ||
			!strings.Contains(body, `"conflicts":true`) || !strings.Contains(body, `"damaged":1`) || strings.Contains(body, "truncated") {
			t.Errorf("the look-up = %d %s, want 200 without the damaged denial, but with the conflict and one damaged record",
				w.Code, body)
		}
	}
	if w := f.get(t, "/assertions/"+id); w.Code != 503 {
		t.Errorf("GET of the damaged denial = %d %s, want 503", w.Code, w.Body)
	}
	if w := f.get(t, "/issuers/"+rival.id+"/assertions"); w.Code != 200 || strings.Contains(w.Body.String(), id) {
		t.Errorf("the issuer's list = %d %s, want 200 without the damaged denial", w.Code, w.Body)
	}
}

// A damaged index is rebuilt while the node answers.
func TestADamagedIndex(t *testing.T) {
	f := newFixture(t, unlimited)
	claim := f.shop.claim(t)
	if w := f.post(t, "/claims", string(claim.Raw())); w.Code != 201 {
		t.Fatalf("POST /claims = %d %s, want 201", w.Code, w.Body)
	}
	path := filepath.Join(f.dir, "index.db")
	data, err := os.ReadFile(path)
	must(t, err)
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	must(t, err)
	_, err = file.WriteAt(bytes.Repeat([]byte{0xff}, len(data)-2*4096), 2*4096)
	must(t, err)
	must(t, file.Close())
	refused := 0
	for w := f.get(t, "/claims/"+claim.ID()); w.Code != 200; w = f.get(t, "/claims/"+claim.ID()) {
		if refused++; w.Code != 503 || w.Header().Get("Retry-After") == "" || !strings.Contains(w.Body.String(), "index") {
			t.Fatalf("the refusal is %d %s, want 503 with Retry-After, naming the index", w.Code, w.Body)
		}
	}
	if w := f.get(t, "/readyz"); w.Code != 200 || refused == 0 {
		t.Errorf("%d %s after %d refusals", w.Code, w.Body, refused)
	}
}
