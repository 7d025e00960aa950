package node

import (
	"context"
	"errors"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/moderation/erasure"
	"mirnode/internal/serving/peers"
	"mirnode/internal/serving/rules/private"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
)

// openErasures reads the erasure requests. A follower needs them too, in order to refuse claims.
func (p *parts) openErasures(ctx context.Context) (_ view.Part, err error) {
	p.erasures, err = erasure.Open(ctx, erasure.Options{
		Store: p.store, Declarations: p.declarations, Keys: p.keyFacts, Delay: p.config.Erasure.Delay,
		Owner: peers.RegistrableDomain, Logger: p.logger.With("package", "erasure"), Now: p.now,
		ReadKeys: func(ctx context.Context, domain string) { _, _ = p.discoverer.Refresh(ctx, domain) },
	})
	if err != nil {
		return view.Part{}, err
	}
	p.erasuresOpen.Store(p.erasures)
	started := p.now()
	worker := erasure.Worker{
		Requests: p.erasures, Traces: subjectTraces{p}, Alert: p.alertOfErasure, ForgetTimes: p.forgetTimes,
		CaughtUp: func() bool { return p.hasCaughtUp(started) },
		Eraser:   erasure.Eraser{Store: p.store, Node: p.config.Domain, Network: p.declarations.Network, Now: p.now},
	}
	if p.key != nil {
		worker.Eraser.Sign = func(draft protocol.ErasureDraft) (*protocol.Erasure, error) { return draft.Sign(p.key) }
	}
	return worker.Part(), nil
}

// userErased is the store's hook for claims whose user is erased.
func (p *parts) userErased(claim *protocol.Claim) bool { return p.erasuresOpen.Load().NamesUser(claim) }

// erasedTimes returns the access to the times of erased events, which a node without private events has too.
func (p *parts) erasedTimes() *private.Events {
	return &private.Events{Store: p.store, Revocations: p.revoking.journal}
}

func (p *parts) forgetTimes(ctx context.Context, domain, subject string, issued time.Time) error {
	return p.erasedTimes().ForgetTimes(ctx, domain, subject, issued)
}

// hasCaughtUp reports whether the node has all that was logged before its start, or has waited long enough.
func (p *parts) hasCaughtUp(started time.Time) bool {
	if p.federation == nil || p.now().Sub(started) > catchUpWithin {
		return true
	}
	details := p.federation.Coverage().Now().Details(p.now())
	if details == nil || details.Coverage.State != client.CoverageCurrent {
		return false
	}
	asOf := details.Coverage.CurrentAsOf
	return asOf.IsZero() || !asOf.Before(started)
}

// erasureReporter returns what tells clients about erasure requests.
func (p *parts) erasureReporter() *erasure.Reporter {
	reporter := &erasure.Reporter{Requests: p.erasures, Node: p.config.Domain}
	if p.federation != nil && !p.config.IsMirror() {
		reporter.Peers = struct {
			*peers.Registry
			*peers.Client
		}{p.federation.Registry(), p.peerClient}
	}
	return reporter
}

func (p *parts) alertOfErasure(r *protocol.ErasureRequest, due time.Time) error {
	if p.feed == nil {
		return nil
	}
	return p.feed.ErasureRequested(r, due)
}

// subjectTraces are the access log and the links of accounts.
type subjectTraces struct{ *parts }

// EachSubject implements [erasure.Traces].
func (t subjectTraces) EachSubject(ctx context.Context, visit func(subject string)) error {
	if err := t.audit.EachSubject(ctx, visit); err != nil || t.accounts == nil {
		return err
	}
	return t.accounts.EachSubject(visit)
}

// Forget implements [erasure.Traces].
func (t subjectTraces) Forget(ctx context.Context, domain, subject string, owned bool) error {
	// The first public claim about a subject does not take it from the domain of its private events.
	owner, err := t.privateEvents().Owner(ctx, subject)
	if err != nil {
		return err
	}
	if owner != "" {
		owned = owner == domain
	}
	if owned {
		err = t.audit.Forget(ctx, subject)
	}
	if t.accounts != nil {
		err = errors.Join(err, t.accounts.ForgetSubject(domain, subject))
	}
	return err
}
