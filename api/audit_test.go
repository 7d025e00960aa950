package api_test

import (
	"bufio"
	"cmp"
	"context"
	"crypto/x509"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/discovery"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/feed"
	"mirnode/internal/serving/services/history"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

// audited gives a fixture the access log and the feed.
func audited(s *setup) { s.audited = true }

func (f *fixture) addAudit(t testing.TB, s *setup) {
	t.Helper()
	var err error
	o := &s.api
	o.Audit, err = audit.Open(audit.Options{
		Path: filepath.Join(f.dir, "audit.db"), DB: s.database("audit"), Node: o.Domain, Public: f.store, Now: o.Now,
	})
	must(t, err)
	o.Queries = &history.Queries{
		Node: o.Domain, Network: protocol.Development, Counter: f.store, Log: o.Audit, Verifier: o.Verifier, Now: o.Now,
	}
	f.receiver = newReceiver(t)
	guarded, err := discovery.NewPeerClient(discovery.Config{
		Resolvers: []string{"udp://" + f.receiver.Listener.Addr().String()}, ExtraCAs: []*x509.Certificate{f.receiver.Certificate()},
		AllowRanges: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")},
	}, discovery.PeerOptions{})
	must(t, err)
	f.feed = feed.Options{
		Path: filepath.Join(f.dir, "feed.db"), DB: s.database("feed"), Store: f.store, Node: o.Domain, Now: o.Now, HTTP: guarded,
		KeyFile: filepath.Join(t.TempDir(), "master"), MayCreate: func() bool { return true }, WatchEvery: 20 * time.Millisecond,
		Keys: func(ctx context.Context, domain string) ([]protocol.DomainKey, error) {
			report, err := f.domains.Keys(ctx, domain)
			return report.Keys, err
		},
		Holds: func(_, _, _ string) bool { return false }, Mail: func(_, _, _ string) error { return nil },
	}
	o.Feed, err = feed.Open(f.feed)
	must(t, err)
	t.Cleanup(func() { must(t, cmp.Or(f.api.Feed.Close(), o.Audit.Close())) })
}

// partner makes an issuer with all scopes whose events the node signs.
func (f *fixture) partner(t *testing.T, domain string) *seller {
	t.Helper()
	s := f.seller(t, domain)
	s.apiKey, _ = s.newAPIKey(t, "manage", "write", "events", "history", "audit")
	s.publishes(t, s.eventKeys(t, "POST", "")...)
	return s
}

func decoded[T any](t testing.TB, w *httptest.ResponseRecorder) (v T) {
	t.Helper()
	if err := json.Unmarshal(w.Body.Bytes(), &v); err != nil || w.Code >= 300 {
		t.Fatalf("the answer is %d %s: %v, want a success with JSON", w.Code, w.Body, err)
	}
	return v
}

type rowPage struct {
	Rows   []client.AuditRow
	Cursor string
	More   bool
}

// TestEveryRowAndNoMore sends requests of all kinds, and compares the whole log.
func TestEveryRowAndNoMore(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited)
	shop, rival := w.partner(t, "boots.example"), w.publisher(t, "Rival")
	owner, member, stranger := w.members[accounts.RoleOwner], w.members[accounts.RoleMember], w.members[""]
	w.adopt(shop.publisher)
	spare, spareID := shop.newAPIKey(t, "manage")
	claim := w.shop.claim(t)
	cursor := decoded[rowPage](t, w.operate(t, "GET", "/admin/audit/events?limit=200", "")).Cursor

	w.post(t, "/claims", string(claim.Raw()))
	w.get(t, "/claims?subject="+claim.Subject)
	owner.send("GET", "/auth/sessions", "")
	w.operate(t, "GET", "/admin/status", "")
	shop.post(t, "/events", event("kundin-1", "transaction.completed", at))
	shop.post(t, "/events", event("kundin-1", "nonsense", at))
	shop.send(t, "GET", "/history?userExternalId=kundin-1", "")
	shop.send(t, "GET", "/claims?subject="+file("nobody"), "")
	shop.send(t, "GET", "/claims/"+shop.apiKey, "")
	shop.send(t, "GET", "/nowhere/"+shop.apiKey, "")
	rival.send(t, "GET", "/claims?subject="+claim.Subject, "")
	rival.send(t, "GET", "/audit/events", "")
	w.do(t, request("DELETE", "/issuers/"+shop.id+"/api-keys/"+spareID, "", "x-api-key", spare))
	w.get(t, "/events", "x-api-key", spare)
	member.send("GET", "/events", "", "x-issuer", shop.id)
	member.send("PATCH", "/orgs/"+w.id, `{"name":"Mine"}`)
	stranger.send("PATCH", "/orgs/"+w.id, `{"name":"Mine"}`)
	w.get(t, "/auth/session", "Authorization", w.program)
	w.browser(browserUA).logsIn("fay@example.org")
	shop.badge(t, "SUSPENDED")
	shop.post(t, "/resolve", `{"userExternalId":"kundin-1"}`)
	w.operate(t, "POST", "/admin/accounts/fay@example.org/logout", "{}")

	want := []string{
		"configuration GET /admin/audit/events 200 operator",
		"api POST /events 201 org shop key",
		"api POST /events 400 org shop key",
		"api GET /history 200 org shop key history",
		"api GET /claims 200 org shop key nothing",
		"api GET /claims/{claimId} 400 org shop key",
		"api GET none 404 org shop key",
		"api GET /claims 200 rival key claims",
		"api GET /audit/events 403 rival key",
		"configuration DELETE /issuers/{issuerId}/api-keys/{keyId} 200 org shop key " + spareID,
		"api GET /events 401 org shop key ended-key",
		"api GET /events 200 org shop acc",
		"configuration PATCH /orgs/{orgId} 403 org acc",
		"configuration PATCH /orgs/{orgId} 404 acc",
		"authentication GET /auth/session 200 acc",
		"authentication POST /auth/magic-link 202",
		"authentication POST /auth/magic-link/consume 200 acc",
		"configuration POST /admin/issuers/{issuerId}/status 200 org shop operator",
		"api POST /resolve 403 org shop key refused",
		"configuration POST /admin/accounts/{account}/logout 200 operator",
	}
	names := map[string]string{w.id: "org", shop.id: "shop", rival.id: "rival"}
	compare := func(whose string, answer *httptest.ResponseRecorder, part string) {
		t.Helper()
		var got []string
		for _, r := range decoded[rowPage](t, answer).Rows {
			got = append(got, strings.Join(strings.Fields(fmt.Sprintf("%s %s %d %s %s %.3s %.3s %s %s %s",
				r.Event.Category[0], r.Event.Action, r.HTTP.Response.Status, names[r.Organisation.ID], names[r.MIR.Issuer],
				r.MIR.Key, r.User.ID, r.User.Name, r.MIR.Answer, r.MIR.Target)), " "))
		}
		if !slices.Equal(got, slices.DeleteFunc(slices.Clone(want), func(row string) bool { return !strings.Contains(row, part) })) {
			t.Errorf("the rows of %s:\n%s", whose, strings.Join(got, "\n"))
		}
		for _, secret := range []string{"mir_dev_", "kundin", "example.org", "192.0.2."} {
			if strings.Contains(answer.Body.String(), secret) {
				t.Errorf("the rows have %q", secret)
			}
		}
	}
	compare("the node", w.operate(t, "GET", "/admin/audit/events?cursor="+cursor, ""), "")
	own := "/audit/events?organisation=" + w.id + "&cursor=" + cursor
	compare("the organisation", owner.send("GET", own, ""), " org")
	compare("a filter", shop.send(t, "GET", own+"&action=post+/events&outcome=failure", ""), "/events 400")
	expect(t, member.send("GET", own, ""), 403, "role")
	expect(t, stranger.send("GET", own, ""), 404, "not a member of this organisation")
	rival.apiKey, _ = rival.newAPIKey(t, "audit")
	expect(t, rival.send(t, "GET", own, ""), 403, "another organisation")
}

