package node

import (
	"context"
	"fmt"
	"net/url"
	"sync"

	"mirnode/api"
	"mirnode/assertions"
	"mirnode/discovery"
	"mirnode/hosted"
	"mirnode/issuers"
	"mirnode/protocol"
	"mirnode/store"
)

// issuing has what a node knows about issuers. A node without a domain has no issuers.
type issuing struct {
	directory  *issuers.Directory // nil without a domain, like hosted
	hosted     *hosted.Issuers
	assertions *assertions.Service
}

// learned is the store's hook for new records. The store calls it only after it was opened, when
// the fields are set.
func (i *issuing) learned(r protocol.Record) {
	if i.directory != nil {
		i.directory.Learned(r)
	}
	if i.hosted != nil {
		i.hosted.Learned(r)
	}
}

// openIssuing makes the services for issuers and their assertions. Nothing is sent yet.
func (n *Node) openIssuing(ctx context.Context) (err error) {
	c := &n.config
	options := assertions.Options{
		Store: n.store, Issuers: noIssuers{}, Home: c.Domain, Network: protocol.Network(c.Network),
		LookupURL: c.lookupURL(),
		Now:       n.now, Clock: n.clockWrong, Logger: n.logger.With("package", "assertions"),
	}
	if n.key != nil {
		if err := n.openHosted(ctx); err != nil {
			return err
		}
		options.Issuers, options.Hosted, options.NodeURL = n.issuing.directory, n.issuing.hosted, n.peerURL
		options.Sign = func(draft protocol.MetadataEditDraft) (*protocol.MetadataEdit, error) {
			return draft.Sign(n.key)
		}
	}
	n.issuing.assertions, err = assertions.New(options)
	return err
}

func (n *Node) openHosted(ctx context.Context) (err error) {
	c, texts := &n.config, txtResolver{n.discoverer}
	n.issuing.directory, err = issuers.New(issuers.Options{
		Store: n.store, DNS: texts, Keys: n.discoverer, Home: c.Domain, Now: n.now,
		Logger: n.logger.With("package", "issuers"),
	})
	if err != nil {
		return err
	}
	n.issuing.hosted, err = hosted.New(ctx, hosted.Options{
		Store: n.store, Directory: n.issuing.directory, DNS: texts, Home: c.Domain,
		Network: protocol.Network(c.Network),
		Sign:    func(draft protocol.IssuerDraft) (*protocol.Issuer, error) { return draft.Sign(n.key) },
		Policy:  c.Issuers.policy(), Now: n.now, Logger: n.logger.With("package", "hosted"),
		Revocations: n.revoking.journal,
	})
	return err
}

func (i *Issuers) policy() hosted.Policy {
	return hosted.Policy{
		RequirePlan: i.RequirePlan, ActivityAssertions: i.ActivityAssertions, ActivityDays: i.ActivityDays,
		TokenLife: i.TokenLife, Recheck: i.DomainRecheck, PerOrganisation: i.PerOrganisation,
		Tiers: i.Tiers,
	}
}

// addIssuing adds issuers and assertions to the API's options.
func (n *Node) addIssuing(o *api.Options) {
	o.Assertions = n.issuing.assertions
	o.Contact = n.config.contactURL()
	if n.config.LookupURL != "" || o.Network != "development" { // no browser finds the domains of a local cluster
		o.LookupURL = n.config.lookupURL()
	}
	o.Policy = n.config.Issuers.policy()
	o.PartnersOnly = n.config.Submission == submissionPartners
	if n.issuing.hosted != nil { // a nil pointer in an interface would not be nil
		o.Issuers, o.Hosted = n.issuing.directory, n.issuing.hosted
	}
}

// watchIssuers runs the periodic checks of issuers until ctx ends. The returned function waits for
// them.
func (n *Node) watchIssuers(ctx context.Context) (wait func()) {
	var running sync.WaitGroup
	if n.issuing.hosted != nil {
		for what, run := range map[string]func(context.Context) error{
			"the checks of issuers' domains": n.issuing.directory.Run,
			"the checks of hosted issuers":   n.issuing.hosted.Run,
		} {
			running.Go(func() {
				if err := run(ctx); err != nil && ctx.Err() == nil {
					n.logger.Error(what+" have stopped", "error", err)
				}
			})
		}
	}
	return running.Wait
}

// peerURL returns the URL of a peer's API, or "" if it is not known.
func (n *Node) peerURL(domain string) string {
	peer, known := n.federation.Registry().Peer(domain)
	if !known {
		return ""
	}
	if u, err := url.Parse(peer.URL); err != nil || u.Scheme != "https" {
		return ""
	}
	return peer.URL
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
