package api_test

import (
	"net/http/httptest"
	"testing"
	"time"

	"mirnode/api"
)

// TestTheHostedServicesClient sends the calls of that client, with its headers.
func TestTheHostedServicesClient(t *testing.T) {
	f := newFixture(t, unlimited, audited)
	restart := func() { f.rebuild(t, func(o *api.Options) { o.State = f.store }) }
	restart()
	shop := f.seller(t, "boots.example")
	shop.publishes(t, shop.eventKeys(t, "POST", "")...)
	key, _ := shop.newAPIKey(t, "manage", "events", "history", "audit")
	call := func(method, path, body string, headers ...string) *httptest.ResponseRecorder {
		return f.do(t, request(method, path, body, append(headers, "content-type", "application/json", "x-api-key", key)...))
	}
	const plain = `{"userExternalId":"4711","eventType":"transaction.completed"}`
	const resolve = "/v1/resolve?userExternalId=4711"

	// The client shows the error, and not the hint.
	for path, want := range map[string]string{"/v1/partners/register": "create an issuer", "/v1/partners/promote": "no sandbox"} {
		answered(t, path, f.post(t, path, `{"url":"https://boots.example"}`), 403, want, "/manual/guides/switch-a-hosted-client on this node")
	}
	answered(t, "the manual", f.get(t, "/manual/guides/switch-a-hosted-client"), 200)
	answered(t, "a user without events", call("GET", resolve, ""), 404, "no events")
	answered(t, "the access log", call("GET", "/audit/events", ""), 200, `"status_code":404`)

	w := call("POST", "/v1/events", plain)
	answered(t, "an event without a time", w, 201)
	if members(t, w)["ignored"] != nil {
		t.Errorf("something was ignored: %s", w.Body)
	}
	answered(t, "its claim", f.get(t, "/claims/"+members(t, w)["claimId"].(string)), 200,
		`"timestamp":"`+f.clock.Now().UTC().Format("2006-01-02T15:04:05"))
	answered(t, "a second event at the same moment", call("POST", "/v1/events", plain), 201)
	answered(t, "a weight", call("POST", "/v1/events", `{"userExternalId":"4711","eventType":"account.created","weight":2.5,"occurredAt":"`+at+`"}`),
		201, `"ignored":["weight"]`)
	answered(t, "the same without it", call("POST", "/events", event("4711", "account.created", at)), 200)
	answered(t, "a user with events", call("GET", resolve, ""), 200, `"events":3`)
	answered(t, "with options", call("GET", resolve+"&purpose=checkout&signals=tenure%2Cvolume", ""), 200, `"events":3`,
		`"ignored":["purpose","signals"]`)

	w = call("POST", "/v1/events", plain, "Idempotency-Key", "order 1")
	answered(t, "with a key", w, 201)
	f.clock.advance(time.Hour)
	restart()
	answered(t, "its retry after a restart", call("POST", "/v1/events", plain, "Idempotency-Key", "order 1"), 200,
		`"duplicate":true`, members(t, w)["claimId"].(string))

	answered(t, "outside /v1", call("POST", "/events", plain), 400, "occurredAt is missing")
	answered(t, "in a list", call("POST", "/v1/events", "["+plain+"]"), 200, `"status":400`, "occurredAt is missing")
	answered(t, "an empty time", call("POST", "/v1/events", event("4711", "account.closed", "")), 400)
	answered(t, "another member", call("POST", "/v1/events", `{"userExternalId":"1","eventType":"account.closed","note":"x"}`), 400, "note")
	answered(t, "by email", call("GET", "/v1/resolve?email=a", ""), 400, "cannot be looked up")
	answered(t, "the released route", call("POST", "/v1/resolve", `{"userExternalId":"stranger"}`), 200, `"events":0`)
}
