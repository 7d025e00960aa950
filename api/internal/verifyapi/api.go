// Package verifyapi has the routes for those who verify: POST /verify, which returns a verdict on a
// claim, a receipt, a node's statement or an assertion and stores nothing, and the keys that
// domains publish (keys.go).
package verifyapi

import (
	"context"
	"log/slog"
	"net/netip"
	"time"

	"mirnode/api/internal/limit"
	"mirnode/api/internal/metrics"
	"mirnode/api/internal/wire"
	"mirnode/assertions"
	"mirnode/discovery"
	"mirnode/issuers"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
	"mirnode/verifier"
)

// Claims parses and verifies claims within the node's limits.
type Claims interface {
	ParseClaim(ctx context.Context, document []byte) (*protocol.Claim, error)
	VerifyClaim(
		ctx context.Context, claim *protocol.Claim, policy verifier.Policy, client netip.Addr,
	) (verifier.Verdict, error)
	SemaphoreFor(domain, fingerprint string, client netip.Addr) (*limit.Semaphore, error)
}

// Statements verifies what nodes have signed.
type Statements interface {
	VerifyStatement(ctx context.Context, s protocol.Statement) (verifier.Verdict, error)
}

// Assertions verifies what issuers have signed.
type Assertions interface {
	Verify(ctx context.Context, in assertions.Signed) (assertions.Verified, error)
}

// Issuers returns what the node knows of an issuer.
type Issuers interface {
	IssuerState(ctx context.Context, id string) (*issuers.State, error)
}

// Keys reports on the keys that a domain publishes.
type Keys interface {
	Keys(ctx context.Context, domain string) (*discovery.Report, error)
}

// Store has what nodes have observed of domains' keys, and the local log.
type Store interface {
	Observations(ctx context.Context, domain string, limit int, cursor string) ([]store.LoggedObservation, string,
		error)
	RequireCheckpoint(ctx context.Context, c translog.Checkpoint, by string) error
}

// Nodes returns the descriptors of all known nodes.
type Nodes interface {
	Descriptors() [][]byte
}

// API has the handlers for verification. It is safe for concurrent use.
type API struct {
	Wire    *wire.Server
	Limit   *limit.Set
	Metrics *metrics.Counters
	Logger  *slog.Logger
	Now     func() time.Time

	Claims     Claims
	Statements Statements
	Assertions Assertions // nil for a node that keeps no assertions
	Issuers    Issuers
	Keys       Keys
	Store      Store
	Nodes      Nodes // nil for a node without peers

	// Origin names the local log, LogOrigin is its text, and LogKey the verifier key of its
	// checkpoints. All are zero for a node without a log.
	Origin            protocol.Origin
	LogOrigin, LogKey string

	Published       map[string]func() (protocol.KeyDocument, error) // by domain
	PublishedMaxAge time.Duration
}
