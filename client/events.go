package client

import (
	"context"
	"encoding/json"
	"iter"
	"net/http"
	"time"
	"unicode/utf8"
)

// Event is something that happened to a user of a domain, whose home node signs it.
type Event struct {
	UserExternalID string `json:"userExternalId"` // the domain's own ID of the user; no node stores it
	Type           string `json:"eventType"`      // such as transaction.completed, or shop.example:review.submitted
	OccurredAt     string `json:"occurredAt"`     // RFC 3339, with the time zone
	// EventExternalID is the domain's own ID of the event, such as an order's number, or "". The node keeps
	// only a keyed digest. Earlier releases refuse an event that has one.
	EventExternalID string `json:"eventExternalId,omitzero"`
}

// PrecisionHeader has the value "minute" in a request whose whole minutes each stand for their minute, as
// in a list without seconds.
const PrecisionHeader = "Mir-Precision"

// SendEvents sends any number of events to the issuer's home, which makes claims of them, and yields
// each one's result in order, as SubmitClaims does. It needs the issuer's API key. Private events
// can be undone only if the client comes from [Client.InRun].
func (c *Client) SendEvents(
	ctx context.Context, events iter.Seq[Event], o SubmitOptions,
) iter.Seq2[*BatchResult, error] {
	documents := func(yield func([]byte) bool) {
		for event := range events {
			document, err := json.Marshal(event)
			if err != nil || !utf8.ValidString(event.UserExternalID+event.Type+event.OccurredAt) {
				document = nil // json would replace what is no text, and so change the user's ID
			}
			if !yield(document) {
				return
			}
		}
	}
	request := Request{Path: "/events"}
	return inBatches(documents, func(batch [][]byte) ([]BatchResult, error) {
		results, waiting := make([]BatchResult, len(batch)), make([]int, 0, len(batch))
		for i := range batch {
			if batch[i] == nil {
				results[i] = BatchResult{
					Status: http.StatusBadRequest, Message: "the event is not in UTF-8", Hint: "convert it to UTF-8",
				}
				continue
			}
			waiting = append(waiting, i)
		}
		return results, c.sendBatch(ctx, request, batch, waiting, results, o)
	})
}

// EventKeys are the keys with which an issuer's home signs the events of the issuer's domain.
type EventKeys struct {
	IssuerID string     `json:"issuerId" answer:"required"`
	Domain   string     `json:"domain" answer:"required"`
	Keys     []EventKey `json:"keys" answer:"required"` // oldest first; two while one is being replaced
	Next     string     `json:"next"`                   // what to do next, for people
	// Visibility is EventsPrivate or EventsPublic, and applies to future events.
	Visibility string `json:"visibility,omitempty"`
	// Warning is set only by nodes before 1.0, while events are public because the issuer has not chosen.
	Warning string `json:"warning,omitempty"`
}

// EventKey is one of them, with the TXT record that the domain publishes.
type EventKey struct {
	Fingerprint    string    `json:"fingerprint"`
	State          string    `json:"state"` // published, missing, or unknown if the domain does not answer
	PublishedSince time.Time `json:"publishedSince,omitzero"`
	CreatedAt      time.Time `json:"createdAt"`
	Name           string    `json:"name"`
	Value          string    `json:"value"`
	Record         string    `json:"record"` // in the form of a zone file
}

// WithdrawnEvents is the answer to the withdrawal of an issuer's event keys.
type WithdrawnEvents struct {
	IssuerID  string `json:"issuerId" answer:"required"`
	Withdrawn bool   `json:"withdrawn" answer:"required"`
}

// ExportedEventKeys are the private keys for a domain's events, as PEM. They are secret.
type ExportedEventKeys struct {
	Domain      string   `json:"domain"`                        // "" if the request has forErasure
	PrivateKeys []string `json:"privateKeys" answer:"required"` // in the order of EventKeys.Keys
	// ErasureKeys takes the place of both if the request has forErasure, which nodes before 1.0 refuse.
	// It has the keys of each present or earlier domain with public events, the oldest key of a domain first.
	ErasureKeys []ErasureKey `json:"erasureKeys,omitzero"`
}

// ErasureKey is a private key that may be needed to erase a domain's public events.
type ErasureKey struct {
	Domain     string `json:"domain"`
	PrivateKey string `json:"privateKey"` // as PEM
	Published  bool   `json:"published"`  // when the node last asked the domain
}

// ImportedSecret is the answer to the import of a subject secret.
type ImportedSecret struct {
	Domain   string `json:"domain" answer:"required"`
	Imported bool   `json:"imported"`
}

// SubjectSecret is the secret from which the subjects of a domain's users are derived.
type SubjectSecret struct {
	Domain string `json:"domain" answer:"required"`
	Secret string `json:"secret" answer:"required"`
}
