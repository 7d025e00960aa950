package node

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"sync"

	"mirnode/api"
	"mirnode/assertions"
	"mirnode/client"
	"mirnode/discovery"
	"mirnode/hosted"
	"mirnode/internal/moderation/withholding"
	"mirnode/internal/rules/moves"
	"mirnode/internal/trust/anchors"
	"mirnode/internal/trust/declaration"
	"mirnode/issuers"
	"mirnode/node/internal/bulletin"
	"mirnode/protocol"
	"mirnode/store"
)

// issuing has what a node knows about issuers. A node without a domain has no issuers.
type issuing struct {
	directory  *issuers.Directory // nil without a domain
	hosted     *hosted.Issuers    // nil without a domain, and at a follower
	anchors    *anchors.Registry
	migration  *moves.Service
	assertions *assertions.Service
	withheld   *withholding.List // nil without a domain
}

// learned is the store's hook for new records. The store calls it only after it was opened, when
// the fields are set.
func (i *issuing) learned(r protocol.Record) {
	if i.directory != nil {
		i.directory.Learned(r)
	}
	if revocation, ok := r.(*protocol.KeyRevocation); ok && i.anchors != nil {
		i.anchors.Withdrawn(revocation.Domain, revocation.Fingerprint)
	}
	if i.hosted != nil {
		i.hosted.Learned(r)
	}
}

// mayEnd is the store's hook that decides whether a revocation counts. A node without a domain
// checks no issuer's domain, so it knows no anchors.
func (i *issuing) mayEnd(a *store.AssertionState, e store.Ending) bool {
	return i.anchors == nil || i.anchors.MayEnd(a, e)
}

// left is the store's hook for the moves of issuers.
func (i *issuing) left(issuer []byte) *protocol.Move {
	if i.directory == nil {
		return nil
	}
	return i.directory.Left(issuer)
}

// openIssuing makes the services for issuers and their assertions. Nothing is sent yet.
func (p *parts) openIssuing(ctx context.Context) (err error) {
	c := p.config
	p.issuing.withheld = p.newWithheldList()
	options := assertions.Options{
		Store: p.store, Issuers: noIssuers{}, Home: c.Domain, Network: protocol.Network(c.Network),
		LookupURL: c.LookupBase(), Withheld: p.issuing.withheld, Blocks: p.blocks,
		Now: p.now, Clock: p.clockWrong, Logger: p.logger.With("package", "assertions"),
	}
	if p.key != nil {
		if err := p.openIssuers(ctx); err != nil {
			return err
		}
		options.Issuers = p.issuing.directory
	}
	if p.issuing.hosted != nil {
		options.Hosted, options.NodeURL = p.issuing.hosted, p.peerURL
		options.Sign = func(draft protocol.MetadataEditDraft) (*protocol.MetadataEdit, error) {
			return draft.Sign(p.key)
		}
	}
	p.issuing.assertions, err = assertions.New(options)
	return err
}

func (p *parts) openIssuers(ctx context.Context) (err error) {
	c, texts := p.config, txtResolver{p.discoverer}
	p.issuing.anchors, err = anchors.Open(anchors.Options{
		Store: p.store, Keys: anchorKeys{p}, Home: c.Domain, LoggedAt: p.logTimes.LoggedAt, Now: p.now,
		Logger: p.logger.With("package", "anchors"),
	})
	if err != nil {
		return err
	}
	p.declarations.Register(protocol.KindEndorsement, p.issuing.anchors.Rule())
	p.issuing.directory, err = issuers.New(issuers.Options{
		Store: p.store, DNS: texts, Keys: anchorKeys{p}, Home: c.Domain, Now: p.now,
		Anchors: p.issuing.anchors, Withheld: p.issuing.withheld, Logger: p.logger.With("package", "issuers"),
		Shared: p.sharing.onDatabase(), AskLeader: p.sharing.askLeader,
		// The directory calls these only while it runs, when all parts are open.
		Lost:     func(id string) { p.issuing.hosted.RecheckSoon(id) },
		Namesake: p.tellOfNamesake,
		Attestations: &issuers.Attestations{
			Log: p.logSighting, Read: p.store.Declarations, Observers: p.namedPeers, Quorum: c.Peers.Quorum,
			Published: p.keyHistory.Witnessed,
		},
	})
	if err != nil {
		return err
	}
	p.declarations.Register(protocol.KindDomainSighting, declaration.Rule{})
	if !p.sharing.follows() {
		if err := p.openHosted(ctx); err != nil {
			return err
		}
	}
	p.issuing.migration, err = moves.Open(ctx, moves.Options{
		Store: p.store, Declarations: p.declarations, Issuers: p.issuing.directory, Hosted: p.issuing.hosted,
		Keys: p.discoverer, Home: c.Domain, Quorum: p.observers.mirror.IsQuorum, LoggedAt: p.logTimes.LoggedAt,
		Withheld: p.issuing.withheld, Now: p.now, Logger: p.logger.With("package", "migration"),
	})
	return err
}

