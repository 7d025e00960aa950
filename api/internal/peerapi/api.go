// Package peerapi has the routes that other nodes and auditors use.
//
// logs.go, tail.go and logstatus.go serve the local log and the mirrors (C2SP tlog-tiles), and
// records.go the records that their entries name. federation.go takes hints and cosigns checkpoints
// (C2SP tlog-witness). Package gossip is the other end of these routes.
package peerapi

import (
	"context"

	"mirnode/api/internal/limit"
	"mirnode/api/internal/metrics"
	"mirnode/api/internal/wire"
	"mirnode/gossip/planner"
	"mirnode/internal/serving/logs/logindex"
	"mirnode/internal/serving/moderation/withholding"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// Logs reports what is held of the local log and of the mirrors.
type Logs interface {
	LogStatus(origin string) (store.LogStatus, bool)
	LogStatusByHash(hash [32]byte) (store.LogStatus, bool)
	LogStatuses(since uint64, limit int) (logs []store.LogStatus, next uint64)
	Forks(ctx context.Context) ([]store.SavedFork, error)
}

// Contents reads the entries and tiles of logs, and the records that the entries name.
type Contents interface {
	Entries(ctx context.Context, origin string, start, end uint64) ([]protocol.Entry, error)
	Tiles(origin string) translog.TileReader
	EntryBundle(ctx context.Context, origin string, index uint64, width int) ([]byte, error)
	Bodies(ctx context.Context, records [][32]byte, visit func(i int, b store.Body) bool) error
}

// Records finds a record by its ID, and its receipt in the local log.
type Records interface {
	Claim(ctx context.Context, sigHash [32]byte) (store.Record, error)
	Assertion(ctx context.Context, id [32]byte) (store.AssertionState, error)
	Receipt(ctx context.Context, record [32]byte) (translog.Receipt, error)
}

// Federation is the node's part among its peers.
type Federation interface {
	Hint(from string, hints []planner.Hint)
	AddCheckpoint(ctx context.Context, body []byte) (answer []byte, status int, err error)
	Descriptor() *protocol.Descriptor
	Descriptors() [][]byte
	// LogList returns a signed list of the logs that the node holds, or nil if it keeps none.
	LogList(ctx context.Context) ([]byte, error)
}

// API has the handlers for other nodes. It is safe for concurrent use.
type API struct {
	Wire    *wire.Server
	Limit   *limit.Set
	Metrics *metrics.Counters

	Logs       Logs
	Contents   Contents
	Records    Records
	Federation Federation        // nil for a node without peers
	Withheld   *withholding.List // nil: nothing is withheld
	Index      *logindex.Service // nil for a node without a log

	LogOrigin string   // of the local log; "" for none
	Software  []string // the node's name and version, as a header
}
