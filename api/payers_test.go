package api_test

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/testkit/pgtest"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
	"mirnode/store/kv/postgres"
)

// protectedRoutes still work without space and during a block, though reads only within an allowance. Each has
// to store no more than a bounded amount for something that was paid for earlier.
var protectedRoutes = map[string][]string{
	"it revokes something": {
		"POST /assertions/:assertionId/revoke", "POST /assertions/batch", "POST /auth/lost-device",
		"POST /issuers/:issuerId/keys/:fingerprint/revoke", "DELETE /issuers/:issuerId/api-keys/:keyId",
		"DELETE /issuers/:issuerId/events/key", "DELETE /issuers/:issuerId/key-requests/:fingerprint",
		"POST /auth/logout", "DELETE /auth/sessions", "DELETE /auth/sessions/:sessionId", "POST /auth/passkey/object",
		"DELETE /auth/passkeys/:passkeyId", "POST /orgs/:orgId/invitations/withdraw",
		"PATCH /orgs/:orgId/members/:account", "DELETE /orgs/:orgId/members/:account",
		"DELETE /orgs/:orgId/members/:account/credentials", "DELETE /orgs/:orgId/issuers/:issuerId",
	},
	"it withdraws consent": {"PATCH /links/:linkId", "DELETE /links/:linkId"},
	"it deletes something": {
		"DELETE /auth/account", "DELETE /orgs/:orgId", "DELETE /webhooks/:webhookId", "POST /issuers/:issuerId/events/erase",
		"GET /issuers/:issuerId/events/runs", "POST /issuers/:issuerId/events/runs/:runId/undo",
		"POST /issuers/:issuerId/runs/:runId/undo",
	},
	"it logs somebody in": {
		"POST /auth/magic-link", "POST /auth/magic-link/consume", "POST /auth/code", "POST /auth/passkey/options",
		"POST /auth/passkey", "POST /auth/confirm", "POST /auth/domain-back",
		"POST /auth/passkeys/restore", "POST /auth/passkeys/decline",
	},
	"it lists what can be revoked": {
		"GET /issuers/:issuerId/api-keys", "GET /issuers/:issuerId/signing-keys", "GET /webhooks",
		"GET /issuers/:issuerId", "GET /issuers/:issuerId/events/key", "GET /api-key",
		"GET /issuers/:issuerId/runs", "GET /issuers/:issuerId/runs/:runId",
		"GET /links/status", "GET /partners/link/status", "GET /partners/links",
	},
	"it reports a stolen key":          {"POST /issuers/:issuerId/events/key/report"},
	"a key is needed to revoke it":     {"POST /issuers/:issuerId/events/key/export"},
	"it shows that a deletion is done": {"GET /erasures/:erasureId"},
}

// neverAccepted are the routes other than reads for which this test has no request that succeeds.
var neverAccepted = map[string][]string{
	"it only explains why it is refused": {"POST /v1/partners/register", "POST /v1/partners/promote", "POST /shared"},
	"it needs a federation":              {"POST /witness/add-checkpoint", "POST /peers/queries"},
	"it needs an authenticator":          {"POST /auth/passkeys"},
}

func isListed(lists map[string][]string, route string) bool {
	return slices.Contains(slices.Concat(slices.Collect(maps.Values(lists))...), route)
}

func onBothEngines(t *testing.T, test func(*testing.T, *openHouse)) {
	t.Helper()
	t.Parallel()
	t.Run("bbolt", func(t *testing.T) { test(t, newOpenHouse(t, nil)) })
	t.Run("PostgreSQL", func(t *testing.T) {
		database, err := postgres.Open(pgtest.StartSingle(t).URL("node"), postgres.Options{})
		must(t, err)
		t.Cleanup(database.Close)
		test(t, newOpenHouse(t, database))
	})
}

// TestEveryRouteHasAPayer sends each request of openapi.yaml as a stranger: with room on the disk, with the
// disk at its reserve, and with the stranger blocked.
func TestEveryRouteHasAPayer(t *testing.T) {
	testtier.Scenario(t)
	onBothEngines(t, func(t *testing.T, h *openHouse) {
		for _, r := range h.everyRoute(t) {
			for _, a := range h.acceptedSenders(t, r) {
				h.checkAtReserve(t, r, a)
				h.checkBlocked(t, r, a)
			}
			for len(h.mail) > 0 {
				<-h.mail
			}
		}
	})
}

