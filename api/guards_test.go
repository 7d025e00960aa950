package api_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"mirnode/api"
	"mirnode/client"
	"mirnode/protocol"
	"mirnode/store"
)

// newAPIKey has the issuer make an API key with these scopes.
func (p *publisher) newAPIKey(t testing.TB, scopes ...string) (secret, id string) {
	t.Helper()
	w := p.post(t, "/issuers/"+p.id+"/api-keys", encoded(map[string]any{"label": strings.Join(scopes, " "), "scopes": scopes}))
	if w.Code != 201 {
		t.Fatalf("an API key: %d %s", w.Code, w.Body)
	}
	answer := members(t, w)
	return answer["apiKey"].(string), answer["key"].(map[string]any)["id"].(string)
}

// With one stolen API key of an issuer nobody can use up what the owner needs to revoke that key.
func TestLeakedKeyLocksNobodyOut(t *testing.T) {
	const burst = 20
	f := newFixture(t, with(func(o *api.Options) { o.Limits = api.Limits{AssertionWrite: api.Rate{PerSecond: 0.001, Burst: burst}} }))
	news := f.publisher(t, "Harbour News")
	reader, _ := news.newAPIKey(t, "lookup")
	writer, writerID := news.newAPIKey(t, "write")
	id := news.asserts(t, "ISSUED_BY", file("a picture"))
	assertion := func(i int) string { return encoded(news.signed(news.payload("ISSUED_BY", file(fmt.Sprint(i))))) }

	for i := range 2 * burst {
		if w := f.post(t, "/assertions", assertion(i), "x-api-key", reader); w.Code != 403 {
			t.Fatalf("writing with a key for look-ups: %d %s", w.Code, w.Body)
		}
	}
	if w := news.post(t, "/assertions", assertion(0)); w.Code != 201 {
		t.Errorf("the owner, after what was refused for its scope: %d %s", w.Code, w.Body)
	}

	status := 0
	for i := 0; i < 2*burst && status != 429; i++ {
		status = f.post(t, "/assertions", assertion(i), "x-api-key", writer).Code
	}
	for i := range 2 * burst { // a repeated revocation costs the node as much as the first
		status = f.post(t, "/assertions/"+id+"/revoke", encoded(news.revocation(id, "REVOKE")), "x-api-key", writer).Code
		if i == 0 && status != 200 || i == 2*burst-1 && status != 429 {
			t.Errorf("revocation %d with the leaked key: %d", i, status)
		}
	}
	if w := news.post(t, "/assertions", assertion(burst)); w.Code != 429 {
		t.Fatalf("the writer left something: %d", w.Code)
	}
	keys := "/issuers/" + news.id + "/api-keys"
	for _, order := range []struct{ method, target, body string }{
		{"GET", keys, ""},
		{"POST", "/assertions/" + id + "/revoke", encoded(news.revocation(id, "REVOKE"))},
		{"POST", "/issuers/" + news.id + "/keys/" + news.fingerprint + "/revoke", ""},
		{"DELETE", keys + "/" + writerID, ""},
	} {
		if w := news.send(t, order.method, order.target, order.body); w.Code != 200 {
			t.Errorf("the owner's %s %s: %d %s", order.method, order.target, w.Code, w.Body)
		}
	}
	if w := f.post(t, "/assertions", assertion(0), "x-api-key", writer); w.Code != 401 {
		t.Errorf("the leaked key, revoked: %d", w.Code)
	}
}

