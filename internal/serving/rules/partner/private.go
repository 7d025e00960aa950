package partner

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/rules/private"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

var errNoPrivateEvents = refusal.New(refusal.Forbidden, "ask the node's operator", "this node keeps no private events")

// ShowPrivate returns one of an issuer's private events, with its receipt.
func (e *Events) ShowPrivate(ctx context.Context, issuer string, sigHash [32]byte) (*client.PrivateEvent, error) {
	if err := e.Standing.May(issuer, hosted.ActionLookup); err != nil {
		return nil, err
	}
	return e.Private.Show(ctx, private.Scope{Issuer: issuer}, sigHash)
}

// erasePrivate erases the private events that an order names, and returns their number. It also
// returns what is left for an erasure request, or nil if there must be none: a request is public, and
// would show that the domain had this customer or these claims.
func (e *Erasures) erasePrivate(
	ctx context.Context, caller *hosted.Caller, order client.ErasureOrder,
) (erased int, rest *client.ErasureOrder, err error) {
	held := e.Events.Private
	switch {
	case held == nil, order.User != "" && !e.Events.signsFor(caller):
		return 0, &order, nil
	case len(order.Claims) > 0:
		return e.erasePrivateClaims(ctx, caller.Issuer, order)
	}
	subject, err := e.Events.subjectOf(caller, client.Person{User: order.User, Subject: order.Subject})
	if err != nil {
		return 0, nil, err
	}
	owner, err := held.Owner(ctx, subject)
	chosePrivate := e.Events.Service.KeepsPrivate(caller.Issuer, caller.Domain)
	if err != nil || owner != caller.Domain && !chosePrivate {
		return 0, &order, err
	}
	erased, err = held.EraseSubject(ctx, private.Scope{Issuer: caller.Issuer, Domain: caller.Domain, Subject: subject})
	if err != nil {
		return 0, nil, err
	}
	if public, err := held.Public(ctx, caller.Domain, subject); !public || err != nil {
		return erased, nil, err
	}
	return erased, &order, nil
}

// eraseAtEarlierDomains erases the private events that an issuer has sent about a user before it changed its
// domain, and returns their number. They still count in histories, but under another subject.
func (e *Erasures) eraseAtEarlierDomains(ctx context.Context, caller *hosted.Caller, user string) (erased int, _ error) {
	if e.Events.Private == nil || user == "" {
		return 0, nil
	}
	for _, domain := range e.Events.Service.Domains(caller.Issuer) {
		if domain == caller.Domain {
			continue
		}
		secret, err := e.Events.Service.ExportSecret(caller.Issuer, domain)
		if err != nil {
			return erased, err
		}
		subject := protocol.SubjectHMAC([]byte(secret), domain, user)
		count, err := e.Events.Private.EraseSubject(ctx, private.Scope{Issuer: caller.Issuer, Domain: domain, Subject: subject})
		if erased += count; err != nil {
			return erased, err
		}
	}
	return erased, nil
}

func (e *Erasures) erasePrivateClaims(
	ctx context.Context, issuer string, order client.ErasureOrder,
) (erased int, rest *client.ErasureOrder, err error) {
	sigHashes := make([][32]byte, len(order.Claims))
	for i, id := range order.Claims {
		if sigHashes[i], err = protocol.ParseClaimID(id); err != nil {
			return 0, nil, err
		}
	}
	if erased, order.Claims, err = e.Events.Private.EraseClaims(ctx, issuer, sigHashes); len(order.Claims) == 0 {
		return erased, nil, err
	}
	return erased, &order, err
}

// unlogged is the answer to an order that needed no erasure request. Every answer has an ID, so this
// one gets a random one, which no node knows.
func (e *Erasures) unlogged(domain string, erased int) *client.ErasureStatus {
	var id [32]byte
	_, _ = rand.Read(id[:]) // never fails
	status := &client.ErasureStatus{
		ID: "erasure_" + hex.EncodeToString(id[:]), Domain: domain, ErasedPrivate: erased, Unlogged: true,
	}
	status.Node, status.State = e.Reporter.Node, client.ErasureApplied
	status.AppliedAt = e.Now().UTC().Truncate(time.Millisecond)
	return status
}
