package node

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"time"

	"mirnode/api"
	"mirnode/client"
	"mirnode/internal/serving/moderation/withholding"
	"mirnode/internal/serving/rules/moves"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/serving/trust/anchors"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
)

// issuing has what a node knows about issuers. A node with neither a domain nor peers knows none.
type issuing struct {
	directory  *issuers.Directory // nil with neither a domain nor peers
	hosted     *hosted.Issuers    // nil without a domain, and at a follower
	anchors    *anchors.Registry
	moves      *moves.Service // nil like directory
	assertions *assertions.Service
	withheld   *withholding.List // nil like directory
}

// mayEnd is the store's hook that decides whether a revocation counts. A node without a domain
// checks no issuer's domain, so it knows no anchors.
func (i *issuing) mayEnd(a *store.AssertionState, e store.Ending) bool {
	return i.anchors == nil || i.anchors.MayEnd(a, e)
}

// Judge implements [store.DirectJudge].
func (i *issuing) Judge(
	a *store.AssertionState, r *protocol.DirectRevocation, positions []store.LogPosition, arrived time.Time,
) store.DirectVerdict {
	if i.moves == nil {
		return store.DirectVerdict{Counts: true, BelievedAt: r.Time}
	}
	return i.moves.Judge(a, r, positions, arrived)
}

// Undecided implements [store.DirectJudge].
func (i *issuing) Undecided(a *store.AssertionState) bool {
	return i.moves != nil && i.moves.Undecided(a)
}

// left is the store's hook for the moves of issuers.
func (i *issuing) left(issuer []byte) *protocol.Move {
	if i.directory == nil {
		return nil
	}
	return i.directory.Left(issuer)
}

func (p *parts) openAssertions(context.Context) (_ view.Part, err error) {
	c := p.config
	options := assertions.Options{
		Store: p.store, Issuers: noIssuers{}, Home: c.Domain, Network: protocol.Network(c.Network),
		LookupURL: c.LookupBase(), Withheld: p.issuing.withheld, Blocks: p.blocks, Revocations: p.revoking.journal,
		Now: p.now, Clock: p.clockWrong, Logger: p.logger.With("package", "assertions"),
	}
	if p.issuing.directory != nil {
		options.Issuers = p.issuing.directory
	}
	if p.issuing.hosted != nil {
		options.Hosted, options.NodeURL = p.issuing.hosted, p.peerURL
		options.Sign = func(draft protocol.MetadataEditDraft) (*protocol.MetadataEdit, error) {
			return draft.Sign(p.key)
		}
	}
	if p.issuing.assertions, err = assertions.New(options); err != nil {
		return view.Part{}, err
	}
	p.declarations.Register(protocol.KindDetailCode, p.issuing.assertions.DetailRule())
	p.declarations.Register(protocol.KindAttachment, p.issuing.assertions.DetailRule())
	return p.issuing.assertions.ChangesPart(p.sharing.role()), nil
}

func (p *parts) openAnchors(context.Context) (_ view.Part, err error) {
	p.issuing.anchors, err = anchors.New(anchors.Options{
		Store: p.store, Keys: anchorKeys{p}, Home: p.config.Self().Domain, Left: p.issuing.left, Named: p.isNamed,
		Times: p.keyFacts.Times, Declared: p.keyFacts.Status.Status, Timeline: p.keyFacts.History.Timeline,
		AskLeader: p.sharing.askLeader, Unprompted: p.config.IsMirror(), Changed: p.seniority.IssuerChanged,
		Now: p.now, Logger: p.logger.With("package", "anchors"),
	})
	if err != nil {
		return view.Part{}, err
	}
	for _, kind := range anchors.Kinds() {
		p.declarations.Register(kind, p.issuing.anchors.Rule())
	}
	return p.issuing.anchors.Part(), nil
}