func TestFormatsOfRows(t *testing.T) {
	t.Parallel()
	f := newFixture(t, audited)
	p := f.publisher(t, `=SUM(1,"2");@x`)
	p.apiKey, _ = p.newAPIKey(t, "audit")
	for range 450 {
		f.api.Audit.Add(audit.Row{Issuer: p.id, Name: "\tx", Domain: "+x", Key: "-x", Target: "@x", Method: "GET", Route: "/node"})
	}
	f.operated(t, "POST", "/admin/audit/root", "{}", 200)
	f.clock.advance(time.Minute)
	const query = "/audit/events?before=2026-11-22T10:00:30Z"
	var paged, proven string
	for page := (client.AuditPage{More: true}); page.More; {
		page = decoded[client.AuditPage](t, p.send(t, "GET", query+"&limit=200&cursor="+page.Cursor, ""))
		for _, row := range page.Rows {
			paged += string(row) + "\n"
		}
	}
	for line := range strings.Lines(p.send(t, "GET", query+"&format=ndjson&proofs=true", "").Body.String()) {
		var row client.ProvenRow
		must(t, json.Unmarshal([]byte(line), &row))
		proven += row.Row + "\n"
	}
	if exact := p.send(t, "GET", query+"&format=ndjson", "").Body.String(); exact != paged || exact != proven || strings.Count(exact, "\n") != 454 {
		t.Errorf("%d, %d and %d bytes", len(exact), len(paged), len(proven))
	}
	table, err := csv.NewReader(p.send(t, "GET", query+"&format=csv", "").Body).ReadAll()
	if err != nil || len(table) != 455 || table[2][10] != `'=SUM(1,"2");'@x` || strings.Join(table[454][10:17], "") != "'\tx'+x'-x'@x" {
		t.Errorf("%d rows: %q %v", len(table), table[:6], err)
	}
	for _, wrong := range []string{"format=xml", "cursor=x", "outcome=ok", "follow=true", "format=csv&proofs=true", "limit=0", "apiKey=x",
		"subject=4711", "account=a@b.test", "key=server", "action=/history", "after=2027-01-01T00:00:00Z&before=2026-01-01T00:00:00Z"} {
		answered(t, wrong, p.send(t, "GET", "/audit/events?"+wrong, ""), 400)
	}

	body, err := p.overHTTP(t).AuditRows(t.Context(), url.Values{"format": {"ndjson"}, "follow": {"true"}, "action": {"GET /peers"}})
	must(t, err)
	defer body.Close()
	id := p.send(t, "GET", "/peers", "").Header().Get("X-Request-Id")
	if line, err := bufio.NewReader(body).ReadString('\n'); !strings.Contains(line, id) {
		t.Errorf("followed: %q %v", line, err)
	}
}

