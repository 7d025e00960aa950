// Package sharing lets a person's history follow them to shops at other nodes.
//
// A person has one account, at their own node, and each shop has a home. The person's node knows
// which links belong together and which of them are shared. A home knows its shops' events, and which
// node holds each of their links. One node can play any number of these parts.
//
//	shop → its home → the person's node → the home of each other shared shop
//
// The asking home chooses a random question. The person's node checks the consent, collects counts
// that each home signs for that question, logs the question, and passes the counts on. The asking
// home checks them, and adds them up (collect.go, gathering.go and total.go). A home rounds its counts
// before it signs them (summary.go), and a part that cannot be counted has a cause (causes.go).
//
// A history waits no longer than its shop allows (deadline.go), and not at all for a node that has just
// been silent (silence.go).
//
// No counts are cached, and both ends of a link check it at every use, so a link stops counting as soon
// as either end has dropped it, and for as long as either end blocks its shop. The notice that follows a
// link's end only tidies up the other node (notices.go).
//
// invitations.go and redeem.go create links between nodes, validity.go checks and renews them, and
// moves.go lets them follow a shop. person.go and preview.go serve the person's pages, and serve.go
// answers other nodes. docs/spec/histories.md specifies the exchange.
package sharing

import (
	"context"
	"sync"

	"mirnode/internal/serving/moderation/block"
	"mirnode/internal/serving/rules/private"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/events"
	"mirnode/internal/serving/services/history"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/serving/trust/peercall"
)

// Directory is what this node knows about the federation's issuers.
type Directory interface {
	Issuer(ctx context.Context, id string) (*issuers.State, error)
}

// Exchange is a node's part in shared histories. It is safe for concurrent use.
type Exchange struct {
	Accounts *accounts.Accounts // nil if nobody links subjects here
	// Queries has the node's identity, peers and access log. It is nil for a node without a domain.
	Queries *history.Queries
	Counter history.Counter // knows whose a subject is, also from private events
	Public  history.Counter // counts public claims
	Private *private.Events // nil if the node keeps no private events
	Events  *events.Service // holds the keys that renew links; nil if the node signs no events
	Issuers Directory
	Blocks  *block.List // nil if nothing is blocked
	// Questions carries the requests for histories, on other connections than Queries.Peers. Two nodes
	// could otherwise fill their connections with questions, each waiting for the other's counts.
	Questions peercall.Peers
	// Mirrored has the nodes that take part besides the named peers. It may be nil.
	Mirrored peercall.Mirrored
	// Lost reports whether a restore may have lost private events of an issuer. It may be nil.
	Lost func(issuer string) bool

	linkedShops sync.Map // has the issuers that accounts here have linked; see [Exchange.Follower]
	silent      silences
}
