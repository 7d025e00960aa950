package partner

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/erasure"
	"mirnode/internal/serving/services/events"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

// ErasureHint tells a partner how to name what it wants erased.
const ErasureHint = `send one of userExternalId, subject and claimIds, as in {"userExternalId":"4711"}`

// Erasures signs erasure requests for partners, with the key that signs their events. It is safe
// for concurrent use.
type Erasures struct {
	Events   *Events
	Reporter *erasure.Reporter // nil at a node that knows no requests, which refuses every call
	Now      func() time.Time
}

// Request erases the private events that an order names. For public claims it signs and logs an
// erasure request for the issuer's domain, and returns its state here.
func (e *Erasures) Request(
	ctx context.Context, asker netip.Addr, issuer string, order client.ErasureOrder,
) (*client.ErasureStatus, error) {
	if e.Reporter == nil {
		return nil, refusal.ErrNoHome
	}
	if (order.User != "" || order.Subject != "") == (len(order.Claims) > 0) {
		return nil, refusal.New(refusal.Invalid, ErasureHint, "the request must name either a person or claims")
	}
	domain, err := e.Events.Domain(ctx, issuer)
	if err != nil {
		return nil, err
	}
	caller := &hosted.Caller{Issuer: issuer, Domain: domain}
	erased, rest, err := e.erasePrivate(ctx, caller, order)
	if err != nil {
		return nil, err
	}
	earlier, err := e.eraseAtEarlierDomains(ctx, caller, order.User)
	if err != nil {
		return nil, err
	}
	erased += earlier
	if rest == nil {
		return e.unlogged(domain, erased), nil
	}
	status, err := e.logRequest(ctx, asker, caller, *rest)
	if err == nil {
		status.ErasedPrivate = erased
	}
	return status, err
}

func (e *Erasures) logRequest(
	ctx context.Context, asker netip.Addr, caller *hosted.Caller, order client.ErasureOrder,
) (*client.ErasureStatus, error) {
	issuer, domain := caller.Issuer, caller.Domain
	if !e.Events.signsFor(caller) {
		return nil, refusal.New(refusal.Forbidden,
			"sign it with your own key: mir erasure request --key FILE --domain "+domain+" --subject SUBJECT",
			"this node has no key of %s to sign the request with", domain)
	}
	signer, key, err := e.Events.Service.Choose(ctx, issuer, domain, e.Events.lookUpFor(asker))
	if err != nil {
		return nil, err
	}
	draft := protocol.ErasureRequestDraft{Domain: domain, Claims: order.Claims}
	if len(order.Claims) == 0 {
		draft.Subject, err = e.Events.subjectOf(caller, client.Person{User: order.User, Subject: order.Subject})
		if err != nil {
			return nil, err
		}
	}
	if err := e.linkEarlierKeys(ctx, signer, key); err != nil {
		return nil, err
	}
	sign := func(d protocol.ErasureRequestDraft) (*protocol.ErasureRequest, error) {
		return signer.SignErasure(d, key)
	}
	id, err := e.Reporter.Requests.Submit(ctx, draft, sign)
	if err != nil {
		return nil, err
	}
	return e.Reporter.Status(ctx, id, false)
}

// linkEarlierKeys logs the links that the key needs to erase what its predecessors signed. If one is
// refused, the claims of that key are reported as kept.
func (e *Erasures) linkEarlierKeys(ctx context.Context, signer *events.Signer, key int) error {
	if e.Events.Declarations == nil {
		return nil
	}
	links, err := signer.Successions(e.Events.Declarations.Network, key)
	if err != nil {
		return err
	}
	for _, link := range links {
		if slices.Contains(e.Events.KeyStatus.Lineage(link.Domain, link.Fingerprint), link.PreviousFingerprint) {
			continue
		}
		_, err := e.Events.Declarations.Submit(ctx, link)
		if _, refused := errors.AsType[*protocol.Error](err); err != nil && !refused {
			return err
		}
	}
	return nil
}