func TestTheCallersIDReachesBothLogs(t *testing.T) {
	t.Parallel()
	f := newFixture(t, audited, unlimited)
	p := f.publisher(t, "News")
	p.apiKey, _ = p.newAPIKey(t, "audit")
	const trace = "4bf92f3577b34da6a3ce929d0e0e4736"
	for _, c := range []struct{ parent, id, want string }{
		{"00-" + trace + "-00f067aa0ba902b7-01", "checkout-1", trace},
		{"00-" + trace, "checkout-2", "checkout-2"},
		{"", strings.Repeat("x", 65), ""},
		{"", `a" status=500 <b>`, ""},
		{"", "anna@example.org", ""},
		{"", p.apiKey, ""},
	} {
		w := f.get(t, "/peers", "x-api-key", p.apiKey, "traceparent", c.parent, "X-Request-Id", c.id)
		own := w.Header().Get("X-Request-Id")
		isOwn := func(line string) bool { return strings.Contains(line, own) }
		var rows []string
		until(t, func() bool {
			rows = strings.Split(p.send(t, "GET", "/audit/events?format=ndjson", "").Body.String(), "\n")
			return slices.ContainsFunc(rows, isOwn)
		})
		row, err := client.ProvenRow{Row: rows[slices.IndexFunc(rows, isOwn)]}.Parse()
		must(t, err)
		lines := strings.Split(f.log.String(), "\n")
		_, logged, _ := strings.Cut(lines[slices.IndexFunc(lines, isOwn)], " trace=")
		if row.Trace.ID != c.want || logged != c.want {
			t.Errorf("with %q and %q, the row has the trace %q and the log %q, want %q",
				c.parent, c.id, row.Trace.ID, logged, c.want)
		}
	}
}