func (p *parts) openIssuers(context.Context) (_ view.Part, err error) {
	c, texts := p.config, p.tokenResolver()
	p.issuing.directory, err = issuers.New(issuers.Options{
		Store: p.store, DNS: texts, Keys: anchorKeys{p}, Home: c.Self().Domain, Named: p.isNamed, Now: p.now,
		Anchors: p.issuing.anchors, Withheld: p.issuing.withheld, Logger: p.logger.With("package", "issuers"),
		Shared: p.sharing.onDatabase(), AskLeader: p.sharing.askLeader, Unprompted: c.IsMirror(),
		Lost:     func(id string) { p.issuing.hosted.RecheckSoon(id) },
		Namesake: p.tellOfNamesake, Unanchored: p.tellOfUnanchored, LoggedAt: p.issuerLoggedAt,
		Attestations: p.attestations(),
	})
	if err != nil {
		return view.Part{}, err
	}
	p.declarations.Register(protocol.KindDomainSighting, declaration.Rule{})
	d := p.issuing.directory
	return view.Part{
		Learned: d.Learned, Share: d.Save,
		Follows: func(space, _ string) bool { return issuers.Follows(space) }, Follow: view.EachValue(d.Follow),
		Jobs: []view.Job{{Role: view.Leader, Step: view.Once(d.Run)}},
	}, nil
}

// attestations returns how the node shares its sightings of domains. A mirror only reads those of others.
func (p *parts) attestations() *issuers.Attestations {
	a := &issuers.Attestations{
		Log: p.logSighting, Read: p.store.Declarations, Observers: p.namedPeers, Quorum: p.config.Peers.Quorum,
		Published: p.keyFacts.History.Witnessed, Defer: p.confirmed.DeferSighting, // a follower logs none
		KeyEnded: p.keyFacts.History.Ended, Electorate: p.observers.current.Get,
	}
	if p.config.IsMirror() {
		a.Log = func(context.Context, protocol.DomainSightingDraft) error { return nil }
		a.Defer = nil
	}
	return a
}

func (p *parts) openMoves(ctx context.Context) (view.Part, error) {
	c := p.config
	service, err := moves.Open(ctx, moves.Options{
		Store: p.store, Declarations: p.declarations, Issuers: p.issuing.directory, Hosted: p.issuing.hosted,
		Keys: p.discoverer, Home: c.Self().Domain, Quorum: p.observers.mirror.IsQuorum,
		Anchors: p.issuing.anchors, KeyFacts: p.keyFacts, Withheld: p.issuing.withheld,
		Now: p.now, Logger: p.logger.With("package", "moves"),
	})
	if err != nil {
		return view.Part{}, err
	}
	p.issuing.moves = service
	return service.Part(), nil
}

func (p *parts) openHosted(ctx context.Context) (_ view.Part, err error) {
	c, texts := p.config, txtResolver{p}
	p.issuing.hosted, err = hosted.New(ctx, hosted.Options{
		Store: p.store, Directory: p.issuing.directory, DNS: texts, Home: c.Domain,
		Network: protocol.Network(c.Network),
		Sign:    func(draft protocol.IssuerDraft) (*protocol.Issuer, error) { return draft.Sign(p.key) },
		Policy:  c.Policy(), Now: p.now, Logger: p.logger.With("package", "hosted"),
		Revocations: p.revoking.journal, Withheld: p.issuing.withheld, Blocked: p.blocks.WhyIssuerBlocked,
		Silent: func(id, domain string) error { return p.feed.DomainSilent(id, domain) },
	})
	h := p.issuing.hosted
	return view.Part{
		Learned: h.Learned,
		Jobs:    []view.Job{{Step: view.Once(h.Run)}},
		Close: func() error {
			if err := h.SaveUsage(context.Background()); err != nil {
				p.logger.Warn("cannot save what issuers used in the last minute", "error", err)
			}
			return nil
		},
	}, err
}

