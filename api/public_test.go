package api_test

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"mirnode/api"
	"mirnode/api/internal/wire"
)

// needsTheLeader has the routes that anybody may call and that only the leader serves, by the reason.
var needsTheLeader = map[string][]string{
	"it writes":     {"POST /declarations/:kind", "POST /hint", "POST /witness/add-checkpoint"},
	"it asks peers": {"GET /erasures/:erasureId", "GET /log/publication"},
	"only the leader's memory has the latest rows of the index": {"GET /log/index/keys"},
	"it needs the access log or the feed":                       {"POST /peers/queries", "POST /peers/links", "GET /issuers/:issuerId/alerts"},
	"it shows what only the leader knows of a hosted issuer":    {"GET /portal/dns"},
	"the processes of one database must answer as one":          {"GET /node/challenge"},
	"it belongs to logging in": {
		"GET /login", "GET /link", "GET /auth/link", "GET /auth/ui/:file", "GET /account", "GET /account/queries",
		"POST /auth/passkey", "POST /auth/passkey/options", "POST /auth/device", "POST /auth/token",
		"POST /auth/passkey/object", "GET /account/domain",
		"POST /auth/magic-link", "POST /auth/magic-link/consume", "POST /auth/code",
	},
}

// On PostgreSQL, every process must answer every public read, so that none fails with the leader.
func TestNoPublicReadIsLeftToTheLeader(t *testing.T) {
	f := newFixture(t)
	document, parameter := loadDocument(t, f.api), regexp.MustCompile(`[:*](?P<name>\w+)`)
	excused := make(map[string]bool)
	for _, patterns := range needsTheLeader {
		for _, pattern := range patterns {
			excused[pattern] = true
		}
	}
	for _, pattern := range f.api.Routes() {
		method, path, _ := strings.Cut(pattern, " ")
		r := request(method, parameter.ReplaceAllString(path, "x"), "")
		public := isPublic(document, method, parameter.ReplaceAllString(path, "{${name}}"))
		atLeader := f.api.FollowerServes(r) == api.ByLeader
		switch {
		case public && atLeader && !excused[pattern]:
			t.Errorf("%q needs no credentials: give it Follower: wire.Public, or add it to needsTheLeader", pattern)
		case excused[pattern] && (!public || !atLeader):
			t.Errorf("remove %q from needsTheLeader", pattern)
		case !public && (!atLeader || f.api.Route(r).Cache != wire.Never):
			t.Errorf("%q needs credentials, so only the leader may serve it, and no cache may keep it", pattern)
		}
		delete(excused, pattern)
		keyed := request(method, r.URL.Path, "", "X-Api-Key", "any")
		if f.api.FollowerServes(keyed) == api.AfterRefresh {
			t.Errorf("%q must leave requests with an API key to the leader: use wire.Public", pattern)
		}
	}
	for pattern := range excused {
		t.Errorf("needsTheLeader has %q, which is not a route", pattern)
	}
}

// isPublic reports whether the document lets anybody call a route. A route that it lacks is public.
func isPublic(document *openapi3.T, method, path string) bool {
	required := document.Security
	if item := document.Paths.Value(path); item != nil && item.GetOperation(method) != nil {
		if own := item.GetOperation(method).Security; own != nil {
			required = *own
		}
	}
	return len(required) == 0 || slices.ContainsFunc(required, func(r openapi3.SecurityRequirement) bool { return len(r) == 0 })
}

func TestAPartialNodeLeavesClaimsToTheLeader(t *testing.T) {
	partial := wire.NewServer(wire.Options{FetchesClaims: true})
	for target, want := range map[string]api.Serving{
		"/a/claim_00": api.ByLeader, "/assertions?hash=claim_00": api.ByLeader, "/a/assertion_00": api.AfterRefresh,
	} {
		if got := partial.PublicLink(request(http.MethodGet, target, "")); got != want {
			t.Errorf("%s: got %v, want %v", target, got, want)
		}
	}
}
