package api_test

import (
	"net/http/httptest"
	"strings"
	"testing"

	"mirnode/internal/serving/services/audit"
)

// The row of a change is on disk before the answer leaves, although the route's deadline has ended
// with its handler. Read sees only what is on disk.
func TestRowOfAChangeIsOnDiskBeforeTheAnswer(t *testing.T) {
	f := newFixture(t, audited, unlimited)
	news := f.publisher(t, "News")
	for range 10 {
		w := httptest.NewRecorder()
		f.api.Handler().ServeHTTP(w, request("POST", "/issuers/"+news.id+"/keys/challenge", "", "x-api-key", news.apiKey))
		page, err := f.api.Audit.Read(t.Context(), audit.Query{Of: []string{news.id}, Newest: true, Limit: 1})
		must(t, err)
		if w.Code != 200 || len(page.Rows) != 1 || !strings.Contains(page.Rows[0].Row, w.Header().Get("X-Request-Id")) {
			t.Fatalf("after the answer %d, the newest row is %v", w.Code, page.Rows)
		}
	}
}