func (p *parts) openHosted(ctx context.Context) (err error) {
	c, texts := p.config, txtResolver{p.discoverer}
	p.issuing.hosted, err = hosted.New(ctx, hosted.Options{
		Store: p.store, Directory: p.issuing.directory, DNS: texts, Home: c.Domain,
		Network: protocol.Network(c.Network),
		Sign:    func(draft protocol.IssuerDraft) (*protocol.Issuer, error) { return draft.Sign(p.key) },
		Policy:  c.Policy(), Now: p.now, Logger: p.logger.With("package", "hosted"),
		Revocations: p.revoking.journal, Withheld: p.issuing.withheld, Blocked: p.blocks.WhyIssuerBlocked,
		Silent: func(id, domain string) error { return p.feed.DomainSilent(id, domain) },
	})
	return err
}

// logSighting signs a sighting of an issuer's domain and appends it to the local log.
func (p *parts) logSighting(ctx context.Context, draft protocol.DomainSightingDraft) error {
	draft.Observer, draft.Network, draft.Issued = p.config.Domain, protocol.Network(p.config.Network), p.now()
	sighting, err := draft.Sign(p.key)
	if err == nil {
		_, err = p.store.AppendStatement(ctx, sighting)
	}
	return err
}

// namedPeers returns the domains of the peers that the operator has named, including those that are
// gone, but not those that have signed two histories.
func (p *parts) namedPeers() []string {
	if p.board != nil {
		return cmp.Or(p.board.Trust(), &bulletin.Trust{}).Named
	}
	named := slices.Clone(p.config.Peers.Domains)
	for _, peer := range p.federation.Registry().Admitted() {
		named = slices.DeleteFunc(named, func(domain string) bool { return domain == peer.Domain })
		if status, _ := p.store.LogStatus(peer.Origin.String()); peer.Configured && !status.Frozen {
			named = append(named, peer.Domain)
		}
	}
	return named
}

// tellOfNamesake alerts an issuer. After an error, the next daily check of the namesake tries again.
func (p *parts) tellOfNamesake(id string, later client.Namesake) {
	if err := p.feed.Namesake(id, later); err != nil {
		p.logger.Warn("cannot tell an issuer about a namesake", "issuer", id, "error", err)
	}
}

// addIssuing adds issuers and assertions to the API's options.
func (p *parts) addIssuing(o *api.Options) {
	o.Assertions, o.Withheld = p.issuing.assertions, p.issuing.withheld
	o.Contact = p.config.ContactURL()
	if p.config.LookupURL != "" || o.Network != "development" { // no browser finds the domains of a local cluster
		o.LookupURL = p.config.LookupBase()
	}
	o.Policy = p.config.Policy()
	if p.issuing.directory != nil { // a nil pointer in an interface would not be nil
		o.Issuers = p.issuing.directory
	}
	if p.issuing.hosted != nil {
		o.Hosted = p.issuing.hosted
	}
}

// watchIssuers runs the periodic checks of issuers until ctx ends. The returned function waits for
// them.
func (p *parts) watchIssuers(ctx context.Context) (wait func()) {
	var running sync.WaitGroup
	if p.issuing.hosted != nil {
		for what, run := range map[string]func(context.Context) error{
			"the checks of issuers' domains": p.issuing.directory.Run,
			"the checks of anchored keys":    p.issuing.anchors.Run,
			"the checks of hosted issuers":   p.issuing.hosted.Run,
			"the follow-ups on moves":        p.issuing.migration.Run,
		} {
			running.Go(func() {
				if err := run(ctx); err != nil && ctx.Err() == nil {
					p.logger.Error(what+" have stopped", "error", err)
				}
			})
		}
	}
	return running.Wait
}

// peerURL returns the URL of a peer's API, or "" if it is not known.
func (p *parts) peerURL(domain string) string {
	peer, known := p.federation.Registry().Peer(domain)
	if !known {
		return ""
	}
	if u, err := url.Parse(peer.URL); err != nil || u.Scheme != "https" {
		return ""
	}
	return peer.URL
}

// anchorKeys finds the keys that issuers' domains publish. It has the domains observed that publish one,
// so that nodes which join later can learn of the anchor.
type anchorKeys struct{ parts *parts }

// FindKey returns a key that the domain publishes and that is not revoked.
func (k anchorKeys) FindKey(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, error) {
	found, err := k.parts.keyStatus.FindKey(ctx, domain, fingerprint)
	if err == nil {
		k.parts.keyUsed(&found)
	}
	return found, err
}

// txtResolver looks up TXT records past discovery's cache.
type txtResolver struct{ discoverer *discovery.Discoverer }

// TXT returns the records at a name.
func (t txtResolver) TXT(ctx context.Context, name string) ([]string, error) {
	answer, err := t.discoverer.TXT(ctx, name)
	return answer.Values, err
}

// noIssuers stands in for the directory on a node without a domain.
type noIssuers struct{}

// Issuer always returns store.ErrNotFound.
func (noIssuers) Issuer(_ context.Context, id string) (*issuers.State, error) {
	return nil, fmt.Errorf("the issuer %.60q: %w", id, store.ErrNotFound)
}