func TestHistory(t *testing.T) {
	t.Parallel()
	tier, _ := hosted.ParseTier("history=4/day")
	f := newFixture(t, audited, policy(func(p *hosted.Policy) { p.Tiers = map[string]hosted.Tier{"default": tier} }))
	shop, last := f.partner(t, "boots.example"), ""
	for i := range 10 {
		when := start.AddDate(0, 0, -2*i).Format(time.RFC3339)
		last = members(t, shop.post(t, "/events", event("4711", "transaction.completed", when)))["claimId"].(string)
	}
	h := decoded[client.History](t, shop.post(t, "/resolve", `{"userExternalId":4711}`))
	if h.Tier != 1 || h.Days != 18 || !h.LastSeen.Equal(start) || fmt.Sprint(h.Counts) != "[{boots.example mir.transaction.completed 10}]" {
		t.Errorf("the history is %+v, want tier 1, 18 days and ten completed transactions, last seen at the start", h)
	}
	if page, _ := f.api.Audit.Read(t.Context(), audit.Query{Of: []string{h.Subject}, Limit: 9}); len(page.Rows) != 1 {
		t.Error("the answer left before its row was on disk")
	}
	f.operated(t, "POST", "/admin/claims/"+last+"/erase", `{"reason":"asked for"}`, 200)
	answered(t, "after an erasure", shop.send(t, "GET", "/history?subject="+strings.ToUpper(h.Subject), ""), 200, `"tier":0,"events":9,"days":16`)
	for body, want := range map[string]string{
		`{}`: "one person", `{"subject":"4711"}`: "not a hash", `{"email":"a@example.org"}`: "cannot be looked up by email",
		`{"userExternalId":"undefined"}`: "missing value", `{"subject":"` + h.Subject + `","userExternalId":"1"}`: "one person",
	} {
		answered(t, body, shop.post(t, "/resolve", body), 400, want)
	}
	for _, status := range []int{200, 200, 429} {
		answered(t, "the quota", shop.send(t, "GET", "/history?userExternalId=new", ""), status)
	}
	f.clock.advance(24 * time.Hour)
	must(t, f.api.Audit.Close())
	answered(t, "without a log", shop.send(t, "GET", "/history?userExternalId=4711", ""), 503)
}

