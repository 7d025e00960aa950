package api_test

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"mirnode/api/internal/auth"
)

var mailedCode = regexp.MustCompile(`(?m)^\d{4} \d{4}$`)

func (b *browser) logsInByCode(email string) {
	b.p.t.Helper()
	b.send("POST", "/auth/magic-link", `{"email":"`+email+`"}`)
	code := mailedCode.FindString((<-b.p.mail).Text)
	w := b.send("POST", "/auth/code", `{"email":"`+email+`","code":"`+code+`"}`)
	expect(b.p.t, w, http.StatusOK, `"confirmedBy":"code"`)
}

func TestLinkOpenedInMailApp(t *testing.T) {
	p := newPeople(t)
	b, app := p.browser(phoneUA), p.browser(phoneUA)
	form := url.Values{"email": {"anna@example.org"}}
	expect(t, b.form("/auth/magic-link", form), http.StatusOK, `action="/auth/code"`)
	mail := (<-p.mail).Text

	app.send("GET", "/login", "") // gives it a nonce of its own
	w := app.send("GET", mailedLink.FindStringSubmatch(mail)[1], "")
	expect(t, w, http.StatusOK, "enter the code")
	if strings.Contains(w.Body.String(), "/consume") {
		t.Errorf("the page in another browser is %s, want no form that uses the link up", w.Body)
	}

	form.Set("code", "12")
	expect(t, b.form("/auth/code", form), http.StatusBadRequest, "The code must have eight digits")
	form.Set("code", mailedCode.FindString(mail))
	expect(t, app.form("/auth/code", form), http.StatusNotFound, "This code is wrong")
	expect(t, b.form("/auth/code", form), http.StatusSeeOther, "")
	expect(t, b.send("GET", "/auth/session", ""), http.StatusOK, `"warnings":[]`)
}

func TestLogInForThePortalOffersNoCode(t *testing.T) {
	for _, wanted := range []string{"/sign", "/portal/keys"} {
		p := newPeople(t)
		b := p.browser(phoneUA)
		b.cookies[auth.ReturnCookie] = wanted
		sent := b.form("/auth/magic-link", url.Values{"email": {"anna@example.org"}})
		mail := (<-p.mail).Text
		if strings.Contains(sent.Body.String(), "/auth/code") || strings.Contains(mail, "code") {
			t.Errorf("on the way to %s, the page is %s and the email is %q, want no code", wanted, sent.Body, mail)
		}
	}
}

func TestCodeGivesNoRightsOverCredentials(t *testing.T) {
	p := newPeople(t)
	owner, b := p.browser(browserUA), p.browser(phoneUA)
	owner.logsIn("anna@example.org")
	team := members(t, owner.send("POST", "/orgs", `{"name":"Secret team"}`))["id"].(string)
	b.logsInByCode("anna@example.org")
	for _, route := range []string{
		"GET /orgs", "POST /orgs", "DELETE /orgs/" + team, "POST /auth/passkeys/options", "DELETE /auth/sessions",
		"POST /auth/device/decide", "POST /auth/export", "DELETE /auth/account", "POST /auth/lost-device",
	} {
		method, path, _ := strings.Cut(route, " ")
		expect(t, b.send(method, path, ""), http.StatusForbidden, "you logged in with a code")
	}
	expect(t, b.send("GET", "/links", ""), http.StatusOK, `"links"`)
	expect(t, b.send("GET", "/login", ""), http.StatusOK, "You logged in with a code")
	w := b.send("GET", "/account", "")
	expect(t, w, http.StatusOK, "You logged in with a code")
	if strings.Contains(w.Body.String(), "Secret team") {
		t.Error("the account page names the team, want only the history")
	}

	b.send("POST", "/auth/confirm", "")
	_, token := p.link()
	b.send("POST", "/auth/magic-link/consume", `{"token":"`+token+`"}`)
	expect(t, b.send("GET", "/orgs", ""), http.StatusOK, "Secret team")
}
