package node

import (
	"context"

	"mirnode/history"
	"mirnode/internal/rules/private"
)

// privateEvents returns the access to private events, or nil in a process that signs no events.
func (p *parts) privateEvents() *private.Events {
	if p.events == nil {
		return nil
	}
	return &private.Events{
		Store: p.store, KeyHistory: p.keyFacts.History, Revocations: p.revoking.journal, Forget: subjectTraces{p}.Forget,
	}
}

// keptFromPeers reports whether a link's subject has, or is going to have, only private events. Asking
// a peer who has looked it up would give the peer the subject and its domain.
func (p *parts) keptFromPeers(ctx context.Context, link history.Link) (bool, error) {
	held := p.privateEvents()
	owner, err := held.Owner(ctx, link.Subject)
	if err != nil || held == nil || owner == "" && !p.events.ChosePrivate(link.Domain) {
		return false, err
	}
	public, err := held.Public(ctx, link.Domain, link.Subject)
	return !public, err
}
