package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"net/http"
	"time"

	"mirnode/internal/format/reply"
	"mirnode/protocol"
	"mirnode/translog"
)

// Kept describes a claim that a node took from a client.
type Kept struct {
	ClaimID    string    `json:"claimId,omitempty" answer:"required"`
	SigHash    string    `json:"sigHash,omitempty"`
	IngestedAt time.Time `json:"ingestedAt,omitzero"`
	Duplicate  bool      `json:"duplicate,omitempty"` // the node had taken it before
	Verified   *Verified `json:"verified,omitempty"`
	Origin     string    `json:"origin,omitempty"`  // the node's log that has the claim; "" for a node without one
	Receipt    string    `json:"receipt,omitempty"` // proves that; "" where none was wanted
	Key        *ClaimKey `json:"key,omitempty"`     // of a duplicate, which is not verified again

	// Private is set for a private event, whose Receipt commits to the claim under Salt (64 hex
	// digits). The three come together, and [Client.PrivateEvent] returns them too.
	Private bool             `json:"private,omitempty"`
	Salt    string           `json:"salt,omitempty"`
	Claim   *json.RawMessage `json:"claim,omitempty"` // exactly as it was signed
	// List comes with the Receipt of a private event that shares its entry: see [PrivateEvent].
	List *translog.ListProof `json:"list,omitempty"`

	// Warning is set only by nodes before 1.0, for a new event that may repeat a stored one.
	Warning string `json:"warning,omitempty"`
}

// Submitted is the answer to a claim.
type Submitted struct {
	Kept
	Index uint64 `json:"index"` // the claim's position in the log Origin
}

// Verified is how a node verified a claim when it took it.
type Verified struct {
	// "discovery", or "quorum" where the key is no longer published
	By        string             `json:"by"`
	Observers []string           `json:"observers,omitempty"` // of a quorum: the nodes that had logged the key
	Channels  []protocol.Channel `json:"channels"`            // where the key was found
	DNSSEC    bool               `json:"dnssec"`
	// the form that was signed: verifier.FormText, or that of the reference SDK
	Form  string   `json:"form"`
	Flags []string `json:"flags"`
}

// StoredClaim is a claim that a node holds.
type StoredClaim struct {
	ClaimID            string        `json:"claimId"`
	SigHash            string        `json:"sigHash"`
	IngestedAt         time.Time     `json:"ingestedAt"`
	AgeAtIngestSeconds int64         `json:"ageAtIngestSeconds"` // from the claim's own timestamp
	Verified           Verified      `json:"verified"`
	Positions          []LogPosition `json:"places"` // one for each node that took the claim from a client
	Fresh              *Fresh        `json:"fresh,omitempty"`
	// LoggedAt is when the claim was first logged anywhere: the earliest time of its positions, unless
	// a log is known to have backdated its entry.
	LoggedAt time.Time `json:"loggedAt,omitzero"`
	Key      *ClaimKey `json:"key,omitempty"`
	// Fetched is set if a partial node does not hold the claim and got it from a peer.
	Fetched *Fetched `json:"fetched,omitempty"`
	// Private marks a private event, which only its issuer's GET /events lists.
	Private bool `json:"private,omitempty"`
	// Claim is the document byte for byte as it was signed and submitted.
	Claim json.RawMessage `json:"claim" answer:"required"`

	// Coverage is set only for a claim that was looked up by its ID, at a node that may have missed records.
	Coverage *Coverage `json:"coverage,omitempty"`
}

// LogPosition is the position of a record in a log.
type LogPosition struct {
	Log        string    `json:"log"` // the log's origin
	Index      uint64    `json:"index"`
	IngestedAt time.Time `json:"ingestedAt"` // by the clock of the log's node
}

// Fresh is what came of asking a domain's own node first.
type Fresh struct {
	Node    string `json:"node"`
	Reached bool   `json:"reached"`
	Detail  string `json:"detail"`
}

// SubmitClaim submits a signed claim. When it returns without an error the claim is on the node's
// disk. A claim that the node has already is no error.
func (c *Client) SubmitClaim(ctx context.Context, claim []byte) (*Submitted, error) {
	return send[Submitted](ctx, c, Request{Method: http.MethodPost, Path: "/claims", Body: claim})
}

// BatchResult is the answer to one claim of many.
type BatchResult struct {
	Index    int    `json:"index"`  // of the claim among those that were submitted, from 0
	Status   int    `json:"status"` // that the claim would have had alone: 201, 200 for a duplicate, or a refusal's
	Kept            // where it was kept
	LogIndex uint64 `json:"logIndex,omitempty"` // the claim's position in the log Origin

	Message  string        `json:"error,omitempty"`
	Hint     string        `json:"hint,omitempty"`
	Code     protocol.Code `json:"code,omitempty"`
	Reason   string        `json:"reason,omitempty"`
	ErasedAt time.Time     `json:"erasedAt,omitzero"`
}

// Err is nil for a claim that was kept, and else an *Error.
func (r *BatchResult) Err() error {
	if r.Status < 300 {
		return nil
	}
	return &Error{
		Status: r.Status, Message: r.Message, Hint: r.Hint, Code: r.Code, Reason: r.Reason, ErasedAt: r.ErasedAt,
	}
}

// MaxBatch is the number of claims that a node takes in one request.
const MaxBatch = 1000

