package api_test

import (
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/protocol"
)

// seller is an issuer with a verified domain for which the node signs events.
type seller struct {
	*publisher
	domain string
}

// seller makes an issuer that verified a domain. Nothing is published for its events yet.
func (f *fixture) seller(t testing.TB, domain string) *seller {
	t.Helper()
	s := f.newSeller(t, domain)
	s.verifies(t, domain)
	return s
}

func (f *fixture) newSeller(t testing.TB, domain string) *seller {
	t.Helper()
	s := &seller{f.publisher(t, "Shop "+domain), domain}
	s.apiKey, _ = s.newAPIKey(t, "manage", "events")
	return s
}

func (p *publisher) verifies(t testing.TB, domain string) {
	t.Helper()
	task := members(t, p.post(t, "/issuers/"+p.id+"/domain", `{"domain":"`+domain+`"}`))
	p.f.dns.set(task["name"].(string), task["value"].(string))
	if check := members(t, p.post(t, "/issuers/"+p.id+"/domain/check", "")); check["verified"] != true {
		t.Fatalf("the domain is not verified: %v", check)
	}
}

// eventKeys sends a request about the keys, and returns those of the answer. A start chooses public events.
func (s *seller) eventKeys(t testing.TB, method, path string) []map[string]any {
	t.Helper()
	body := ""
	if method == "POST" && path == "" {
		body = `{"visibility":"public"}`
	}
	w := s.send(t, method, "/issuers/"+s.id+"/events/key"+path, body)
	if w.Code != 200 {
		t.Fatalf("%s of the key for events%s = %d %s, want 200", method, path, w.Code, w.Body)
	}
	var answer struct{ Keys []map[string]any }
	must(t, json.Unmarshal(w.Body.Bytes(), &answer))
	return answer.Keys
}

// publishes has the domain publish these keys of its events, and no other.
func (s *seller) publishes(t testing.TB, keys ...map[string]any) {
	t.Helper()
	var published []protocol.DomainKey
	for _, key := range keys {
		public, _, err := protocol.ParseKeyRecord(key["value"].(string))
		must(t, err)
		published = append(published, protocol.DomainKey{Public: public, Fingerprint: protocol.Fingerprint(public), Channels: []protocol.Channel{protocol.DNS}})
	}
	s.f.domains.mu.Lock()
	defer s.f.domains.mu.Unlock()
	s.f.domains.keys[s.domain] = published
}

func event(user, kind, at string) string {
	return encoded(map[string]string{"userExternalId": user, "eventType": kind, "occurredAt": at})
}

const at = "2026-11-22T09:30:00Z"

func answered(t testing.TB, what string, w *httptest.ResponseRecorder, status int, want ...string) {
	t.Helper()
	for _, text := range append(want, "") {
		if w.Code != status || !strings.Contains(w.Body.String(), text) {
			t.Errorf("%s: %d, want %d with %q: %s", what, w.Code, status, text, w.Body)
			return
		}
	}
}

