package node

import (
	"context"
	"crypto/ed25519"
	"errors"
	"log/slog"
	"time"

	"mirnode/api"
	"mirnode/discovery"
	"mirnode/gossip"
	"mirnode/gossip/mirror"
	"mirnode/gossip/planner"
	"mirnode/internal/serving/peers"
	"mirnode/internal/serving/rules/problems"
	"mirnode/internal/serving/services/backup"
	"mirnode/internal/serving/services/observer"
	"mirnode/internal/serving/trust/confirmation"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// logOptions returns the options of the node's log, or nil without one. The log accepts no entries
// until the federation has confirmed where it ends.
func (p *parts) logOptions() (*store.LogOptions, error) {
	if p.key == nil {
		return nil, nil
	}
	origin := p.config.LogOrigin()
	signer, err := translog.NewSigner(origin.String(), p.key)
	if err != nil {
		return nil, err
	}
	signed, err := p.config.SignedFile()
	return &store.LogOptions{
		Origin: origin, Signer: signer, Confirm: true, SignedFile: signed, MaxAhead: mirror.DefaultAhead,
		Held: p.guard.Held, Ready: p.mayWrite,
	}, err
}

// mayWrite returns why peers would not read new entries of the node's log, or nil.
func (p *parts) mayWrite() error {
	if p.ownKeyRevoked() {
		return &store.StoppedError{
			Why: "this node's key has been revoked, so its peers no longer read its log", Kind: store.ErrNotConfirmed,
			Do: "Its operator has to replace the key and start the next log: /manual/guides/runbooks#a-stolen-key",
		}
	}
	return p.clocks.Ready()
}

// openFederation exchanges logs with peers.
func (p *parts) openFederation(context.Context) (view.Part, error) {
	c := p.config
	lookups, err := c.DiscoveryConfig(p.logger)
	if err != nil {
		return view.Part{}, err
	}
	source, err := c.PeerSource()
	if err != nil {
		return view.Part{}, err
	}
	outside, err := discovery.NewPeerClient(lookups, discovery.PeerOptions{Source: source})
	if err != nil {
		return view.Part{}, err
	}
	hints, err := c.Hints()
	if err != nil {
		return view.Part{}, err
	}
	gaps, err := c.AcceptedGaps()
	if err != nil {
		return view.Part{}, err
	}
	logger := p.logger.With("package", "gossip")
	options := gossip.Options{
		Origin: c.Self(), Key: p.key, URL: c.OwnURL(), Source: source, Hints: hints,
		StartAlone: c.Origin.StartAlone, MayLackRecords: p.restoreEndedLog,
		Lineage: p.keyFacts.Status.Lineage, ResolverWorks: p.resolverWorks,
		Past: &gossip.Evidence{
			Store: p.store, Keys: p.discoverer, Revoked: p.keyFacts.Status.Revoked, Quorum: c.Peers.Quorum,
			AcceptGaps: gaps,
		},
		Peers: gossip.PeerOptions{
			Domains: p.peerList.Domains(), Addresses: c.Peers.Addresses, Admission: peers.Admission(c.Peers.Admission),
			Block: c.Peers.Block, Max: c.Peers.Max, StaleAfter: c.Peers.StaleLimit(), AcceptKeys: c.Peers.AcceptKeys,
		},
		Store: p.store, Outside: outside, Verifier: p.verifier, Revoked: p.keyFacts.Status.Revoked, Clocks: p.clocks,
		Planner: planner.Options{PollEvery: c.Peers.PollEvery}, Now: p.now, Logger: logger,
		Mirror: func(registry *peers.Registry, client *peers.Client) (gossip.Mirror, error) {
			p.peerClient = client
			p.mirroring.registry = registry
			m, err := mirror.New(mirror.Options{
				Store: p.store, Client: client, Registry: registry, Nodes: outside,
				Verifier:     p.verifier.IgnoringRevocations(), // a log may have records from before a revocation
				Own:          mirror.Own{Origin: c.Self(), Key: p.key},
				Declarations: p.declarations,
				Ledger:       p.budgets,
				Blocks:       p.blocks,
				Times:        p.keyFacts.Times, KeyEnds: p.keyFacts.History,
				Selection:       p.mirrorSelection(),
				CheckResolver:   p.testResolver,
				Continues:       p.sharing.continues,
				Restored:        p.restored(),
				ErasureRequests: p.erasures, ErasureDelay: c.Erasure.Delay, KeyAges: p.seniority,
				TrustErasures: c.Peers.TrustErasures, Quorum: c.Peers.Quorum, Now: p.now, Logger: logger,
			})
			p.observers.mirror = m
			return m, err
		},
	}
	if c.IsMirror() {
		options.OnlyReads = p.describeMirror
		options.MayLackRecords = nil
	}
	if p.federation, err = gossip.New(options); err != nil {
		return view.Part{}, err
	}
	p.observers.mirror.Roll().Publish(p.observers.current)
	p.updateObservers()
	jobs := []view.Job{
		{Failure: "the federation has stopped", Step: view.Once(p.federation.Run)},
		p.keepObservers(),
	}
	if !c.IsMirror() {
		p.fetchFromPeers(outside)
		jobs = append(jobs, p.ownLogJobs()...)
	}
	return view.Part{Load: p.keyFacts.Times.Reread, Jobs: jobs, Close: p.federation.Close}, nil
}

// ownLogJobs look after the node's own key and log.
func (p *parts) ownLogJobs() []view.Job {
	return []view.Job{
		{Failure: "the node's key was not found at its domain", Level: slog.LevelDebug, Step: p.watchOwnKey()},
		{
			Failure: "cannot append the records of an earlier log yet", Level: slog.LevelDebug,
			Step: view.Once(p.reenter), After: p.federation.Confirmed(), Retry: reenterPause,
		},
	}
}

// openObserver logs the keys that the node sees.
func (p *parts) openObserver(context.Context) (_ view.Part, err error) {
	c := p.config
	p.confirmed, err = confirmation.Open(confirmation.Options{
		Store: p.store, Origin: c.LogOrigin(), Key: p.key, LookUp: p.discoverer.Refresh, Now: p.now,
	})
	if err != nil {
		return view.Part{}, err
	}
	p.observer, err = observer.New(observer.Options{
		Node: c.Domain, Network: c.LogOrigin().Network, Key: p.key, Log: p.confirmed, Keys: p.discoverer,
		Domains: []string{c.Domain},
		Logged:  p.federation.Observed, Now: p.now, Logger: p.logger.With("package", "observer"),
	})
	return view.Part{Jobs: []view.Job{
		{Failure: "key observations have stopped", Level: slog.LevelError, Step: view.Once(p.runObserver)},
		p.confirming(),
	}}, err
}

// keysSeen is discovery's hook for the result of each look-up. If there is an observer, it is set
// before the first look-up.
func (p *parts) keysSeen(report *discovery.Report) {
	p.keyFacts.History.LookedUp(report)
	p.seniority.LookedUp(report)
	p.noteSlip(report)
	if p.mirroring.keys != nil {
		p.mirroring.keys.LookedUp(report)
	}
	if p.observer != nil {
		p.observer.Observe(report)
	}
}

// keyUsed is the verifier's hook for the key of each record that it accepts.
func (p *parts) keyUsed(found *protocol.FoundKey) {
	if p.observer != nil {
		p.observer.Accepted(found)
	}
}

// addFederation adds the node's log and its peers to the API's options.
func (p *parts) addFederation(o *api.Options) error {
	o.Origin = p.config.LogOrigin()
	o.Guard = p.guard
	name := o.Origin.String()
	cosigner, err := translog.NewCosigner(name, p.key, p.now)
	if err != nil {
		return err
	}
	o.LogKey, o.Witness = translog.VerifierKey(name, p.key.Public().(ed25519.PublicKey)), cosigner.VerifierKey()
	if o.Index = p.index; p.sharing.follows() {
		o.Federation = followedFederation{p.board}
		return nil
	}
	o.Federation = p.federation
	o.AddPeer = p.federation.Registry().Add
	o.RemovePeer = p.federation.Registry().Remove
	o.StorePeer = p.storePeer
	o.Publication = p.publication.Await
	o.SignErasure = func(draft protocol.ErasureDraft) (*protocol.Erasure, error) { return draft.Sign(p.key) }
	return nil
}

// restored reports whether the data comes from a backup, and the log has not been confirmed since.
func (p *parts) restored() bool { return p.marks().Has(backup.RestoredFile) }

// reenterPause is the wait after a failed attempt to append records again.
const reenterPause = 10 * time.Second

// reenter appends records of an earlier log to the current one if peers cannot accept them there
// yet, because a wrong clock gave them a time in the future.
func (p *parts) reenter(ctx context.Context) error {
	_ = p.marks().Remove(backup.RestoredFile) // the log is confirmed; there is seldom one
	count, err := p.store.Reenter(ctx)
	if count > 0 {
		p.logger.Info("appended records to the current log that an earlier log has at a future time", "records", count)
	}
	return err
}

// How often the node checks that its domain publishes its key.
const (
	ownKeyMissing = time.Minute
	ownKeyFound   = time.Hour
)

// watchOwnKey warns while the node's domain does not publish the node's key, because clients and
// peers then reject what the node signs.
func (p *parts) watchOwnKey() view.Step {
	public := p.key.Public().(ed25519.PublicKey)
	warned := false
	return func(ctx context.Context) (time.Duration, error) {
		_, err := p.discoverer.FindKey(ctx, p.config.Domain, p.fingerprint)
		refusal, missing := errors.AsType[*protocol.Error](err)
		p.keyMissing.Store(missing)
		switch {
		case missing && !warned:
			warned = true
			p.logger.Warn("the node's key is not published for its domain: until it is, nobody can verify this node's "+
				"receipts, and peers do not mirror it",
				"domain", p.config.Domain, "why", refusal.Message, "name", "_mir-key."+
					p.config.Domain, "txt", protocol.KeyRecord(public))
		case err == nil && warned:
			warned = false
			p.logger.Info("the node's key is published for its domain", "domain", p.config.Domain)
		}
		if err != nil {
			return ownKeyMissing, err
		}
		return ownKeyFound, nil
	}
}

// recheckKey notices soon that a missing key was published. It never fails: the node takes claims all the same.
func (p *parts) recheckKey(ctx context.Context) error {
	if p.keyMissing.Load() {
		_, err := p.discoverer.FindKey(ctx, p.config.Domain, p.fingerprint)
		p.keyMissing.Store(err != nil)
	}
	return nil
}

func (p *parts) keyDoubt() string {
	if _, err := p.config.PublishedDocuments(); err != nil {
		return problems.SaysPublishInvalid
	}
	if p.ownKeyRevoked() {
		return problems.SaysKeyRevoked
	}
	if !p.keyMissing.Load() {
		return ""
	}
	return "the node has not seen its key at its domain yet: until it is there, nobody can verify its receipts"
}

// gossipAddress returns the address for hints from other nodes, or "".
func (p *parts) gossipAddress() string {
	if p.federation == nil {
		return ""
	}
	address, ok := p.federation.HintAddress()
	if !ok {
		return ""
	}
	return address.String()
}
