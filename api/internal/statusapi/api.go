// Package statusapi has the routes that describe the node itself: its settings and limits
// (node.go), its peers (peers.go), and whether it can take claims (readiness.go). The status page
// and the operator's listener show the same facts.
package statusapi

import (
	"context"
	"time"

	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/serving/logs/coverage"
	"mirnode/internal/serving/logs/sole"
	"mirnode/internal/serving/peers"
	"mirnode/internal/serving/services/hosted"
	"mirnode/store"
)

// Store reports the state of the store and of its logs.
type Store interface {
	Stats() store.Stats
	Ready() error
	LogStatus(origin string) (store.LogStatus, bool)
	LogStatuses(since uint64, limit int) (logs []store.LogStatus, next uint64)
}

// Peers lists the node's peers.
type Peers interface {
	List() []peers.Status
}

// API has the handlers that describe the node. It is safe for concurrent use. The fields that
// api.Options has too mean the same.
type API struct {
	Wire  *wire.Server
	Limit *limit.Set
	Now   func() time.Time

	Store         Store
	Peers         Peers
	Checks        []Check
	TrafficChecks []Check
	Coverage      *coverage.View // nil: answers do not say what they cover

	Software                   client.Software
	Started                    time.Time
	Domain, Network            string
	LogOrigin, LogKey, Witness string
	Policy                     hosted.Policy
	Publishes                  []string // the domains whose key documents the node serves, sorted
	Federated, PartnersOnly    bool

	Publication func(context.Context) client.Publication // nil for a node without a log
	Guard       *sole.Guard                              // likewise

	checked checkResults

	Selection func() *client.Selection // of a partial node; it may be nil, and so may its result
}
