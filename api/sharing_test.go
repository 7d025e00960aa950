package api_test

import (
	"net/url"
	"strings"
	"testing"

	"mirnode/accounts"
	"mirnode/client"
	"mirnode/protocol"
)

func TestAnExpiredLinkSharesNothingUntilItIsRenewed(t *testing.T) {
	t.Parallel()
	p := newPeople(t, audited)
	anna := p.browser(browserUA)
	anna.logsIn("anna@example.org")
	const user = `{"userExternalId":"4711"}`
	boots, books := p.partner(t, "boots.example"), p.partner(t, "books.example")
	for _, s := range []*seller{boots, books} {
		s.post(t, "/events", event("4711", "transaction.completed", at))
		code := decoded[client.LinkStatus](t, s.post(t, "/links", user)).Code
		expect(t, anna.send("POST", "/links/accept", `{"shared":true,"code":"`+code+`"}`), 200, `"shared":true`)
	}
	bothCount := func(when string, want uint64) {
		t.Helper()
		for i, s := range []*seller{boots, books} {
			if h := decoded[client.History](t, s.post(t, "/resolve", user)); h.Events != want {
				t.Errorf("%s, shop %d counts %d events, want %d", when, i, h.Events, want)
			}
		}
	}
	p.clock.advance(protocol.MaxLinkLife)
	expect(t, books.post(t, "/links", user), 200, `"linked":true`)
	bothCount("with one link expired", 1)
	for s, want := range map[*seller]bool{boots: true, books: false} {
		status := decoded[client.LinkStatus](t, s.send(t, "GET", "/links/status?userExternalId=4711", ""))
		if warns := status.Warning != ""; !status.Linked || warns != want {
			t.Errorf("with one link expired, a status is %+v, want it linked and warning = %t", status, want)
		}
	}
	anna.logsIn("anna@example.org")
	expect(t, anna.send("GET", "/account", ""), 200, "This link is no longer active")
	expect(t, boots.post(t, "/links", user), 200, `"linked":true`)
	bothCount("with both links renewed", 2)
}

func TestAPersonReturnsOnlyToTheShopsDomain(t *testing.T) {
	t.Parallel()
	boots := newPeople(t, audited).partner(t, "boots.example")
	for address, want := range map[string]int{
		"https://boots.example/checkout?order=1#top":         201,
		"https://WWW.Boots.example:8443/":                    201,
		"http://boots.example/":                              400,
		"https://myboots.example/":                           400,
		"https://boots.example.other.example/":               400,
		"https://boots.example@other.example/":               400,
		`https://other.example\.boots.example/`:              400,
		"javascript://boots.example/":                        400,
		"/checkout":                                          400,
		"https://boots.example/" + strings.Repeat("a", 2000): 400,
	} {
		w := boots.post(t, "/links", encoded(map[string]any{"userExternalId": "4711", "returnUrl": address}))
		if w.Code != want {
			t.Errorf("an invitation that returns to %.60s got %d %s, want %d", address, w.Code, w.Body, want)
		}
	}
}

func TestACustomerIsOfferedTeamsOnlyOnceInvited(t *testing.T) {
	t.Parallel()
	p := newPeopleWithSignup(t, accounts.SignupInvited, audited)
	boots := p.partner(t, "boots.example")
	code := decoded[client.LinkStatus](t, boots.post(t, "/links", `{"userExternalId":"4711"}`)).Code
	anna := p.browser(browserUA)
	expect(t, anna.form("/auth/magic-link", url.Values{"email": {"anna@example.org"}, "code": {code}}), 200, "")
	_, token := p.link()
	expect(t, anna.form("/auth/magic-link/consume", url.Values{"token": {token}}), 303, "")
	expect(t, anna.send("GET", "/account", ""), 200, `<section aria-labelledby="organisations-title" hidden>`)
	_, err := p.api.Accounts.Invite("anna@example.org")
	must(t, err)
	expect(t, anna.send("GET", "/account", ""), 200, `<section aria-labelledby="organisations-title">`)
}
