package withholding

import (
	"context"
	"errors"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/base/secret"
	"mirnode/internal/serving/moderation/decision"
	"mirnode/protocol"
	"mirnode/store"
)

// Order is the operator's order to withhold something.
type Order struct {
	What   string `json:"what"`   // client.WithheldText or client.WithheldRecord
	Reason string `json:"reason"` // public and permanent
	Legal  bool   `json:"legal"`  // the operator acts on a legal demand
}

var errNoID = refusal.New(refusal.Invalid,
	"name an assertion (assertion_…) or an issuer (issuer_…); a claim is removed with `mir admin erase`",
	"this is not the ID of an assertion or an issuer")

// Withhold withholds an assertion or an issuer that the node holds. It replaces an earlier decision
// about the same ID. The errors are a *refusal.Error, and those of the store and the book.
func (l *List) Withhold(ctx context.Context, id string, order Order) (*client.Withheld, error) {
	action := order.What
	if action != client.WithheldText && action != client.WithheldRecord {
		return nil, refusal.New(refusal.Invalid, `set what to "text" or "record"`, "the order does not say what to withhold")
	}
	if order.Legal {
		action += legalSuffix
	}
	id, err := l.held(ctx, id)
	if err != nil {
		return nil, err
	}
	made, err := l.decide(ctx, id, action, order.Reason)
	if err != nil {
		return nil, err
	}
	return l.noticeOf(made), nil
}

// Lift ends a withholding. Lifting it again is no error. The errors are those of Withhold.
func (l *List) Lift(ctx context.Context, id, reason string) error {
	if hash, err := protocol.ParseAssertionID(id); err == nil {
		id = protocol.AssertionID(hash)
		if notice := l.inForce.Load().assertions[hash]; notice != nil && notice.Reason == lostReason {
			return refusal.New(refusal.Invalid, "ask the issuer to revoke it again",
				"this assertion is withheld because a restore has lost its revocation")
		}
	}
	latest, known := l.o.Book.Latest(topic, id)
	if !known {
		return refusal.New(refusal.NotFound, "`mir admin withheld list` shows what is withheld",
			"nothing with this ID is withheld here")
	}
	if latest.Action != actionLift {
		if _, err := l.decide(ctx, id, actionLift, reason); err != nil {
			return err
		}
	}
	if !protocol.IsIssuerID(id) {
		return nil
	}
	for _, issuer := range l.o.IDs(id) {
		if err := l.o.Lifted(ctx, issuer); err != nil {
			return err
		}
	}
	return nil
}

func (l *List) decide(ctx context.Context, id, action, reason string) (decision.Decision, error) {
	if found := secret.In(reason); found != "" {
		return decision.Decision{}, refusal.New(refusal.Invalid, "leave it out",
			"the reason contains %s, and everybody can read it", found)
	}
	return l.o.Book.Decide(ctx, decision.Decision{Topic: topic, Target: id, Action: action, Reason: reason})
}

// held returns the canonical form of an ID. It refuses one that the node does not hold, so that a
// typing error does not look like a success.
func (l *List) held(ctx context.Context, id string) (string, error) {
	hash, err := protocol.ParseAssertionID(id)
	switch {
	case err == nil:
		id = protocol.AssertionID(hash)
		_, err = l.o.Store.Assertion(ctx, hash)
	case protocol.IsIssuerID(id):
		_, _, err = l.o.Store.Issuer(ctx, id)
	default:
		return "", errNoID
	}
	if errors.Is(err, store.ErrNotFound) {
		return "", refusal.New(refusal.NotFound, "check the ID", "this node does not have %s", id)
	}
	return id, err
}