// guarded are the requests of issuers. A subject secret can be imported until the first event.
var guarded = []guardedRoute{
	{"POST /assertions", (*publisher).newAssertion},
	{"POST /assertions of a NOT_ISSUED_BY", (*publisher).newDenial},
	{"POST /assertions/:assertionId/supersede", (*publisher).newSupersession},
	{"PATCH /assertions/:assertionId", (*publisher).newEdit},
	{"POST /assertions/:assertionId/content-code", (*publisher).newContentCode},
	{"POST /assertions/:assertionId/revoke", (*publisher).newRevocation},
	{"POST /assertions/batch", (*publisher).newBatch},
	{"POST /assertions/check", fixed("/assertions/check", `{"type":"ISSUED_BY","files":[{"hash":"`+file("x")+`"}]}`)},
	{"GET /issuers/:issuerId/runs of assertions", own("/runs?kind=assertions", "")},
	{"GET /issuers/:issuerId/runs/:runId of assertions", aboutARun(revokedRun, "/runs/%s")},
	{"POST /issuers/:issuerId/runs/:runId/undo of assertions", aboutARun(revokedRun, "/runs/%s/undo")},
	{"GET /issuers/:issuerId/sources", own("/sources", "")},
	{"PUT /issuers/:issuerId/sources", func(p *publisher, _ *testing.T) (string, string) {
		return "/issuers/" + p.id + "/sources", `{"sources":[{"source":"` + rand.Text() + `","type":"ISSUED_BY","rules":{}}]}`
	}},
	{"POST /assertions/lookup", fixed("/assertions/lookup", hashes(file("x")))},
	{"GET /api-key", fixed("/api-key", "")},
	{"GET /issuers/:issuerId/api-keys", own("/api-keys", "")},
	{"GET /issuers/:issuerId/usage", own("/usage", "")},
	{"POST /issuers/:issuerId/api-keys", own("/api-keys", `{"label":"x"}`)},
	{"POST /issuers/:issuerId/api-keys/:keyId/rotate", ofSpareKey("/rotate")},
	{"DELETE /issuers/:issuerId/api-keys/:keyId", ofSpareKey("")},
	{"POST /issuers/:issuerId/keys/challenge", own("/keys/challenge", "")},
	{"POST /issuers/:issuerId/keys", (*publisher).newSigningKey},
	{"POST /issuers/:issuerId/keys/:fingerprint/revoke", (*publisher).endOfKey},
	{"PATCH /issuers/:issuerId", own("", `{"name":"Harbour News"}`)},
	{"POST /issuers/:issuerId/domain", own("/domain", `{"domain":"news.example"}`)},
	{"POST /issuers/:issuerId/domain/check", own("/domain/check", "")},
	{"GET /issuers/:issuerId/events/key", own("/events/key", "")},
	{"POST /issuers/:issuerId/events/key", own("/events/key", "")},
	{"POST /issuers/:issuerId/events/key/rotate", own("/events/key/rotate", "")},
	{"POST /issuers/:issuerId/events/key/report", func(p *publisher, _ *testing.T) (string, string) {
		return "/issuers/" + p.id + "/events/key/report", encoded(object{"compromised": p.newFile()})
	}},
	{"POST /issuers/:issuerId/events/key/export", own("/events/key/export", "")},
	{"POST /issuers/:issuerId/events/subject-secret/import", own("/events/subject-secret/import", `{"secret":"a secret of ours"}`)},
	{"POST /issuers/:issuerId/events/subject-secret/export", own("/events/subject-secret/export", "")},
	{"POST /events", eventTo("/events")},
	{"POST /v1/events", eventTo("/v1/events")},
	{"GET /events", fixed("/events", "")},
	{"GET /events/:claimId", func(p *publisher, t *testing.T) (string, string) {
		return "/events/" + p.newPrivateEvent(t, "4712"), ""
	}},
	{"GET /issuers/:issuerId/events/runs", own("/events/runs", "")},
	{"POST /issuers/:issuerId/events/runs/:runId/undo", aboutARun(runOfEvents, "/events/runs/%s/undo")},
	{"GET /issuers/:issuerId/runs of events", own("/runs?kind=events", "")},
	{"GET /issuers/:issuerId/runs/:runId of events", aboutARun(runOfEvents, "/runs/%s")},
	{"POST /issuers/:issuerId/runs/:runId/undo of events", aboutARun(runOfEvents, "/runs/%s/undo")},
	{"POST /issuers/:issuerId/events/erase", own("/events/erase", `{"userExternalId":"4711"}`)},
	{"DELETE /issuers/:issuerId/events/key", own("/events/key", "")},
}

// fixed is one request for all roles. own is a request about the issuer itself.
func fixed(target, body string) func(*publisher, *testing.T) (string, string) {
	return func(*publisher, *testing.T) (string, string) { return target, body }
}

func own(path, body string) func(*publisher, *testing.T) (string, string) {
	return func(p *publisher, _ *testing.T) (string, string) { return "/issuers/" + p.id + path, body }
}

// ofSpareKey is a request about an API key that is not in use. The operator makes that key.
func ofSpareKey(path string) func(*publisher, *testing.T) (string, string) {
	return func(p *publisher, t *testing.T) (string, string) {
		made := members(t, p.f.operated(t, "POST", "/admin/issuers/"+p.id+"/api-keys", `{"label":"spare"}`, 200))
		return "/issuers/" + p.id + "/api-keys/" + made["key"].(map[string]any)["id"].(string) + path, ""
	}
}

// newFile returns the hash of a file without assertions.
func (p *publisher) newFile() string {
	p.files++
	return file(fmt.Sprint(p.id, p.files))
}

func (p *publisher) newAssertion(*testing.T) (target, body string) {
	return "/assertions", encoded(p.signed(p.payload("ISSUED_BY", p.newFile())))
}

func (p *publisher) newDenial(*testing.T) (target, body string) {
	return "/assertions", encoded(p.signed(p.payload("NOT_ISSUED_BY", p.newFile())))
}

func (p *publisher) newRevocation(t *testing.T) (target, body string) {
	id := p.asserts(t, "ISSUED_BY", p.newFile())
	return "/assertions/" + id + "/revoke", encoded(p.revocation(id, "REVOKE"))
}

func (p *publisher) newSupersession(t *testing.T) (target, body string) {
	hash := p.newFile()
	id := p.asserts(t, "ISSUED_BY", hash)
	return "/assertions/" + id + "/supersede", p.supersession(id, hash)
}