// TestEvents goes from an issuer without a domain to a claim that the domain's own key verifies, and to
// the end of signing.
func TestEvents(t *testing.T) {
	f := newFixture(t, unlimited)
	shop := f.newSeller(t, "boots.example")
	first := event("4711", "transaction.completed", at)
	answered(t, "without a domain", shop.post(t, "/events", first), 403, "no verified domain", "/domain")
	answered(t, "keys without a domain", shop.post(t, "/issuers/"+shop.id+"/events/key", ""), 403, "no verified domain")
	shop.verifies(t, shop.domain)
	answered(t, "without a key", shop.post(t, "/events", first), 403, "keeps no signing key", "/events/key")
	if keys := shop.eventKeys(t, "GET", ""); len(keys) != 0 {
		t.Errorf("there are keys at the beginning: %v", keys)
	}
	keys := shop.eventKeys(t, "POST", "")
	if len(keys) != 1 || keys[0]["state"] != "missing" || keys[0]["record"] != fmt.Sprintf("_mir-key.boots.example. 300 IN TXT %q", keys[0]["value"]) {
		t.Fatalf("the beginning: %v", keys)
	}
	if again := shop.eventKeys(t, "POST", ""); again[0]["value"] != keys[0]["value"] {
		t.Errorf("another key at the second time: %v", again)
	}
	answered(t, "without the record", shop.post(t, "/events", first), 403, "KEY_NOT_FOUND", keys[0]["value"].(string))
	shop.publishes(t, keys...)
	if now := shop.eventKeys(t, "GET", ""); now[0]["state"] != "published" || now[0]["publishedSince"] == nil {
		t.Errorf("published: %v", now)
	}

	w := shop.post(t, "/events", first)
	answered(t, "an event", w, 201, `"duplicate":false`, `"receipt":"c2sp`)
	id := members(t, w)["claimId"].(string)
	for _, same := range []string{first, event("4711", "mir.transaction.completed", "2026-11-22T10:30:00+01:00")} {
		w = shop.post(t, "/v1/events", same)
		answered(t, "the event again", w, 200, `"duplicate":true`, id)
	}
	secret := members(t, shop.post(t, "/issuers/"+shop.id+"/events/subject-secret/export", ""))["secret"].(string)
	answered(t, "the claim", f.get(t, "/claims/"+id), 200, `"domain":"boots.example"`, `"type":"mir.transaction.completed"`,
		protocol.SubjectHMAC([]byte(secret), "boots.example", "4711"))
	answered(t, "an own type", shop.post(t, "/events", event("4711", "Boots.example:review.submitted", at)), 201)
	answered(t, "the list", shop.send(t, "GET", "/events?type=transaction.completed&after=2026-11-22T09:00:00Z", ""), 200, id)
	answered(t, "an empty list", shop.send(t, "GET", "/events?before=2026-11-22T09:00:00Z", ""), 200, `"claims":[]`)

	// The domain removes the record, and later the issuer withdraws the key.
	shop.publishes(t)
	answered(t, "a dropped key", shop.post(t, "/events", event("4712", "transaction.completed", at)), 503, "does not publish the key")
	shop.publishes(t, keys...)
	answered(t, "the withdrawal", shop.send(t, "DELETE", "/issuers/"+shop.id+"/events/key", ""), 200)
	answered(t, "after it", shop.post(t, "/events", first), 403, "keeps no signing key")
	shop.publishes(t, shop.eventKeys(t, "POST", "")...)
	answered(t, "the first event with a new key", shop.post(t, "/events", first), 200, id)

	// The issuer loses its verification, and gets it back.
	shop.badge(t, "UNVERIFIED")
	answered(t, "without the verification", shop.post(t, "/events", first), 403, "no verified domain")
	shop.verifies(t, shop.domain)
	answered(t, "verified again", shop.post(t, "/events", first), 200, id)

	// Another issuer that verifies the domain has a key and a secret of its own.
	next := f.seller(t, shop.domain)
	if own := next.eventKeys(t, "GET", ""); len(own) != 0 {
		t.Errorf("the next owner sees keys: %v", own)
	}
	next.publishes(t, next.eventKeys(t, "POST", "")...)
	if other := members(t, next.post(t, "/issuers/"+next.id+"/events/subject-secret/export", ""))["secret"]; other == secret {
		t.Error("the next owner has the secret")
	}
	answered(t, "the former owner", shop.post(t, "/events", event("4713", "transaction.completed", at)), 503, "does not publish")
}

func TestEventsWaitForAKeyThatHasVanished(t *testing.T) {
	f := newFixture(t, audited, unlimited)
	shop := f.seller(t, "boots.example")
	shop.apiKey, _ = shop.newAPIKey(t, "manage", "events", "audit")
	order := event("4712", "transaction.completed", at)
	wantAlerts := func(when string, want int) {
		t.Helper()
		page := decoded[client.FeedPage](t, shop.send(t, "GET", "/feed/events?cursor=0&types=events.waiting", ""))
		if len(page.Events) != want {
			t.Errorf("%s, the shop has the alerts %+v, want %d", when, page.Events, want)
		}
	}
	needsKey := func() bool {
		return slices.ContainsFunc(shop.attention(t).Items, func(item client.AttentionItem) bool {
			return item.Kind == client.AttentionEventKey && item.Domain == shop.domain
		})
	}
	keys := shop.eventKeys(t, "POST", "")
	answered(t, "a key that was never published", shop.post(t, "/events", order), 403, "KEY_NOT_FOUND")
	if needsKey() { // this also waits until the feed knows the issuer
		t.Error("the key needs attention during the set-up, want no item")
	}
	wantAlerts("during the set-up", 0)
	shop.publishes(t, keys...)
	answered(t, "the first event", shop.post(t, "/events", event("4711", "transaction.completed", at)), 201)

	shop.publishes(t)
	answered(t, "a list that notices it", shop.post(t, "/events", "["+order+"]"), 200, `"status":503`, "KEY_NOT_FOUND")
	wantAlerts("after the first refusal", 1)
	if now := shop.eventKeys(t, "GET", ""); now[0]["state"] != "missing" || !needsKey() {
		t.Errorf("the keys are %v, want a missing one that needs attention", now)
	}
	w := shop.post(t, "/events", order)
	answered(t, "a later event", w, 503, "KEY_NOT_FOUND", keys[0]["value"].(string))
	if got := w.Header().Get("Retry-After"); got != "300" {
		t.Errorf("Retry-After = %q, want 300", got)
	}
	wantAlerts("after a second refusal", 1)

	shop.publishes(t, keys...)
	answered(t, "once the key is back", shop.post(t, "/events", order), 201)
	if needsKey() {
		t.Error("the key needs attention although it is back, want no item")
	}
	answered(t, "the metrics", f.operate(t, "GET", "/metrics", ""), 200, "\nmir_http_failures_total 0\n",
		`mir_events_total{outcome="waiting"} 2`, `mir_events_total{outcome="refused"} 1`, `mir_events_total{outcome="new"} 2`)

	// The key of a later start has to be published before it can vanish.
	answered(t, "the withdrawal", shop.send(t, "DELETE", "/issuers/"+shop.id+"/events/key", ""), 200)
	keys = shop.eventKeys(t, "POST", "")
	answered(t, "a second key that was never published", shop.post(t, "/events", order), 403, "KEY_NOT_FOUND")
	shop.publishes(t, keys...)
	answered(t, "the second key", shop.post(t, "/events", event("4713", "transaction.completed", at)), 201)
	shop.publishes(t)
	answered(t, "without the second key", shop.post(t, "/events", event("4714", "transaction.completed", at)), 503)
	wantAlerts("after the second key has vanished", 2)
}

