package api_test

import (
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"mirnode/client"
)

func eventWithID(user, kind, at, id string) string {
	return encoded(map[string]string{"userExternalId": user, "eventType": kind, "occurredAt": at, "eventExternalId": id})
}

func statusesOf(t *testing.T, w *httptest.ResponseRecorder) string {
	t.Helper()
	var answer struct{ Results []client.BatchResult }
	must(t, json.Unmarshal(w.Body.Bytes(), &answer))
	var statuses []string
	for _, result := range answer.Results {
		statuses = append(statuses, fmt.Sprint(result.Status))
	}
	return strings.Join(statuses, " ")
}

// TestEventIDs sends a shop's own ID in every form. It must be in no answer, claim or log line.
func TestEventIDs(t *testing.T) {
	f := newFixture(t, unlimited)
	shop := f.seller(t, "boots.example")
	shop.publishes(t, shop.eventKeys(t, "POST", "")...)
	const (
		id      = "zzorder"
		bought  = "transaction.completed"
		earlier = "2026-11-21T09:30:07Z"
	)
	order := eventWithID("4711", bought, at, id)
	row := "4711," + bought + "," + earlier + "," + id + "\n"
	withID := func(literal string) string { return strings.Replace(order, `"`+id+`"`, literal, 1) }
	for _, step := range []struct {
		name, path, body string
		status           int
		want             string
	}{
		{"an order", "/events", order, 201, ""},
		{"again", "/v1/events", order, 200, `"duplicate":true`},
		{"another at its instant", "/events", withID(`"zzorder2"`), 201, ""},
		{"59 seconds later", "/events", eventWithID("4711", bought, "2026-11-22T09:30:59Z", id), 200, ""},
		{"a minute earlier", "/events", eventWithID("4711", bought, "2026-11-22T09:29:00Z", id), 409, at},
		{"lines", "/events", order + "\n" + eventWithID("4711", bought, earlier, id), 200, `"status":409`},
		{"a table", "/events", "userExternalId,eventType,occurredAt,eventExternalId\n" + row, 200, `"status":409`},
		{"a chosen column", "/events?columns=id%3DOrder", "user,type,time,Order\n" + row, 200, `"status":409`},
		{"null", "/events", withID("null"), 200, `"duplicate":true`},
		{"the longest", "/events", withID(`"` + strings.Repeat("z", 256) + `"`), 201, ""},
		{"too long", "/events", withID(`"` + id + strings.Repeat("z", 250) + `"`), 400, "256 bytes"},
		{"empty", "/events", withID(`""`), 400, "eventExternalId is empty"},
		{"a number", "/events", withID("1001"), 400, "quotation marks"},
		{"white space", "/events", withID(`"zzorder "`), 400, "white space"},
		{"a placeholder", "/events", withID(`"undefined"`), 400, "missing value"},
		{"a shortened number", "/events", withID(`"4.71147E+12"`), 400, "spreadsheet"},
		{"a zero byte", "/events", withID(`"zzorder\u0000"`), 400, "not text"},
	} {
		label := "application/json"
		if step.body[0] != '{' {
			label = "text/csv"
		} else if strings.Contains(step.body, "\n") {
			label = "application/x-ndjson"
		}
		w := f.do(t, request("POST", step.path, step.body, "x-api-key", shop.apiKey, "Content-Type", label,
			"Idempotency-Key", id+step.name))
		answered(t, step.name, w, step.status, step.want)
		if strings.Contains(w.Body.String(), id) {
			t.Errorf("%s: the answer has the event's ID: %s", step.name, w.Body)
		}
	}
	claims := shop.send(t, "GET", "/events", "")
	answered(t, "the claims", claims, 200, `"metadata":{"eventDigest":"`)
	if kept := claims.Body.String() + f.log.String(); strings.Contains(kept, id) {
		t.Errorf("the claims or the log have the event's ID: %s", kept)
	}
	answered(t, "another precision",
		f.do(t, request("POST", "/events", order, "x-api-key", shop.apiKey, "Mir-Precision", "hour")), 400, "only be minute")
}

// TestEventsAreMatchedOneToOne sends two lists of one user's orders, and then the second one again.
func TestEventsAreMatchedOneToOne(t *testing.T) {
	f := newFixture(t, unlimited)
	shop := f.seller(t, "boots.example")
	shop.publishes(t, shop.eventKeys(t, "POST", "")...)
	for user, test := range []struct{ name, first, second, want string }{
		{"minutes first", "10:00 11:00 12:00", "10:00:07 10:00:31 11:00:59 12:01:00 13:00:07", "200 201 200 201 201"},
		{"minutes later", "10:00:07 11:00:59", "10:00 11:00 12:00", "200 200 201"},
		{"on the minute", "10:00:00", "10:00:31", "201"},
		{"a basket", "10:00:07.000", "10:00:07.000 10:00:07.001 10:00:07.002", "200 201 201"},
		{"microseconds", "10:00:07.123456789 11:00:07.123456789", "10:00:07.123456 11:00:07.123457", "200 200"},
		{"a chat that is cut", "10:00:07.9 10:00:08.9", "10:00:06 10:00:07 10:00:08", "201 200 200"},
		{"a chat that is rounded", "10:00:07.9 10:00:08.9", "10:00:08 10:00:09", "200 200"},
		{"IDs are added", "10:00:07", "10:00:07/a 10:00:07 10:00:07/b", "201 200 201"},
		{"IDs are dropped", "10:00:07.5/a 10:00:08.5/b", "10:00:07 10:00:08 10:00:08", "200 200 200"},
		{"an ID has its claim", "10:00:07.5/a", "10:00:07 10:00:30/a", "201 200"},
	} {
		send := func(rows string) string {
			table := "userExternalId,eventType,occurredAt,eventExternalId\n"
			for row := range strings.FieldsSeq(rows) {
				clock, id, _ := strings.Cut(row, "/")
				table += fmt.Sprintf("u%d,transaction.completed,2026-11-20 %s,%s\n", user, clock, id)
			}
			return statusesOf(t, f.do(t,
				request("POST", "/events?timeZone=UTC", table, "x-api-key", shop.apiKey, "Content-Type", "text/csv")))
		}
		send(test.first)
		for _, want := range []string{test.want, strings.ReplaceAll(test.want, "201", "200")} {
			if got := send(test.second); got != want {
				t.Errorf("%s: after %s, the rows %s got %s, want %s", test.name, test.first, test.second, got, want)
			}
		}
	}
}
