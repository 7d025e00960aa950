// Package partner has the rules for what a partner does at its home node. A partner is a hosted
// issuer that has verified a domain, such as a shop.
//
//   - [Events] turns the partner's events into claims, and manages the keys that sign them.
//   - [Links] lets the partner invite a person to link one of its subjects to their account.
//   - [Histories] tells the partner how much a person has done, as far as the person shares that.
//
// The caller has authenticated the partner and checked the scope of its API key. Decisions against a
// request are errors of package refusal, or those of the package that made the decision.
package partner

import (
	"context"
	"net/netip"
	"strings"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/rules/intake"
	"mirnode/internal/serving/rules/private"
	"mirnode/internal/serving/services/events"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/internal/serving/trust/keystatus"
	"mirnode/protocol"
)

// Standing knows what an issuer's status and plan allow: a *hosted.Issuers.
type Standing interface {
	May(issuer string, action hosted.Action) error
}

// Directory has the records of issuers: an *issuers.Directory.
type Directory interface {
	Issuer(ctx context.Context, id string) (*issuers.State, error)
}

// Keys asks domains about their keys at a client's expense: a *metered.Keys.
type Keys interface {
	Publishes(ctx context.Context, client netip.Addr, domain, fingerprint string) (bool, error)
}

// Events signs and stores the events of partners. It is safe for concurrent use.
type Events struct {
	// Service and Directory are nil at a node that signs no events, which refuses every call.
	Service   *events.Service
	Directory Directory
	Standing  Standing
	Keys      Keys
	Claims    Claims
	Intake    *intake.Intake
	// Private is nil at a node that keeps no private events. Otherwise Intake must keep them too.
	Private *private.Events
	// Declarations logs the link to a new key, and KeyStatus knows revoked keys. Both may be nil.
	Declarations *declaration.Service
	KeyStatus    *keystatus.Index
	// Waiting alerts an issuer that its events wait for its subject secret. It may be nil.
	Waiting func(issuer, domain string)
	// KeyVanished alerts an issuer that its events wait for the record of a key. It may be nil.
	KeyVanished func(issuer, domain string, key events.Key)

	users locks // of the subjects whose events are being sent or erased
}

// Domain returns the domain that an issuer has verified, in lower case.
func (e *Events) Domain(ctx context.Context, issuer string) (string, error) {
	if e.Service == nil || e.Directory == nil {
		return "", refusal.ErrNoHome
	}
	state, err := e.Directory.Issuer(ctx, issuer)
	if err != nil {
		return "", err
	}
	if state.Record.VerifiedBy != protocol.ByDomain {
		return "", refusal.New(refusal.Forbidden, "prove that it is yours: POST /issuers/"+issuer+"/domain",
			"the issuer has no verified domain, which this request requires")
	}
	return strings.ToLower(state.Record.Domain), nil
}

// DomainFor is [Events.Domain] for an action that the issuer's status and plan must allow.
func (e *Events) DomainFor(ctx context.Context, issuer string, action hosted.Action) (string, error) {
	if err := e.Standing.May(issuer, action); err != nil {
		return "", err
	}
	return e.Domain(ctx, issuer)
}

// lookUpFor returns the look-up of keys for which a client pays.
func (e *Events) lookUpFor(client netip.Addr) events.Publishes {
	return func(ctx context.Context, domain, fingerprint string) (bool, error) {
		return e.Keys.Publishes(ctx, client, domain, fingerprint)
	}
}
