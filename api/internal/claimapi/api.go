// Package claimapi has the routes by which domains submit claims, issuers send events, and
// everybody looks claims up.
//
// submit.go reads one claim and batch.go many, and package intake accepts them. events.go reads
// events and eventkeys.go the requests about their keys, for package partner. claims.go has the
// look-ups. The answers are encoded by hand (encode.go), because a claim must leave byte for byte as
// it came.
package claimapi

import (
	"context"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/limit"
	"mirnode/api/internal/metrics"
	"mirnode/api/internal/wire"
	"mirnode/internal/serving/logs/coverage"
	"mirnode/internal/serving/logs/partial"
	"mirnode/internal/serving/moderation/block"
	"mirnode/internal/serving/rules/intake"
	"mirnode/internal/serving/rules/metered"
	"mirnode/internal/serving/rules/partner"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/trust/keyhistory"
	"mirnode/protocol"
	"mirnode/store"
)

// Reader finds stored claims, as package store does.
type Reader interface {
	Claim(ctx context.Context, sigHash [32]byte) (store.Record, error)
	Visit(ctx context.Context, q store.Query, visit func(*store.Record)) (cursor string, err error)
	Stats() store.Stats
}

// Domains says whose claims a hosted issuer may submit.
type Domains interface {
	HasDomain(caller hosted.Caller, domain string) error
}

// Parser parses claims within the node's limits.
type Parser interface {
	Parse(ctx context.Context, document []byte) (*protocol.Claim, error)
}

// API has the handlers for claims and events. It is safe for concurrent use.
type API struct {
	Wire    *wire.Server
	Auth    *auth.Authenticator
	Limit   *limit.Set
	Metrics *metrics.Counters

	Parser  Parser
	Intake  *intake.Intake
	Events  *partner.Events
	Setup   *partner.Setup
	Repeats *partner.Repeats

	Reader  Reader
	Partial *partial.Claims // nil for a node that holds all claims
	Domains Domains         // nil for a node without issuers of its own
	Homes   *metered.Homes
	Blocks  *block.List

	KeyHistory *keyhistory.History // nil: answers do not say what has become of a claim's key

	Page wire.Handler // answers GET /claims for a browser

	PartnersOnly bool // claims need the API key of a hosted issuer

	Coverage *coverage.View // nil: answers do not say what they cover
}
