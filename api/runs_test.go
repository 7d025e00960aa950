package api_test

import (
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/format/dateline"
	"mirnode/internal/serving/services/accounts"
)

// inRun sends a request that names a run and its source.
func (p *publisher) inRun(t *testing.T, run, source, target string, body any) *httptest.ResponseRecorder {
	t.Helper()
	return p.f.post(t, target, encoded(body), "x-api-key", p.apiKey, client.RunHeader, run, client.RunSourceHeader, source)
}

func (p *publisher) runs(t *testing.T, query string) client.RunPage {
	t.Helper()
	return decoded[client.RunPage](t, p.send(t, "GET", "/issuers/"+p.id+"/runs"+query, ""))
}

// with returns the same issuer with another API key.
func (p *publisher) with(apiKey string) *publisher {
	other := *p
	other.apiKey = apiKey
	return &other
}

// replaces supersedes an assertion for a reason, and returns the successor's ID.
func (p *publisher) replaces(t *testing.T, run string, old client.RunAssertion, reason string) string {
	t.Helper()
	ending := p.signed(object{
		"version": 1, "action": "SUPERSEDE", "assertionId": old.ID, "issuerId": p.id, "reason": reason,
		"timestamp": p.f.clock.Now().UTC().Format(time.RFC3339Nano),
	})
	successor := p.signed(p.payload("ISSUED_BY", old.ArtifactHash, "supersedes", old.ID), "revocation", ending)
	return decoded[client.Written](t, p.inRun(t, run, "", "/assertions/"+old.ID+"/supersede", successor)).Assertion.ID
}

func TestARunOfAssertionsIsFoundAndUndone(t *testing.T) {
	f := newFixture(t, unlimited, audited)
	news := f.publisher(t, "Harbour News")
	auditor, _ := news.newAPIKey(t, "audit")
	writer, _ := news.newAPIKey(t, "write")
	colleague := news.with(writer)
	outside := news.asserts(t, "ISSUED_BY", file("in no run"))
	run := client.NewRunID()
	path := "/issuers/" + news.id + "/runs/" + run

	known := object{"assertion": news.signed(news.payload("ISSUED_BY", file("in no run")))}
	news.inRun(t, run, "stores nothing", "/assertions/batch", object{"writes": []object{known}})
	answered(t, "a run that has stored nothing", news.send(t, "GET", path, ""), 404)
	source := url.PathEscape("Fähre\u202e/" + strings.Repeat("x", 300) + "/2026")
	w := news.inRun(t, run, source, "/assertions/batch", object{"writes": append(news.newAssertions(3), known)})
	answered(t, "the batch", w, 200, `"lookup":"https://mir.example/assertions?hash=`)
	if got := w.Header().Get(client.RunHeader); got != run {
		t.Errorf("the answer names the run %q, want %s", got, run)
	}
	single := news.signed(news.payload("ISSUED_BY", file("named")), "originalFilename", "quay.jpg")
	answered(t, "one more", news.inRun(t, run, "too late", "/assertions", single), 201)

	first := decoded[client.RunDetails](t, news.send(t, "GET", path+"?limit=3", ""))
	rest := decoded[client.RunDetails](t, news.send(t, "GET", path+"?limit=1000&cursor="+first.NextCursor, ""))
	rows := slices.Concat(first.Assertions, rest.Assertions)
	if len(rows) != 4 || first.Count != 4 || rest.NextCursor != "" || rows[3].FileName != "quay.jpg" || !first.Maker.Own {
		t.Fatalf("the run's pages are %+v and %+v, want its four new assertions", first, rest)
	}
	if got := first.Source; !strings.HasPrefix(got, "Fähre_/x") || !strings.HasSuffix(got, "x/2026") || len([]rune(got)) != 255 {
		t.Errorf("the source is %q, want that of the first request that stored anything, cleaned and shortened", got)
	}
	answered(t, "another list's cursor", news.send(t, "GET", "/issuers/"+news.id+"/runs?cursor="+first.NextCursor, ""), 400)

	dated := news.replaces(t, run, rows[0], dateline.Reason)
	correction := client.NewRunID()
	corrected := news.replaces(t, correction, rows[1], "A better caption")
	answered(t, "the run of a correction", news.send(t, "GET", "/issuers/"+news.id+"/runs/"+correction, ""), 200,
		`"active":"`+corrected, `"type":"ISSUED_BY"`)
	now := decoded[client.RunDetails](t, news.send(t, "GET", path, "")).Assertions
	if len(now) != 4 || now[0].Active != dated || now[1].Active != "" || now[1].SupersededBy != corrected {
		t.Fatalf("after two supersessions, the run has %+v, want only the dated successor in the place of its assertion", now)
	}

	news.badge(t, "SUSPENDED")
	for _, id := range []string{dated, rows[2].ID, rows[3].ID} {
		answered(t, "an early undo", colleague.post(t, path+"/undo", ""), 409, id)
		colleague.writes(t, object{"assertionId": id, "revocation": news.revocation(id, "REVOKE")})
	}
	undone := decoded[client.UndoneRun](t, colleague.post(t, path+"/undo", ""))
	f.clock.advance(time.Minute)
	if again := decoded[client.UndoneRun](t, colleague.post(t, path+"/undo", "")); undone.UndoneAt.IsZero() || again.UndoneAt != undone.UndoneAt {
		t.Errorf("two undos give the times %v and %v, want the first twice", undone.UndoneAt, again.UndoneAt)
	}
	answered(t, "the route for events", news.post(t, "/issuers/"+news.id+"/events/runs/"+run+"/undo", ""), 404)
	answered(t, "the assertion in no run", f.get(t, "/assertions/"+outside), 200, `"revoked":false`)

	news.badge(t, "UNVERIFIED")
	news.inRun(t, run, "", "/assertions/batch", object{"writes": news.newAssertions(1)})
	if got := news.runs(t, "").Runs; len(got) != 2 || got[1].Count != 5 || !got[1].UndoneAt.IsZero() {
		t.Errorf("after a further assertion, the runs are %+v, want the correction, and one of five that is not undone", got)
	}

	var logged []string
	for _, raw := range decoded[client.AuditPage](t, news.with(auditor).send(t, "GET", "/audit/events?limit=200", "")).Rows {
		var row client.AuditRow
		if must(t, json.Unmarshal(raw, &row)); row.Batch.Run == run && row.Batch.Count > 0 {
			logged = append(logged, fmt.Sprint(row.Event.Action, " ", row.Batch.Count))
		}
	}
	want := []string{"POST /assertions/batch 3", "POST /issuers/{issuerId}/runs/{runId}/undo 4", "POST /assertions/batch 1"}
	if !slices.Equal(logged, want) {
		t.Errorf("the access log has %q about the run, want %q", logged, want)
	}
}

