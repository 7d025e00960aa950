package api_test

import (
	"flag"
	"fmt"
	"maps"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/api"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/testkit/guidetest"
	"mirnode/internal/testkit/testtier"
)

//go:generate go test -vet=off . -run TestWhoMayDoWhat -update

var update = flag.Bool("update", false, "write the table of docs/reference/security.md")

const (
	rightsPage = "../docs/reference/security.md"
	rightsHead = "| people | API keys with | but not while the issuer is | requests |\n|---|---|---|---|\n"
)

// aboutOneself matches the requests that are about whichever issuer sends them, and need no domain.
var aboutOneself = regexp.MustCompile(`^(POST /assertions/(lookup|check)|GET /api-key|GET /feed.*|POST /feed/test|(GET|POST) /webhooks)$`)

// guardedRoute is a request that needs somebody. Each call of request returns a new one, which is valid
// but for who sends it.
type guardedRoute struct {
	route   string
	request func(*publisher, *testing.T) (target, body string)
}

// asker is somebody who sends a request.
type asker struct {
	name string
	ask  func(method, target, body string) *httptest.ResponseRecorder
}

// TestWhoMayDoWhat sends each request that needs somebody as everybody, and compares what was allowed
// with the table in docs/reference/security.md. All other routes answer without a key or a session.
func TestWhoMayDoWhat(t *testing.T) {
	testtier.Long(t)
	w := newTeam(t, audited, policy(func(p *hosted.Policy) { p.MaxAPIKeys = 1000 }), with(func(o *api.Options) { o.PartnersOnly = true }))
	w.rebuild(t, w.acceptDeclarations)
	news, owner := w.publisher(t, "Harbour News"), w.members[accounts.RoleOwner]
	w.adopt(news)
	// Keys from before the move, and those that they create, would not act for the organisation.
	news.apiKey = members(t, owner.send("POST", "/issuers/"+news.id+"/api-keys", `{"label":"x","scopes":["manage"]}`))["apiKey"].(string)
	shop := &seller{news, "boots.example"}
	refused, scopes := w.refusedKeys(t, news), []asker{}
	for _, scope := range hosted.Scopes() {
		key, _ := news.newAPIKey(t, string(scope))
		scopes = append(scopes, w.withKey("`"+string(scope)+"`", key))
	}
	news.apiKey, _ = news.newAPIKey(t, "lookup", "write", "manage", "claims", "events", "history", "audit")
	shop.verifies(t, shop.domain)
	shop.publishes(t, shop.eventKeys(t, "POST", "")...)
	routes := w.guardedRoutes(t, shop.domain)

	var table rights
	for _, r := range routes {
		method, _, _ := strings.Cut(r.route, " ")
		allowed := func(a asker, badge string) bool {
			t.Helper()
			target, body := r.request(news, t)
			if badge != "" {
				news.badge(t, badge)
				defer news.badge(t, "VERIFIED")
			}
			answer := a.ask(method, target, body)
			if answer.Code >= 300 && !slices.Contains([]int{401, 403, 404}, answer.Code) {
				t.Errorf("%s as %s: %d %s", r.route, a.name, answer.Code, answer.Body)
			}
			return answer.Code < 300 && !strings.Contains(answer.Body.String(), `"status":403`) // of an item
		}
		for _, a := range refused {
			if allowed(a, "") && (a.name != "another issuer" || !aboutOneself.MatchString(r.route)) {
				t.Errorf("%s is allowed for %s", r.route, a.name)
			}
		}
		who := func(askers []asker) (names []string) {
			for _, a := range askers {
				if allowed(a, "") {
					names = append(names, a.name)
				}
			}
			return names
		}
		people, keys, badges := who(w.askers(news)), who(scopes), []string{}
		for _, badge := range []string{"RESTRICTED", "SUSPENDED"} {
			if len(keys) > 0 && !allowed(w.withKey(badge, news.apiKey), badge) {
				badges = append(badges, badge)
			}
		}
		table.add(r.route, people, keys, badges)
	}
	table.compare(t)

	for _, route := range w.api.Routes() {
		method, target, _ := strings.Cut(route, " ")
		if strings.HasPrefix(target, "/auth/") || slices.ContainsFunc(routes, func(r guardedRoute) bool { return strings.HasPrefix(r.route+" ", route+" ") }) {
			continue
		}
		if strings.HasPrefix(target, "/v1/partners/") { // these refuse everybody, with an explanation
			continue
		}
		answer := httptest.NewRecorder() // without a check against the document
		w.api.Handler().ServeHTTP(answer, request(method, target, ""))
		if answer.Code == 401 || answer.Code == 403 {
			t.Errorf("%s asks who is there, and is not in the table: %d %s", route, answer.Code, answer.Body)
		}
	}
}

