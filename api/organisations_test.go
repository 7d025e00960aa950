package api_test

import (
	"net/http"
	"strings"
	"testing"

	"mirnode/api"
	"mirnode/internal/serving/services/accounts"
)

// team is an organisation with a person for each role, and one for none.
type team struct {
	people
	id      string
	program string                     // the header Authorization of one of the owner's
	members map[accounts.Role]*browser // "": a stranger
}

func newTeam(t *testing.T, change ...func(*setup)) *team {
	t.Helper()
	w := &team{people: newPeople(t, change...), members: map[accounts.Role]*browser{}}
	for role, name := range map[accounts.Role]string{accounts.RoleOwner: "anna", accounts.RoleAdmin: "ben", accounts.RoleMember: "cleo", "": "dan"} {
		b := w.browser(browserUA)
		b.logsIn(name + "@example.org")
		w.members[role] = b
	}
	owner := w.members[accounts.RoleOwner]
	w.id = members(t, owner.send("POST", "/orgs", `{"name":"Example Shop"}`))["id"].(string)
	for role, email := range map[accounts.Role]string{accounts.RoleAdmin: "ben@example.org", accounts.RoleMember: "cleo@example.org"} {
		expect(t, owner.send("POST", "/orgs/"+w.id+"/invitations", `{"email":"`+email+`","role":"`+string(role)+`"}`), http.StatusOK, email)
		<-w.mail
		expect(t, w.members[role].send("GET", "/orgs", ""), http.StatusOK, `"invitations":[{"id":"`+w.id)
		expect(t, w.members[role].send("POST", "/orgs/"+w.id+"/invitations/answer", `{"accept":true}`), http.StatusOK, "true")
	}
	w.program = w.programFor(owner)
	return w
}

// TestOthersMakeNoIssuers: nobody who is not logged in, and no page of another site. TestWhoMayDoWhat has
// the roles.
func TestOthersMakeNoIssuers(t *testing.T) {
	w := newTeam(t)
	body := `{"name":"Shop","organisation":"` + w.id + `"}`
	expect(t, w.post(t, "/issuers", body), http.StatusUnauthorized, "log in at /login")
	expect(t, w.members[accounts.RoleOwner].send("POST", "/issuers", body, "Sec-Fetch-Site", "cross-site"), http.StatusForbidden, "another site")
}

// TestMembersActForIssuers looks files up by a session, which names the issuer in a header.
func TestMembersActForIssuers(t *testing.T) {
	w := newTeam(t)
	owner := w.members[accounts.RoleOwner]
	issuer := members(t, owner.send("POST", "/issuers", `{"name":"Shop","organisation":"`+w.id+`"}`))["id"].(string)
	body := `{"hashes":["` + strings.Repeat("0", 64) + `"]}`
	for role, status := range map[accounts.Role]int{
		accounts.RoleOwner: http.StatusOK, accounts.RoleMember: http.StatusOK, "": http.StatusForbidden,
	} {
		if got := w.members[role].send("POST", "/assertions/lookup", body, "x-issuer", issuer); got.Code != status {
			t.Errorf("as %q: %d %s", role, got.Code, got.Body)
		}
		// The issuer has no domain yet, which strangers do not learn.
		want := map[int]string{http.StatusOK: "domain", http.StatusForbidden: "none of your organisations"}[status]
		expect(t, w.members[role].send("POST", "/events", `[]`, "x-issuer", issuer), http.StatusForbidden, want)
	}
}

// The operator can delete every account, also the only owner's.
func TestOperatorDeletesOwners(t *testing.T) {
	w := newTeam(t)
	news := w.publisher(t, "News")
	expect(t, w.members[accounts.RoleOwner].send("POST", "/orgs/"+w.id+"/issuers", "", "x-api-key", news.apiKey), 200, news.id)
	expect(t, w.operate(t, "POST", "/admin/accounts/invite", `{"email":"anna@example.org"}`), 400, "has an account")
	w.operated(t, "DELETE", "/admin/accounts/anna@example.org", "", 200)
	expect(t, w.members[accounts.RoleAdmin].send("GET", "/orgs", ""), 200, `"role":"owner"`)
	expect(t, w.members[accounts.RoleMember].send("GET", "/orgs", ""), 200, `"role":"member"`)
	w.operated(t, "DELETE", "/admin/accounts/ben@example.org", "", 200)
	w.operated(t, "DELETE", "/admin/accounts/cleo@example.org", "", 200)
	if w.api.Hosted.OrganisationOf(news.id) != "" {
		t.Error("the issuer belongs to an organisation of nobody")
	}
	sealed := newFixture(t, with(func(o *api.Options) { o.AccountsSealed = true }))
	expect(t, sealed.operate(t, "GET", "/admin/accounts", ""), 409, "the master key is missing")
}

// TestOrganisationsAdoptIssuers brings an issuer of the operator's into an organisation, and lets it go.
func TestOrganisationsAdoptIssuers(t *testing.T) {
	w := newTeam(t)
	owner := w.members[accounts.RoleOwner]
	p := w.publisher(t, "Harbour News")
	path := "/orgs/" + w.id + "/issuers"
	expect(t, owner.send("POST", path, ""), http.StatusUnauthorized, "the API key is missing")
	expect(t, w.members[accounts.RoleMember].send("POST", path, "", "x-api-key", p.apiKey), http.StatusForbidden, "ask an owner")
	expect(t, owner.send("POST", path, "", "x-api-key", p.apiKey), http.StatusOK, p.id)
	expect(t, owner.send("GET", "/orgs/"+w.id, ""), http.StatusOK, `"issuers":["`+p.id+`"]`)
	expect(t, owner.send("GET", "/issuers/"+p.id+"/api-keys", ""), http.StatusOK, "apiKeys")

	stranger := w.members[""]
	other := members(t, stranger.send("POST", "/orgs", `{"name":"Others"}`))["id"].(string)
	expect(t, owner.send("DELETE", path+"/"+p.id, ""), http.StatusOK, p.id)
	expect(t, owner.send("DELETE", path+"/"+p.id, ""), http.StatusNotFound, "no such issuer")
	expect(t, owner.send("POST", path, "", "x-api-key", p.apiKey), http.StatusOK, p.id)
	expect(t, stranger.send("POST", "/orgs/"+other+"/issuers", "", "x-api-key", p.apiKey), http.StatusForbidden, "belongs to another organisation")

	expect(t, owner.send("DELETE", "/auth/account", ""), http.StatusForbidden, "the only owner of the organisation Example Shop")
	expect(t, w.members[accounts.RoleAdmin].send("DELETE", "/orgs/"+w.id, ""), http.StatusForbidden, "ask an owner")
	expect(t, owner.send("DELETE", "/orgs/"+w.id, ""), http.StatusOK, w.id)
	expect(t, owner.send("GET", "/issuers/"+p.id+"/api-keys", ""), http.StatusForbidden, "none of your organisations")
	expect(t, w.get(t, "/issuers/"+p.id+"/api-keys", "x-api-key", p.apiKey), http.StatusOK, "apiKeys")
}