func TestTheLibraryUndoesARunInBatches(t *testing.T) {
	f := newFixture(t, unlimited)
	news, run := f.publisher(t, "Harbour News"), client.NewRunID()
	for range 2 {
		news.inRun(t, run, "", "/assertions/batch", object{"writes": news.newAssertions(60)})
	}
	server := httptest.NewServer(f.api.Handler())
	defer server.Close()
	home, err := client.New(server.URL, client.Options{APIKey: news.apiKey, Patience: client.NoRetries})
	must(t, err)
	if _, err := home.UndoRun(t.Context(), news.id, run, nil); err == nil {
		t.Error("UndoRun() succeeds without a function that signs, want an error")
	}
	signed, wrong := 0, 110
	sign := func(id string) (client.Signed, error) {
		payload := encoded(news.revocation(id, "REVOKE")["payload"])
		if signed++; signed == wrong {
			return client.Signed{Payload: payload, Signature: make([]byte, ed25519.SignatureSize)}, nil
		}
		return client.Signed{Payload: payload, Signature: ed25519.Sign(news.key, []byte(payload))}, nil
	}
	if _, err := home.UndoRun(t.Context(), news.id, run, sign); !errors.As(err, new(*client.Error)) {
		t.Errorf("UndoRun() with a wrong signature gives %v, want the node's refusal", err)
	}
	if undone, err := home.UndoRun(t.Context(), news.id, run, sign); err != nil || undone.UndoneAt.IsZero() || signed != 121 {
		t.Errorf("a second UndoRun() gives %+v, %v after %d signatures, want the run undone after 121", undone, err, signed)
	}
}

