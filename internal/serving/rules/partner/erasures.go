package partner

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"net/netip"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/erasure"
	"mirnode/internal/serving/rules/private"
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

// Request erases the private events that an order names. For public claims it signs and logs an erasure
// request for each domain that has some, and returns the state of those requests here.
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
	if len(order.Claims) > 0 {
		return e.eraseClaims(ctx, asker, caller, order.Claims)
	}
	status, err := e.erasePerson(ctx, asker, caller, client.Person{User: order.User, Subject: order.Subject})
	if err != nil {
		return nil, err
	}
	const incomplete = "this node has erased what it can, but the user may have events at the new home"
	return status, e.Events.refuseMoved(ctx, issuer, refusal.Conflict, incomplete)
}

// eraseClaims logs no request for private events. A request is public, and would show that the domain had
// these claims.
func (e *Erasures) eraseClaims(
	ctx context.Context, asker netip.Addr, caller *hosted.Caller, ids []string,
) (status *client.ErasureStatus, err error) {
	erased := 0
	if e.Events.Private != nil {
		sigHashes := make([][32]byte, len(ids))
		for i, id := range ids {
			if sigHashes[i], err = protocol.ParseClaimID(id); err != nil {
				return nil, err
			}
		}
		if erased, ids, err = e.Events.Private.EraseClaims(ctx, caller.Issuer, sigHashes); err != nil {
			return nil, err
		}
	}
	if len(ids) == 0 {
		status = e.unlogged(caller.Domain)
	} else {
		draft := protocol.ErasureRequestDraft{Domain: caller.Domain, Claims: ids}
		if status, err = e.logRequest(ctx, asker, caller.Issuer, draft); err != nil {
			return nil, err
		}
	}
	status.ErasedPrivate = erased
	return status, nil
}

// erasePerson erases a person at the present domain and at the earlier ones. After an error it can be
// called again.
func (e *Erasures) erasePerson(
	ctx context.Context, asker netip.Addr, caller *hosted.Caller, p client.Person,
) (*client.ErasureStatus, error) {
	if p.Subject == "" && len(e.Events.Service.Domains(caller.Issuer)) == 0 {
		return nil, noKeyToSign(protocol.ErasureRequestDraft{Domain: caller.Domain, Subject: "SUBJECT"})
	}
	subjects, err := e.Events.subjectsOf(ctx, caller, p)
	if err != nil {
		return nil, err
	}
	// An erasure by subject needs no master key. Without it, the erasure only fails to follow a move.
	secrets, err := e.Events.Service.Secrets(ctx, caller.Issuer, caller.Domain)
	if err != nil && !refusal.Is(err, refusal.Unavailable) {
		return nil, err
	}
	release, err := e.Events.users.hold(ctx, lockOfUsers(subjects))
	if err != nil {
		return nil, err
	}
	defer release()
	erased, err := e.erasePrivate(ctx, caller.Issuer, subjects)
	if err != nil {
		return nil, err
	}
	if err := e.Events.Service.RecordErased(ctx, caller.Issuer, secrets, subjects, e.Now()); err != nil {
		return nil, err
	}
	var earlier []client.ErasureStatus
	for _, subject := range subjects {
		if subject.Domain == caller.Domain {
			continue
		}
		if earlier, err = e.appendEarlier(ctx, asker, caller.Issuer, subject, earlier); err != nil {
			return nil, err
		}
	}
	status := e.unlogged(caller.Domain)
	if subjects[0].Domain == caller.Domain {
		if status, err = e.eraseAtPresentDomain(ctx, asker, caller.Issuer, subjects[0]); err != nil {
			return nil, err
		}
	}
	status.ErasedPrivate, status.EarlierDomains = erased, earlier
	for i := range earlier {
		status.Erased, status.Kept = status.Erased+earlier[i].Erased, status.Kept+earlier[i].Kept
	}
	if p.User != "" {
		status.Warning = e.warnOfEarlierSecret(caller.Issuer, subjects)
	}
	return status, nil
}

// warnOfEarlierSecret says which public claims an erasure by user cannot have found, or returns "".
func (e *Erasures) warnOfEarlierSecret(issuer string, subjects []events.Subject) string {
	for _, s := range subjects {
		if e.Events.Service.ReplacedSecret(issuer, s.Domain) {
			return s.Domain + " had public claims before it chose a new subject secret, and the node cannot tell " +
				"which of those are about this user. Erase them by their subject or their claim IDs"
		}
	}
	return ""
}

