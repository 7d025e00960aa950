// Package keyfacts builds the three parts that together know about the keys of domains. Each part
// uses only those above it in this list, and all of them count the same observers:
//
//	logtime      when an entry was logged, even if its log has backdated it
//	keystatus    what has been declared about a key: revocations, successions and compromises
//	keyhistory   what observers have seen of a key, and what all of this means for a claim
//
// # Where a new fact about a key belongs
//
// Ask where the fact comes from.
//
//   - If a domain or one of its keys signs it, it is a declaration and belongs in keystatus. Add its
//     kind to [keystatus.Kinds].
//   - If nodes see it when they look a domain up, it belongs in keyhistory.
//   - If it is a conclusion from these, such as when a key ended, it belongs in package timeline. Package
//     seniority gathers the evidence for conclusions about several keys.
//   - If it is about a log's honesty in dating entries, it belongs in logtime.
//   - If it is about an issuer's key and not a domain's, it belongs in package anchors.
//
// Whatever readers are told about the key of a claim comes from keyhistory. Package keyend says
// whether a key could sign. Whenever the word of other nodes decides, count it with package quorum.
package keyfacts

import (
	"context"
	"crypto/ed25519"
	"log/slog"
	"time"

	"mirnode/discovery"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/internal/serving/trust/keyhistory"
	"mirnode/internal/serving/trust/keystatus"
	"mirnode/internal/serving/trust/logtime"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/verifier"
)

// Options are what the three parts need. A node without a log of its own leaves out Node and Key.
// Clock and Named may be nil, and all other fields are required.
type Options struct {
	Node      string             // this node's domain
	Key       ed25519.PrivateKey // this node's key, which signs its findings about late entries
	Network   protocol.Network
	Observers *quorum.Current    // the nodes whose word counts
	Named     func(string) bool  // reports whether the operator names a domain as a peer
	Keys      verifier.KeySource // finds a key that a domain publishes now
	// LookUp returns all that a domain publishes, from a cache while that is fresh.
	LookUp func(ctx context.Context, domain string) (*discovery.Report, error)
	// Clock returns an error while this node's clock is known to be wrong.
	Clock  func() error
	Now    func() time.Time
	Logger *slog.Logger
}

// Parts are the three parts, connected to each other. They are safe for concurrent use.
type Parts struct {
	Times   *logtime.Times
	Status  *keystatus.Index
	History *keyhistory.History
}

// New returns parts that know nothing yet. It needs no store, because the store and the verifier
// need the parts for their hooks. Open [Parts.Part] before any other use.
func New(o Options) Parts {
	times := logtime.New(logtime.Options{
		Node: o.Node, Key: o.Key, Observers: o.Observers, Named: o.Named, Clock: o.Clock, Now: o.Now,
		Logger: o.Logger.With("package", "logtime"),
	})
	status := keystatus.New(keystatus.Options{
		Node: o.Node, Keys: o.Keys, Observers: o.Observers, Times: times, Now: o.Now,
	})
	history := keyhistory.New(keyhistory.Options{
		Node: o.Node, Network: o.Network, Observers: o.Observers, Times: times, Status: status,
		LookUp: o.LookUp, Now: o.Now,
	})
	return Parts{Times: times, Status: status, History: history}
}

// Register sets the rules for the declarations that the parts learn from.
func (p Parts) Register(declarations *declaration.Service) {
	declarations.Register(protocol.KindLateEntries,
		declaration.Rule{Learned: func(d protocol.Declaration) { p.Times.Learned(d) }})
	declarations.Register(protocol.KindConfirmation, declaration.Rule{})
	for _, kind := range keystatus.Kinds() {
		declarations.Register(kind, p.Status.Rule())
	}
}

// Part loads the three parts from a store, and keeps them up to date.
func (p Parts) Part(s *store.Store) view.Part {
	return view.Part{
		Load:    func(ctx context.Context) error { return p.Load(ctx, s) },
		Learned: p.History.Learned,
		Follows: view.InSpace(logtime.Space),
		Follow: func(ctx context.Context, changed []store.StateValue) error {
			for _, v := range changed {
				p.Times.Follow(v.Key, v.Value)
			}
			return p.Status.Settle(ctx)
		},
		Jobs: []view.Job{p.Status.Job(), {Step: view.Once(view.Infallible(p.History.Run))}},
	}
}

// Load gives the parts their store, and reads what it holds. The error is the store's.
func (p Parts) Load(ctx context.Context, s *store.Store) error {
	p.History.Store = s
	if err := p.Times.Load(ctx, s); err != nil {
		return err
	}
	return p.Status.Load(ctx, s)
}
