package client

import (
	"context"
	"time"
)

// Block says that a node's operator does not accept the records of a domain or an issuer. It is that
// node's own decision, so other nodes may have the records.
type Block struct {
	Target string    `json:"target"`      // a domain, which includes its subdomains, or an issuer's ID
	Reason string    `json:"reason"`      // the operator's; "" if the block is lifted
	At     time.Time `json:"at,omitzero"` // zero for a block from the node's file
	// Purged is set if the node has removed the records that it held.
	Purged bool `json:"purged,omitzero"`
	// Lifted is set if the node accepts new records again.
	Lifted bool `json:"lifted,omitzero"`
}

// Blocks is the list of the blocks that are in force at a node.
type Blocks struct {
	Blocks []Block `json:"blocks" answer:"required"`
}

// BlockOrder is an operator's request to block or unblock.
type BlockOrder struct {
	Reason string `json:"reason"` // public
	Purge  bool   `json:"purge,omitzero"`
}

// BlockResult is the answer to a [BlockOrder].
type BlockResult struct {
	Block Block `json:"block" answer:"required"`
	// Purging is set while the purge goes on. Repeat the request to wait for it.
	Purging bool `json:"purging,omitzero"`
	// Removed counts the records that the purge has removed since the node started.
	Removed int `json:"removed,omitzero"`
	// CoveredBy is the target of another block that still applies after an unblock.
	CoveredBy string `json:"coveredBy,omitzero"`
}

// Block blocks a domain or an issuer. Repeating the same order changes nothing.
func (o *Operator) Block(ctx context.Context, target string, order BlockOrder) (*BlockResult, error) {
	return post[BlockResult](ctx, o.client, path("admin", "blocks", target), order)
}

// Unblock lifts a block. The reason may be empty.
func (o *Operator) Unblock(ctx context.Context, target, reason string) (*BlockResult, error) {
	return post[BlockResult](ctx, o.client, path("admin", "blocks", target, "lift"), BlockOrder{Reason: reason})
}