// erasePrivate erases the private events about some subjects, and returns their number. The node does not
// remember the customers of an issuer whose events it has never signed.
func (e *Erasures) erasePrivate(ctx context.Context, issuer string, subjects []events.Subject) (erased int, _ error) {
	if e.Events.Private == nil {
		return 0, nil
	}
	hasEvents, err := e.Events.Private.Has(ctx, issuer)
	if err != nil || !hasEvents && len(e.Events.Service.Domains(issuer)) == 0 {
		return 0, err
	}
	for _, s := range subjects {
		count, err := e.Events.Private.EraseSubject(ctx, private.Scope{Issuer: issuer, Domain: s.Domain,
			Subject: s.Hash})
		if err != nil {
			return 0, err
		}
		erased += count
	}
	return erased, nil
}

// eraseAtPresentDomain logs a request, unless that would be the first public sign of a customer of a shop
// with private events.
func (e *Erasures) eraseAtPresentDomain(
	ctx context.Context, asker netip.Addr, issuer string, s events.Subject,
) (*client.ErasureStatus, error) {
	public, err := e.Events.Private.PublicClaims(ctx, s.Domain, s.Hash)
	if err != nil {
		return nil, err
	}
	owner, err := e.Events.Private.Owner(ctx, s.Hash)
	if err != nil {
		return nil, err
	}
	isPrivateShop := slices.Contains(e.Events.Service.Domains(issuer), s.Domain) &&
		e.Events.Service.Visibility(issuer, s.Domain) == events.Private
	if e.Events.Private != nil && public == 0 && (owner == s.Domain || isPrivateShop) {
		return e.unlogged(s.Domain), nil
	}
	return e.logRequest(ctx, asker, issuer, protocol.ErasureRequestDraft{Domain: s.Domain, Subject: s.Hash})
}

// appendEarlier logs a request for an earlier domain that has public claims about a subject, and appends
// its state. If the node has no key that the domain still publishes, the state has the claims as kept.
func (e *Erasures) appendEarlier(
	ctx context.Context, asker netip.Addr, issuer string, s events.Subject, to []client.ErasureStatus,
) ([]client.ErasureStatus, error) {
	public, err := e.Events.Private.PublicClaims(ctx, s.Domain, s.Hash)
	if err != nil || public == 0 {
		return to, err
	}
	status, err := e.logRequest(ctx, asker, issuer, protocol.ErasureRequestDraft{Domain: s.Domain, Subject: s.Hash})
	_, rejected := errors.AsType[*protocol.Error](err)
	_, silent := errors.AsType[*protocol.UnreachableError](err)
	if rejected || silent || refusal.Is(err, refusal.Forbidden) {
		status, err = e.unlogged(s.Domain), nil
		status.Kept, status.Subject = public, s.Hash
	}
	if err != nil {
		return nil, err
	}
	return append(to, *status), nil
}

// logRequest signs a request with the issuer's key for the draft's domain, and logs it.
func (e *Erasures) logRequest(
	ctx context.Context, asker netip.Addr, issuer string, draft protocol.ErasureRequestDraft,
) (*client.ErasureStatus, error) {
	if len(e.Events.Service.Keys(issuer, draft.Domain)) == 0 {
		return nil, noKeyToSign(draft)
	}
	signer, key, err := e.Events.publishedKey(ctx, asker, issuer, draft.Domain)
	if err != nil {
		return nil, err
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
	status, err := e.Reporter.Status(ctx, id, false)
	if err == nil && status.Kept > 0 {
		status.Subject = draft.Subject
	}
	return status, err
}

// noKeyToSign tells an issuer how to sign a request itself.
func noKeyToSign(draft protocol.ErasureRequestDraft) error {
	what := "CLAIM-ID"
	if draft.Subject != "" {
		what = "--subject " + draft.Subject
	}
	return refusal.New(refusal.Forbidden,
		"sign it with the key that signed the claims, which is your own or one that `mir issuer events stop` has "+
			"saved: mir erasure request --key FILE --domain "+draft.Domain+" "+what,
		"this node has no key of %s to sign the request with, so it has erased no public claims of that domain",
		draft.Domain)
}

// unlogged is the answer to an order that needed no erasure request. Every answer has an ID, so this
// one gets a random one, which no node knows.
func (e *Erasures) unlogged(domain string) *client.ErasureStatus {
	var id [32]byte
	_, _ = rand.Read(id[:]) // never fails
	status := &client.ErasureStatus{
		ID: "erasure_" + hex.EncodeToString(id[:]), Domain: domain, Unlogged: true,
	}
	status.Node, status.State = e.Reporter.Node, client.ErasureApplied
	status.AppliedAt = e.Now().UTC().Truncate(time.Millisecond)
	return status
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