// guardedRoutes returns a request for each route that needs somebody, apart from those under /auth/. They
// must be sent in order. domain is the one that the issuer has verified.
func (w *team) guardedRoutes(t *testing.T, domain string) []guardedRoute {
	t.Helper()
	owner, path := w.members[accounts.RoleOwner], "/orgs/"+w.id
	signer := w.publish(domain, domain)

	owner.send("POST", path+"/invitations", `{"email":"eve@example.org"}`)
	eve := w.browser(browserUA)
	<-w.mail
	eve.logsIn("eve@example.org")
	expect(t, eve.send("POST", path+"/invitations/answer", `{"accept":true}`), 200, "true")
	account := members(t, eve.send("GET", "/auth/session", ""))["session"].(map[string]any)["account"].(string)
	invited := func(*publisher, *testing.T) (target, body string) {
		owner.send("POST", path+"/invitations", `{"email":"dan@example.org"}`)
		return path + "/invitations/answer", `{"accept":false}`
	}
	joined := func(p *publisher, _ *testing.T) (target, body string) {
		owner.send("POST", path+"/issuers", "", "x-api-key", p.apiKey)
		return path + "/issuers/" + p.id, ""
	}
	claim := func(*publisher, *testing.T) (target, body string) { return "/claims", string(signer.claim(t).Raw()) }
	batch := func(*publisher, *testing.T) (target, body string) {
		return "/claims/batch", "[" + string(signer.claim(t).Raw()) + "]"
	}
	routes := append([]guardedRoute{
		{"POST /claims", claim},
		{"POST /claims/batch", batch},
	}, slices.Insert(slices.Clone(guarded), len(guarded)-1, slices.Concat(w.auditedRoutes(), w.teamRoutes())...)...) // while the node has a key
	routes = append(routes,
		guardedRoute{"GET /orgs", fixed("/orgs", "")},
		guardedRoute{"POST /orgs", fixed("/orgs", `{"name":"x"}`)},
		guardedRoute{"GET /orgs/:orgId", fixed(path, "")},
		guardedRoute{"POST /issuers", fixed("/issuers", `{"name":"x","organisation":"`+w.id+`"}`)},
		guardedRoute{"POST /orgs/:orgId/issuers", fixed(path+"/issuers", "")},
		guardedRoute{"PATCH /orgs/:orgId", fixed(path, `{"name":"x"}`)},
		guardedRoute{"POST /orgs/:orgId/invitations", fixed(path+"/invitations", `{"email":"fay@example.org"}`)},
		guardedRoute{"POST /orgs/:orgId/invitations/withdraw", fixed(path+"/invitations/withdraw", `{"email":"fay@example.org"}`)},
		guardedRoute{"PATCH /orgs/:orgId/members/:account", fixed(path+"/members/"+account, `{"role":"admin"}`)},
		guardedRoute{"GET /orgs/:orgId/members/:account/credentials", fixed(path+"/members/"+account+"/credentials", "")},
		guardedRoute{"DELETE /orgs/:orgId/members/:account/credentials", fixed(path+"/members/"+account+"/credentials", "")},
		guardedRoute{"DELETE /orgs/:orgId/members/:account", fixed(path+"/members/"+account, "")},
		guardedRoute{"POST /orgs/:orgId/invitations/answer", invited},
		guardedRoute{"DELETE /orgs/:orgId/issuers/:issuerId", joined},
		guardedRoute{"DELETE /orgs/:orgId", fixed(path, "")},
	)
	return routes
}

func (w *team) withKey(name, apiKey string) asker {
	return asker{name, func(method, target, body string) *httptest.ResponseRecorder {
		return w.do(w.t, request(method, target, body, "x-api-key", apiKey))
	}}
}