func TestLinkedSubjects(t *testing.T) {
	t.Parallel()
	p := newPeople(t, audited)
	anna, ben := p.browser(browserUA), p.browser(browserUA)
	anna.logsIn("anna@example.org")
	ben.logsIn("ben@example.org")
	const user = `{"userExternalId":"4711"}`
	invite := func(s *seller) string {
		return `{"code":"` + decoded[client.LinkStatus](t, s.post(t, "/links", user)).Code + `"}`
	}
	status := func(s *seller) string { return s.send(t, "GET", "/links/status?userExternalId=4711", "").Body.String() }
	boots, books, clinic := p.partner(t, "boots.example"), p.partner(t, "books.example"), p.partner(t, "clinic.example")
	never, links := status(boots), map[*seller]client.Link{}
	replaced, code := invite(boots), invite(boots)
	expect(t, anna.send("POST", "/links/accept", replaced), 404, "does not know this code")
	if expect(t, anna.send("POST", "/links/show", code), 200, "boots.example"); status(boots) != never {
		t.Error("the partner sees that its invitation was looked at")
	}
	for _, s := range []*seller{boots, books, clinic} {
		s.post(t, "/events", event("4711", "transaction.completed", at))
		code = invite(s)
		links[s] = decoded[client.Link](t, anna.send("POST", "/links/accept", strings.ToLower(strings.ReplaceAll(code, "-", " – "))))
		expect(t, ben.send("POST", "/links/accept", code), 404, "does not know this code")
	}
	sees := func(what string, s *seller, body string, events uint64) {
		t.Helper()
		if h := decoded[client.History](t, s.post(t, "/resolve", body)); h.Events != events || h.Linked != (events > 1) || h.Linked != (h.LastSeen.Minute() == 0) {
			t.Errorf("%s: the history is %+v, want %d events, and rounded times only if it is linked", what, h, events)
		}
	}
	path, ofBoots := "/links/"+links[boots].ID, `{"subject":"`+links[boots].Subject+`"}`
	sees("nothing is shared", boots, user, 1)
	anna.send("PATCH", path, `{"shared":true}`)
	anna.send("PATCH", "/links/"+links[books].ID, `{"shared":true}`)
	sees("two are shared", boots, user, 2)
	sees("the third", clinic, user, 1)
	sees("the third, by a shared subject", clinic, ofBoots, 1)

	queries := decoded[client.Queries](t, anna.send("GET", "/audit/queries", "")).Queries
	if len(queries) != 4 || queries[0].Domain != "clinic.example" || queries[0].About != "boots.example" || queries[2].Answer != "linked-history" {
		t.Errorf("the queries are %+v, want four, of which the newest is clinic.example's about boots.example", queries)
	}
	if export := decoded[client.AccountExport](t, anna.send("POST", "/auth/export", "")); len(export.Links) != 3 ||
		len(export.Queries.Queries) != 4 || len(export.Rows) == 0 || strings.Contains(fmt.Sprint(export.Rows), "link_") {
		t.Errorf("the export is %+v, want three links, four queries, and rows without a link's ID", export)
	}
	expect(t, ben.send("GET", "/audit/queries", ""), 200, `"queries":[]`)
	expect(t, ben.send("GET", "/audit/queries?cursor=x", ""), 400, "cursor")
	expect(t, ben.send("DELETE", path, ""), 404, "no such link")
	expect(t, clinic.send(t, "DELETE", path, ""), 404, "no such link")
	expect(t, clinic.post(t, "/links", ofBoots), 400, "does not belong to clinic.example")
	expect(t, clinic.send(t, "GET", "/links/status?subject="+links[boots].Subject, ""), 200, `"linked":false`)
	program := p.programFor(anna)
	for _, page := range []string{"/account", "/account/queries"} {
		w := httptest.NewRecorder()
		p.api.Handler().ServeHTTP(w, request("GET", page, "", "Authorization", program))
		expect(t, w, 403, "Programs are not allowed")
	}

	if expect(t, anna.send("DELETE", path, ""), 200, "ended"); status(boots) != never {
		t.Error("the link stays")
	}
	sees("the other one ended", books, user, 1)
	code = invite(boots)
	p.clock.advance(accounts.OfferLifetime)
	expect(t, anna.send("POST", "/links/accept", code), 404, "does not know this code")
	expect(t, anna.send("PATCH", "/links/"+links[clinic].ID, `{"shared":true}`), 403, `"confirm":true`)
	expect(t, books.post(t, "/partners/link/invite", user), 200, `"renewBy":"2027-11-30`)

	anna.logsIn("anna@example.org")
	account := members(t, anna.send("DELETE", "/auth/account", ""))["deleted"].(string)
	rows := decoded[rowPage](t, p.operate(t, "GET", "/admin/audit/events?account="+account, "")).Rows
	if len(rows) != 1 || rows[0].Event.Action != "DELETE /auth/account" || strings.Contains(status(books), "true") {
		t.Errorf("after the deletion: %+v %s", rows, status(books))
	}
}

