package api_test

import (
	"fmt"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
	"mirnode/protocol"
)

const customer4711 = `{"userExternalId":"4711"}`

// highStreet has two shops at one node, and a customer who is logged in.
type highStreet struct {
	people
	t            *testing.T
	anna         *browser
	boots, books *seller
}

func newHighStreet(t *testing.T) *highStreet {
	t.Parallel()
	p := newPeople(t, audited)
	s := &highStreet{p, t, p.browser(browserUA), p.partner(t, "boots.example"), p.partner(t, "books.example")}
	s.anna.logsIn("anna@example.org")
	return s
}

func (s *highStreet) share(by *browser, shop *seller, user string, summary bool) client.Link {
	s.t.Helper()
	code := decoded[client.LinkStatus](s.t, shop.post(s.t, "/links", encoded(client.Person{User: user}))).Code
	accepted := by.send("POST", "/links/accept", encoded(map[string]any{"code": code, "shared": true, "summary": summary}))
	expect(s.t, accepted, 200, `"shared":true`)
	return decoded[client.Link](s.t, accepted)
}

// sell records events on successive days.
func (s *highStreet) sell(shop *seller, typ string, events int, from time.Time) {
	s.t.Helper()
	for i := range events {
		expect(s.t, shop.post(s.t, "/events", event("4711", typ, from.AddDate(0, 0, i).Format(time.RFC3339))), 201, "")
	}
}

func (s *highStreet) counts(shop *seller, want uint64, causes ...string) client.History {
	s.t.Helper()
	h := decoded[client.History](s.t, shop.post(s.t, "/resolve", customer4711))
	var got []string
	for _, missing := range h.Unanswered {
		got = append(got, missing.Cause)
	}
	if h.Events != want || !slices.Equal(got, causes) {
		s.t.Errorf("%s counts %d events and lacks %v, want %d and %v", shop.domain, h.Events, got, want, causes)
	}
	return h
}

var spring = time.Date(2022, time.March, 5, 10, 30, 0, 0, time.UTC)

func TestAHomeRenewsTheLinksWhoseKeyItHolds(t *testing.T) {
	s := newHighStreet(t)
	for _, shop := range []*seller{s.boots, s.books} {
		s.sell(shop, "transaction.completed", 1, spring)
		s.share(s.anna, shop, "4711", false)
	}
	s.clock.advance(protocol.MaxLinkLife)
	s.counts(s.boots, 2)
	status := decoded[client.LinkStatus](t, s.books.send(t, "GET", "/links/status?userExternalId=4711", ""))
	if !status.RenewedByHome || status.Warning != "" {
		t.Errorf("after a year, the status is %+v, want a link that the home renews", status)
	}

	expect(t, s.books.send(t, "DELETE", "/issuers/"+s.books.id+"/events/key", ""), 200, "")
	s.clock.advance(protocol.MaxLinkLife)
	s.counts(s.boots, 1, "lapsed")
	expect(t, s.books.send(t, "GET", "/links/status?subject="+status.Subject, ""), 200, "Nothing is shared")
	expect(t, s.books.post(t, "/resolve", encoded(client.Person{Subject: status.Subject})), 200, `"cause":"lapsed"`)
}

func TestAShopSaysHowLongItWaits(t *testing.T) {
	s := newHighStreet(t)
	for _, shop := range []*seller{s.boots, s.books} {
		s.sell(shop, "transaction.completed", 1, spring)
		s.share(s.anna, shop, "4711", false)
	}
	ask := func(wait string) *httptest.ResponseRecorder {
		return s.boots.f.get(t, "/history?userExternalId=4711", "x-api-key", s.boots.apiKey, "Mir-Wait", wait)
	}
	answered(t, "no time at all", ask("0"), 200, `"domain":"boots.example"`)
	answered(t, "any time", ask("9007199254740991"), 200, `"events":2`)
	for _, wrong := range []string{"-1", "0.5", "200ms"} {
		answered(t, wrong, ask(wrong), 400, "milliseconds")
	}
}

