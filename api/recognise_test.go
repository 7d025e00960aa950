package api_test

import (
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"mirnode/api"
	"mirnode/client"
)

const inMinute = "2026-11-22T09:30:"

// forBothChoices runs a test for a shop with public events, and for one with private events.
func forBothChoices(t *testing.T, test func(t *testing.T, shop *seller), options ...func(*setup)) {
	for _, visibility := range []string{"public", "private"} {
		t.Run(visibility, func(t *testing.T) {
			t.Parallel()
			shop := newFixture(t, append([]func(*setup){unlimited}, options...)...).partner(t, "boots.example")
			shop.chooses(t, visibility)
			test(t, shop)
		})
	}
}

// purchases sends a list with a purchase for each "user@seconds", all in one minute.
func (s *seller) purchases(t *testing.T, rows ...string) *httptest.ResponseRecorder {
	t.Helper()
	events := make([]string, len(rows))
	for i, row := range rows {
		user, seconds, _ := strings.Cut(row, "@")
		events[i] = event(user, "transaction.completed", inMinute+seconds+"Z")
	}
	return s.post(t, "/events?receipts=false", "["+strings.Join(events, ",")+"]")
}

func resultsOf(t *testing.T, w *httptest.ResponseRecorder) []client.BatchResult {
	t.Helper()
	return decoded[struct{ Results []client.BatchResult }](t, w).Results
}

func TestWhichTimesAreTheSame(t *testing.T) {
	forBothChoices(t, func(t *testing.T, shop *seller) {
		for i, c := range []struct {
			first, second string
			same          bool
		}{
			{"10.250", "10", true}, {"10.750", "11", true}, {"10", "10.250", true},
			{"37.123457", "37.123", true}, {"37.123", "37.123456789", true}, {"37.1996", "37.200", true},
			{"37.123456789", "37.123457", true}, {"37.123", "37.124", false}, {"10.250", "10.750", false},
			{"10.250", "12", false}, {"10", "11", false},
		} {
			apart, together := fmt.Sprint("apart", i, "@"), fmt.Sprint("together", i, "@")
			results := resultsOf(t, shop.purchases(t, together+c.first, together+c.second, apart+c.first))
			results = append(results, resultsOf(t, shop.purchases(t, apart+c.second))...)
			// Rows of one list with different times are always different events.
			for n, same := range []bool{false, c.same} {
				first, second := results[2*n], results[2*n+1]
				if first.Status != 201 || second.Duplicate != same || (first.ClaimID == second.ClaimID) != same ||
					same && (second.Origin != first.Origin || second.LogIndex != first.LogIndex) {
					t.Errorf(":%s after :%s got %+v after %+v, want the same claim: %t", c.second, c.first, second, first, same)
				}
			}
		}
		answered(t, "another type", shop.post(t, "/events", event("apart0", "transaction.fulfilled", inMinute+"10Z")), 201)
	})
}

func TestKnownRowsCountForAFiftieth(t *testing.T) {
	const rows, burst = 100, 120
	limited := with(func(o *api.Options) { o.Limits.Submit = api.Rate{PerSecond: 0.001, Burst: burst} })
	forBothChoices(t, func(t *testing.T, shop *seller) {
		list := func(prefix string) (all []string) {
			for i := range rows {
				all = append(all, fmt.Sprint(prefix, i, "@10"))
			}
			return all
		}
		left := func(w *httptest.ResponseRecorder) (tokens int) {
			t.Helper()
			_, err := fmt.Sscanf(w.Header().Get("RateLimit"), `"submit";r=%d`, &tokens)
			must(t, err)
			return tokens
		}
		before := left(shop.purchases(t, list("known")...))
		if got, want := left(shop.purchases(t, list("known")...)), before-rows/50; got != want {
			t.Errorf("%d known rows leave %d of %d submissions, want %d", rows, got, before, want)
		}
		answered(t, "as many new rows", shop.purchases(t, list("new")...), 429)
	}, limited)
}

func TestWhatARunIs(t *testing.T) {
	f := newFixture(t, unlimited)
	shop, other := f.partner(t, "boots.example"), f.partner(t, "shoes.example")
	shop.chooses(t, "private")
	runs := "/issuers/" + shop.id + "/events/runs"
	send := func(run, body string) {
		t.Helper()
		r := request("POST", "/events", body)
		r.Header.Set("X-Api-Key", shop.apiKey)
		r.Header.Set(client.RunHeader, run)
		if strings.HasPrefix(body, "userExternalId") {
			r.Header.Set("Content-Type", "text/csv")
		}
		if w := f.do(t, r); w.Code >= 300 {
			t.Fatalf("sending %s got %d %s, want a success", body, w.Code, w.Body)
		}
	}
	order := func(user string) string { return event(user, "transaction.completed", at) }
	send("night", "["+order("a")+","+order("b")+"]")
	send("", "["+order("a")+","+order("c")+"]")
	send("", "userExternalId,eventType,occurredAt\ne,transaction.completed,"+at)
	send("night", order("d"))
	send("", order("live"))
	send("nothing new", "["+order("a")+"]")
	list := decoded[client.EventRuns](t, shop.send(t, "GET", runs, "")).Runs
	if len(list) != 2 || list[0].Events != 1 || list[1].Events != 3 {
		t.Fatalf("the runs are %+v, want the table of one event, and then the night of three", list)
	}

	undo := "/events/runs/" + list[1].ID + "/undo"
	answered(t, "another shop", other.post(t, "/issuers/"+other.id+undo, ""), 404)
	answered(t, "no ID", shop.post(t, runs+"/last/undo", ""), 404)
	answered(t, "an erasure", shop.post(t, "/issuers/"+shop.id+"/events/erase", `{"userExternalId":"b"}`), 201)
	answered(t, "the undo", shop.post(t, "/issuers/"+shop.id+undo, ""), 200, `"removed":2`, `"undoneAt"`)
	answered(t, "an undone event", shop.post(t, "/events", order("a")), 201)
	answered(t, "a second undo", shop.post(t, "/issuers/"+shop.id+undo, ""), 200, `"removed":0`)
	for user, want := range map[string]int{"a": 200, "b": 410, "c": 200, "d": 201, "e": 200, "live": 200} {
		answered(t, user+"'s event", shop.post(t, "/events", order(user)), want)
	}
	if last := decoded[client.EventRuns](t, shop.send(t, "GET", runs, "")).Runs[1]; last.UndoneAt.IsZero() {
		t.Errorf("the earlier run is %+v, want it undone", last)
	}
}