func TestARunBelongsToItsMaker(t *testing.T) {
	w := newTeam(t, unlimited)
	shop := w.partner(t, "boots.example")
	shop.chooses(t, "private")
	w.adopt(shop.publisher)
	secret, keyID := shop.newAPIKey(t, "write", "events")
	job := shop.with(secret)
	assertion := func() object { return shop.signed(shop.payload("ISSUED_BY", shop.newFile())) }
	order := json.RawMessage(event("4711", "transaction.completed", at))

	nightly := job.inRun(t, "nightly", "", "/assertions", assertion()).Header().Get(client.RunHeader)
	refused := assertion()
	answered(t, "another key", shop.inRun(t, nightly, "", "/assertions", refused), 409, "another person or API key")
	answered(t, "its batch", shop.inRun(t, "nightly", "", "/assertions/batch", object{"writes": []object{{"assertion": refused}}}), 409)
	answered(t, "the other kind", job.inRun(t, nightly, "", "/events", order), 409, "both assertions and events")
	answered(t, "the refused assertion, in no run", shop.post(t, "/assertions", encoded(refused)), 201)
	answered(t, "the refused event, in a run of its own", job.inRun(t, "orders", "100%", "/events", order), 201)
	for _, overlap := range []string{`{"overlapSeconds":60}`, ""} {
		fresh := decoded[client.FreshAPIKey](t, shop.post(t, "/issuers/"+shop.id+"/api-keys/"+keyID+"/rotate", overlap))
		job, keyID = shop.with(fresh.Secret), fresh.Key.ID
		answered(t, "a rotated key", job.inRun(t, nightly, "", "/assertions", assertion()), 201)
	}
	cleo, owner := w.members[accounts.RoleMember], w.members[accounts.RoleOwner]
	expect(t, cleo.send("POST", "/assertions", encoded(assertion()), "x-issuer", shop.id, client.RunHeader, "by hand"), 201, "")

	path := "/issuers/" + shop.id + "/runs"
	sees := func(who string, answer *httptest.ResponseRecorder, want ...string) {
		t.Helper()
		var got []string
		for _, run := range decoded[client.RunPage](t, answer).Runs {
			got = append(got, fmt.Sprintf("%s %d %q %t", run.Kind, run.Count, run.Maker.Name, run.Maker.Own))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s sees the runs %q, want %q", who, got, want)
		}
	}
	const byJob, listOfJob = `assertions 3 "write events" false`, `events 1 "write events" false`
	sees("the job", job.send(t, "GET", path, ""), `assertions 1 "" false`, `assertions 3 "write events" true`)
	sees("a key that manages", shop.send(t, "GET", path, ""), `assertions 1 "" false`, listOfJob, byJob)
	sees("a member", cleo.send("GET", path, ""), `assertions 1 "cleo@example.org" true`, `assertions 3 "" false`)
	sees("the owner", owner.send("GET", path, ""), `assertions 1 "cleo@example.org" false`, listOfJob, byJob)

	account := cleo.account()
	expect(t, cleo.send("PUT", "/issuers/"+shop.id+"/sources", `{"sources":[{"source":"/x","type":"ISSUED_BY","rules":{}}]}`), 200, "")
	expect(t, cleo.send("DELETE", "/auth/account", ""), 200, "deleted")
	sees("the owner, after a deletion", owner.send("GET", path, ""), `assertions 1 "" false`, listOfJob, byJob)
	if saved, err := w.store.SavedRules(t.Context(), shop.id, account); err != nil || len(saved) > 0 {
		t.Errorf("the deleted account still has the rules %v, %v, want none", saved, err)
	}

	list := shop.runs(t, "?kind=events").Runs[0]
	if list.Source != "100%" {
		t.Errorf("the list's source is %q, want 100%%", list.Source)
	}
	w.clock.advance(time.Hour)
	expect(t, owner.send("POST", path+"/"+list.ID+"/undo", ""), 403, `"confirm":true`)
	answered(t, "undoing the list", shop.post(t, path+"/"+list.ID+"/undo", ""), 200, `"removed":1`)
}

