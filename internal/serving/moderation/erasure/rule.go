package erasure

import (
	"context"
	"fmt"
	"slices"

	"mirnode/internal/reading/keyend"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/protocol"
)

// This file decides whether the node keeps a new request.

// check is the rule for new requests. Package declaration or the mirror has verified the signature.
func (q *Requests) check(ctx context.Context, c declaration.Candidate) error {
	r, useful := newRequest(c.Record, c.Position.IngestedAt), false
	for _, id := range r.Claims {
		claim, _, err := q.held(ctx, id)
		switch {
		case err != nil:
			return err
		case claim == nil:
		case q.covers(r, claim):
			useful = useful || q.isFirstFor(r, claim)
		case c.Submitted && !r.unsigned().HasSubject():
			// A mirror keeps such a request, because the link between the keys may still arrive.
			return mayNotErase(r, claim)
		}
	}
	if !useful {
		if err := q.checkRoom(ctx, r, c.Submitted); err != nil {
			return err
		}
	}
	if c.Submitted {
		return q.checkKey(ctx, c.Record)
	}
	return nil
}

// covers reports whether a request names a claim, and its key may erase that claim.
func (q *Requests) covers(r *request, claim *protocol.Claim) bool {
	return r.unsigned().Names(claim) && q.mayErase(r, claim)
}

// isFirstFor reports whether the node holds no request by the same key that names a claim.
func (q *Requests) isFirstFor(r *request, claim *protocol.Claim) bool {
	return !slices.ContainsFunc(q.naming(claim), func(other *request) bool { return other.key == r.key })
}

// checkRoom has a request wait that lists no claim to erase here, if there are too many of those. A peer's
// request lists only the newest claims about its subject, so the node looks for older ones first.
func (q *Requests) checkRoom(ctx context.Context, r *request, submitted bool) error {
	q.mu.RLock()
	hasRoom := q.idle[""] < maxIdle && q.idle[q.o.Owner(r.Domain)] < maxIdlePerOwner
	q.mu.RUnlock()
	if hasRoom {
		return nil
	}
	if !submitted && r.unsigned().HasSubject() {
		if erases, err := q.erasesBySubject(ctx, r); erases || err != nil {
			return err
		}
	}
	return &declaration.Wait{
		For:    string(protocol.KindErasureRequest), // the store shelves such requests
		Reason: "the request lists no claim that this node holds, and there is no room for more such requests",
	}
}

// checkKey refuses a submitted request whose key its domain has just removed or let expire. This node's cache
// may still have the key, but other nodes would cancel or refuse the request, and go on serving the claims.
func (q *Requests) checkKey(ctx context.Context, d protocol.Declaration) error {
	record, _ := d.(*protocol.ErasureRequest) // the only type of its kind
	q.o.ReadKeys(ctx, record.Domain)
	verdict, err := q.o.Declarations.Verifier.VerifyStatement(ctx, record)
	if err != nil {
		return err
	}
	const hint = "sign with the key's successor; if the two are not linked yet, first run `mir key link`"
	if !verdict.Accepted() {
		return &protocol.Error{Code: verdict.Code, Message: verdict.Reason, Hint: hint}
	}
	if keyend.Published(verdict.Key.Key).At(q.o.Now()) != "" { // the verifier allows for slow clocks
		return &protocol.Error{
			Code: protocol.KeyExpired, Message: "the key has expired, so other nodes would not apply the request",
			Hint: hint,
		}
	}
	return nil
}

func mayNotErase(r *request, claim *protocol.Claim) error {
	if claim.Host() != r.Domain {
		return &protocol.Error{
			Code: protocol.InvalidSchema, Message: fmt.Sprintf("%s is not a claim of %s", claim.ID(), r.Domain),
			Hint: "a domain can erase only its own claims",
		}
	}
	return &protocol.Error{
		Code:    protocol.InvalidSchema,
		Message: claim.ID() + " was signed with another key, which the request's key does not continue",
		Hint:    "sign with the claim's own key, or link the two keys first with `mir key link`",
	}
}
