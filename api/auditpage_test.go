package api_test

import (
	"html"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"mirnode/api/pages/portal"
	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
	"mirnode/store"
)

// Any request that carries an API key is logged for the key's team, so any route can appear on the
// audit page. So can the operator's requests about an issuer.
func TestEveryRouteHasASentence(t *testing.T) {
	parameter := regexp.MustCompile(`[:*]([A-Za-z]+)`)
	var actions []string
	for _, route := range newFixture(t).api.Routes() {
		actions = append(actions, parameter.ReplaceAllString(route, "{$1}"))
	}
	public := len(actions)
	sources, _ := filepath.Glob("internal/operator/*.go") // the pattern is valid
	for _, name := range sources {
		source, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, found := range regexp.MustCompile(`pattern: "(\w+ /admin/issuers[^"]*)"`).FindAllSubmatch(source, -1) {
			actions = append(actions, string(found[1]))
		}
	}
	if public == 0 || len(actions) == public {
		t.Fatalf("found %d public routes, and %d of the operator", public, len(actions)-public)
	}
	for _, action := range actions {
		if !portal.HasSentence(action) {
			t.Errorf("internal/reading/words/en/audit.json has no text for %s", action)
		}
	}
	if portal.HasSentence("POST /assertions/{assertionId}/burn") || portal.HasSentence("GET /unheard-of") {
		t.Error("an unknown route has a sentence")
	}
}

func TestAuditPageNamesTheActionAndTheFile(t *testing.T) {
	w := newTeam(t, audited)
	news, owner := w.publisher(t, "Harbour News"), w.members[accounts.RoleOwner]
	w.adopt(news)
	made := owner.send("POST", "/issuers/"+news.id+"/api-keys", `{"label":"<b>desk</b>","scopes":["write"]}`)
	news.apiKey = members(t, made)["apiKey"].(string)
	target, body := news.newAssertion(t)
	created := news.post(t, target, body)
	expect(t, news.send(t, "PATCH", created.Header().Get("Location"), `{"displayName":"ferry.jpg"}`), 200, "ferry.jpg")
	expect(t, news.send(t, "PATCH", "/issuers/"+news.id, `{"name":"Taken"}`), 403, "manage")
	news.badge(t, "RESTRICTED")
	w.clock.advance(time.Hour)
	expect(t, owner.send("POST", "/issuers/"+news.id+"/domain", `{"domain":"news.example"}`), 403, `"confirm":true`)

	page := owner.send("GET", "/portal/audit", "").Body.String()
	text := html.UnescapeString(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(page, ""))
	for _, want := range []string{
		"created the API key “<b>desk</b>”.",
		"The API key “<b>desk</b>” published a statement about “ferry.jpg”.",
		"The API key “<b>desk</b>” edited the details of “ferry.jpg”.",
		"The API key “<b>desk</b>” tried to change the signer's name.",
		"Not allowed (403)",
		"The operator of this server changed the signer's status.",
		"added a signer to the team.",
		"was asked to confirm who they are in order to start verifying a domain.",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the page lacks %q:\n%s", want, text)
		}
	}
	if refused := strings.Count(text, "Not allowed"); refused != 1 {
		t.Errorf("%d requests are shown as refused, but a confirmation is no refusal:\n%s", refused, text)
	}
	if strings.Contains(text, "POST /") {
		t.Errorf("the page shows a route:\n%s", text)
	}
}

func TestAuditPageSaysThatAWithdrawalDidNotCount(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited, func(s *setup) {
		s.store.MayEnd = func(*store.AssertionState, store.Ending) bool { return false }
	})
	news, owner := w.publisher(t, "News"), w.members[accounts.RoleOwner]
	w.adopt(news)
	id := news.asserts(t, "ISSUED_BY", file("forged"))
	answer := decoded[client.Written](t, news.post(t, "/assertions/"+id+"/revoke", encoded(news.revocation(id, "REVOKE"))))
	page := owner.send("GET", "/portal/audit", "").Body.String()
	if answer.Assertion.Revoked || !strings.Contains(page, "that did not count") || strings.Contains(page, "withdrew") {
		t.Errorf("revoked is %t, and the page says:\n%s", answer.Assertion.Revoked, page)
	}
}
