package sharing

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/history"
	"mirnode/internal/serving/trust/peercall"
)

const (
	// maxName bounds the question and the asker, which a home repeats in its statement.
	maxName = 253

	requestHint = "the manual's page on shared histories specifies the requests"
)

// Answer returns the answer to a peer's request, for JSON. peer is the sender, once that is certain.
// charge counts the request against the sender's budgets. The errors are those of charge,
// [history.ErrNotNamed], refusals, and those that mean "not now".
func (e *Exchange) Answer(
	ctx context.Context, body []byte, charge func(peer string, billing budget.Billing) error,
) (peer string, _ any, _ error) {
	if e.Queries == nil {
		return "", nil, refusal.ErrNoAccessLog
	}
	var r request
	err := e.channel().Receive(route, body, &r)
	if errors.Is(err, peercall.ErrMalformed) || len(r.Question) > maxName || len(r.Asker) > maxName {
		return "", nil, refusal.New(refusal.Invalid, requestHint, "%v", peercall.ErrMalformed)
	}
	if err != nil {
		return "", nil, err
	}
	if err := charge(r.From, billingOf(r.Action)); err != nil {
		return r.From, nil, err
	}
	a, err := e.answer(ctx, &r)
	switch cause, explained := errors.AsType[Cause](err); {
	case isUnknown(err):
		a, err = e.answerUnknown(&r)
	case cause == CauseLapsed:
		return r.From, answer{State: stateLapsed}, nil
	case explained:
		return r.From, answer{State: stateUnavailable, Cause: cause}, nil
	}
	return r.From, a, err
}

// billingOf says what a peer pays for when it asks for an action.
func billingOf(action string) budget.Billing {
	switch action {
	case actionEnd:
		return budget.Protected
	case actionPages, actionOffer, actionPreview, actionHistory, actionCounts, actionGrant:
		return budget.RowOnly
	}
	return budget.BySender
}

// answerUnknown tells a link whose end the sender has yet to hear of from one that a restore has lost.
func (e *Exchange) answerUnknown(r *request) (answer, error) {
	if r.ID == "" {
		return answer{State: stateUnknown}, nil
	}
	notices, err := e.Accounts.LinkNotices()
	ended := slices.ContainsFunc(notices, func(n accounts.LinkNotice) bool {
		return n.To == r.From && n.ID == r.ID && n.Ended
	})
	return answer{State: stateUnknown, Ended: ended}, err
}

var errNoLink = refusal.New(refusal.NotFound, "", "there is no such link")

// isUnknown reports whether an error means that a code or link does not exist.
func isUnknown(err error) bool { return refusal.Is(err, refusal.NotFound) }

func (e *Exchange) answer(ctx context.Context, r *request) (answer, error) {
	switch r.Action {
	case actionPages:
		return answer{State: stateOK, URL: e.Accounts.URL(), Ambiguous: len(e.homesOf(r.Code)) > 1}, nil
	case actionOffer:
		s, err := e.offerHere(r.Code)
		if err != nil {
			return answer{}, err
		}
		return answer{
			State: stateOK, Issuer: s.Issuer, ID: s.ID, Link: s.Signed, URL: s.ReturnURL, Replaces: s.Replaces,
		}, nil
	case actionPreview:
		return e.answerPreview(ctx, r)
	case actionRedeem:
		return e.answerRedeem(ctx, r)
	case actionFollow:
		return e.carry(ctx, r, nil)
	case actionEnd:
		if r.Replaced {
			return answer{State: stateOK}, e.Accounts.EndReplacedSubject(r.From, r.Issuer, r.ID)
		}
		return answer{State: stateOK}, e.Accounts.EndSubjectFor(r.From, r.Issuer, r.ID, r.Erased)
	case actionHistory:
		return e.answerHistory(ctx, r)
	case actionCounts:
		return e.answerCounts(ctx, r)
	case actionGrant:
		return e.answerGrant(ctx, r)
	}
	return answer{}, refusal.New(refusal.Invalid, requestHint, "this node does not know the request's action")
}

// namedLinks returns the link that a request names, followed by the others that are shared with it.
func (e *Exchange) namedLinks(r *request) ([]accounts.Subject, error) {
	links, err := e.Accounts.LinkedSubjects(r.Issuer, r.ID)
	if err == nil && (len(links) == 0 || links[0].ID != r.ID) {
		return nil, errNoLink
	}
	return links, err
}

