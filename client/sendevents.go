package client

import (
	"cmp"
	"context"
	"encoding/json"
	"iter"
	"net/http"
	"slices"
	"time"
	"unicode/utf8"

	"mirnode/internal/format/eventtraits"
)

// Event is something that happened to a user of a domain, whose home node signs it.
type Event struct {
	UserExternalID string `json:"userExternalId"` // the domain's own ID of the user; no node stores it
	Type           string `json:"eventType"`      // such as transaction.completed, or shop.example:review.submitted
	OccurredAt     string `json:"occurredAt"`     // RFC 3339, with the time zone
	// EventExternalID is the domain's own ID of the event, such as an order's number, or "". The node keeps
	// only a keyed digest. Earlier releases refuse an event that has one.
	EventExternalID string `json:"eventExternalId,omitzero"`
	// IsMinute says that the source of OccurredAt has no seconds. From then on, each whole minute of the same
	// call of [Client.SendEvents] stands for any time in that minute.
	IsMinute bool `json:"-"`
}

// PrecisionHeader has the value "minute" in a request whose whole minutes each stand for their minute, as
// in a list without seconds.
const PrecisionHeader = "Mir-Precision"

const (
	eventsPath = "/events"

	// eventsAhead is how many events are searched for neighbours.
	eventsAhead = 10_000
	// neighbourGap is the time within which a user's events could be taken for the same stored one.
	neighbourGap = 2 * time.Minute
)

// SendEvent sends one event to the issuer's home, which makes a claim of it. When it returns without an error,
// the event is on the node's disk. An event that the node already has is no error. The API key needs the scope
// send.
func (c *Client) SendEvent(ctx context.Context, event Event) (*Submitted, error) {
	listed := listEvent(event)
	if listed.result != nil {
		return nil, listed.result.Err()
	}
	return send[Submitted](ctx, c, Request{
		Method: http.MethodPost, Path: eventsPath, Body: listed.document, inMinutes: event.IsMinute,
	})
}

// SendEvents sends any number of events to the issuer's home, which makes claims of them, and yields
// each one's result in order, as SubmitClaims does. The API key needs the scope send. Private events
// can be undone only if the client comes from [Client.InRun].
//
// It reads 10,000 events ahead, and keeps a user's events that are less than two minutes apart in one
// request, so that the node can tell them apart.
func (c *Client) SendEvents(
	ctx context.Context, events iter.Seq[Event], o SubmitOptions,
) iter.Seq2[*BatchResult, error] {
	return func(yield func(*BatchResult, error) bool) {
		var ahead []*listedEvent // from the first event whose result has not been yielded
		request, done := Request{Path: eventsPath}, 0
		advance := func() bool {
			items, inMinutes := nextRequest(ahead)
			request.inMinutes = request.inMinutes || inMinutes
			if err := c.sendBatch(ctx, request, items, o); err != nil {
				yield(nil, err)
				return false
			}
			for ; len(ahead) > 0 && ahead[0].result != nil; ahead = ahead[1:] {
				ahead[0].result.Index = done
				if done++; !yield(ahead[0].result, nil) {
					return false
				}
			}
			return true
		}
		for event := range events {
			if ahead = append(ahead, listEvent(event)); len(ahead) == eventsAhead+MaxBatch && !advance() {
				return
			}
		}
		for len(ahead) > 0 {
			if !advance() {
				return
			}
		}
	}
}

// listedEvent is an event that has been read.
type listedEvent struct {
	batchItem
	user     string
	at       time.Time // zero if the node will refuse it
	isMinute bool
}

func listEvent(e Event) *listedEvent {
	listed := &listedEvent{user: e.UserExternalID, isMinute: e.IsMinute}
	listed.at, _ = time.Parse(time.RFC3339, e.OccurredAt)
	listed.document, _ = json.Marshal(e) // strings always encode
	// Package json would replace what is no text, and so change an ID.
	if !utf8.ValidString(e.UserExternalID + e.Type + e.OccurredAt + e.EventExternalID) {
		listed.result = &BatchResult{
			Status: http.StatusBadRequest, Message: "the event is not in UTF-8", Hint: "convert it to UTF-8",
		}
	}
	return listed
}

// nextRequest returns the first events without a result and their neighbours, in the order of the list. It
// also reports whether they show that the list has only minutes.
func nextRequest(ahead []*listedEvent) (items []*batchItem, inMinutes bool) {
	unsent := slices.DeleteFunc(slices.Clone(ahead), func(e *listedEvent) bool { return e.result != nil })
	sizes := groupNeighbours(unsent)
	taken, room := make([]bool, len(sizes)), MaxBatch
	var times []time.Time
	for _, e := range unsent {
		if !taken[e.group] {
			if room -= sizes[e.group]; room < 0 { // and so no later group is taken either
				continue
			}
			taken[e.group] = true
		}
		items, times, inMinutes = append(items, &e.batchItem), append(times, e.at), inMinutes || e.isMinute
	}
	return items, inMinutes || eventtraits.ShowMinutes(times)
}

// groupNeighbours numbers the groups of neighbours from 0, and returns their sizes. It divides a group that
// no request can hold.
func groupNeighbours(events []*listedEvent) (sizes []int) {
	sorted := slices.SortedFunc(slices.Values(events), func(a, b *listedEvent) int {
		return cmp.Or(cmp.Compare(a.user, b.user), a.at.Compare(b.at))
	})
	for i, e := range sorted {
		if i == 0 || e.user != sorted[i-1].user || e.at.Sub(sorted[i-1].at) >= neighbourGap ||
			sizes[len(sizes)-1] == MaxBatch {
			sizes = append(sizes, 0)
		}
		e.group = len(sizes) - 1
		sizes[e.group]++
	}
	return sizes
}