// SubmitOptions are the settings of SubmitClaims.
type SubmitOptions struct {
	// NoReceipts leaves out the receipts, which are most of an answer's bytes. [Client.Receipt]
	// returns them later.
	NoReceipts bool
}

// SubmitClaims submits any number of claims, as many to a request as a node takes, and yields each
// one's result in order. Refused claims have a result too: see [BatchResult.Err]. An error ends the
// sequence; it means that a whole request failed, and the claims from there on may be submitted
// again. Claims that the node was too busy for, or that a plan does not allow yet, are sent again
// as far as Options.Patience allows, which begins anew when the node took some of them.
func (c *Client) SubmitClaims(
	ctx context.Context, claims iter.Seq[[]byte], o SubmitOptions,
) iter.Seq2[*BatchResult, error] {
	return func(yield func(*BatchResult, error) bool) {
		done := 0
		for documents := range batches(claims, MaxBatch) {
			batch := make([]*batchItem, len(documents))
			for i, claim := range documents {
				batch[i] = claimItem(claim, i)
			}
			if err := c.sendBatch(ctx, Request{Path: "/claims/batch"}, batch, o); err != nil {
				yield(nil, err)
				return
			}
			for _, item := range batch {
				item.result.Index = done
				if done++; !yield(item.result, nil) {
					return
				}
			}
		}
	}
}

// claimItem refuses what cannot be a claim, in the node's words: in a batch it could spoil the others.
func claimItem(claim []byte, group int) *batchItem {
	item := &batchItem{document: claim, group: group}
	refusal := new(protocol.Error)
	if _, err := protocol.ParseClaim(claim); errors.As(err, &refusal) {
		item.result = &BatchResult{
			Status: http.StatusBadRequest, Message: refusal.Message, Hint: refusal.Hint, Code: refusal.Code,
		}
	}
	return item
}

// Claim returns a claim by its ID ("claim_" and 64 hex digits).
func (c *Client) Claim(ctx context.Context, id string) (*StoredClaim, error) {
	return get[StoredClaim](ctx, c, path("claims", id), nil)
}

// FreshClaim is Claim after the node has asked the home node of the claim's domain for what is new.
func (c *Client) FreshClaim(ctx context.Context, id, domain string) (*StoredClaim, error) {
	return get[StoredClaim](ctx, c, path("claims", id), query("fresh", "true", "domain", domain))
}

// ClaimQuery selects claims. Subject or Domain must be set; every field that is set narrows it.
type ClaimQuery struct {
	Subject string // 64 hex digits: protocol.Subject
	Domain  string // that signed the claims
	Type    string
	After   time.Time // claims whose timestamp is later
	Before  time.Time // claims whose timestamp is earlier
	Limit   int       // claims a page, at most 200; 0: the node's default
	Cursor  string    // the page before's NextCursor
	Fresh   bool      // have the node ask Domain's home node first
}

// ClaimPage is one page of claims, newest first.
type ClaimPage struct {
	Claims     []StoredClaim `json:"claims" answer:"required"`
	NextCursor string        `json:"nextCursor"` // "": there are no more
	Fresh      *Fresh        `json:"fresh,omitempty"`
	// Blocked has the blocks because of which this node lacks records that might belong here.
	Blocked []Block  `json:"blocked,omitempty"`
	Fetched *Fetched `json:"fetched,omitempty"` // set if a partial node got the page from a peer

	Coverage *Coverage `json:"coverage,omitempty"` // which logs the answer draws on; nil if the node does not say
}

// Fetched says that a partial node got an answer from a peer. The node has verified every claim in it
// itself, but relies on the peer for a list being complete.
type Fetched struct {
	From    string `json:"from"`    // the peer's domain
	Omitted int    `json:"omitted"` // claims that the peer returned and the node could not accept
}

// Claims returns one page. It may have fewer claims than Limit, even none, and a NextCursor.
func (c *Client) Claims(ctx context.Context, q ClaimQuery) (*ClaimPage, error) {
	return get[ClaimPage](ctx, c, "/claims", query("subject", q.Subject, "domain", q.Domain, "type", q.Type,
		"after", moment(q.After), "before", moment(q.Before), "limit", number(q.Limit), "cursor", q.Cursor,
		"fresh", truth(q.Fresh)))
}

// AllClaims yields the claims of all pages from q.Cursor on. An error ends the sequence.
func (c *Client) AllClaims(ctx context.Context, q ClaimQuery) iter.Seq2[*StoredClaim, error] {
	return all(func(cursor string) ([]StoredClaim, string, error) {
		if cursor != "" {
			q.Cursor, q.Fresh = cursor, false
		}
		page, err := c.Claims(ctx, q)
		if err != nil {
			return nil, "", err
		}
		return page.Claims, page.NextCursor, nil
	})
}

// all yields the items of page after page. next returns a page and the cursor of the next one; it
// is called with "" first.
func all[T any](next func(cursor string) ([]T, string, error)) iter.Seq2[*T, error] {
	return func(yield func(*T, error) bool) {
		used := reply.Cursors{}
		for cursor := ""; ; {
			items, following, err := next(cursor)
			if err != nil {
				yield(nil, err)
				return
			}
			if err := used.Advance(cursor, following); err != nil {
				yield(nil, fmt.Errorf("%w: %w", ErrAnswer, err))
				return
			}
			for i := range items {
				if !yield(&items[i], nil) {
					return
				}
			}
			if following == "" {
				return
			}
			cursor = following
		}
	}
}