// paidRoute is a route with its payer.
type paidRoute struct {
	guardedRoute
	method  string
	pays    budget.Billing
	isValid bool // one of the senders must succeed
}

var routeParameter = regexp.MustCompile(`[:*]\w+|\{\w+\}`)

// everyRoute returns the routes of openapi.yaml, in an order in which their requests can be sent.
func (h *openHouse) everyRoute(t *testing.T) (all []paidRoute) {
	t.Helper()
	samples := slices.Concat(h.otherRoutes(), h.guardedRoutes(t, strangerDomain))
	for path, item := range loadDocument(t, h.api).Paths.Map() {
		for method := range item.Operations() {
			target := routeParameter.ReplaceAllString(path, "x")
			pattern := h.api.Route(request(method, target, "")).Pattern
			hasSample := slices.ContainsFunc(samples, func(r guardedRoute) bool { return patternOf(r) == pattern })
			if pattern != "" && !hasSample {
				all = append(all, h.describe(t, guardedRoute{pattern, fixed(target, "")}, false))
			}
		}
	}
	slices.SortFunc(all, func(a, b paidRoute) int { return strings.Compare(a.route, b.route) })
	for _, r := range samples {
		all = append(all, h.describe(t, r, true))
	}
	for _, pattern := range h.api.Routes() {
		if !slices.ContainsFunc(all, func(r paidRoute) bool { return patternOf(r.guardedRoute) == pattern }) {
			t.Errorf("%s was not tried, because openapi.yaml lacks it", pattern)
		}
	}
	return all
}

func patternOf(r guardedRoute) string {
	pattern, _, _ := strings.Cut(r.route, " of ")
	return pattern
}

// describe checks what a route declares.
func (h *openHouse) describe(t *testing.T, r guardedRoute, hasSample bool) paidRoute {
	t.Helper()
	pattern := patternOf(r)
	method, path, _ := strings.Cut(pattern, " ")
	pays := h.api.Route(request(method, routeParameter.ReplaceAllString(path, "x"), "")).Pays
	if pays == budget.ProtectedRead || pays == budget.LogIn {
		pays = budget.Protected // this test stays within the allowances
	}
	switch {
	case pays == budget.Undeclared:
		t.Errorf("%s does not declare who pays for it: set Pays in its row", pattern)
	case (pays == budget.Protected) != isListed(protectedRoutes, pattern):
		t.Errorf("the row of %s and protectedRoutes disagree about whether it is protected", pattern)
	case !hasSample && method != "GET" && pays != budget.Protected && !isListed(neverAccepted, pattern):
		t.Errorf("%s may store something: add a valid request to otherRoutes", pattern)
	}
	return paidRoute{r, method, pays, hasSample}
}

// senders are the ways in which a stranger can send a request.
func (h *openHouse) senders() []asker {
	people := h.askers(h.stranger.publisher)
	return []asker{
		h.withKey("nobody", ""), h.withKey("an API key", h.stranger.apiKey),
		{"a customer", func(method, target, body string) *httptest.ResponseRecorder {
			return h.members[""].send(method, target, body)
		}},
		{"the owner", people[3].ask}, {"the owner's program", people[4].ask},
	}
}

