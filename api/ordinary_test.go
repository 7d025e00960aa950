package api_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// TestOrdinaryRequests sends what curl, proxies and browsers do.
func TestOrdinaryRequests(t *testing.T) {
	f := newFixture(t)
	claim := f.submitted(t, 1)[0]
	answered(t, "utf8", f.post(t, "/verify", string(claim.Raw()), "Content-Type", "application/json; charset=utf8"), 200, "ACCEPT")
	answered(t, "curl -d", f.post(t, "/verify", "c2sp.org/tlog-proof@v1extra AAAAindex 0", "Content-Type", "text/plain"), 200, "--data-binary")
	answered(t, "UTF-16", f.post(t, "/claims", "\xff\xfe{\x00}\x00"), 400, "is in UTF-16")
	answered(t, "an answer", f.post(t, "/verify", f.post(t, "/claims", string(claim.Raw())).Body.String()), 200, "its receipt member")
	answered(t, "a date", f.get(t, "/claims?after=2020-12-18&domain="+claim.Domain), 200, claim.ID())

	h := f.get(t, "/claims/"+claim.ID()).Header()
	if exposed := h.Get("Access-Control-Expose-Headers"); !strings.Contains(exposed, "Age") {
		t.Errorf("a cache would keep %q for all origins", exposed)
	}
	r := httptest.NewRequest(http.MethodGet, "/claims/"+claim.ID(), nil)
	r.Header["If-None-Match"] = []string{`"x"`, h.Get("ETag")}
	answered(t, "two lines", f.do(t, r), 304)
	if got := f.get(t, "/openapi.json", "Accept-Encoding", "br, gzip;q=0"); got.Code != 200 || got.Header().Get("Content-Encoding") != "" {
		t.Error(got.Code, got.Header())
	}
}
