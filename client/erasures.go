package client

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// FeedErasure is the type of the alert that a key of the issuer's domain has signed an erasure
// request, or an erasure notice as the key of its node. The alert about a notice has no ErasureID.
const FeedErasure = "erasure.requested"

// The states of an erasure request at a node.
const (
	ErasureUnknown   = "unknown"   // the node has not received the request
	ErasureWaiting   = "waiting"   // it has the request, and has not applied it yet
	ErasureApplied   = "applied"   // it has erased the claims that the request's key may erase
	ErasureCancelled = "cancelled" // the key was revoked or reported as stolen before the node applied it

	// Only a peer can be in the following states.
	ErasureUnreachable = "unreachable" // it did not answer
	ErasureUnsupported = "unsupported" // its version does not know erasure requests
	ErasureByNotice    = "notice"      // the same, but it has erased the first listed claim, as after a notice
)

// ErasureOrder names what a hosted issuer wants erased: a person, by one of User and Subject, or up
// to 100 claims.
type ErasureOrder struct {
	User    string   `json:"userExternalId,omitempty"`
	Subject string   `json:"subject,omitempty"`
	Claims  []string `json:"claimIds,omitempty"`
}

// ErasureProgress is what one node says that it has done about an erasure request.
type ErasureProgress struct {
	Node      string    `json:"node,omitempty"` // its domain
	State     string    `json:"state" answer:"required"`
	DueAt     time.Time `json:"dueAt,omitzero"` // when the node's delay ends
	AppliedAt time.Time `json:"appliedAt,omitzero"`
	// Erased counts the claims that the node held and erased. Kept counts those that the request
	// names, but whose key is neither the request's nor one that the request's key continues.
	Erased int `json:"erased"`
	Kept   int `json:"kept"`
}

// ErasureStatus is the state of an erasure request at a node and, if asked for, at its peers.
type ErasureStatus struct {
	ID     string `json:"erasureId" answer:"required"`
	Domain string `json:"domain,omitempty"`
	ErasureProgress
	Peers []ErasureProgress `json:"peers,omitempty"` // sorted by domain
	// MorePeers counts the peers that were not asked, because the node has too many.
	MorePeers int `json:"morePeers,omitempty"`

	// Only the answer to an issuer's order has the following. ErasedPrivate counts the private events
	// that were erased. Unlogged means that the order named no public claims, so no request was
	// logged and no node knows the ID.
	ErasedPrivate int  `json:"erasedPrivate,omitempty"`
	Unlogged      bool `json:"unlogged,omitempty"`
	// EarlierDomains has a status for each earlier domain of the issuer that had public claims about the
	// user. Their Erased and Kept are included in those above. If one is Unlogged, the node could not sign
	// for that domain, and has kept its claims.
	EarlierDomains []ErasureStatus `json:"earlierDomains,omitempty"`
	// Subject is set if claims of Domain about it were kept, so that the issuer can sign a request itself.
	Subject string `json:"subject,omitempty"`
	// Warning is set if a domain has public claims from before its subject secret. The node cannot tell
	// which of those are about the user.
	Warning string `json:"warning,omitempty"`
}

// Erasure returns the state of an erasure request. With peers set, the node also asks its peers.
func (c *Client) Erasure(ctx context.Context, id string, peers bool) (*ErasureStatus, error) {
	return get[ErasureStatus](ctx, c, path("erasures", id), query("peers", truth(peers)))
}

// EraseEvents has an issuer's home sign and log an erasure request for the issuer's domain. The API
// key needs the scope erase, and the issuer may be [OwnIssuer]. Check the answer's Kept, as [Client.Erase] does.
// The answer does not have the peers yet: [Client.Erasure] asks them.
func (c *Client) EraseEvents(ctx context.Context, issuer string, order ErasureOrder) (*ErasureStatus, error) {
	issuer, err := c.issuerID(ctx, issuer)
	if err != nil {
		return nil, err
	}
	return post[ErasureStatus](ctx, c, path("issuers", issuer, "events", "erase"), order)
}

// ErrKept is wrapped by the error of an erasure that has left public claims, because the node holds no key that
// may erase them. Trying again does not help. docs/guides/erase-claims.md says how to sign the request yourself.
var ErrKept = errors.New("public claims remain")

// Erase erases all events of one of the users of the API key's issuer, which cannot be undone. It needs the scope
// erase, and is safe to repeat. If public claims remain, it returns the status with an error that wraps [ErrKept].
// Read the status's Warning too.
func (c *Client) Erase(ctx context.Context, p Person) (*ErasureStatus, error) {
	status, err := c.EraseEvents(ctx, OwnIssuer, ErasureOrder{User: p.User, Subject: p.Subject})
	if err == nil && status.Kept > 0 {
		err = fmt.Errorf("%w: the node could not erase %d of them", ErrKept, status.Kept)
	}
	return status, err
}
