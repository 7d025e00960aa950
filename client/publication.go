package client

import (
	"context"
	"time"
)

// The states of a [Publication].
const (
	PublicationDone    = "published"   // another node has all the records
	PublicationPending = "pending"     // the peers have not been asked about the newest records yet
	PublicationFailed  = "unpublished" // the peers were asked, and none has confirmed the newest records
	PublicationNoPeers = "no-peers"    // the node has nobody to ask
)

// Publication says whether another node has the records in a node's own log.
type Publication struct {
	State string `json:"state" answer:"required"`
	// Size is the number of entries that the answer is about, counted from the start of the log.
	// PublishedSize is how many of them a peer has confirmed.
	Size          uint64 `json:"size"`
	PublishedSize uint64 `json:"publishedSize"`
	// Since is when the oldest unconfirmed entry was logged. It is set only with PublicationFailed.
	Since time.Time `json:"since,omitzero"`
	// Reasons has a sentence about each peer that was asked, at most eight, which may quote that peer.
	// It is set only with PublicationFailed.
	Reasons []string `json:"reasons,omitempty"`
}

// Publication waits until another node has everything that this node has logged so far, for at most
// eight seconds. Call it after a write. A node without a domain answers 404.
func (c *Client) Publication(ctx context.Context) (*Publication, error) {
	return get[Publication](ctx, c, "/log/publication", nil)
}