// acceptedSenders sends a request while there is room, and checks that all it leaves is paid for. It
// returns the senders with whom the route is to be tried further.
func (h *openHouse) acceptedSenders(t *testing.T, r paidRoute) (accepted []asker) {
	t.Helper()
	if r.pays == budget.Protected {
		return h.protectedSenders(r)
	}
	succeeded := false
	for _, a := range h.senders() {
		answer, left := h.try(t, r, a, func(send func()) { send() })
		isStored := left.stored && answer.Code < 400
		switch {
		case isStored && r.pays == budget.RowOnly:
			t.Errorf("%s as %s stores something, but its row declares RowOnly", r.route, a.name)
		case isStored && left.charged < 500 && !strings.HasSuffix(r.route, "/dismiss"): // that adds no data
			t.Errorf("%s as %s stores something, but only %d bytes were charged", r.route, a.name, left.charged)
		case left.rows > 0 && left.charged == 0 && answer.Code < 400 && a.name == "an API key":
			t.Errorf("%s as %s leaves a row that nobody has paid for", r.route, a.name)
		}
		if answer.Code < 400 || !r.isValid {
			accepted = append(accepted, a)
		}
		succeeded = succeeded || answer.Code < 400
	}
	if r.isValid && !succeeded {
		t.Errorf("%s was refused for every sender, so this test shows nothing about it", r.route)
	}
	return accepted
}

// protectedSenders leaves out the team's own sessions where the request would end them.
func (h *openHouse) protectedSenders(r paidRoute) []asker {
	if !strings.Contains(r.route, " /auth/") {
		return h.senders()
	}
	return []asker{{"a new customer", func(method, target, body string) *httptest.ResponseRecorder {
		return h.visitor.send(method, target, body)
	}}}
}

// try prepares a request, and sends it within a situation.
func (h *openHouse) try(
	t *testing.T, r paidRoute, a asker, within func(send func()),
) (answer *httptest.ResponseRecorder, left leftovers) {
	t.Helper()
	target, body := r.request(h.stranger.publisher, t)
	if a.name == "a new customer" {
		h.visitor = h.newCustomer()
	}
	h.unchecked = true // other tests compare the answers with the document
	within(func() { left = h.leftBy(func() { answer = a.ask(r.method, target, body) }) })
	h.unchecked = false
	return answer, left
}

// newCustomer signs somebody up.
func (h *openHouse) newCustomer() *browser {
	h.customers++
	b, email := h.browser(browserUA), fmt.Sprintf("customer%d@example.org", h.customers)
	h.logIn(b, email)
	return b
}

// logIn passes over the mails that other people have not read.
func (h *openHouse) logIn(b *browser, email string) {
	h.t.Helper()
	expect(h.t, h.askForLink(b, email), http.StatusOK, "")
}

func (h *openHouse) askForLink(b *browser, email string) *httptest.ResponseRecorder {
	h.t.Helper()
	expect(h.t, b.send("POST", "/auth/magic-link", encoded(object{"email": email})), http.StatusAccepted, "")
	for {
		m := <-h.mail
		if link := mailedLink.FindStringSubmatch(m.Text); m.To == email && link != nil {
			return b.send("POST", "/auth/magic-link/consume", encoded(object{"token": link[2]}))
		}
	}
}

func (h *openHouse) checkAtReserve(t *testing.T, r paidRoute, a asker) {
	t.Helper()
	answer, left := h.try(t, r, a, h.atReserve)
	isRefused := answer.Code == http.StatusServiceUnavailable && strings.Contains(answer.Body.String(), "disk space")
	switch {
	case r.pays == budget.Protected && isRefused:
		t.Errorf("at the reserve, %s as %s is refused although it is protected: %s", r.route, a.name, answer.Body)
	case r.route == "POST /assertions/batch" && left.stored:
		t.Errorf("at the reserve, a batch by %s has stored an assertion", a.name)
	case r.pays == budget.Protected:
	case left.stored || left.rows > 0:
		t.Errorf("at the reserve, %s as %s got %d and left %+v, want nothing", r.route, a.name, answer.Code, left)
	case a.name == "an API key" && !isRefused:
		t.Errorf("at the reserve, %s as %s got %d without a row, want 503", r.route, a.name, answer.Code)
	}
}

