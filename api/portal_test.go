package api_test

import (
	"strings"
	"testing"
	"time"

	"mirnode/internal/serving/services/accounts"
)

func TestWhoSeesThePortal(t *testing.T) {
	w := newTeam(t, audited)
	news, owner := w.publisher(t, "Harbour News"), w.members[accounts.RoleOwner]
	expect(t, owner.send("POST", "/orgs/"+w.id+"/issuers", "", "x-api-key", news.apiKey), 200, news.id)
	for tabs, member := range map[string]int{"overview sign assertions match events keys team lost": 200, "customers domain api-keys webhooks usage audit": 403} {
		for _, tab := range strings.Fields(tabs) {
			for role, status := range map[accounts.Role]int{"": 403, accounts.RoleMember: member, accounts.RoleAdmin: 200} {
				page := w.members[role].send("GET", "/portal/"+tab+"?issuer="+news.id, "", "Accept", "text/html")
				if page.Code != status || page.Header().Get("Access-Control-Allow-Origin") != "" || page.Header().Get("Cache-Control") != unkept {
					t.Errorf("%s as %q: %d %v", tab, role, page.Code, page.Header())
				}
			}
		}
	}
	for badge, next := range map[string]string{"SUSPENDED": "is suspended", "RESTRICTED": "only say that a file is not yours"} {
		news.badge(t, badge)
		expect(t, owner.send("GET", "/portal", ""), 200, next)
	}
}

func TestLogInLeadsBackToThePortalAlone(t *testing.T) {
	b := newPeople(t).browser(browserUA)
	b.logsIn("anna@example.org")
	for cookie, want := range map[string]string{"/sign?issuer=x": "/sign?issuer=x", "//other.example/portal": "/account", "/portal/..//other.example": "/account"} {
		b.cookies["__Host-mir-return"] = cookie
		if got := b.send("GET", "/login", "").Header().Get("Location"); got != want {
			t.Errorf("%s leads to %s", cookie, got)
		}
	}
}

func TestDomainCheckOutlastsTheConfirmation(t *testing.T) {
	w := newTeam(t)
	owner := w.members[accounts.RoleOwner]
	path := "/issuers/" + members(t, owner.send("POST", "/issuers", `{"name":"Shop","organisation":"`+w.id+`"}`))["id"].(string) + "/domain"
	expect(t, owner.send("POST", path, `{"domain":"boots.example"}`), 200, "mir-verify=")
	w.clock.advance(time.Hour)
	expect(t, owner.send("GET", "/portal", ""), 200, "<h2>Publish the DNS record")
	expect(t, owner.send("POST", path+"/check", ""), 200, `"verified":false`)
	expect(t, owner.send("POST", path, `{"domain":"other.example"}`), 403, `"confirm":true`)
}

func TestTheRecordsPageNeedsNoLogInAndShowsNothingPrivate(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited)
	news, owner := w.newIssuer(accounts.RoleOwner, "<b>News"), w.members[accounts.RoleOwner]
	key := w.members[accounts.RoleMember].approvedKey(t, news, "Cleo's laptop")
	token := members(t, owner.send("POST", "/issuers/"+news.id+"/domain", `{"domain":"news.example"}`))["value"].(string)

	address := "/portal/dns?issuer=" + news.id + "&key=" + key.fingerprint + "&domain="
	page := w.get(t, address+"news.example")
	expect(t, page, 200, token)
	expect(t, page, 200, "_mir-key.news.example")
	for _, private := range []string{"laptop", "example.org", "<b>News"} {
		if strings.Contains(page.Body.String(), private) {
			t.Errorf("the page has %q:\n%s", private, page.Body)
		}
	}
	expect(t, w.get(t, address+"other.example"), 404, "not waiting for records")
	expect(t, w.get(t, address), 404, "not waiting for records")
	expect(t, w.get(t, "/portal/dns?domain=news.example"), 404, "")
	w.clock.advance(8 * 24 * time.Hour)
	expect(t, w.get(t, address+"news.example"), 404, "a new one")
}
