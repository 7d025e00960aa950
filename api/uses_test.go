package api_test

import (
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"mirnode/api"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

// tiers gives the node tiers by their names.
func tiers(t testing.TB, limits map[string]string) func(*setup) {
	return policy(func(p *hosted.Policy) {
		p.Tiers = make(map[string]hosted.Tier)
		for name, text := range limits {
			tier, err := hosted.ParseTier(text)
			must(t, err)
			p.Tiers[name] = tier
		}
	})
}

// TestTiers: a plan with the name of a tier has its limits, and others have those that all have.
func TestTiers(t *testing.T) {
	f := newFixture(t, tiers(t, map[string]string{
		"press": "lookups=2/minute writes=3/day writes=4/month", "default": "lookups=1/minute",
	}), with(func(o *api.Options) { o.Limits.AssertionLookup = api.Rate{PerSecond: 1, Burst: 5} }))
	news := f.publisher(t, "Harbour News")
	plan := func(body string, status int, warnings ...string) {
		t.Helper()
		w := f.operated(t, "POST", "/admin/issuers/"+news.id+"/plan", body, status).Body.String()
		for _, want := range warnings {
			if !strings.Contains(w, want) {
				t.Errorf("%s lacks %s", w, want)
			}
		}
		if warnings == nil && strings.Contains(w, `"warning"`) {
			t.Errorf("a plan of a tier: %s", w)
		}
	}
	lookups := func(policy string, allowed int) {
		t.Helper()
		for i := range allowed + 1 {
			w := news.post(t, "/assertions/lookup", hashes(file("a")))
			if (w.Code == 200) != (i < allowed) || w.Header().Get("RateLimit-Policy") != policy {
				t.Errorf("look-up %d of %d: %d %v", i, allowed, w.Code, w.Header())
			}
		}
	}
	lookups(`"assertion-lookup";q=1;w=60`, 1)
	plan(`{"plan":"pres"}`, 200, "no limits of its own; the tiers are default, press: did you mean press?")
	plan(`{"plan":"newsroom"}`, 200, "the tiers are default, press\"") // as of a node of before, without limits of its own
	lookups(`"assertion-lookup";q=5;w=5`, 5)
	plan(`{"plan":"press","until":"2026-11-22T09:00:00Z"}`, 400)
	plan(`{"plan":"press","until":"2026-11-25T10:00:00Z"}`, 200)
	lookups(`"assertion-lookup";q=2;w=60`, 2)

	writes := func(name string, status int, retry, state string) {
		t.Helper()
		w := news.post(t, "/assertions", encoded(news.signed(news.payload("ISSUED_BY", file(name)))))
		if w.Code != status || w.Header().Get("Retry-After") != retry || w.Header().Get("RateLimit") != state {
			t.Errorf("%s: the answer is %d %v %s, want %d with Retry-After %q and RateLimit %q",
				name, w.Code, w.Header(), w.Body, status, retry, state)
		}
	}
	f.clock.advance(2 * time.Hour) // it is noon, 8 days and a half before December
	writes("1", 201, "", `"writes-day";r=2;t=43200, "writes-month";r=3;t=734400`)
	writes("2", 201, "", `"writes-day";r=1;t=43200, "writes-month";r=2;t=734400`)
	writes("2", 200, "", `"writes-day";r=1;t=43200, "writes-month";r=2;t=734400`) // nothing new
	writes("3", 201, "", `"writes-day";r=0;t=43200, "writes-month";r=1;t=734400`)
	writes("4", 429, "43200", `"writes-day";r=0;t=43200, "writes-month";r=1;t=734400`)
	if w := news.post(t, "/issuers/"+news.id+"/api-keys", `{"label":"spare"}`); w.Code != 201 {
		t.Errorf("an issuer without quota must be able to change its keys: %d %s", w.Code, w.Body)
	}
	f.clock.advance(12 * time.Hour)
	writes("4", 201, "", `"writes-day";r=2;t=86400, "writes-month";r=0;t=691200`)
	writes("5", 429, "691200", `"writes-day";r=2;t=86400, "writes-month";r=0;t=691200`)

	w := news.send(t, "GET", "/issuers/"+news.id+"/usage", "")
	for _, want := range []string{
		`"payer":"` + news.id + `","plan":"press","planUntil":"2026-11-25T10:00:00.000Z","tier":"press"`,
		`{"use":"writes","per":"month","used":4,"limit":4,"resetsAt":"2026-12-01T00:00:00.000Z"}`,
		`{"use":"lookups","per":"day","used":0,"resetsAt":"2026-11-24T00:00:00.000Z"}`, `"rates":[{"use":"lookups","limit":2,"per":"minute"}]`,
	} {
		if !strings.Contains(w.Body.String(), want) {
			t.Errorf("%s is not in the usage: %s", want, w.Body)
		}
		if seen := f.operated(t, "GET", "/admin/issuers/"+news.id, "", 200).Body.String(); !strings.Contains(seen, want) {
			t.Errorf("%s is not in what the operator sees: %s", want, seen)
		}
	}
}

// TestPlanEnds: where a plan is needed, its end is answered with 402 and with whom to ask.
func TestPlanEnds(t *testing.T) {
	f := newFixture(t, unlimited, policy(func(p *hosted.Policy) { p.RequirePlan = true }))
	news := f.publisher(t, "Harbour News")
	f.operated(t, "POST", "/admin/issuers/"+news.id+"/plan", `{"plan":"press","until":"2026-11-22T11:00:00Z"}`, 200)
	news.asserts(t, "ISSUED_BY", file("1"))
	f.clock.advance(time.Hour)
	w := news.post(t, "/assertions", encoded(news.signed(news.payload("ISSUED_BY", file("2")))))
	if w.Code != 402 || !strings.Contains(w.Body.String(), "the plan press ended at 2026-11-22T11:00:00Z") ||
		!strings.Contains(w.Body.String(), "ask the operator of node.example") {
		t.Errorf("after the plan's end, POST /assertions = %d %s, want 402 with that time and whom to ask", w.Code, w.Body)
	}
	if w := news.post(t, "/assertions/lookup", hashes(file("1"))); w.Code != 200 {
		t.Errorf("a look-up: %d %s", w.Code, w.Body)
	}
}

// TestPartners: a node that takes claims from partners alone asks for an API key with the scope, of an
// issuer that has verified the claim's domain.
func TestPartners(t *testing.T) {
	f := newFixture(t, tiers(t, map[string]string{"shop": "claims=3/day"}), with(func(o *api.Options) { o.PartnersOnly = true }))
	shop, other := f.publisher(t, "Shop"), f.publisher(t, "Other")
	shop.verifies(t, "shop.example")
	f.operated(t, "POST", "/admin/issuers/"+shop.id+"/plan", `{"plan":"shop"}`, 200)
	key, _ := shop.newAPIKey(t, "claims")
	othersKey, _ := other.newAPIKey(t, "claims")
	first := string(f.shop.claim(t).Raw())
	for _, test := range []struct {
		name, apiKey string
		status       int
		want         string
	}{
		{"without a key", "", 401, "x-api-key"},
		{"with an old key", shop.apiKey, 403, "scope claims"},
		{"for another's domain", othersKey, 403, "mir issuer verify-domain shop.example"},
		{"of one's own domain", key, 201, "receipt"},
		{"again", key, 200, "receipt"},
	} {
		if w := f.post(t, "/claims", first, "x-api-key", test.apiKey); w.Code != test.status || !strings.Contains(w.Body.String(), test.want) {
			t.Errorf("%s: the answer is %d %s, want %d with %q", test.name, w.Code, w.Body, test.status, test.want)
		}
	}
	batch := func(apiKey string, claims ...string) *httptest.ResponseRecorder {
		t.Helper()
		return f.post(t, "/claims/batch", "["+strings.Join(claims, ",")+"]", "x-api-key", apiKey)
	}
	if w := batch("", first); w.Code != 401 {
		t.Errorf("a batch without a key: %d", w.Code)
	}
	foreign := newSigner("other.example")
	f.domains.keys["other.example"] = []protocol.DomainKey{foreign.published()}
	w := batch(key, string(f.shop.claim(t).Raw()), string(foreign.claim(t).Raw()))
	if got := items(t, w); len(got) != 2 || got[0].Status != 201 || got[1].Status != 403 {
		t.Errorf("a batch: %d %s", w.Code, w.Body)
	}
	w = batch(key, first, string(f.shop.claim(t).Raw()), first, string(f.shop.claim(t).Raw()))
	if got := statuses(t, w); got != "[200 201 200 429]" || w.Header().Get("Retry-After") != "50400" {
		t.Errorf("two new ones where one is left: %d %s %v %s", w.Code, got, w.Header(), w.Body)
	}
	if w := f.post(t, "/claims", first, "x-api-key", key); w.Code != 200 {
		t.Errorf("a known claim after the quota: %d %s", w.Code, w.Body)
	}
	shop.badge(t, "SUSPENDED")
	if w := f.post(t, "/claims", string(f.shop.claim(t).Raw()), "x-api-key", key); w.Code != 403 {
		t.Errorf("suspended: %d %s", w.Code, w.Body)
	}
	if got := members(t, f.get(t, "/node"))["policy"].(map[string]any)["submission"]; !strings.HasPrefix(fmt.Sprint(got), "partners: ") {
		t.Error(got)
	}
}

// statuses returns the statuses of a batch's results.
func statuses(t *testing.T, w *httptest.ResponseRecorder) string {
	t.Helper()
	var list []int
	for _, item := range items(t, w) {
		list = append(list, item.Status)
	}
	return fmt.Sprint(list)
}

// TestQuotaOfEvents: new events count one by one, as many as the quota allows. Those that are known or come
// to nothing do not count, and are answered also when it is used up.
func TestQuotaOfEvents(t *testing.T) {
	f := newFixture(t, tiers(t, map[string]string{"default": "events=3/second events=5/day"}))
	shop := f.seller(t, "boots.example")
	shop.publishes(t, shop.eventKeys(t, "POST", "")...)
	key, _ := shop.newAPIKey(t, "events")
	send := func(want, state, retry string, users ...string) {
		t.Helper()
		events := make([]string, len(users))
		for i, user := range users {
			events[i] = event(user, "transaction.completed", at)
		}
		w := f.post(t, "/events", "["+strings.Join(events, ",")+"]", "x-api-key", key)
		h := w.Header()
		if got := statuses(t, w); got != want || h.Get("RateLimit") != state || h.Get("Retry-After") != retry {
			t.Errorf("%s: %s %q, again in %q: %s", users, got, h.Get("RateLimit"), h.Get("Retry-After"), w.Body)
		}
		f.clock.advance(time.Second)
	}
	send("[201 201 400]", `"events";r=1;t=1, "events-day";r=3;t=50400`, "", "1", "2", "undefined")
	send("[200 200 200 201 201 201 429]", `"events";r=0;t=1, "events-day";r=0;t=50399`, "50399", "1", "2", "1", "3", "4", "5", "6")
	send("[200 429 200]", `"events";r=3, "events-day";r=0;t=50398`, "50398", "5", "6", "1")
	answered(t, "a known event", f.post(t, "/events", event("5", "transaction.completed", at), "x-api-key", key), 200)
	answered(t, "a new event", f.post(t, "/events", event("6", "transaction.completed", at), "x-api-key", key), 429, "is used up")
	f.clock.advance(14 * time.Hour)
	send("[201 201 201 429]", `"events";r=0;t=1, "events-day";r=2;t=86397`, "1", "6", "7", "8", "9")
}
