package node

import (
	"context"

	"mirnode/internal/serving/rules/private"
	"mirnode/internal/serving/services/feed"
	"mirnode/internal/serving/services/history"
)

// privateEvents returns the access to private events, or nil in a process that signs no events.
func (p *parts) privateEvents() *private.Events {
	if p.events == nil {
		return nil
	}
	return &private.Events{
		Store: p.store, KeyHistory: p.keyFacts.History, Revocations: p.revoking.journal, Forget: subjectTraces{p}.Forget,
		IDs: p.issuing.directory.IDs,
	}
}

// keptFromPeers reports whether a link's subject has, or is going to have, only private events. Asking
// a peer who has looked it up would give the peer the subject and its domain.
func (p *parts) keptFromPeers(ctx context.Context, link history.Link) (bool, error) {
	held := p.privateEvents()
	owner, err := held.Owner(ctx, link.Subject)
	if err != nil || held == nil || owner == "" && !p.events.AnyKeepsPrivate(link.Domain) {
		return false, err
	}
	public, err := held.Public(ctx, link.Domain, link.Subject)
	return !public, err
}

// reportLostEvents asks the issuers that keep private events to send them again after a restore.
// A restore without an open review has been reported, or happened under an earlier version.
func (p *parts) reportLostEvents(ctx context.Context, restore string) error {
	if p.feed == nil || p.events == nil || p.revoking.journal.Review() == nil {
		return nil
	}
	report := feed.Restore{ID: restore, LostRemovals: p.mayLackRemovals(ctx)}
	return p.feed.ReportRestore(report, func(issuer, domain string) (bool, error) {
		if p.events.KeepsPrivate(issuer, domain) {
			return true, nil
		}
		return p.store.HasPrivate(ctx, issuer)
	})
}

// mayLackRemovals reports whether the restore that awaits its review may have lost erasures or undos of private
// events. It has not if either the journal or the log is complete, and both go back to the backup.
func (p *parts) mayLackRemovals(ctx context.Context) bool {
	review := p.revoking.journal.Review()
	if review == nil {
		return false
	}
	if !p.revoking.journal.KeptRemovalsAt(review.Since) {
		return true
	}
	asksPeers := len(p.peerList.Domains()) > 0 && !p.config.Origin.StartAlone
	return review.Incomplete && (!asksPeers || p.restoreEndedLog(ctx))
}
