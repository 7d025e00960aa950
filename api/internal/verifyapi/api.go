// Package verifyapi has the routes for those who verify: POST /verify, which returns a verdict on a
// claim, a receipt, a node's statement or an assertion and stores nothing, and the keys that
// domains publish (keys.go). document.go finds out what kind of document a body is, and package
// verdict verifies it.
package verifyapi

import (
	"context"
	"net/netip"
	"time"

	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/discovery"
	"mirnode/internal/serving/rules/directory"
	"mirnode/internal/serving/rules/metered"
	"mirnode/internal/serving/rules/verdict"
	"mirnode/internal/serving/trust/keystatus"
	"mirnode/protocol"
	"mirnode/store"
)

// Store has what nodes have observed of domains' keys.
type Store interface {
	Observations(ctx context.Context, domain string, limit int, cursor string) ([]store.LoggedObservation, string,
		error)
}

// Parser parses claims within the node's limits.
type Parser interface {
	Parse(ctx context.Context, document []byte) (*protocol.Claim, error)
}

// Keys reports on the keys that a domain publishes, at a client's expense.
type Keys interface {
	Report(ctx context.Context, client netip.Addr, domain string) (*discovery.Report, error)
}

// API has the handlers for verification. It is safe for concurrent use.
type API struct {
	Wire  *wire.Server
	Limit *limit.Set
	Now   func() time.Time

	Parser Parser
	Judge  *verdict.Judge
	Keys   Keys
	Store  Store

	KeyStatus *keystatus.Index // may be nil
	Directory *directory.Directory
	Searches  metered.Budget // pays for searching what a key has signed

	Published       map[string]func() (protocol.KeyDocument, error) // by domain
	PublishedMaxAge time.Duration
}