// supersession replaces an assertion about a file.
func (p *publisher) supersession(id, hash string) string {
	return encoded(p.signed(p.payload("ISSUED_BY", hash, "supersedes", id), "revocation", p.revocation(id, "SUPERSEDE")))
}

func (p *publisher) newEdit(t *testing.T) (target, body string) {
	return "/assertions/" + p.asserts(t, "ISSUED_BY", p.newFile()), `{"displayName":"x"}`
}

func (p *publisher) newSigningKey(t *testing.T) (target, body string) {
	seed := sha256.Sum256([]byte(p.newFile()))
	return "/issuers/" + p.id + "/keys", p.newKey(t, ed25519.NewKeyFromSeed(seed[:]))
}

func eventTo(path string) func(*publisher, *testing.T) (target, body string) {
	return func(p *publisher, _ *testing.T) (string, string) {
		return path, event(p.newFile(), "account.created", at)
	}
}

func (p *publisher) endOfKey(*testing.T) (target, body string) {
	return "/issuers/" + p.id + "/keys/" + p.fingerprint + "/revoke", ""
}

// An API key that was pasted in the wrong place is in no answer and no log.
func TestPastedAPIKey(t *testing.T) {
	f := newFixture(t, unlimited, with(func(o *api.Options) { o.LogClients = true }))
	news := f.publisher(t, "Harbour News")
	secret := news.apiKey
	hidden := func(what string, w *httptest.ResponseRecorder) {
		t.Helper()
		if strings.Contains(w.Body.String()+fmt.Sprint(w.Header()), secret) {
			t.Errorf("%s repeats the API key: %d %v %s", what, w.Code, w.Header(), w.Body)
		}
	}
	for _, route := range f.api.Routes() {
		method, path, _ := strings.Cut(route, " ")
		for i, part := range strings.Split(path, "/") {
			if !strings.HasPrefix(part, ":") && !strings.HasPrefix(part, "*") {
				continue
			}
			parts := strings.Split(strings.ReplaceAll(path, ":issuerId", news.id), "/")
			parts[i] = secret
			w := httptest.NewRecorder()
			f.api.Handler().ServeHTTP(w, request(method, strings.Join(parts, "/"), "", "x-api-key", secret))
			hidden(route, w)
		}
		w := httptest.NewRecorder()
		f.api.Handler().ServeHTTP(w, request(method, path+"?"+secret+"="+secret, `{"`+secret+`":"`+secret+`"}`, "x-api-key", secret))
		hidden(route+" with a parameter", w)
	}
	keys := "/issuers/" + news.id + "/api-keys/"
	for _, w := range []*httptest.ResponseRecorder{
		news.send(t, "DELETE", keys+secret, ""), news.post(t, keys+secret+"/rotate", ""), f.operate(t, "DELETE", "/admin"+keys+secret, ""),
	} {
		hidden("a key for its ID", w)
		if w.Code != 400 || !strings.Contains(w.Body.String(), "this is an API key, not the key's ID") {
			t.Errorf("a key in place of its ID gets %d %s, want 400, saying that this is an API key", w.Code, w.Body)
		}
	}
	hidden("a badge", f.operate(t, "POST", "/admin/issuers/"+news.id+"/status", `{"status":"`+secret+`"}`))
	hidden("an issuer", f.operate(t, "GET", "/admin/issuers/"+secret, ""))
	if strings.Contains(f.log.String(), secret) {
		t.Errorf("the log has the API key: %s", f.log)
	}
}

// aboutARun is a request about a new run. Its path has %s in the place of the run's ID.
func aboutARun(newRun func(*publisher, *testing.T) string, path string) func(*publisher, *testing.T) (string, string) {
	return func(p *publisher, t *testing.T) (string, string) {
		return "/issuers/" + p.id + fmt.Sprintf(path, newRun(p, t)), ""
	}
}

// revokedRun returns the ID of a new run, whose only assertion is revoked.
func revokedRun(p *publisher, t *testing.T) string {
	t.Helper()
	run := client.NewRunID()
	target, body := p.newAssertion(t)
	id := decoded[client.Written](t, p.f.post(t, target, body, "x-api-key", p.apiKey, client.RunHeader, run)).Assertion.ID
	answered(t, "the revocation", p.post(t, "/assertions/"+id+"/revoke", encoded(p.revocation(id, "REVOKE"))), 200)
	return run
}

// runOfEvents stores a run of one private event, whatever the issuer has chosen, and returns its ID.
func runOfEvents(p *publisher, t *testing.T) string {
	t.Helper()
	_, key, err := ed25519.GenerateKey(nil)
	must(t, err)
	draft := protocol.Draft{
		Type: "mir.account.created", Domain: "runs.example", Subject: protocol.Subject("runs.example", rand.Text()),
		Timestamp: at,
	}
	claim, err := draft.Sign(key)
	must(t, err)
	run := &store.RunRequest{ID: p.f.store.RunNamed(rand.Text()), Kind: store.EventsRun}
	_, err = p.f.store.AppendPrivate(t.Context(), p.id, run, []store.ClaimToAppend{{Claim: claim}})
	must(t, err)
	return run.ID.String()
}