// issuerLoggedAt returns when an issuer's record was first logged, as far as this node believes its logs.
func (p *parts) issuerLoggedAt(ctx context.Context, record *protocol.Issuer) (time.Time, error) {
	held, err := p.store.Record(ctx, record.RecordHash())
	return p.keyFacts.Times.FirstLogged(held.Positions), err
}

// logSighting signs a sighting of an issuer's domain and appends it to the local log.
func (p *parts) logSighting(ctx context.Context, draft protocol.DomainSightingDraft) error {
	p.awaitLog(ctx)
	draft.Observer, draft.Network, draft.Issued = p.config.Domain, protocol.Network(p.config.Network), p.now()
	sighting, err := draft.Sign(p.key)
	if err == nil {
		_, err = p.store.AppendStatement(ctx, sighting)
	}
	return err
}

// isNamed reports whether the operator has named a peer. It does not call the store.
func (p *parts) isNamed(domain string) bool {
	if p.federation == nil || p.federation.Registry().Closed(domain) { // a follower checks no domains
		return false
	}
	peer, admitted := p.federation.Registry().Peer(domain)
	return (admitted && peer.Configured) || p.peerList.Has(domain)
}

// domainsWaiting is a detail of /readyz. The node is ready meanwhile, and its answers mark those issuers.
func (p *parts) domainsWaiting() string {
	domains, about := p.issuing.directory.Waiting()
	if domains == 0 {
		return ""
	}
	return fmt.Sprintf("issuers' domains that await their first check: %d, for about %v",
		domains, max(about.Round(time.Second), time.Second))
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
	o.TipLine = p.config.TipLineURL()
	if p.config.ExamplesDir != "" {
		o.Examples = os.DirFS(p.config.ExamplesDir)
	}
	if p.config.LookupURL != "" || o.Network != "development" { // no browser finds the domains of a local cluster
		o.LookupURL = p.config.LookupBase()
	}
	o.Policy = p.config.Policy()
	if p.issuing.directory != nil { // a nil pointer in an interface would not be nil
		o.Issuers = p.issuing.directory
		o.Checks = append(o.Checks,
			api.Check{Name: "issuers", Ready: func(context.Context) error { return nil }, Doubt: p.domainsWaiting})
	}
	if p.issuing.hosted != nil {
		o.Hosted = p.issuing.hosted
	}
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

// tellOfUnanchored alerts an issuer. After an error, the keys still appear under "Needs attention".
func (p *parts) tellOfUnanchored(id, domain string, fingerprints []string) {
	if err := p.feed.KeysUnanchored(id, domain, fingerprints); err != nil {
		p.logger.Warn("cannot tell an issuer that its keys are no longer anchored", "issuer", id, "error", err)
	}
}

// anchorKeys finds the keys that issuers' domains publish. It has the domains observed that publish one,
// so that nodes which join later can learn of the anchor.
type anchorKeys struct{ parts *parts }

// FindKey returns a key that the domain publishes and that is not revoked.
func (k anchorKeys) FindKey(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, error) {
	found, err := k.parts.keyFacts.Status.FindKey(ctx, domain, fingerprint)
	if err == nil {
		k.parts.keyUsed(&found)
	}
	return found, err
}

// Refresh asks the domain again, within its rate limit.
func (k anchorKeys) Refresh(ctx context.Context, domain string) {
	_, _ = k.parts.discoverer.Refresh(ctx, domain) // FindKey reports a domain that does not answer
}

// noIssuers stands in for the directory on a node without a domain.
type noIssuers struct{}

// Issuer always returns store.ErrNotFound.
func (noIssuers) Issuer(_ context.Context, id string) (*issuers.State, error) {
	return nil, fmt.Errorf("the issuer %.60q: %w", id, store.ErrNotFound)
}

// CheckFirst does nothing.
func (noIssuers) CheckFirst(string) {}

// Changes always returns 0.
func (noIssuers) Changes() uint64 { return 0 }
