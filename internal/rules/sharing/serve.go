package sharing

import (
	"context"
	"errors"
	"net/http"

	"mirnode/accounts"
	"mirnode/audit"
	"mirnode/history"
	"mirnode/internal/base/refusal"
	"mirnode/internal/trust/peercall"
)

const (
	// maxName bounds the question and the asker, which a home repeats in its statement.
	maxName = 253

	requestHint = "the manual's page on shared histories specifies the requests"
)

// Answer returns the answer to a peer's request, for JSON. peer is the sender, once that is certain.
// The errors are [history.ErrNotNamed], refusals, and those that mean "not now".
func (e *Exchange) Answer(ctx context.Context, body []byte) (peer string, _ any, _ error) {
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
	a, err := e.answer(ctx, &r)
	if isUnknown(err) {
		return r.From, answer{State: stateUnknown}, nil
	}
	return r.From, a, err
}

var errNoLink = &accounts.Refusal{Kind: accounts.NotFound, Message: "there is no such link"}

// isUnknown reports whether an error means that a code or link does not exist.
func isUnknown(err error) bool {
	refused, ok := errors.AsType[*accounts.Refusal](err)
	return ok && refused.Kind == accounts.NotFound
}

func (e *Exchange) answer(ctx context.Context, r *request) (answer, error) {
	switch r.Action {
	case actionPages:
		return answer{State: stateOK, URL: e.Accounts.URL()}, nil
	case actionOffer:
		s, err := e.Accounts.Offer(r.Code)
		if err != nil {
			return answer{}, err
		}
		return answer{State: stateOK, Issuer: s.Issuer, ID: s.ID, Link: s.Signed, URL: s.ReturnURL}, nil
	case actionRedeem:
		return answer{State: stateOK}, e.Accounts.RedeemOffer(r.Code, r.From)
	case actionEnd:
		return answer{State: stateOK}, e.Accounts.EndSubjectFor(r.From, r.Issuer, r.ID, r.Erased)
	case actionHistory:
		return e.answerHistory(ctx, r)
	case actionCounts:
		s, err := e.heldBySender(r)
		if err != nil {
			return answer{}, err
		}
		return e.signCounts(ctx, question{Nonce: r.Question, Asker: r.Asker, Node: r.From}, s)
	case actionGrant:
		return e.answerGrant(ctx, r)
	}
	return answer{}, refusal.New(refusal.Invalid, requestHint, "this node does not know the request's action")
}

// linksOf returns the link that a request names, followed by the others that are shared with it.
func (e *Exchange) linksOf(r *request) ([]accounts.Subject, error) {
	links, err := e.Accounts.LinkedSubjects(r.Issuer, r.ID)
	if err == nil && (len(links) == 0 || links[0].ID != r.ID) {
		return nil, errNoLink
	}
	return links, err
}

// heldBySender returns the link that a request names, if its sender is the person's node.
func (e *Exchange) heldBySender(r *request) (*accounts.Subject, error) {
	links, err := e.linksOf(r)
	if err != nil {
		return nil, err
	}
	if links[0].Node != r.From {
		return nil, errNoLink
	}
	return &links[0], nil
}

// answerHistory runs at the person's node. No counts leave before the question is on disk.
func (e *Exchange) answerHistory(ctx context.Context, r *request) (answer, error) {
	links, err := e.linksOf(r)
	if err != nil {
		return answer{}, err
	}
	own := &links[0]
	if own.Home != r.From {
		return answer{}, errNoLink
	}
	if len(links) == 1 {
		return answer{State: stateOK}, nil // nothing is shared, so nothing can be missing
	}
	if valid, err := e.inForce(ctx, own, r.Link, r.From); !valid {
		return answer{State: stateLapsed}, err
	}
	q := question{Nonce: r.Question, Asker: r.From, Node: e.Queries.Node}
	collected := e.collect(ctx, q, without(links[1:], own.Domain, own.Subject))
	if len(collected.Counts) == 0 {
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
