// Package private has the rules for reading, counting and erasing private events.
//
// A private event is an ordinary signed claim whose body stays at its issuer's home node. The log
// has only a salted commitment to it (see protocol.Commitment). The store keeps such claims apart
// from its records, where no public look-up and no peer can reach them. Package intake writes them,
// and every other use goes through [Events], for one of three readers:
//
//   - the issuer, which lists, shows and erases its own events;
//   - a person, who lists and shows the events of a subject that they have linked;
//   - a partner with an API key, whose audited history query counts them ([Events.CounterFor]).
//
// The operator can erase an event by its ID, but cannot list events. The caller has authenticated
// the reader.
package private

import (
	"context"
	"encoding/hex"
	"errors"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/restore"
	"mirnode/internal/serving/trust/keyhistory"
	"mirnode/protocol"
	"mirnode/store"
)

// Events gives access to a node's private events. Only Store must be set. It is safe for concurrent
// use. A nil Events has none.
type Events struct {
	Store *store.Store
	// KeyHistory leaves events out of counts if they were logged after their key had ended.
	KeyHistory *keyhistory.History
	// Revocations records erasures and undos, so that a restore brings no events back.
	Revocations *restore.Journal
	// Forget removes a subject from the access log and from the links of accounts.
	Forget func(ctx context.Context, domain, subject string, owned bool) error
	// IDs returns all IDs that an issuer has had, which its signed moves connect.
	IDs func(issuer string) []string
}

// idsOf returns the IDs whose private events belong to an issuer.
func (e *Events) idsOf(issuer string) []string {
	if e.IDs == nil {
		return []string{issuer}
	}
	return e.IDs(issuer)
}

// Scope is what a reader may see: an issuer's events, or only those of one domain and subject.
type Scope struct{ Issuer, Domain, Subject string }

var errUnknown = refusal.New(refusal.NotFound, "check the ID; a public event is at GET /claims/{claimId}",
	"you have no private event with this ID")

// Show returns one event with all that it takes to verify it. The refusal is the same whether the
// event does not exist or is out of scope.
func (e *Events) Show(ctx context.Context, scope Scope, sigHash [32]byte) (*client.PrivateEvent, error) {
	if e == nil {
		return nil, errUnknown
	}
	held, err := e.find(ctx, scope.Issuer, sigHash)
	if errors.Is(err, store.ErrNotFound) {
		return nil, errUnknown
	}
	if err != nil {
		return nil, err
	}
	claim, err := protocol.ParseClaim(held.Raw)
	if err != nil {
		return nil, err
	}
	if scope.Subject != "" && (claim.Subject != scope.Subject || claim.Host() != scope.Domain) {
		return nil, errUnknown
	}
	return provenEvent(&held, e.Store.ProvePrivate(ctx, held)[0])
}

// find returns one of an issuer's private events, or store.ErrNotFound.
func (e *Events) find(ctx context.Context, issuer string, sigHash [32]byte) (store.HeldClaim, error) {
	for _, id := range e.idsOf(issuer) {
		if held, err := e.Store.PrivateClaim(ctx, id, sigHash); !errors.Is(err, store.ErrNotFound) {
			return held, err
		}
	}
	return store.HeldClaim{}, store.ErrNotFound
}

func provenEvent(held *store.HeldClaim, proof store.PrivateProof) (*client.PrivateEvent, error) {
	if proof.Err != nil {
		return nil, proof.Err
	}
	return &client.PrivateEvent{
		ClaimID: claimID(held.IDHash), Claim: held.Raw, Salt: hex.EncodeToString(held.Salt),
		List: proof.List, Receipt: string(proof.Receipt.Marshal()),
	}, nil
}

func claimID(sigHash [32]byte) string { return "claim_" + hex.EncodeToString(sigHash[:]) }

// About returns a page of the events of a scope that has a subject, newest first.
func (e *Events) About(ctx context.Context, scope Scope, cursor string, limit int) (*client.PrivateEvents, error) {
	page := &client.PrivateEvents{Events: []client.PrivateEvent{}}
	if e == nil {
		return page, nil
	}
	query := store.Query{Domain: scope.Domain, Subject: scope.Subject, Cursor: cursor, Limit: limit}
	claims, next, err := e.Store.PrivatePage(ctx, scope.Issuer, query, false)
	if errors.Is(err, store.ErrCursor) {
		return nil, refusal.New(refusal.Invalid, "send the nextCursor of the previous page",
			"the cursor does not belong to this list")
	}
	if err != nil {
		return nil, err
	}
	if next != "" {
		page.NextCursor = &next
	}
	for i, proof := range e.Store.ProvePrivate(ctx, claims...) {
		event, err := provenEvent(&claims[i], proof)
		if err != nil {
			return nil, err
		}
		page.Events = append(page.Events, *event)
	}
	return page, nil
}

// Latest returns the claims of the newest events of a scope, without their receipts.
func (e *Events) Latest(ctx context.Context, scope Scope, limit int) (latest []*protocol.Claim, _ error) {
	if e == nil {
		return nil, nil
	}
	query := store.Query{Domain: scope.Domain, Subject: scope.Subject, Limit: limit}
	page, _, err := e.Store.PrivatePage(ctx, scope.Issuer, query, false)
	for i := range page {
		claim, err := protocol.ParseClaim(page[i].Raw)
		if err != nil {
			return nil, err
		}
		latest = append(latest, claim)
	}
	return latest, err
}

// Has reports whether an issuer has any private events.
func (e *Events) Has(ctx context.Context, issuer string) (bool, error) {
	if e == nil {
		return false, nil
	}
	return e.Store.HasPrivate(ctx, issuer)
}

// List returns a page of an issuer's private events, together with the public claims that match the
// query. Errors are those of [store.Store.Visit].
func (e *Events) List(ctx context.Context, issuer string, q store.Query) (_ []store.HeldClaim, cursor string, _ error) {
	return e.Store.PrivatePage(ctx, issuer, q, true)
}

// Owner returns the domain whose private events are, or were, about a subject, or "". Unlike the
// first public claim, this is certain: the node derived the subject for that domain itself.
func (e *Events) Owner(ctx context.Context, subject string) (domain string, _ error) {
	if e == nil {
		return "", nil
	}
	return e.Store.PrivateOwner(ctx, subject)
}

// Public reports whether the node holds a public claim of a domain about a subject.
func (e *Events) Public(ctx context.Context, domain, subject string) (bool, error) {
	claims, err := e.PublicClaims(ctx, domain, subject)
	return claims > 0, err
}

// PublicClaims returns how many public claims of a domain the node holds about a subject.
func (e *Events) PublicClaims(ctx context.Context, domain, subject string) (claims int, _ error) {
	if e == nil {
		return 0, nil
	}
	counts, err := e.Store.Counts(ctx, subject)
	for _, count := range counts.Counts {
		if count.Domain == domain {
			claims += int(count.Claims)
		}
	}
	return claims, err
}