// refusedKeys are those who may do nothing with the issuer.
func (w *team) refusedKeys(t *testing.T, p *publisher) []asker {
	t.Helper()
	revoked, id := p.newAPIKey(t, "lookup", "write", "manage", "claims", "events")
	if answer := p.send(t, "DELETE", "/issuers/"+p.id+"/api-keys/"+id, ""); answer.Code != 200 {
		t.Fatal(answer.Body)
	}
	made := p.post(t, "/issuers/"+p.id+"/api-keys", encoded(map[string]any{"label": "x", "expires": w.clock.Now().Add(2 * time.Minute)}))
	w.clock.advance(3 * time.Minute)
	rival := w.publisher(t, "Rival")
	key, _ := rival.newAPIKey(t, "lookup", "write", "manage", "claims", "events")
	return []asker{
		w.withKey("nobody", ""), w.withKey("a made-up key", "mir_dev_"+strings.Repeat("x", 43)), w.withKey("a revoked key", revoked),
		w.withKey("an expired key", members(t, made)["apiKey"].(string)), w.withKey("another issuer", key),
	}
}

// askers are the people of the organisation, a stranger first, and a program of the owner's. They act for
// the issuer.
func (w *team) askers(p *publisher) []asker {
	var all []asker
	for _, role := range []accounts.Role{"", accounts.RoleMember, accounts.RoleAdmin, accounts.RoleOwner} {
		all = append(all, asker{string(role), func(method, target, body string) *httptest.ResponseRecorder {
			if target == "/orgs/"+w.id+"/issuers" { // an issuer joins with its key
				return w.members[role].send(method, target, body, "x-api-key", p.apiKey)
			}
			if body == ownKeyRequest {
				body = keyRequest(p.id, w.members[role].account(), "key of the "+string(role))
			}
			return w.members[role].send(method, target, body, "x-issuer", p.id)
		}})
	}
	return append(all, asker{"program", func(method, target, body string) *httptest.ResponseRecorder {
		return w.do(w.t, request(method, target, body, "Authorization", w.program, "x-issuer", p.id))
	}})
}

// rights is the table: requests with the same rights share a row.
type rights struct{ who, requests []string }

func (r *rights) add(route string, people, keys, badges []string) {
	words, program := strings.CutSuffix(strings.Join(people, ", "), ", program")
	switch words {
	case ", member, admin, owner":
		words = "anybody who is logged in"
	case "member, admin, owner":
		words = "members"
	case "":
		if len(people) == 1 {
			words = "whose invitation or link it is"
		}
	}
	if program {
		words += ", also by a program"
	}
	route, of, special := strings.Cut(route, " of ")
	parts := strings.Split(route, "/")
	for i, part := range parts {
		if name, ok := strings.CutPrefix(part, ":"); ok {
			parts[i] = "{" + name + "}"
		}
	}
	who, shown := fmt.Sprintf("| %s | %s | %s | ", words, strings.Join(keys, ", "), strings.Join(badges, ", ")), "`"+strings.Join(parts, "/")+"`"
	if special {
		shown += " of " + of
	}
	if i := slices.Index(r.who, who); i >= 0 {
		r.requests[i] += ", " + shown
		return
	}
	r.who, r.requests = append(r.who, who), append(r.requests, shown)
}

func (r *rights) compare(t *testing.T) {
	t.Helper()
	var rows []string
	for i, who := range r.who {
		rows = append(rows, strings.ReplaceAll(who, "|  ", "| ")+r.requests[i]+" |")
	}
	guidetest.Table(t, rightsPage, rightsHead, rows, *update)
}

// TestNobodyIsRanked: who looks up a subject gets its claims, and nothing about the subject.
func TestNobodyIsRanked(t *testing.T) {
	f := newFixture(t, unlimited)
	first, second := f.shop.claim(t), f.shop.claim(t)
	for _, c := range []string{string(first.Raw()), string(second.Raw())} {
		answered(t, "a claim", f.post(t, "/claims", c), 201)
	}
	w := f.get(t, "/claims?subject="+first.Subject)
	if len(members(t, w)) != 2 { // claims and nextCursor
		t.Errorf("the answer has more than claims: %s", w.Body)
	}
	const about = "ageAtIngestSeconds claim claimId ingestedAt places sigHash verified" // all of it about the claim
	for _, claim := range members(t, w)["claims"].([]any) {
		if names := slices.Sorted(maps.Keys(claim.(map[string]any))); strings.Join(names, " ") != about {
			t.Errorf("a claim is shown with %v", names)
		}
	}
}
