package client

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"strings"
	"time"
)

// The types of a feed's events.
const (
	FeedClaim     = "claim.logged"       // in the name of the issuer's domain, or of one below it
	FeedAssertion = "assertion.logged"   // of another issuer, about a file that this one asserted
	FeedDispute   = "assertion.disputed" // the same, and it is a dispute
	FeedKey       = "key.published"      // under the issuer's domain
	FeedFork      = "log.forked"         // a node showed two versions of its log
	FeedTest      = "feed.test"          // was asked for
	FeedGap       = "feed.gap"           // events behind the cursor are no longer kept

	FeedDomainKeyReported = "key.reported" // a compromise notice names a key of the issuer's domain
	FeedDomainKeyRevoked  = "key.revoked"  // a key of the issuer's domain has signed its own revocation

	FeedWebhookFailing  = "webhook.failing"  // deliveries to a webhook have failed for an hour or more
	FeedWebhookDisabled = "webhook.disabled" // its receiver answered 410, or failed for as long as events are kept
)

// FeedEvent is something that an issuer hears of. It is also the body of a webhook.
type FeedEvent struct {
	ID    string    `json:"id" answer:"required"` // the cursor of what follows it
	Type  string    `json:"type" answer:"required"`
	Time  time.Time `json:"timestamp"`
	Alert bool      `json:"alert"` // somebody should look: an unknown key, a claim by one, a dispute, a fork
	Data  FeedData  `json:"data"`
}

// FeedData has the members that an event's type has.
type FeedData struct {
	Domain      string `json:"domain,omitempty"`
	Fingerprint string `json:"keyFingerprint,omitempty"`
	SeenBy      string `json:"seenBy,omitempty"` // the node that saw a key, or found a fork

	ClaimID string `json:"claimId,omitempty"`
	Type    string `json:"type,omitempty"`    // of a claim that is not erased, or of an assertion
	Subject string `json:"subject,omitempty"` // of a claim of the issuer's own domain that is not erased

	AssertionID string `json:"assertionId,omitempty"`
	Issuer      string `json:"issuerId,omitempty"`
	Artifact    string `json:"artifactHash,omitempty"`
	Yours       string `json:"yourAssertionId,omitempty"`

	EndorsedBy string `json:"endorsedBy,omitempty"` // the key that endorsed or vouched for the one in Fingerprint
	ErasureID  string `json:"erasureId,omitempty"`  // the request that the key in Fingerprint signed

	ReportedBy string    `json:"reportedBy,omitempty"` // the key that signed a notice about the one in Fingerprint
	Since      time.Time `json:"since,omitzero"`       // the date in that notice

	FormerDomain string `json:"formerDomain,omitempty"` // the domain that the issuer has left for Domain

	Reference string `json:"reference,omitempty"` // of a link, as in [LinkStatus]

	Origin string `json:"origin,omitempty"` // the log that forked

	Webhook string `json:"webhookId,omitempty"` // that is failing, or was disabled
	Error   string `json:"error,omitempty"`     // why its last delivery failed
}

// FeedPage is a page of GET /feed/events.
type FeedPage struct {
	Events []FeedEvent `json:"events" answer:"required"`
	Cursor string      `json:"cursor"` // of the next page, or of events to come
	More   bool        `json:"more"`
}

// FeedQuery selects events. Tests and gaps are always among them.
type FeedQuery struct {
	Cursor  string   // "": from now on; "0": all that are kept
	Types   []string // nil: all
	Subject string   // claims about it alone
	Alerts  bool     // alerts alone
}

// maxFeedPause is the longest wait before Watch connects again.
const maxFeedPause = 10 * time.Second

// Watch yields the events of the API key's issuer, each once, until the context ends or the caller stops.
// It also yields each failure of the connection, and then connects again. A refusal that another try
// would not change, such as that of a revoked key, is the last thing that it yields.
func (c *Client) Watch(ctx context.Context, q FeedQuery) iter.Seq2[*FeedEvent, error] {
	return func(yield func(*FeedEvent, error) bool) {
		for wait := time.Duration(0); ; wait = min(2*wait+time.Second/4, maxFeedPause) {
			select {
			case <-ctx.Done():
				return
			case <-time.After(wait):
			}
			body, err := c.Stream(ctx, Request{Path: "/feed", Query: query(
				"cursor", q.Cursor, "types", strings.Join(q.Types, ","), "subject", q.Subject, "alerts",
				truth(q.Alerts))})
			more := true
			if err == nil {
				more, err = readFeed(body, &q.Cursor, yield)
				_, wait = body.Close(), 0
			}
			if !more || ctx.Err() != nil || err != nil && (!yield(nil, err) || Final(err)) {
				return
			}
		}
	}
}

// Final reports whether an error is an answer that the same request would get again.
func Final(err error) bool {
	refusal, refused := errors.AsType[*Error](err)
	return refused && refusal.Status < http.StatusInternalServerError && !Busy(refusal.Status) ||
		errors.Is(err, ErrAnswer)
}

