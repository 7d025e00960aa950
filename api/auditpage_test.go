package api_test

import (
	"html"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/api/pages/portal"
	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/hosted"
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

// textOf returns a page without its markup.
func textOf(page *httptest.ResponseRecorder) string {
	return html.UnescapeString(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(page.Body.String(), ""))
}

// wantText checks that the text of a page has each of the parts.
func (b *browser) wantText(target string, parts ...string) {
	b.p.t.Helper()
	text := textOf(b.send("GET", target, ""))
	for _, part := range parts {
		if !strings.Contains(text, part) {
			b.p.t.Errorf("GET %s lacks %q:\n%s", target, part, text)
		}
	}
}

func TestAuditLogShowsWhoStillTriesAnEndedKey(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited, unlimited)
	shop, owner := w.publisher(t, "Shop"), w.members[accounts.RoleOwner]
	w.adopt(shop)
	keys := "/issuers/" + shop.id + "/api-keys"
	create := func(label string, life time.Duration) (id, secret string) {
		body := map[string]any{"label": label, "scopes": []string{"audit"}, "expires": w.clock.Now().Add(life)}
		secret = members(t, owner.send("POST", keys, encoded(body)))["apiKey"].(string)
		expect(t, w.get(t, "/feed/keys", "x-api-key", secret), 200, "")
		all, err := w.api.Hosted.(*hosted.Issuers).APIKeys(t.Context(), shop.id)
		must(t, err)
		return all[len(all)-1].ID, secret
	}
	tillID, till := create("<b>Till", 24*time.Hour)
	_, stall := create("Stall", 2*time.Minute)
	kioskID, kiosk := create("Kiosk", 24*time.Hour)
	expect(t, owner.send("DELETE", keys+"/"+tillID, ""), 200, "")
	expect(t, owner.send("POST", keys+"/"+kioskID+"/rotate", "{}"), 201, "")

	// However often the keys are tried, each adds one row an hour.
	for hour := 1; hour <= 2; hour++ {
		w.clock.advance(time.Hour)
		for _, secret := range slices.Repeat([]string{till, stall, kiosk}, 5) {
			expect(t, w.get(t, "/claims?domain=shop.example", "x-api-key", secret), 200, "")
			expect(t, w.get(t, "/webhooks", "x-api-key", secret), 401, "")
		}
		download := owner.send("GET", "/audit/events?format=csv&organisation="+w.id, "").Body.String()
		if got := strings.Count(download, "GET /webhooks,failure,401"); got != 3*hour {
			t.Errorf("after %d hours, the download has %d refusals, want %d:\n%s", hour, got, 3*hour, download)
		}
	}
	owner.wantText("/portal/audit?only=failure", "The API key “<b>Till” tried to get the list of webhooks.",
		"The API key “Stall” tried", "The API key “Kiosk” tried", "Revoked or expired key (401)")
	owner.wantText("/portal/audit", "revoked the API key “<b>Till”.", "The API key “<b>Till” requested")
	owner.wantText("/portal/api-keys", "<b>Till", tillID)
}

func TestAuditPageKeepsTheAddressOfARemovedWebhook(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited)
	shop, owner := w.publisher(t, "Shop"), w.members[accounts.RoleOwner]
	w.adopt(shop)
	address := w.receiver.URL + "/their-token"
	hook := decoded[client.Webhook](t, shop.post(t, "/webhooks", `{"url":"`+address+`"}`))
	expect(t, shop.send(t, "DELETE", "/webhooks/"+hook.ID, ""), 200, "")
	shop.verifies(t, "shop.example")
	must(t, w.api.Feed.Close())
	w.reopenFeed(t)
	owner.wantText("/portal/audit", "added the webhook "+address, "removed the webhook "+address)
}