// checkBlocked covers the requests that the blocked issuer sends, and the records of its domain.
func (h *openHouse) checkBlocked(t *testing.T, r paidRoute, a asker) {
	t.Helper()
	isPersonal := strings.Contains(r.route, " /auth/") || strings.Contains(r.route, " /orgs") || r.route == "POST /issuers"
	asIssuer := a.name == "an API key" || (a.name == "the owner" && !isPersonal)
	if !asIssuer && r.pays != budget.ByRecord && r.route != "POST /links/accept" {
		return
	}
	answer, left := h.try(t, r, a, func(send func()) { h.whileBlocked(strangerDomain, send) })
	switch {
	case r.pays == budget.Protected && answer.Code == http.StatusForbidden && strings.Contains(answer.Body.String(), "blocked"):
		t.Errorf("during a block, %s as %s is refused although it is protected: %s", r.route, a.name, answer.Body)
	case left.stored && (r.pays != budget.Protected || r.route == "POST /assertions/batch"):
		t.Errorf("during a block, %s as %s got %d and stored something", r.route, a.name, answer.Code)
	}
}

// otherRoutes has valid requests for the routes that guardedRoutes leaves out, apart from reads and
// protected ones.
func (h *openHouse) otherRoutes() []guardedRoute {
	hash, signer := file("x"), h.publish(strangerDomain, "a key of the stranger")
	codes := func(*publisher, *testing.T) (userCode, deviceCode any) {
		asked := members(h.t, h.post(h.t, "/auth/device", "client_id=mir", "Content-Type", formType))
		return asked["user_code"], asked["device_code"]
	}
	decision := func(path string, body object) func(*publisher, *testing.T) (string, string) {
		return func(p *publisher, t *testing.T) (string, string) {
			body["code"], _ = codes(p, t)
			return path, encoded(body)
		}
	}
	alike := encoded(object{"code": imageCode})
	return []guardedRoute{
		{"POST /assertions/similar", fixed("/assertions/similar", alike)},
		{"POST /a/:id", fixed("/a/"+hash, alike)},
		{"POST /a/:id/answer", fixed("/a/"+hash+"/answer", alike)},
		{"POST /assertions/states", fixed("/assertions/states", hashes(hash))},
		{"POST /verify", fixed("/verify", string(signer.claim(h.t).Raw()))},
		{"POST /hint", fixed("/hint", `{"hints":[]}`)},
		{"POST /records/fetch", fixed("/records/fetch", fetchBody([32]byte{}))},
		{"POST /peers/links", fixed("/peers/links", h.fromPeer("mir links 1\n", object{"action": "pages"}))},
		{"POST /declarations/:kind", func(p *publisher, t *testing.T) (string, string) {
			draft := protocol.KeySuccessionDraft{Domain: strangerDomain, Network: protocol.Development, Issued: h.clock.Now()}
			link, err := draft.Sign(newSigner(p.newFile()).key, signer.key)
			must(t, err)
			return "/declarations/key-succession", string(link.Raw())
		}},
		{"POST /auth/export", fixed("/auth/export", "")},
		{"POST /auth/passkeys/options", fixed("/auth/passkeys/options", "")},
		{"POST /auth/device", fixed("/auth/device", "client_id=mir")},
		{"POST /auth/device/show", decision("/auth/device/show", object{})},
		{"POST /auth/device/decide", decision("/auth/device/decide", object{"allow": true})},
		{"POST /auth/token", func(p *publisher, t *testing.T) (string, string) {
			userCode, deviceCode := codes(p, t)
			h.members[""].send("POST", "/auth/device/decide", encoded(object{"code": userCode, "allow": true}))
			return "/auth/token", fmt.Sprint("grant_type=urn:ietf:params:oauth:grant-type:device_code&device_code=", deviceCode)
		}},
	}
}

const formType = "application/x-www-form-urlencoded"