// auditedRoutes are those of histories, links and feeds, for TestWhoMayDoWhat.
func (w *team) auditedRoutes() []guardedRoute {
	users := 0
	ofUser := func(path string) func(*publisher, *testing.T) (string, string) {
		return func(*publisher, *testing.T) (string, string) {
			users++
			return path, fmt.Sprintf(`{"userExternalId":"u%d"}`, users)
		}
	}
	code := func(path string) func(*publisher, *testing.T) (string, string) {
		return func(p *publisher, t *testing.T) (string, string) {
			_, user := ofUser("")(p, t)
			return path, encoded(map[string]any{"code": members(t, p.post(t, "/links", user))["code"]})
		}
	}
	link := func(body string) func(*publisher, *testing.T) (string, string) {
		return func(p *publisher, t *testing.T) (string, string) {
			path, invitation := code("/links/accept")(p, t)
			return "/links/" + decoded[client.Link](t, w.members[""].send("POST", path, invitation)).ID, body
		}
	}
	var list, claimID string // of one link, because an account may have only 50
	linkedEvents := func(single bool) func(*publisher, *testing.T) (string, string) {
		return func(p *publisher, t *testing.T) (string, string) {
			if list == "" {
				path, _ := link("")(p, t)
				list, claimID = path+"/events", p.newPrivateEvent(t, fmt.Sprint("u", users))
			}
			if single {
				return list + "/" + claimID, ""
			}
			return list, ""
		}
	}
	newHook := func(p *publisher, t *testing.T) (string, string) {
		for _, hook := range decoded[client.Webhooks](t, p.send(t, "GET", "/webhooks", "")).Webhooks {
			p.send(t, "DELETE", "/webhooks/"+hook.ID, "")
		}
		return "/webhooks", `{"url":"` + w.receiver.URL + `","types":["log.forked"]}`
	}
	routes := []guardedRoute{
		{"POST /links/show", code("/links/show")}, {"POST /links/accept", code("/links/accept")},
		{"PATCH /links/:linkId", link(`{"shared":false}`)},
		{"GET /links/:linkId/events", linkedEvents(false)}, {"GET /links/:linkId/events/:claimId", linkedEvents(true)},
		{"DELETE /links/:linkId of the issuer", link("")},
		{"POST /feed/test", fixed("/feed/test", "")},
		{"POST /feed/acknowledge", fixed("/feed/acknowledge", `{"fingerprint":"`+file("key")+`"}`)},
		{"POST /webhooks", newHook},
		{"POST /webhooks/:webhookId/enable", func(p *publisher, t *testing.T) (string, string) {
			path, body := newHook(p, t)
			return path + "/" + decoded[client.Webhook](t, p.post(t, path, body)).ID + "/enable", ""
		}},
		{"DELETE /webhooks/:webhookId", func(p *publisher, t *testing.T) (string, string) {
			path, body := newHook(p, t)
			return path + "/" + decoded[client.Webhook](t, p.post(t, path, body)).ID, ""
		}},
	}
	for _, path := range []string{"/resolve", "/v1/resolve", "/links", "/partners/link/invite", "/partners/link/code"} {
		routes = append(routes, guardedRoute{"POST " + path, ofUser(path)})
	}
	for _, path := range []string{"/history", "/links/status", "/partners/link/status"} {
		routes = append(routes, guardedRoute{"GET " + path, fixed(path+"?subject="+file("x"), "")})
	}
	routes = append(routes, guardedRoute{"GET /partners/links", fixed("/partners/links", "")})
	routes = append(routes, guardedRoute{"GET /v1/resolve", func(p *publisher, t *testing.T) (string, string) {
		p.newPrivateEvent(t, "4712") // a user without events gets 404
		return "/v1/resolve?userExternalId=4712", ""
	}})
	for _, path := range []string{"/links", "/audit/queries", "/audit/events", "/feed", "/feed/events", "/feed/keys", "/webhooks"} {
		routes = append(routes, guardedRoute{"GET " + path, fixed(path, "")})
	}
	w.api.EndStreams() // so that GET /feed returns
	return routes
}
