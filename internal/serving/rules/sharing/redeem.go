package sharing

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
)

// A link between two nodes takes a write at each. The person's node writes first, because the shop may
// ask as soon as its home has the other end. That write includes a notice, which makes the node redeem
// the code until the home has answered. Either node can therefore stop at any moment.

var errCodeUsed = refusal.New(refusal.NotFound, "ask the platform for a new code", "this code has already been used")

// Accept links the subject of a code to a session's account, in place of any earlier link of that
// subject. Sharing exact counts needs a confirmed session. The same account can repeat the call while
// the link exists. If the shop's home does not confirm the link, the error says that it is pending.
func (e *Exchange) Accept(
	ctx context.Context, s *accounts.Session, code string, consent accounts.Consent,
) (*accounts.Subject, error) {
	linked, err := e.storeOwnEnd(ctx, s, code, consent)
	if err != nil {
		return nil, err
	}
	e.linkedShops.Store(linked.Issuer, true)
	if linked.Home != "" {
		if err := e.redeemNow(context.WithoutCancel(ctx), linked); err != nil {
			return nil, err
		}
	}
	return linked, e.dropReplaced(ctx, s, linked)
}

// storeOwnEnd adds the link of a code to an account. If it is already there, only the consent changes.
func (e *Exchange) storeOwnEnd(
	ctx context.Context, s *accounts.Session, text string, consent accounts.Consent,
) (*accounts.Subject, error) {
	code, _ := splitCode(text)
	links, err := e.Accounts.Subjects(s)
	if err != nil {
		return nil, err
	}
	id := e.Accounts.LinkID(code) // the same however the code was typed
	for _, link := range links {
		if link.ID == id || link.Code != "" && e.Accounts.LinkID(link.Code) == id {
			return e.Accounts.ChangeConsent(s, link.ID, consent.Shared, &consent.Summary)
		}
	}
	offer, err := e.Offer(ctx, text)
	if err != nil {
		return nil, err
	}
	if offer.Home == "" {
		return e.Accounts.AcceptSubject(s, code, consent)
	}
	offer.Code = code
	offer.Summary = consent.Summary
	return e.Accounts.AdoptSubject(s, *offer, consent.Shared)
}

// redeemNow delivers the notice of a link's acceptance if that is still waiting. The error is
// errCodeUsed if the link no longer exists afterwards.
func (e *Exchange) redeemNow(ctx context.Context, link *accounts.Subject) error {
	notices, err := e.Accounts.LinkNotices()
	if err != nil {
		return err
	}
	at := slices.IndexFunc(notices, func(n accounts.LinkNotice) bool {
		return n.To == link.Home && n.ID == link.ID && !n.Ended
	})
	if at >= 0 {
		err = e.tellPeer(ctx, notices[at])
	}
	if cause, silent := errors.AsType[Cause](err); silent {
		return &refusal.Error{
			Kind: refusal.Unavailable, RetryAfter: retryEvery,
			Message: "your choice is saved, but " + link.Home + " has not confirmed the link yet, because " + cause.Error(),
			Hint:    "this node keeps trying, so you do not need a new code",
		}
	}
	if err != nil {
		return err
	}
	held, err := e.Accounts.LinkedSubjects(link.Issuer, link.ID)
	if err == nil && len(held) == 0 {
		return errCodeUsed
	}
	return err
}

// redeem has a home store its end of an accepted link, and ends the link here if the home refuses. It
// can be repeated, and run concurrently. The error is a [Cause] if the home has not answered.
func (e *Exchange) redeem(ctx context.Context, n accounts.LinkNotice) error {
	held, err := e.Accounts.LinkedSubjects(n.Issuer, n.ID)
	if err != nil || len(held) == 0 { // the link has ended meanwhile
		return err
	}
	link := &held[0]
	a, err := e.call(ctx, n.To, request{Action: actionRedeem, Code: link.Code})
	if err == nil && a.State != stateOK {
		// An earlier attempt may have used the code up. Only then does the home answer about the link.
		a, err = e.call(ctx, n.To, request{
			Action: actionCounts, Issuer: n.Issuer, ID: n.ID, Question: rand.Text(), Asker: e.Queries.Node, Summary: true,
		})
	}
	if err != nil {
		return causeOf(err)
	}
	if a.State == stateUnknown && !a.Ended { // otherwise, the home's notice says how the link has ended
		return e.Accounts.EndSubjectFor(n.To, n.Issuer, n.ID, false)
	}
	e.keepTicket(link, a.Ticket)
	return nil
}

// dropReplaced ends the earlier links of an account that a new one replaces: those of the same subject
// with the same shop, also at a home that the shop has left or that has lost them.
func (e *Exchange) dropReplaced(ctx context.Context, s *accounts.Session, next *accounts.Subject) error {
	links, err := e.Accounts.Subjects(s)
	if err != nil {
		return err
	}
	for _, link := range links {
		if link.ID == next.ID || !sameSubject(&link, next) {
			continue
		}
		if link.Issuer == next.Issuer || e.movedTo(ctx, link.Issuer) != nil {
			if err := e.Accounts.EndReplacedSubject(link.Home, link.Issuer, link.ID); err != nil {
				return err
			}
		}
	}
	return nil
}