func TestASummaryHasOnlyBandsAndYears(t *testing.T) {
	s := newHighStreet(t)
	s.sell(s.books, "transaction.completed", 12, spring)
	s.sell(s.books, "books.example:review.written", 6, spring.AddDate(2, 0, 0))
	s.sell(s.books, "books.example:club.joined", 5, spring)
	s.sell(s.boots, "transaction.completed", 3, spring.AddDate(1, 0, 0))
	s.share(s.anna, s.books, "4711", false)
	link := s.share(s.anna, s.boots, "4711", true)

	h := s.counts(s.boots, 23)
	want := []client.HistoryCount{
		{Domain: "books.example", Type: "mir.transaction.completed", Events: 10},
		{Domain: "books.example", Type: "other", Events: 10},
		{Domain: "boots.example", Type: "mir.transaction.completed", Events: 3},
	}
	if !slices.Equal(h.Counts, want) || !h.Summary {
		t.Errorf("the counts are %+v with summary = %t, want a summary with %+v", h.Counts, h.Summary, want)
	}
	span := fmt.Sprintf("%s %s %d", h.FirstSeen.Format(time.DateOnly), h.LastSeen.Format(time.DateOnly), h.Days)
	if want := "2022-12-31 2024-01-01 366"; span != want {
		t.Errorf("the span is %s, want %s", span, want)
	}
	platform := client.HistoryPlatform{
		Domain: "books.example", Status: protocol.IssuerVerified, Summary: true,
		FirstYear: 2022, LastYear: 2024, FirstLoggedYear: h.FirstLogged.Year(),
	}
	if h.Platforms[0] != platform {
		t.Errorf("the first platform is %+v, want %+v", h.Platforms[0], platform)
	}
	s.sell(s.books, "transaction.completed", 7, spring.AddDate(0, -1, 0))
	if later := s.counts(s.boots, 23); encoded(later) != encoded(h) {
		t.Errorf("more events within the same band and years changed the answer from %+v to %+v", h, later)
	}
	s.counts(s.books, 31) // the summary applies in both directions

	for _, change := range []struct {
		body string
		want uint64
	}{{`{"shared":false}`, 3}, {`{"shared":true}`, 23}, {`{"shared":true,"summary":false}`, 33}} {
		expect(t, s.anna.send("PATCH", "/links/"+link.ID, change.body), 200, "")
		s.counts(s.boots, change.want)
	}
}

func TestAnAccountCanRepeatItsAcceptance(t *testing.T) {
	s := newHighStreet(t)
	code := decoded[client.LinkStatus](t, s.boots.post(t, "/links", customer4711)).Code
	link := decoded[client.Link](t, s.anna.send("POST", "/links/accept", `{"shared":true,"code":"`+code+`"}`))
	unshared := `{"code":"` + strings.ToLower(code) + `"}`
	if again := decoded[client.Link](t, s.anna.send("POST", "/links/accept", unshared)); again.ID != link.ID || again.Shared {
		t.Errorf("accepting again without sharing gave %+v, want the link %s, unshared", again, link.ID)
	}
	expect(t, s.anna.send("DELETE", "/links/"+link.ID, ""), 200, "ended")
	expect(t, s.anna.send("POST", "/links/accept", unshared), 404, "does not know this code")
}

func TestANewInvitationReplacesALink(t *testing.T) {
	s := newHighStreet(t)
	s.sell(s.books, "transaction.completed", 2, spring)
	s.share(s.anna, s.books, "4711", false)
	s.share(s.anna, s.boots, "4711", false)
	expect(t, s.boots.post(t, "/links", customer4711), 200, `"nextReference"`)
	s.counts(s.boots, 2)

	other := s.browser(browserUA)
	other.logsIn("ben@example.org")
	s.share(other, s.boots, "4711", false)
	s.counts(s.boots, 0)
	if links := decoded[client.Links](t, s.anna.send("GET", "/links", "")).Links; len(links) != 1 {
		t.Errorf("the first account has the links %+v, want only that of books.example", links)
	}
}

func TestAShopListsItsLinksAndSeesThatTheyShareAnAccount(t *testing.T) {
	s := newHighStreet(t)
	s.share(s.anna, s.books, "4711", true)
	var want, got []string
	for _, user := range []string{"4711", "4712", "4713"} {
		want = append(want, s.share(s.anna, s.boots, user, false).ID)
	}
	for shop, want := range map[*seller]int{s.boots: 3, s.books: 0} {
		if h := s.counts(shop, 0); h.SameAccount != want {
			t.Errorf("%s gets sameAccount = %d, want %d", shop.domain, h.SameAccount, want)
		}
	}
	if h := s.counts(s.boots, 0); h.Summary {
		t.Errorf("a history without events is %+v, want it not to say that counts are rounded", h)
	}
	for cursor := new(""); cursor != nil; {
		page := decoded[client.PartnerLinks](t, s.boots.send(t, "GET", "/partners/links?limit=2&cursor="+*cursor, ""))
		for _, link := range page.Links {
			got = append(got, link.ID)
		}
		cursor = page.NextCursor
	}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("the shop lists %v, want %v", got, want)
	}
	expect(t, s.boots.send(t, "GET", "/partners/links?cursor=x", ""), 400, "cursor")
}

func TestAPersonReturnsOnlyToTheShopsDomain(t *testing.T) {
	t.Parallel()
	boots := newPeople(t, audited).partner(t, "boots.example")
	for address, want := range map[string]int{
		"https://boots.example/checkout?order=1#top":         201,
		"https://WWW.Boots.example:8443/":                    201,
		"http://localhost:3000/checkout":                     201, // this is a development node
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
