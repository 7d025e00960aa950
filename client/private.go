package client

import (
	"context"
	"encoding/json"

	"mirnode/translog"
)

// The visibilities of events.
const (
	EventsPublic  = "public"  // the claims go to every node, where anybody can list them
	EventsPrivate = "private" // the claims stay at the home node, whose log has only commitments
)

// PrivateEvent is a private event with all that it takes to verify it offline: the claim has its
// domain's signature, and [translog.CheckCommitment] compares the receipt's entry with the
// protocol.Commitment of the salt and the claim.
type PrivateEvent struct {
	ClaimID string          `json:"claimId" answer:"required"`
	Claim   json.RawMessage `json:"claim" answer:"required"`
	Salt    string          `json:"salt" answer:"required"` // 64 hex digits
	Receipt string          `json:"receipt" answer:"required"`
	// List is set if the event shares its entry with the other new events of its request.
	List *translog.ListProof `json:"list,omitempty"`
}

// PrivateEvents is a page of the private events of a subject that a person has linked.
type PrivateEvents struct {
	Events     []PrivateEvent `json:"events" answer:"required"` // newest first
	NextCursor *string        `json:"nextCursor"`               // nil on the last page
}

// PrivateEvent returns one of the issuer's private events. It needs the issuer's API key.
func (c *Client) PrivateEvent(ctx context.Context, claimID string) (*PrivateEvent, error) {
	return get[PrivateEvent](ctx, c, path("events", claimID), nil)
}