func TestWhatStillWorksAtTheReserve(t *testing.T) {
	onBothEngines(t, func(t *testing.T, h *openHouse) {
		news, shop := h.publisher(t, "News"), h.stranger
		news.verifies(t, exemptDomain)
		code := decoded[client.LinkStatus](t, shop.post(t, "/links", customer4711)).Code
		link := decoded[client.Link](t, h.members[""].send("POST", "/links/accept", encoded(object{"code": code, "shared": true})))
		first, second := shop.asserts(t, "ISSUED_BY", file("a")), shop.asserts(t, "ISSUED_BY", file("b"))
		compromise, err := protocol.KeyCompromiseDraft{
			Domain: strangerDomain, Network: protocol.Development, Compromised: file("a key"), Since: start, Issued: start,
		}.Sign(h.publish(strangerDomain, "another key").key)
		must(t, err)
		batch := encoded(object{"writes": []object{{"assertionId": second, "revocation": shop.revocation(second, "REVOKE")}}})
		ending := h.fromPeer("mir links 1\n", object{"action": "end", "issuer": shop.id, "id": link.ID})

		h.atReserve(func() {
			news.asserts(t, "NOT_ISSUED_BY", file("a fake"))
			expect(t, news.post(t, "/issuers/"+news.id+"/keys/"+news.fingerprint+"/revoke", ""), 200, "")

			left := h.leftBy(func() {
				expect(t, shop.post(t, "/assertions/"+first+"/revoke", encoded(shop.revocation(first, "REVOKE"))), 200, "")
				expect(t, shop.post(t, "/assertions/batch", batch), 200, `"status":201`)
				expect(t, shop.post(t, "/issuers/"+shop.id+"/events/erase", customer4711), 201, "")
			})
			if left.rows != 3 {
				t.Errorf("a stranger's three protected requests left %d rows, want 3", left.rows)
			}
			// The commands that revoke a key or end a link read these first.
			for _, target := range []string{"/issuers/" + shop.id, "/links/status?userExternalId=4711", "/partners/links"} {
				expect(t, shop.send(t, "GET", target, ""), 200, "")
			}
			expect(t, h.post(t, "/declarations/key-compromise", string(compromise.Raw())), 201, "")
			expect(t, h.post(t, "/peers/links", ending), 200, `"ok"`)

			dan := h.browser(browserUA)
			h.logIn(dan, "dan@example.org")
			expect(t, dan.send("PATCH", "/links/"+link.ID, `{"shared":false}`), 200, `"shared":false`)
			expect(t, dan.send("DELETE", "/auth/account", ""), 200, "deleted")
			expect(t, h.askForLink(dan, "dan@example.org"), 503, "disk space") // that would be a new account
		})
	})
}

func TestABlockedShopSharesNothing(t *testing.T) {
	onBothEngines(t, func(t *testing.T, h *openHouse) {
		s := &highStreet{h.people, t, h.members[accounts.RoleMember], h.stranger, h.partner(t, "books.example")}
		for _, shop := range []*seller{s.boots, s.books} {
			s.sell(shop, "transaction.completed", 2, spring)
			s.share(s.anna, shop, "4711", false)
		}
		earlier := encoded(object{"code": decoded[client.LinkStatus](t, s.boots.post(t, "/links", `{"userExternalId":"2"}`)).Code})
		for _, target := range []string{strangerDomain, s.boots.id} {
			h.whileBlocked(target, func() {
				s.counts(s.boots, 2, "blocked")
				s.counts(s.books, 2, "blocked")
				expect(t, s.boots.post(t, "/links", `{"userExternalId":"3"}`), 403, "has blocked "+target)
				expect(t, s.anna.send("POST", "/links/accept", earlier), 403, "has blocked "+strangerDomain)
				expect(t, s.boots.send(t, "GET", "/links/status?userExternalId=4711", ""), 200, "Nothing is shared")
			})
			s.counts(s.boots, 4)
			s.counts(s.books, 4)
		}
	})
}

func TestADomainsBuyerGetsNoPrivateEvents(t *testing.T) {
	s := newHighStreet(t)
	expect(t, s.boots.post(t, "/issuers/"+s.boots.id+"/events/key", `{"visibility":"private"}`), 200, "")
	s.sell(s.boots, "transaction.completed", 3, spring)
	subject := s.counts(s.boots, 3).Subject

	buyer := &seller{s.publisher(t, "The buyer"), s.boots.domain}
	buyer.apiKey, _ = buyer.newAPIKey(t, "manage", "history")
	buyer.verifies(t, buyer.domain)
	got := decoded[client.History](t, buyer.send(t, "GET", "/history?subject="+subject, ""))
	if got.Events != 0 || !got.FirstLogged.IsZero() {
		t.Errorf("the domain's buyer gets %+v, want no events and no times", got)
	}
}
