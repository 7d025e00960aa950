// Package claimapi has the routes by which domains submit claims, issuers send events, and
// everybody looks claims up.
//
// submit.go takes one claim and batch.go many. events.go takes events, which the node signs with
// the keys that eventkeys.go manages. claims.go has the look-ups. The answers are encoded by hand
// (encode.go), because a claim must leave byte for byte as it came.
package claimapi

import (
	"context"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/limit"
	"mirnode/api/internal/metrics"
	"mirnode/api/internal/wire"
	"mirnode/events"
	"mirnode/gossip/mirror"
	"mirnode/hosted"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
	"mirnode/verifier"
)

// Reader finds stored claims, as package store does.
type Reader interface {
	Claim(ctx context.Context, sigHash [32]byte) (store.Record, error)
	Visit(ctx context.Context, q store.Query, visit func(*store.Record)) (cursor string, err error)
	Receipt(ctx context.Context, record [32]byte) (translog.Receipt, error)
	Stats() store.Stats
}

// Writer stores claims. Its methods return once the claims are on disk.
type Writer interface {
	AppendClaim(ctx context.Context, c *protocol.Claim, p store.Provenance) (store.Appended, error)
	AppendClaims(ctx context.Context, claims []store.ClaimToAppend) ([]store.Appended, error)
}

// Verifier returns verdicts on claims.
type Verifier interface {
	VerifyClaim(ctx context.Context, c *protocol.Claim, p verifier.Policy) (verifier.Verdict, error)
	VerifyBatch(ctx context.Context, claims []*protocol.Claim, p verifier.Policy) []verifier.Outcome
}

// Keys finds the keys that domains publish.
type Keys interface {
	Known(domain, fingerprint string) bool
	FindKey(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, error)
}

// Partners says what a hosted issuer may submit.
type Partners interface {
	May(id string, action hosted.Action) error
	HasDomain(caller hosted.Caller, domain string) error
}

// Homes fetches what is new from a domain's home node.
type Homes interface {
	Fresh(ctx context.Context, domain string) (mirror.Fresh, error)
}

// API has the handlers for claims and events. It is safe for concurrent use.
type API struct {
	Wire    *wire.Server
	Auth    *auth.Authenticator
	Limit   *limit.Set
	Metrics *metrics.Counters

	Reader   Reader
	Writer   Writer
	Verifier Verifier
	Keys     Keys
	Partners Partners // nil for a node without issuers of its own
	Homes    Homes    // nil for a node without peers

	Events      *events.Service // nil for a node that signs no events
	EventClaims events.Claims
	Repeats     *Repeats

	LogOrigin    string // of the local log; "" for none
	PartnersOnly bool   // claims need the API key of a hosted issuer
}
