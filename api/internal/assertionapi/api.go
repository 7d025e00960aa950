// Package assertionapi has the routes by which everybody looks up what is asserted about files
// (lookup.go, similar.go), and by which issuers write assertions at their home node (write.go), or a
// whole archive (check.go, batch.go). Package assertions has the rules and encodes the answers.
package assertionapi

import (
	"context"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/limit"
	"mirnode/api/internal/metrics"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/serving/logs/coverage"
	"mirnode/internal/serving/logs/logindex"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/rules/imports"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/hosted"
	"mirnode/iscc"
)

// Lookups appends the answers about files, by their hashes or by their codes, and the list of what is new.
type Lookups interface {
	AppendLookup(ctx context.Context, dst []byte, artifact [32]byte, f client.Filter, cursor string) ([]byte, error)
	AppendBatch(ctx context.Context, dst []byte, artifacts [][32]byte, f client.Filter) ([]byte, error)
	AppendSimilar(ctx context.Context, dst []byte, code iscc.Code, f client.Filter, cursor string) ([]byte, error)
	AppendSimilarBatch(ctx context.Context, dst []byte, codes []iscc.Code, f client.Filter) ([]byte, error)
	AppendAlike(ctx context.Context, dst []byte, q *iscc.Query, f client.Filter, cursor string) ([]byte, error)
	AppendSameFile(ctx context.Context, dst []byte, id [32]byte, f client.Filter, cursor string) ([]byte, error)
	AppendChanges(ctx context.Context, dst []byte, limit int, cursor string) ([]byte, error)
	IndexedCodes() int
}

// Reader appends one assertion, the records of several, a page of an issuer's assertions, or the
// answer to a write.
type Reader interface {
	AppendGet(ctx context.Context, dst []byte, id [32]byte, caller *hosted.Caller) ([]byte, error)
	AppendRecords(ctx context.Context, dst []byte, ids []string, room int) ([]byte, error)
	AppendList(ctx context.Context, dst []byte, issuerID string, limit int, cursor string,
		caller *hosted.Caller) ([]byte, error)
	AppendWritten(ctx context.Context, dst []byte, w *assertions.Written) ([]byte, error)
	LookupLink(artifact [32]byte) string
}

// Homes refuses what concerns an issuer whose home is another node.
type Homes interface {
	CheckPayload(ctx context.Context, payload []byte) error
	CheckAssertion(ctx context.Context, id [32]byte) error
}

// Writer writes what an issuer has signed.
type Writer interface {
	Create(ctx context.Context, caller hosted.Caller, in assertions.Submission) (*assertions.Written, error)
	Revoke(ctx context.Context, caller hosted.Caller, id [32]byte, in assertions.Signed) (*assertions.Written, error)
	Supersede(ctx context.Context, caller hosted.Caller, id [32]byte, old assertions.Signed,
		successor assertions.Submission) (*assertions.Written, error)
	AddCode(ctx context.Context, caller hosted.Caller, id [32]byte, in assertions.Signed) (*assertions.Written, error)
}

// Editor changes the part of an assertion that is not signed.
type Editor interface {
	Edit(ctx context.Context, caller hosted.Caller, id [32]byte, patch assertions.Patch) (*assertions.Written, error)
}

// API has the handlers for assertions. It is safe for concurrent use.
type API struct {
	Wire    *wire.Server
	Auth    *auth.Authenticator
	Limit   *limit.Set
	Metrics *metrics.Counters

	// These are nil for a node that keeps no assertions.
	Lookups Lookups
	Reader  Reader
	Homes   Homes
	Writer  Writer
	Editor  Editor
	Checker *imports.Checker

	Index   *logindex.Service // nil for a node without a log, which proves nothing
	Storage *budget.Ledger    // counts the bytes of batches; nil for no limit

	SharePage wire.Handler // answers a browser that opens the link to a look-up
	IsHome    bool         // the node has issuers of its own

	Coverage *coverage.View // nil: answers do not say what they cover
}
