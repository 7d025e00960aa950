// Package organisation has the rules that join people to issuers.
//
// Package accounts knows who is in an organisation, and package hosted knows which issuers it has.
// Neither knows the other. This package decides what a member may do with those issuers:
//
//	         sign and look up   manage issuers, read the access log   move issuers
//	member   yes
//	admin    yes                yes
//	owner    yes                yes                                   yes
//
// A change also needs a session that was confirmed lately (see [accounts.Accounts.Confirmed]).
// Somebody outside an organisation is told that there is no such organisation.
//
// Members can also have signing keys of their own (signingkeys.go), which end when they leave or lose
// a device (wayout.go). attention.go gathers what the team should look at.
package organisation

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/events"
	"mirnode/internal/serving/services/feed"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/services/issuers"
)

// Issuers are the issuers whose home this node is: a *hosted.Issuers.
type Issuers interface {
	Ownership
	APIKeys
	Issuer(ctx context.Context, id string) (hosted.Issuer, error)
	CallerFor(ctx context.Context, id, by string, scopes []hosted.Scope) (hosted.Caller, error)
}

// Ownership says which organisation each issuer belongs to.
type Ownership interface {
	CreateFor(
		ctx context.Context, organisation, name string, withAPIKey bool,
	) (issuer hosted.Issuer, secret string, err error)
	SetOrganisation(ctx context.Context, id, organisation string) error
	OfOrganisation(organisation string) []string
	OrganisationOf(id string) string
}

// APIKeys lists and revokes the API keys of issuers.
type APIKeys interface {
	APIKeys(ctx context.Context, id string) ([]hosted.APIKey, error)
	RevokeAPIKey(ctx context.Context, id, keyID string) error
}

// Webhooks lists and removes the webhooks of issuers: a *feed.Feed.
type Webhooks interface {
	Webhooks(issuer string) ([]client.Webhook, error)
	RemoveWebhook(issuer, id string) error
}

// Directory returns an issuer as the node sees it, with the anchors of its keys.
type Directory interface {
	Issuer(ctx context.Context, id string) (*issuers.State, error)
}

// Rules applies the rules at one node. It is safe for concurrent use.
type Rules struct {
	Accounts *accounts.Accounts // needed by every method that takes a session
	Hosted   Issuers            // nil at a node without a domain, whose organisations have no issuers
	Webhooks Webhooks           // nil at a node without a feed
	Logger   *slog.Logger
	Now      func() time.Time

	// These are nil where Hosted is, and Feed also at a node without a feed.
	Directory  Directory
	Keys       SigningKeys
	Assertions Assertions
	Lists      Lists // nil for a node that keeps no assertions
	Feed       *feed.Feed
	Events     *events.Service // nil for a node that signs no events

	// deciding is held while a request for a key is approved or cancelled, and during a way out, so
	// that a key whose holder is being locked out cannot slip into the issuer's record.
	deciding sync.Mutex
}

// roleScopes is the table of roles, in the terms of the scopes of API keys.
var roleScopes = map[accounts.Role][]hosted.Scope{
	accounts.RoleOwner:  managerScopes,
	accounts.RoleAdmin:  managerScopes,
	accounts.RoleMember: {hosted.ScopeLookup, hosted.ScopeWrite, hosted.ScopeEvents},
}

var managerScopes = []hosted.Scope{
	hosted.ScopeLookup, hosted.ScopeWrite, hosted.ScopeEvents, hosted.ScopeManage, hosted.ScopeHistory,
	hosted.ScopeAudit,
}

// The roles that something needs, the lowest last.
var (
	owners   = []accounts.Role{accounts.RoleOwner}
	managers = []accounts.Role{accounts.RoleOwner, accounts.RoleAdmin}
)

// ErrOnlyMember refuses a member what only admins and owners may do with an issuer.
var ErrOnlyMember = refusal.New(refusal.Forbidden, "ask an admin or an owner",
	"members can sign and look up for the issuer, but cannot manage it")

var errForeignIssuer = refusal.New(refusal.Forbidden, "GET /orgs lists your organisations",
	"the issuer belongs to none of your organisations")

// needRole refuses a person who has none of the roles in an organisation.
func (r *Rules) needRole(s *accounts.Session, organisation string, roles []accounts.Role) error {
	has, err := r.Accounts.RoleIn(s, organisation)
	switch {
	case err != nil:
		return err
	case has == "":
		return refusal.New(refusal.NotFound, "GET /orgs lists yours", "you are not a member of this organisation")
	case !slices.Contains(roles, has):
		return refusal.New(refusal.Forbidden, "ask an owner", "you are %s there, but this requires the role %s",
			has, roles[len(roles)-1])
	}
	return nil
}

// mayChange refuses a change to an organisation's issuers, unless the person has one of the roles
// and has confirmed the session lately.
func (r *Rules) mayChange(s *accounts.Session, organisation string, roles []accounts.Role) error {
	if r.Hosted == nil {
		return refusal.ErrNoHome
	}
	if err := r.needRole(s, organisation, roles); err != nil {
		return err
	}
	return r.Accounts.Confirmed(s)
}

// IssuersOf returns the sorted IDs of an organisation's issuers. It is never nil.
func (r *Rules) IssuersOf(organisation string) []string {
	if r.Hosted == nil {
		return []string{}
	}
	return append([]string{}, r.Hosted.OfOrganisation(organisation)...)
}

// ActFor returns the caller as which a person acts for an issuer of one of their organisations. It
// has the scopes of the person's role. The node must have a domain.
func (r *Rules) ActFor(ctx context.Context, s *accounts.Session, issuer string) (hosted.Caller, error) {
	organisation := r.Hosted.OrganisationOf(issuer)
	role, err := r.Accounts.RoleIn(s, organisation)
	if err != nil {
		return hosted.Caller{}, err
	}
	if role == "" {
		return hosted.Caller{}, errForeignIssuer
	}
	caller, err := r.Hosted.CallerFor(ctx, issuer, s.ID, roleScopes[role])
	if err != nil {
		return hosted.Caller{}, err
	}
	if caller.Organisation != organisation { // the issuer has moved since the role was read
		return hosted.Caller{}, errForeignIssuer
	}
	caller.Account = s.Account
	return caller, nil
}

// MayManage refuses a caller that may not do a manager's job with this scope for an issuer: a person who is only
// a member, or the API key of another issuer. The scope of an API key is checked when the key is authenticated.
func MayManage(caller *hosted.Caller, issuer string, scope hosted.Scope) error {
	if !caller.Has(scope) {
		return ErrOnlyMember
	}
	return MayActFor(caller, issuer)
}

// MayActFor refuses the API key of another issuer.
func MayActFor(caller *hosted.Caller, issuer string) error {
	if caller.Issuer != issuer {
		return refusal.New(refusal.Forbidden,
			"use a key of "+issuer+", or name your own issuer in the path: "+caller.Issuer,
			"the API key belongs to another issuer")
	}
	return nil
}