func TestEachMakerHasItsOwnSavedRules(t *testing.T) {
	f := newFixture(t, unlimited, audited)
	news := f.publisher(t, "Harbour News")
	secret, keyID := news.newAPIKey(t, "write", "audit")
	job, path := news.with(secret), "/issuers/"+news.id+"/sources"
	const photos = `{"source":"/photos","type":"ISSUED_BY","rules":{"exclude":["drafts"]}}`
	const fakes = `{"source":"/photos","type":"NOT_ISSUED_BY","rules":{}}`
	for range 3 {
		answered(t, "saving", job.send(t, "PUT", path, `{"sources":[`+photos+`,`+fakes+`]}`), 200, `"sources":[]`)
		answered(t, "reading", job.send(t, "GET", path, ""), 200, `"sources":[`+photos+`,`+fakes+`]`)
	}
	if rows := strings.Count(job.send(t, "GET", "/audit/events", "").Body.String(), "/sources"); rows != 1 {
		t.Errorf("the access log has %d rows about the rules, want one for their change", rows)
	}
	answered(t, "another key", news.send(t, "GET", path, ""), 200, `"sources":[]`)
	job = news.with(decoded[client.FreshAPIKey](t, news.post(t, "/issuers/"+news.id+"/api-keys/"+keyID+"/rotate", "")).Secret)
	answered(t, "removing", job.send(t, "PUT", path, `{"sources":[{"source":"/photos","type":"NOT_ISSUED_BY"}]}`), 200)
	answered(t, "the rotated key", job.send(t, "GET", path, ""), 200, `"sources":[`+photos+`]`)
	for wrong, want := range map[string]string{
		`{"source":"","type":"ISSUED_BY"}`:                                                     "source has 0 bytes",
		`{"source":"/x","type":"MINE"}`:                                                        "not a type",
		`{"source":"/x","type":"ISSUED_BY","rules":[]}`:                                        "must be an object",
		`{"source":"/x","type":"ISSUED_BY","rules":{"` + strings.Repeat("x", 33<<10) + `":1}}`: "at most 32768",
		strings.Repeat(fakes+",", 100) + fakes:                                                 "must have 1 to 100",
	} {
		answered(t, "a mistake", job.send(t, "PUT", path, `{"sources":[`+wrong+`]}`), 400, want)
	}
}

func TestAFileKeepsItsNameAndItsChoiceOfNoCodes(t *testing.T) {
	f := newFixture(t, unlimited)
	news, rival, hash := f.publisher(t, "Harbour News"), f.publisher(t, "Rival"), file("a witness")
	isMarked := func(p *publisher, kind string) bool { return p.checks(t, kind, object{"hash": hash}).NoContentCode }
	id := news.asserts(t, "ISSUED_BY", hash, "noContentCode", true, "originalFilename", "IMG_0001.jpg")
	if !isMarked(news, "ISSUED_BY") || !isMarked(news, "NOT_ISSUED_BY") || isMarked(rival, "ISSUED_BY") {
		t.Error("a check misses the mark, or shows it to another issuer")
	}
	edits := func(edit object) {
		t.Helper()
		if _, statuses := news.writes(t, object{"assertionId": id, "edit": edit}); statuses[0] != 200 {
			t.Errorf("the edit %v gets the status %d, want 200", edit, statuses[0])
		}
	}
	checkpoint := f.get(t, "/log/checkpoint").Body.String()
	edits(object{"noContentCode": false, "originalFilename": "case 4711 bridge.jpg"})
	if isMarked(news, "ISSUED_BY") || f.get(t, "/log/checkpoint").Body.String() != checkpoint {
		t.Error("an edit has left the mark, or has appended a record")
	}
	successor := news.signed(news.payload("ISSUED_BY", hash, "supersedes", id), "revocation", news.revocation(id, "SUPERSEDE"),
		"noContentCode", true, "originalFilename", "IMG_0001.jpg")
	answered(t, "a supersession", news.post(t, "/assertions/"+id+"/supersede", encoded(successor)), 201)
	if !isMarked(news, "ISSUED_BY") {
		t.Error("a supersession has not set the mark")
	}
	answered(t, "the name", news.send(t, "GET", "/assertions/"+id, ""), 200, "case 4711 bridge.jpg")
	if public := f.get(t, "/assertions?hash="+hash+"&records=true").Body.String(); strings.Contains(public, "noContentCode") {
		t.Errorf("a look-up shows the mark: %s", public)
	}
	answered(t, "a wrong value", news.send(t, "PATCH", "/assertions/"+id, `{"noContentCode":"yes"}`), 400, "true or false")
}
