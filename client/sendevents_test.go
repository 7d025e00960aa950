package client_test

import (
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"testing"
	"time"

	"mirnode/client"
)

// sentRequest is what a node has received at once. Events are known by their positions in the list.
type sentRequest struct {
	events    []int
	inMinutes bool
}

// sendList sends events to a node that answers each with a status, and returns its requests and the results.
func sendList(t *testing.T, events []client.Event, status func(request, event int) int) (sent []sentRequest, got []int) {
	t.Helper()
	for i := range events {
		events[i].EventExternalID = strconv.Itoa(i)
	}
	c := fake(t, client.Options{Patience: time.Second}, func(w http.ResponseWriter, r *http.Request) {
		var body []client.Event
		if err := json.NewDecoder(r.Body).Decode(&body); err != nil || len(body) > client.MaxBatch {
			t.Errorf("a request has %d events: %v", len(body), err)
		}
		request := sentRequest{inMinutes: r.Header.Get(client.PrecisionHeader) == "minute"}
		results := make([]client.BatchResult, len(body))
		for i, e := range body {
			n, _ := strconv.Atoi(e.EventExternalID)
			request.events = append(request.events, n)
			results[i].Status, results[i].ClaimID = status(len(sent), n), e.EventExternalID
		}
		sent = append(sent, request)
		_ = json.NewEncoder(w).Encode(map[string]any{"results": results})
	})
	for result, err := range c.SendEvents(t.Context(), slices.Values(events), client.SubmitOptions{}) {
		if err != nil || result.Index != len(got) || result.ClaimID != strconv.Itoa(len(got)) {
			t.Fatalf("result %d is %+v, %v", len(got), result, err)
		}
		got = append(got, result.Status)
	}
	if len(got) != len(events) {
		t.Fatalf("%d events have %d results", len(events), len(got))
	}
	return sent, got
}

func eventAt(user string, second int) client.Event {
	at := time.Date(2026, 1, 1, 0, 0, second, 0, time.UTC)
	return client.Event{UserExternalID: user, Type: "transaction.completed", OccurredAt: at.Format(time.RFC3339)}
}

// spread returns events that have no neighbours and no whole minutes.
func spread(n int) (events []client.Event) {
	for i := range n {
		events = append(events, eventAt(strconv.Itoa(i%7), 180*i+1))
	}
	return events
}

func created(int, int) int { return http.StatusCreated }

func TestNeighboursShareARequest(t *testing.T) {
	events := spread(13_000)
	events[999], events[1000] = eventAt("ann", 1), eventAt("ann", 120)
	events[9000], events[9500] = eventAt("ann", 201), eventAt("ann", 321)
	for i := 3000; i < 4500; i++ { // no request can hold these
		events[i] = eventAt("chat", i)
	}
	sent, _ := sendList(t, events, created)
	requestOf, count := map[int]int{}, 0
	for n, request := range sent {
		for _, event := range request.events {
			requestOf[event] = n
			count++
		}
	}
	if n := requestOf[999]; requestOf[1000] != n || requestOf[9000] != n || requestOf[9500] == n {
		t.Errorf("Ann's events are in the requests %d, %d, %d and %d, want only the last apart",
			n, requestOf[1000], requestOf[9000], requestOf[9500])
	}
	if count != len(events) || len(sent) > 15 {
		t.Errorf("%d events were sent in %d requests, want each of %d once, in full requests", count, len(sent), len(events))
	}
}

func TestABusyEventIsSentAgainWithItsNeighbours(t *testing.T) {
	events := []client.Event{eventAt("ann", 1), eventAt("ben", 1), eventAt("ann", 2), eventAt("ann", 500)}
	sent, got := sendList(t, events, func(request, event int) int {
		switch {
		case request == 0 && event == 2:
			return http.StatusTooManyRequests
		case request == 1 && event == 0:
			return http.StatusOK
		}
		return http.StatusCreated
	})
	if len(sent) != 2 || !slices.Equal(sent[1].events, []int{0, 2}) || !slices.Equal(got, []int{201, 201, 201, 201}) {
		t.Errorf("the requests are %v and the results %v, want a retry of 0 and 2, and four new events", sent, got)
	}
}

func TestAListStaysInMinutes(t *testing.T) {
	marked, shown := spread(2001), spread(2001)
	marked[1000].IsMinute = true
	for i := 1000; i < 1250; i++ {
		shown[i] = eventAt("ann", 180*i)
	}
	for name, events := range map[string][]client.Event{"a cell without seconds": marked, "many whole minutes": shown} {
		sent, _ := sendList(t, events, created)
		if len(sent) != 3 || sent[0].inMinutes || !sent[1].inMinutes || !sent[2].inMinutes {
			t.Errorf("%s: the header is not sent from the second of %d requests on", name, len(sent))
		}
	}
}