// heldBySender returns the link that a request names, if its sender is the person's node.
func (e *Exchange) heldBySender(r *request) (*accounts.Subject, error) {
	links, err := e.namedLinks(r)
	if err != nil {
		return nil, err
	}
	if links[0].Node != r.From {
		return nil, errNoLink
	}
	return &links[0], nil
}

func (e *Exchange) answerRedeem(ctx context.Context, r *request) (answer, error) {
	s, err := e.offerHere(r.Code)
	if err != nil {
		return answer{}, err
	}
	c, err := e.count(ctx, s)
	if err != nil {
		return answer{}, err
	}
	if err := e.Accounts.RedeemOffer(r.Code, r.From); err != nil {
		return answer{}, err
	}
	s.Node = r.From
	return answer{State: stateOK, Ticket: e.ticket(s, c.total())}, nil
}

func (e *Exchange) answerCounts(ctx context.Context, r *request) (answer, error) {
	s, err := e.heldBySender(r)
	if err != nil {
		return answer{}, err
	}
	c, err := e.countLinked(ctx, s)
	if err != nil {
		return answer{}, err
	}
	ticket := e.ticket(s, c.total())
	c.round(r.Summary)
	signed, err := e.signCounts(ctx, question{Nonce: r.Question, Asker: r.Asker, Node: r.From}, s, c)
	if err != nil {
		return answer{}, err
	}
	return answer{State: stateOK, Counts: []peercall.Statement{*signed}, Ticket: ticket}, nil
}

// answerHistory runs at the person's node. No counts leave before the question is on disk.
func (e *Exchange) answerHistory(ctx context.Context, r *request) (answer, error) {
	links, err := e.namedLinks(r)
	if err != nil {
		return answer{}, err
	}
	own := &links[0]
	if own.Home != r.From {
		return answer{}, errNoLink
	}
	e.keepTicket(own, r.Ticket)
	if len(links) == 1 {
		return answer{State: stateOK}, nil // nothing is shared, so nothing can be missing
	}
	shop, err := e.linkedShop(ctx, r.From, own)
	if err == nil {
		err = e.verifyLink(ctx, shop, own, r.Link)
	}
	if err != nil {
		return answer{}, err
	}
	q := question{Nonce: r.Question, Asker: r.From, Node: e.Queries.Node}
	collected := answer{State: stateOK, SameAccount: sameAccount(own, links[1:])}
	wait := time.Duration(min(max(r.Wait, 0), callTime.Milliseconds())) * time.Millisecond
	parts := e.collect(ctx, q, own, links[1:], wait)
	for _, p := range parts {
		if p.err == nil {
			collected.Counts = append(collected.Counts, *p.statement)
			continue
		}
		missing := p.gap(q)
		collected.Gaps = append(collected.Gaps, missing)
		collected.Missing = append(collected.Missing, missing.Node)
	}
	if len(parts) == 0 {
		return collected, nil
	}
	// The reference stands for the subject, which may be private and must not outlast an erasure.
	return collected, e.Queries.Log.Write(ctx, audit.Row{
		Category: audit.API, Method: http.MethodPost, Route: Path, Status: http.StatusOK, Peer: r.From,
		Issuer: own.Issuer, Name: own.Name, Domain: own.Domain,
		Subject: Reference(own.ID), Answer: audit.AnswerLinkedHistory,
	})
}

// answerGrant lets the person's node ask who has looked a subject up.
func (e *Exchange) answerGrant(ctx context.Context, r *request) (answer, error) {
	s, err := e.heldBySender(r)
	if err != nil {
		return answer{}, err
	}
	_ = e.Activate(ctx, s) // if the link stays invalid, the nodes that are asked say why
	a := answer{State: stateOK, Link: s.Signed}
	if e.Queries.Secret != nil {
		if a.Private, err = e.Queries.Secret(ctx, history.Link{Domain: s.Domain, Subject: s.Subject}); err != nil {
			return answer{}, err
		}
	}
	grant, err := e.channel().Sign(peercall.GrantPrefix,
		&peercall.Grant{Node: r.From, Domain: s.Domain, Subject: s.Subject})
	a.Grant = &grant
	return a, err
}