// readFeed reads Server-Sent Events. The cursor moves with whole messages alone.
func readFeed(body io.Reader, cursor *string, yield func(*FeedEvent, error) bool) (more bool, err error) {
	id, data, lines := "", []byte(nil), bufio.NewScanner(body)
	for lines.Scan() {
		switch field, value, _ := bytes.Cut(lines.Bytes(), []byte(": ")); {
		case string(field) == "id":
			id = string(value)
		case string(field) == "data":
			data = append(data[:0], value...)
		case len(lines.Bytes()) == 0 && id != "":
			if *cursor = id; len(data) == 0 {
				continue
			}
			event := new(FeedEvent)
			if err := json.Unmarshal(data, event); err != nil {
				return true, fmt.Errorf("%w: %w", ErrAnswer, err)
			}
			if data = data[:0]; !yield(event, nil) {
				return false, nil
			}
		}
	}
	if id == "" && lines.Err() == nil {
		return true, fmt.Errorf("%w: it is not a feed", ErrAnswer)
	}
	return true, lines.Err()
}

// TestFeed adds a test event to the feed, and has webhooks that failed tried again.
func (c *Client) TestFeed(ctx context.Context) (*FeedEvent, error) {
	return post[FeedEvent](ctx, c, "/feed/test", nil)
}

// WatchedKeys are the keys that a node has seen under an issuer's domain.
type WatchedKeys struct {
	Domain string       `json:"domain"` // "" for an issuer without one
	Keys   []WatchedKey `json:"keys" answer:"required"`
}

// WatchedKey is one of WatchedKeys.
type WatchedKey struct {
	Fingerprint string    `json:"fingerprint"`
	Domain      string    `json:"domain,omitempty"` // that published it; "" if it was acknowledged before
	Also        []string  `json:"alsoAt,omitempty"` // further domains that published it while it was unknown; at most 8
	Seen        time.Time `json:"seenAt,omitzero"`
	Known       bool      `json:"known"`
	Signed      bool      `json:"signed"` // it signed a claim
	// Reported means that the key is not known, and that the domain's report about it counts.
	Reported bool `json:"reported,omitzero"`
}

// WatchedKeys returns the keys of the issuer's domain.
func (c *Client) WatchedKeys(ctx context.Context) (*WatchedKeys, error) {
	return get[WatchedKeys](ctx, c, "/feed/keys", nil)
}

// Acknowledge makes a key known, so that it and its claims are no alerts from now on.
func (c *Client) Acknowledge(ctx context.Context, fingerprint string) (*WatchedKeys, error) {
	return post[WatchedKeys](ctx, c, "/feed/acknowledge", map[string]string{"fingerprint": fingerprint})
}

// Webhook is an address to which a feed's events are sent.
type Webhook struct {
	ID      string    `json:"id" answer:"required"`
	URL     string    `json:"url"`
	Types   []string  `json:"types,omitempty"`
	Alerts  bool      `json:"alerts"`
	Created time.Time `json:"createdAt"`
	Secret  string    `json:"secret,omitempty"` // whsec_…, shown when the webhook is made
	// CreatedBy is the ID of the account that created the webhook, or that created the API key with
	// which it was added. It is empty if that account is not known.
	CreatedBy string `json:"createdBy,omitempty"`

	Cursor    string    `json:"cursor"`   // up to which events were delivered
	Failures  int       `json:"failures"` // since the last delivery
	LastError string    `json:"lastError,omitempty"`
	NextTry   time.Time `json:"nextTry,omitzero"`
	// FailingSince is the time of the first of the Failures.
	FailingSince time.Time `json:"failingSince,omitzero"`
	// Disabled is when the node stopped sending events to the webhook, and zero while it sends them.
	Disabled time.Time `json:"disabledAt,omitzero"`
	// PassedOver has the latest 100 events that the node no longer offers to the webhook, oldest first.
	PassedOver []RefusedEvent `json:"passedOver,omitempty"`
}

// RefusedEvent is an event that a webhook's receiver kept refusing, although it accepted a later one.
type RefusedEvent struct {
	ID     string    `json:"id"` // in the feed, which still has the event
	Type   string    `json:"type"`
	Status int       `json:"status"` // the HTTP status of the last refusal
	At     time.Time `json:"at"`     // when the node passed it over
}

// Webhooks is the answer to GET /webhooks.
type Webhooks struct {
	Webhooks []Webhook `json:"webhooks" answer:"required"`
}

// AddWebhook has events sent to an HTTPS address, which must answer a challenge now.
func (c *Client) AddWebhook(ctx context.Context, address string, types []string, alerts bool) (*Webhook, error) {
	return post[Webhook](ctx, c, "/webhooks", map[string]any{"url": address, "types": types, "alerts": alerts})
}

// Webhooks returns those of the API key's issuer.
func (c *Client) Webhooks(ctx context.Context) (*Webhooks, error) {
	return get[Webhooks](ctx, c, "/webhooks", nil)
}

// EnableWebhook resumes a disabled webhook, whose address must answer a challenge now.
func (c *Client) EnableWebhook(ctx context.Context, id string) (*Webhook, error) {
	return post[Webhook](ctx, c, path("webhooks", id, "enable"), nil)
}

// RemoveWebhook ends a webhook.
func (c *Client) RemoveWebhook(ctx context.Context, id string) error {
	_, err := send[Removed](ctx, c, Request{Method: http.MethodDelete, Path: path("webhooks", id)})
	return err
}
