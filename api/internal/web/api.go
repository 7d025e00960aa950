// Package web serves the pages that need no account: the look-up with its search (search.go), the
// manual and the status (pages.go), the page of a claim or a file with its badge (share.go), its preview
// and QR code (pictures.go), and the proof that a reader can save (savedproof.go). Package pages has the
// templates, and package words the wording.
package web

import (
	"context"
	"io/fs"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/serving/logs/coverage"
	"mirnode/internal/serving/peers"
	"mirnode/internal/serving/rules/savedproof"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/trust/keyhistory"
	"mirnode/iscc"
	"mirnode/store"
)

// Claims finds the claims that links name, on behalf of a request.
type Claims interface {
	FindClaim(c *gin.Context, sigHash [32]byte) (store.Record, *client.Fetched, error)
}

// Store has the state of the store, and finds the claims and logs that a search may mean.
type Store interface {
	Visit(ctx context.Context, q store.Query, visit func(*store.Record)) (cursor string, err error)
	LogStatus(origin string) (store.LogStatus, bool)
	Stats() store.Stats
	Ready() error
	LogStatuses(since uint64, limit int) (logs []store.LogStatus, next uint64)
}

// Assertions finds what is asserted about files.
type Assertions interface {
	Lookup(ctx context.Context, artifact [32]byte, f client.Filter, cursor string) (*client.Lookup, error)
	LookupBatch(ctx context.Context, artifacts [][32]byte) (map[string]*client.Lookup, error)
	Similar(ctx context.Context, code iscc.Code) (*client.Similar, error)
	Alike(ctx context.Context, q *iscc.Query) (*client.Similar, error)
	SameFile(ctx context.Context, id [32]byte) (*client.Similar, error)
	Get(ctx context.Context, id [32]byte, caller *hosted.Caller) (*assertions.Proven, error)
}

// Records appends the signed records of assertions as a JSON object, and stops after about room bytes.
type Records interface {
	AppendRecords(ctx context.Context, dst []byte, ids []string, room int) ([]byte, error)
}

// Codes reads the content codes that a request asks about, and charges for their look-up.
type Codes interface {
	AskedCode(c *gin.Context) (iscc.Code, error)
	AskedCodes(c *gin.Context) (*iscc.Query, error)
}

// LocalLog reports the state of the node's local log.
type LocalLog interface {
	Stopped() string

	LogStatus() (store.LogStatus, bool)
}

// Peers lists the node's peers.
type Peers interface {
	List() []peers.Status
}

// API has the handlers for the public pages. It is safe for concurrent use.
type API struct {
	KeyHistory *keyhistory.History // nil: a claim's page does not say what has become of its key

	Wire  *wire.Server
	Limit *limit.Set
	Now   func() time.Time

	Store      Store
	Claims     Claims
	Assertions Assertions // nil for a node that keeps no assertions
	Records    Records    // nil if Assertions is
	Prefixes   Prefixes
	Codes      Codes
	Prover     *savedproof.Prover
	LocalLog   LocalLog
	Peers      Peers

	LogOrigin, LogKey string // of the local log; "" for none
	Contact           string // the operator's address; "" for none
	Software          string // the node's name and version
	Started           time.Time

	Examples fs.FS // the folder of pictures that the front page offers; nil for none

	Coverage *coverage.View // nil: answers do not say what they cover

	Machine func() client.Machine // for the state of publication; may be nil
}