// TestEventKeyRotation has the old key sign until the new one is published.
func TestEventKeyRotation(t *testing.T) {
	f := newFixture(t, unlimited)
	shop := f.seller(t, "boots.example")
	answered(t, "nothing to rotate", shop.post(t, "/issuers/"+shop.id+"/events/key/rotate", ""), 404, "no signing key")
	old := shop.eventKeys(t, "POST", "")
	shop.publishes(t, old...)
	first := event("4711", "transaction.completed", at)
	w := shop.post(t, "/events", first)
	answered(t, "the first event", w, 201)
	id := members(t, w)["claimId"].(string)
	signedBy := func(user string, key map[string]any) {
		t.Helper()
		w := shop.post(t, "/events", event(user, "transaction.completed", at))
		answered(t, "an event", w, 201)
		answered(t, "its key", f.get(t, "/claims/"+members(t, w)["claimId"].(string)), 200, key["fingerprint"].(string))
	}
	both := shop.eventKeys(t, "POST", "/rotate")
	if again := shop.eventKeys(t, "POST", "/rotate"); len(both) != 2 || len(again) != 2 || again[1]["value"] != both[1]["value"] {
		t.Fatalf("rotated: %v, again: %v", both, again)
	}
	signedBy("1", both[0])
	shop.publishes(t, both...)
	signedBy("2", both[1])
	answered(t, "the advice", shop.send(t, "GET", "/issuers/"+shop.id+"/events/key", ""), 200, "Keep it")
	answered(t, "the first event again", shop.post(t, "/events", first), 200, id)
	shop.publishes(t, both[1])
	signedBy("3", both[1])
	if keys := shop.eventKeys(t, "GET", ""); len(keys) != 1 || keys[0]["value"] != both[1]["value"] {
		t.Errorf("at the end: %v", keys)
	}
	exported := members(t, shop.post(t, "/issuers/"+shop.id+"/events/key/export", ""))
	if pem := fmt.Sprint(exported["privateKeys"]); !strings.HasPrefix(pem, "[-----BEGIN PRIVATE KEY-----") {
		t.Errorf("exported: %s", pem)
	}
}

func TestSubjectSecret(t *testing.T) {
	f := newFixture(t, unlimited)
	shop := f.seller(t, "boots.example")
	path := "/issuers/" + shop.id + "/events/subject-secret/"
	ours := strings.Repeat("our secret ", 3)
	answered(t, "nothing yet", shop.post(t, path+"export", ""), 404)
	answered(t, "too short", shop.post(t, path+"import", `{"secret":"short"}`), 400, "send the secret that it used")
	shop.publishes(t, shop.eventKeys(t, "POST", "")...)
	answered(t, "ours", shop.post(t, path+"import", encoded(map[string]string{"secret": ours + "\n"})), 200)
	w := shop.post(t, "/events", event("4711", "account.created", at))
	answered(t, "an event", w, 201)
	answered(t, "its subject", f.get(t, "/claims/"+members(t, w)["claimId"].(string)), 200, protocol.SubjectHMAC([]byte(ours), "boots.example", "4711"))
	answered(t, "another", shop.post(t, path+"import", encoded(map[string]string{"secret": ours + "!"})), 403, "different subjects")
	answered(t, "the same", shop.post(t, path+"import", encoded(map[string]string{"secret": ours})), 200)
	shop.verifies(t, "shoes.example") // the shop moves
	answered(t, "of the new domain", shop.post(t, path+"export", ""), 404)
	answered(t, "of the former domain", shop.post(t, path+"export", `{"domain":"Boots.example"}`), 200, strings.TrimSpace(ours))
	next := f.seller(t, "boots.example")
	answered(t, "for its next owner", next.post(t, "/issuers/"+next.id+"/events/subject-secret/export", `{"domain":"boots.example"}`), 404)
}

