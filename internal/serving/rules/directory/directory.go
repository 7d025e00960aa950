// Package directory gathers what a node shows about an issuer, a domain, a subject or a log.
//
// Package pages presents the results. Each method does a bounded amount of work, however many
// records there are, and reads only what every process of a node has. No method waits for the
// network, except that a partial node fetches the claims that it does not keep.
//
// # Whose statements a domain has
//
// A domain's page is one that its owner links to, so nobody else may put text on it. It therefore
// lists only the issuers whose token this node has found at the domain and still finds there. An
// issuer that held the domain earlier can still rename itself and relabel its assertions, so it
// appears with nothing but its ID and its dates.
package directory

import (
	"context"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/logs/coverage"
	"mirnode/internal/serving/logs/partial"
	"mirnode/internal/serving/moderation/block"
	"mirnode/internal/serving/moderation/withholding"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/serving/trust/keyhistory"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// PageSize is the most items on one page of a list.
const PageSize = 25

// Issuers finds issuers, as an *issuers.Directory does.
type Issuers interface {
	Issuer(ctx context.Context, id string) (*issuers.State, error)
	Holders(domain string) []string
	Named(name string) []string
}

// Assertions lists what issuers have said, as an *assertions.Service does.
type Assertions interface {
	Listed(ctx context.Context, l assertions.Listing) (_ []client.Assertion, next string, err error)
	WithheldOf(ctx context.Context, parties []*issuers.State) ([]client.Withheld, error)
}

// Records finds records and their positions in logs, as a *store.Store does.
type Records interface {
	Visit(ctx context.Context, q store.Query, visit func(*store.Record)) (cursor string, err error)
	Assertion(ctx context.Context, id [32]byte) (store.AssertionState, error)
	LogReceipt(ctx context.Context, recordHash [32]byte) (translog.Receipt, error)
	Bodies(ctx context.Context, records [][32]byte, visit func(i int, b store.Body) bool) error
}

// Logs reads the logs that a node holds, as a *store.Store does.
type Logs interface {
	LogStatusByHash(hash [32]byte) (store.LogStatus, bool)
	LogStatuses(since uint64, limit int) (logs []store.LogStatus, next uint64)
	Entries(ctx context.Context, origin string, start, end uint64) ([]protocol.Entry, error)
}

// Directory answers from the parts of a node. Records, Logs and Now are required, and the other
// fields are nil at a node that lacks them. It is safe for concurrent use. Its errors are a
// *refusal.Error, a *withholding.Error, and those of the store.
type Directory struct {
	Records Records
	Logs    Logs
	Now     func() time.Time

	Issuers    Issuers
	Assertions Assertions
	KeyHistory *keyhistory.History
	Partial    *partial.Claims
	Blocks     *block.List
	Withheld   *withholding.List
	Coverage   *coverage.View
}

// Gaps are the reasons why a list may be incomplete.
type Gaps struct {
	Coverage *client.Coverage // nil if the node does not know
	Blocks   []client.Block
}

// Any reports whether the node may lack something that belongs in the list.
func (g Gaps) Any() bool {
	qualified := g.Coverage != nil && (len(g.Coverage.StaleHomes) > 0 || g.Coverage.UnverifiedClaims)
	return g.Coverage.OutOfDate() || qualified || len(g.Blocks) > 0
}

func (d *Directory) keepsAssertions() bool { return d.Issuers != nil && d.Assertions != nil }
