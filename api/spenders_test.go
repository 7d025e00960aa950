package api_test

import (
	"crypto/ed25519"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/rules/payers"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/testkit/pgtest"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

// withSmallBudgets runs a test on both engines, at an empty node whose ledger knows its issuers and people.
// An account has 100 KB, and a domain that signs itself up has 400 KB and 1,000 reads.
func withSmallBudgets(t *testing.T, signup accounts.Signup, test func(*testing.T, *openHouse)) {
	t.Helper()
	t.Parallel()
	t.Run("bbolt", func(t *testing.T) { test(t, newSmallHouse(t, signup, nil)) })
	t.Run("PostgreSQL", func(t *testing.T) {
		database, err := postgres.Open(pgtest.StartSingle(t).URL("node"), postgres.Options{})
		must(t, err)
		t.Cleanup(database.Close)
		test(t, newSmallHouse(t, signup, database))
	})
}

func newSmallHouse(t *testing.T, signup accounts.Signup, database *postgres.Server) *openHouse {
	t.Helper()
	h := &openHouse{team: new(team)}
	senders := new(payers.Senders)
	h.people = newPeopleWithSignup(t, signup, audited, func(s *setup) {
		var err error
		s.api.Storage, err = budget.Open(budget.Options{
			Limits: budget.Limits{Domain: 100e3, Strangers: 500e3, Reserve: 1e9, Exempt: []string{exemptDomain}},
			Store:  forgetful{}, Disk: h.disk, Now: s.api.Now, Logger: s.api.Logger, Senders: senders,
			Partners: func() (created, signedUp []string) { return senders.Hosted.PartnerDomains() },
		})
		must(t, err)
		if database != nil {
			s.database = func(name string) kv.DB { return database.DB(name, 0) }
			s.store.Shared = &store.SharedOptions{DB: func(name string) kv.Shared { return database.DB(name, 0) }}
		}
	})
	*senders = payers.Senders{
		Ledger: h.api.Storage, Accounts: h.api.Accounts,
		Hosted: h.api.Hosted.(*hosted.Issuers), Directory: h.api.Issuers.(*issuers.Directory),
	}
	h.unchecked = true // other tests compare the answers with the document
	return h
}

// founded is an issuer that somebody has created in a team of their own.
type founded struct {
	*seller
	owner *browser
	team  string
}

// found creates a team with an issuer. With a domain, the issuer verifies it and gets a signing key.
func (h *openHouse) found(t *testing.T, owner *browser, domain string) founded {
	t.Helper()
	team := members(t, owner.send("POST", "/orgs", `{"name":"A team"}`))["id"].(string)
	created := members(t, owner.send("POST", "/issuers", encoded(object{"name": "An issuer", "organisation": team})))
	p := &publisher{f: h.fixture, id: h.api.Hosted.OfOrganisation(team)[0], apiKey: created["apiKey"].(string)}
	if domain != "" {
		p.verifies(t, domain)
		must(t, h.api.Storage.Sync(t.Context()))
		p.switchesTo(t, newSigner(domain).key)
	}
	return founded{&seller{p, domain}, owner, team}
}

func (p *publisher) switchesTo(t *testing.T, key ed25519.PrivateKey) {
	t.Helper()
	w := p.post(t, "/issuers/"+p.id+"/keys", p.newKey(t, key))
	if w.Code != http.StatusCreated {
		t.Fatalf("registering a key got %d %s, want 201", w.Code, w.Body)
	}
	p.key = key
	p.fingerprint = members(t, w)["key"].(map[string]any)["fingerprint"].(string)
}

// foundShop signs up a shop that can send events, and gives it an API key with all scopes.
func (h *openHouse) foundShop(t *testing.T) founded {
	t.Helper()
	shop := h.found(t, h.newCustomer(), strangerDomain)
	made := shop.owner.send("POST", "/issuers/"+shop.id+"/api-keys",
		encoded(object{"label": "all", "scopes": hosted.Scopes()}))
	shop.apiKey = members(t, made)["apiKey"].(string)
	shop.publishes(t, shop.eventKeys(t, "POST", "")...)
	return shop
}

// untilBudgetEnds repeats a request until a storage budget refuses it, and returns how often it was answered.
func untilBudgetEnds(t *testing.T, send func() *httptest.ResponseRecorder) (answered int) {
	t.Helper()
	for ; answered < 2_000; answered++ {
		if w := send(); w.Code >= 400 && w.Code != http.StatusNotFound {
			expect(t, w, http.StatusTooManyRequests, "storage budget")
			return answered
		}
	}
	t.Fatalf("%d requests were answered, want a refusal", answered)
	return answered
}

func TestARequestCostsWhatItStores(t *testing.T) {
	withSmallBudgets(t, accounts.SignupOpen, func(t *testing.T, h *openHouse) {
		p := h.found(t, h.newCustomer(), "")
		for _, c := range []struct {
			path, body  string
			least, most int64
		}{
			{"/attention/dismiss", `{"id":"x","asOf":"0"}`, 200, 200},
			{"/api-keys", `{"label":"a","scopes":["manage"]}`, 2_000, 3_500},
			{"/api-keys", `{"label":"b",` + strings.Repeat(" ", 10_000) + `"scopes":["manage"]}`, 2_000, 3_500},
		} {
			inChunks := request("POST", "/issuers/"+p.id+c.path, c.body, "x-api-key", p.apiKey)
			inChunks.ContentLength = -1
			var status int
			left := h.leftBy(func() { status = h.do(t, inChunks).Code })
			if status >= 400 || left.charged < c.least || left.charged > c.most {
				t.Errorf("POST %s got %d and cost %d bytes, want %d to %d",
					c.path, status, left.charged, c.least, c.most)
			}
		}
	})
}

func TestAnAccountPaysForAllItsIssuers(t *testing.T) {
	withSmallBudgets(t, accounts.SignupOpen, func(t *testing.T, h *openHouse) {
		greedy := h.newCustomer()
		for i, p := range []founded{h.found(t, greedy, ""), h.found(t, greedy, "")} {
			answered := untilBudgetEnds(t, func() *httptest.ResponseRecorder {
				return p.post(t, "/issuers/"+p.id+"/attention/dismiss", `{"id":"x","asOf":"0"}`)
			})
			if (answered > 0) != (i == 0) {
				t.Errorf("issuer %d made %d changes, want the first issuer to use up the budget of both", i, answered)
			}
		}
		if top := h.api.Storage.Status().Largest[0]; !strings.HasPrefix(top.Domain, "acc_") || top.Refused == 0 {
			t.Errorf("the status begins with %+v, want the account and its refusals", top)
		}
		expect(t, greedy.send("POST", "/auth/export", ""), 200, "")

		shop := h.foundShop(t)
		code := decoded[client.LinkStatus](t, shop.post(t, "/links", customer4711)).Code
		customer := h.newCustomer()
		expect(t, customer.send("POST", "/links/accept", encoded(object{"code": code, "shared": true})), 200, "")
		expect(t, customer.send("POST", "/auth/export", ""), 200, "")
	})
}

func TestLookUpsNeverDisplaceEvents(t *testing.T) {
	withSmallBudgets(t, accounts.SignupOpen, func(t *testing.T, h *openHouse) {
		shop := h.foundShop(t)
		for _, p := range []founded{h.found(t, h.newCustomer(), "blog."+strangerDomain), shop} {
			answered := untilBudgetEnds(t, func() *httptest.ResponseRecorder {
				return p.send(t, "GET", "/claims?domain=shop.example", "")
			})
			if answered < 990 {
				t.Errorf("%s made %d look-ups, want about 1,000", p.domain, answered)
			}
			left := h.leftBy(func() { expect(t, shop.post(t, "/events", event(p.id, "account.created", at)), 201, "") })
			if left.rows != 1 {
				t.Errorf("the shop's event left %d rows, want 1", left.rows)
			}
		}
		page := shop.owner.send("GET", "/portal/usage", "")
		expect(t, page, 200, "0.2 of 0.2 MB")
		expect(t, page, 200, "0.0 of 0.4 MB")

		must(t, h.api.Storage.SendNotices())
		for told := false; !told; {
			told = strings.Contains((<-h.mail).Text, "/portal/usage?issuer="+shop.id)
		}
	})
}

func TestAReadIsLoggedOrRefused(t *testing.T) {
	withSmallBudgets(t, accounts.SignupOpen, func(t *testing.T, h *openHouse) {
		shop := h.foundShop(t)
		issuer := "/issuers/" + shop.id
		statement := shop.asserts(t, "ISSUED_BY", file("a"))
		owner := *shop.publisher
		owner.apiKey, _ = shop.newAPIKey(t, "manage")
		wantRows := func(p *publisher, method, target, body string, status, rows int) {
			t.Helper()
			if left := h.leftBy(func() { expect(t, p.send(t, method, target, body), status, "") }); left.rows != rows {
				t.Errorf("%s %s left %d rows, want %d", method, target, left.rows, rows)
			}
		}

		h.newRows()
		answered := untilBudgetEnds(t, func() *httptest.ResponseRecorder {
			return shop.send(t, "GET", "/links/status?userExternalId=4711", "")
		})
		if rows := h.newRows(); rows != answered {
			t.Errorf("%d reads left %d rows, want one each", answered, rows)
		}
		wantRows(shop.publisher, "GET", "/partners/links", "", 429, 0)
		wantRows(shop.publisher, "POST", issuer+"/events/key/export", "", 429, 0)
		wantRows(&owner, "GET", issuer+"/api-keys", "", 200, 1)
		wantRows(&owner, "POST", issuer+"/events/key/export", "", 200, 1)
		expect(t, shop.owner.send("GET", issuer+"/api-keys", ""), 200, "")

		wantRows(shop.publisher, "POST", issuer+"/events/erase", customer4711, 201, 1)
		for _, ending := range []struct{ method, target, body string }{
			{"POST", "/assertions/" + statement + "/revoke", encoded(shop.revocation(statement, "REVOKE"))},
			{"POST", issuer + "/keys/" + shop.fingerprint + "/revoke", ""},
			{"DELETE", issuer + "/events/key", ""},
		} {
			wantRows(shop.publisher, ending.method, ending.target, ending.body, 200, 1)
			wantRows(shop.publisher, ending.method, ending.target, ending.body, 429, 0) // it ends nothing now
		}
	})
}

func TestAnInvitedNewsroomWorksAtTheReserve(t *testing.T) {
	for _, signup := range []accounts.Signup{accounts.SignupInvited, accounts.SignupOpen} {
		t.Run(fmt.Sprint(signup), func(t *testing.T) {
			withSmallBudgets(t, signup, func(t *testing.T, h *openHouse) {
				_, err := h.api.Accounts.Invite("editor@herald.example")
				must(t, err)
				editor := h.browser(browserUA)
				h.logIn(editor, "editor@herald.example")
				h.worksAtReserve(t, h.found(t, editor, "herald.example"))
			})
		})
	}
}

func TestOnlyAnExemptSignUpWorksAtTheReserve(t *testing.T) {
	withSmallBudgets(t, accounts.SignupOpen, func(t *testing.T, h *openHouse) {
		h.worksAtReserve(t, h.found(t, h.newCustomer(), exemptDomain))
		stranger := h.found(t, h.newCustomer(), strangerDomain)
		h.atReserve(func() {
			target, body := stranger.newDenial(t)
			expect(t, stranger.post(t, target, body), 503, "disk space")
			expect(t, stranger.invites("friend@example.org"), 503, "disk space")
		})
	})
}

func (f founded) invites(email string) *httptest.ResponseRecorder {
	return f.owner.send("POST", "/orgs/"+f.team+"/invitations", encoded(object{"email": email, "role": "member"}))
}

// worksAtReserve has a newsroom replace its keys, deny a file and gain a colleague.
func (h *openHouse) worksAtReserve(t *testing.T, news founded) {
	t.Helper()
	_, keyID := news.newAPIKey(t, "manage")
	h.atReserve(func() {
		news.switchesTo(t, newSigner("a new key").key)
		expect(t, news.post(t, "/issuers/"+news.id+"/api-keys/"+keyID+"/rotate", "{}"), 201, "")
		question := encoded(object{"type": "NOT_ISSUED_BY", "files": []object{{"hash": file("a fake")}}})
		expect(t, news.post(t, "/assertions/check", question), 200, "")
		news.asserts(t, "NOT_ISSUED_BY", file("a fake"))

		expect(t, news.invites("colleague@example.org"), 200, "")
		colleague := h.browser(browserUA)
		h.logIn(colleague, "colleague@example.org")
		expect(t, colleague.send("POST", "/orgs/"+news.team+"/invitations/answer", `{"accept":true}`), 200, "")
	})
}
