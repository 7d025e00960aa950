package api_test

import (
	"net/url"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
)

func TestAResetIsLoggedWithoutItsSecrets(t *testing.T) {
	w := newTeam(t, audited)
	done := decoded[client.AccountReset](t, w.operate(t, "POST", "/admin/accounts/anna@example.org/reset", "{}"))
	link := mailedLink.FindStringSubmatch(done.URL)
	b := w.browser(phoneUA)
	expect(t, b.send("GET", link[1], ""), 200, "anna@example.org")
	expect(t, b.send("POST", "/auth/magic-link/consume", `{"token":"`+link[2]+`"}`), 200, `"confirmedBy":"reset"`)
	log := w.operate(t, "GET", "/admin/audit/events", "")
	expect(t, log, 200, "POST /admin/accounts/{account}/reset")
	expect(t, log, 200, `"target":"`+done.Account+`"`)
	if text := log.Body.String(); strings.Contains(text, link[2]) || strings.Contains(text, done.Email) {
		t.Errorf("the access log has the link or the address: %s", text)
	}
}

func TestTheLogInPageSaysThatMailIsFailing(t *testing.T) {
	p := newPeople(t)
	p.operate(t, "POST", "/admin/mail/test", `{"email":"`+unreachable+`"}`)
	b := p.browser(browserUA)
	expect(t, b.send("GET", "/login", ""), 200, "cannot send email at the moment")
	sent := b.form("/auth/magic-link", url.Values{"email": {unreachable}})
	expect(t, sent, 200, "cannot send email at the moment")
	expect(t, sent, 200, "operator to restore your access")
}

func TestOwnersHearOfSecrets(t *testing.T) {
	for _, c := range []struct{ path, body, want string }{
		{"/api-keys", `{"label":"x"}`, "An API key was created"},
		{"/events/key/export", "", "The key for events was exported"},
		{"/events/subject-secret/export", "", "The subject secret was exported"},
	} {
		w := newTeam(t, audited)
		shop := &seller{w.newIssuer(accounts.RoleOwner, "Shop"), "boots.example"}
		shop.verifies(t, shop.domain)
		shop.eventKeys(t, "POST", "")
		answer := w.members[accounts.RoleAdmin].send("POST", "/issuers/"+shop.id+c.path, c.body)
		if answer.Code >= 300 {
			t.Fatalf("POST %s = %d %s, want success", c.path, answer.Code, answer.Body)
		}
		m := <-w.routine
		if m.To != "anna@example.org" || !strings.HasPrefix(m.Subject, c.want) || !strings.Contains(m.Text, "ben@") {
			t.Errorf("POST %s caused %+v, want Anna to read %q with Ben's address", c.path, m, c.want)
		}
	}
}