// TestEventFaults sends what is no event. No error and no log line has the user's ID.
func TestEventFaults(t *testing.T) {
	f := newFixture(t, unlimited)
	shop := f.seller(t, "boots.example")
	shop.publishes(t, shop.eventKeys(t, "POST", "")...)
	const user = "anna4711"
	good := event(user, "transaction.completed", at)
	for _, test := range []struct {
		name, body string
		status     int
		want       string
	}{
		{"nothing", " ", 400, "the body is empty"},
		{"free text", strings.Replace(good, "{", `{"note":"`+user+`",`, 1), 400, `unknown member \"note\"`},
		{"metadata", strings.Replace(good, "{", `{"metadata":{},`, 1), 400, "cannot carry free text"},
		{"a slip", strings.Replace(good, "eventType", "eventtype", 1), 400, "did you mean eventType?"},
		{"a number", `{"userExternalId":47114711}`, 400, "quotation marks"},
		{"no time", `{"userExternalId":"` + user + `","eventType":"transaction.completed"}`, 400, "occurredAt is missing"},
		{"no zone", event(user, "transaction.completed", "2026-11-22T09:30:00"), 400, "time zone"},
		{"tomorrow", event(user, "transaction.completed", "2026-11-23T09:30:00Z"), 400, "CLAIM_EXPIRED"},
		{"local time with a Z", event(user, "transaction.completed", "2026-11-22T11:00:00Z"), 400, "Z stands for UTC"},
		{"a guest", event("0", "transaction.completed", at), 400, "a placeholder for a guest"},
		{"a guest's number", strings.Replace(good, `"`+user+`"`, "0", 1), 400, "a placeholder for a guest"},
		{"a German guest", event("Gast", "transaction.completed", at), 400, "count as one person"},
		{"a failed formula", event("#NV", "transaction.completed", at), 400, "missing value"},
		{"PHP's time", strings.Replace(good, `"`+at+`"`, `{"date":"2026-11-22 09:30:00"}`, 1), 400, "format(DATE_ATOM)"},
		{"a form", "userExternalId=" + user + "&eventType=transaction.completed", 400, "send JSON instead"},
		{"an unknown type", event(user, "transaction.complete", at), 400, "did you mean transaction.completed?"},
		{"another's type", event(user, "shop.example:review.submitted", at), 400, "another domain"},
		{"a bad own type", event(user, "boots.example:review", at), 400, "not well-formed"},
		{"white space", event(user+" ", "transaction.completed", at), 400, "white space"},
		{"a missing value", event("undefined", "transaction.completed", at), 400, "missing value"},
		{"a shortened number", event("4.71147E+12", "transaction.completed", at), 400, "a spreadsheet shortened"},
		{"decimals", event("4711.0", "transaction.completed", at), 400, "a number with decimals"},
		{"nobody's number", event("-1", "transaction.completed", at), 400, "for a guest"},
		{"nobody's bare number", strings.Replace(good, `"`+user+`"`, "-1", 1), 400, "for a guest"},
		{"Unix time 0", event(user, "transaction.completed", "1970-01-01T01:00:00+01:00"), 400, "missing date"},
		{"the year 1", event(user, "transaction.completed", "0001-01-01T00:00:00Z"), 400, "missing date"},
		{"curl -d", "userExternalId,eventType,occurredAt" + user + ",account.created," + at, 400, "--data-binary"},
		{"swapped members", event("transaction.completed", user, at), 400, "eventType is not known"},
		{"twice", strings.Replace(good, "{", `{"eventType":"`+user+`",`, 1), 400, "a duplicate member"},
		{"no JSON", `{"userExternalId":` + user, 400, "not valid JSON"},
		{"a text", user, 400, "neither JSON nor CSV"},
		{"no header", user + ",transaction.completed," + at, 400, "no column of this table has a known name"},
		{"another column", "userExternalId,eventType,occurredAt,note\n" + user + ",a,b,c", 400, `unknown member \"note\"`},
		{"a missing column", "userExternalId,eventType\n" + user + ",a", 400, "no column for: timestamp"},
		{"no rows", "userExternalId,eventType,occurredAt\n", 400, "contains no events"},
		{"an empty array", "[]", 400, "contains no events"},
		{"half an array", "[" + good, 400, "neither a JSON array"},
		{"too many", "[" + strings.Repeat("1,", 1000) + "1]", 400, "at most 1000"},
		{"a large one", event(strings.Repeat(user, 1000), "transaction.completed", at), 400, "larger than"},
	} {
		w := shop.post(t, "/events", test.body)
		answered(t, test.name, w, test.status, test.want)
		if strings.Contains(w.Body.String(), user) {
			t.Errorf("%s: the error has the user's ID: %s", test.name, w.Body)
		}
	}
	answered(t, "an event", shop.post(t, "/events", good), 201)
	if strings.Contains(f.log.String(), user) {
		t.Errorf("the log has the user's ID: %s", f.log)
	}
}

// TestEventBatches sends several events in each form, under the labels that clients set.
func TestEventBatches(t *testing.T) {
	f := newFixture(t, unlimited)
	shop := f.seller(t, "boots.example")
	shop.publishes(t, shop.eventKeys(t, "POST", "")...)
	form := "application/x-www-form-urlencoded"
	for i, test := range []struct{ name, label, separator, head, foot string }{
		{"an array", "application/json", ",", "[", "]"},
		{"an array of curl", form, ",", "[", "]"},
		{"lines", "application/x-ndjson", "\n", "", ""},
		{"lines of curl", form, "\n", "", "\n"},
		{"CSV", "text/csv", "\n", "\xef\xbb\xbfuserExternalId,eventType,occurredAt\r\n", "\r\n"},
		{"CSV of curl", form, "\n", "occurredAt;userExternalId;eventType\n", ""},
	} {
		row := func(user int, kind string) string {
			switch id := fmt.Sprintf("%d-%d", i, user); {
			case strings.Contains(test.head, ";"):
				return at + ";" + id + ";" + kind
			case strings.Contains(test.head, "user"):
				return `"` + id + `",` + kind + "," + at
			default:
				return event(id, kind, at)
			}
		}
		body := test.head + strings.Join([]string{row(1, "transaction.completed"), row(2, "nonsense"), row(1, "transaction.completed"), row(3, "account.created")}, test.separator) + test.foot
		w := f.do(t, request("POST", "/events?receipts=false", body, "x-api-key", shop.apiKey, "Content-Type", test.label))
		var got []string
		for part := range strings.SplitSeq(w.Body.String(), `"status":`) {
			got = append(got, part[:min(3, len(part))])
		}
		if w.Code != 200 || fmt.Sprint(got[1:]) != "[201 400 200 201]" {
			t.Errorf("%s: the answer is %d %v %s, want 200 with the statuses [201 400 200 201]",
				test.name, w.Code, got[1:], w.Body)
		}
	}
	w := f.do(t, request("POST", "/events", event("one", "transaction.completed", at), "x-api-key", shop.apiKey, "Content-Type", form))
	answered(t, "one event of curl", w, 201)
	w = f.do(t, request("POST", "/events", "{\n \"userExternalId\": \"two\",\n \"eventType\": \"account.closed\",\n \"occurredAt\": \""+at+"\"\n}\n", "x-api-key", shop.apiKey))
	answered(t, "a printed event", w, 201)
}

func TestIdempotencyKey(t *testing.T) {
	f := newFixture(t, unlimited)
	shop := f.seller(t, "boots.example")
	shop.publishes(t, shop.eventKeys(t, "POST", "")...)
	send := func(key, body string) *httptest.ResponseRecorder {
		return f.do(t, request("POST", "/events", body, "x-api-key", shop.apiKey, "Idempotency-Key", key))
	}
	one, other := event("1", "account.created", at), event("2", "account.created", at)
	answered(t, "a mistake", send("k", `{"note":"x"}`), 400)
	answered(t, "corrected", send("k", one), 201)
	answered(t, "again", send("k", one), 200)
	answered(t, "with another body", send("k", other), 422, "a different body")
	answered(t, "a long key", send(strings.Repeat("k", 300), other), 400, "255")
	f.clock.advance(25 * time.Hour)
	answered(t, "a day later", send("k", other), 201)
}
