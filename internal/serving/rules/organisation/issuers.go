package organisation

import (
	"context"
	"errors"
	"slices"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

// CreateIssuer creates an issuer for an organisation. The answer is the only place where the
// issuer's first API key is ever shown. People who work in the portal need none, and can do without.
func (r *Rules) CreateIssuer(
	ctx context.Context, s *accounts.Session, organisation, name string, withAPIKey bool,
) (client.NewIssuer, error) {
	if err := r.mayChange(s, organisation, managers); err != nil {
		return client.NewIssuer{}, err
	}
	ctx = hosted.WithCaller(ctx, hosted.Caller{Account: s.Account})
	issuer, secret, err := r.Hosted.CreateFor(ctx, organisation, name, withAPIKey)
	if err != nil {
		return client.NewIssuer{}, err
	}
	if err := r.Accounts.BeginSetUp(s, issuer.Record.ID); err != nil { // its first key then causes an alert
		r.Logger.Warn("cannot note which session has created an issuer", "issuer", issuer.Record.ID, "error", err)
	}
	return client.NewIssuer{
		ID: issuer.Record.ID, Name: issuer.Record.Name, Status: string(issuer.Record.Status),
		Organisation: organisation, APIKey: secret,
	}, nil
}

// Adopt brings an issuer without an organisation into that of an owner, and returns its ID. The
// owner proves to control the issuer with an API key that may manage it: authenticate returns that
// key's caller, and is only called once the person is known to be an owner.
func (r *Rules) Adopt(
	ctx context.Context, s *accounts.Session, organisation string, authenticate func() (hosted.Caller, error),
) (issuer string, err error) {
	if err := r.mayChange(s, organisation, owners); err != nil {
		return "", err
	}
	caller, err := authenticate()
	switch {
	case err != nil:
		return "", err
	case caller.Organisation == organisation: // a repeated request
		return caller.Issuer, nil
	case caller.Organisation != "":
		return "", refusal.New(refusal.Forbidden,
			"an owner there can release it on the Team page, or with DELETE /orgs/{orgId}/issuers/{issuerId}",
			"the issuer belongs to another organisation")
	}
	return caller.Issuer, r.move(ctx, s, organisation, caller.Issuer, organisation)
}

// Release takes an issuer out of an organisation. The issuer stays, with its API keys.
func (r *Rules) Release(ctx context.Context, s *accounts.Session, organisation, issuer string) error {
	if err := r.mayChange(s, organisation, owners); err != nil {
		return err
	}
	if !protocol.IsIssuerID(issuer) {
		return refusal.ErrNoIssuerID
	}
	if r.Hosted.OrganisationOf(issuer) != organisation {
		return refusal.New(refusal.NotFound, "GET /orgs/{orgId} lists them", "the organisation has no such issuer")
	}
	if err := r.checkManaged(ctx, issuer); err != nil {
		return err
	}
	return r.move(ctx, s, organisation, issuer, "")
}

// Delete deletes an organisation. It releases the issuers first, so that a failure in between leaves
// none of them in an organisation that nobody can reach.
func (r *Rules) Delete(ctx context.Context, s *accounts.Session, organisation string) error {
	if err := r.needRole(s, organisation, owners); err != nil {
		return err
	}
	if err := r.Accounts.Confirmed(s); err != nil {
		return err
	}
	for _, issuer := range r.IssuersOf(organisation) {
		if err := r.checkManaged(ctx, issuer); err != nil {
			return err
		}
	}
	for _, issuer := range r.IssuersOf(organisation) {
		if err := r.move(ctx, s, organisation, issuer, ""); err != nil {
			return err
		}
	}
	return r.Accounts.DeleteOrganisation(s, organisation)
}

// checkManaged refuses to let an issuer go whose API keys would go on working without anybody who can revoke them.
func (r *Rules) checkManaged(ctx context.Context, issuer string) error {
	keys, err := r.Hosted.APIKeys(ctx, issuer)
	now := r.Now()
	keys = slices.DeleteFunc(keys, func(k hosted.APIKey) bool { return !k.Expires.IsZero() && !now.Before(k.Expires) })
	manages := func(k hosted.APIKey) bool { return slices.Contains(k.Scopes, hosted.ScopeManage) }
	if err != nil || len(keys) == 0 || slices.ContainsFunc(keys, manages) {
		return err
	}
	return refusal.New(refusal.Conflict, "revoke its API keys, or create one with the scope manage",
		"%s would keep working API keys that nobody can revoke", issuer)
}

// ReleaseAll releases the issuers of an organisation that has ended with its last member, so there
// is nobody left to tell.
func (r *Rules) ReleaseAll(ctx context.Context, organisation string) (err error) {
	for _, issuer := range r.IssuersOf(organisation) {
		err = errors.Join(err, r.Hosted.SetOrganisation(ctx, issuer, ""))
	}
	return err
}

// move gives an issuer to the destination, which is the session's organisation or "" for none, and
// tells the owners of that organisation.
func (r *Rules) move(ctx context.Context, s *accounts.Session, organisation, id, destination string) error {
	issuer, err := r.Hosted.Issuer(ctx, id)
	if err != nil {
		return err
	}
	webhooks, err := r.webhooksOf(id)
	if err != nil {
		return err
	}
	move := accounts.IssuerMove{
		Issuer: id, Name: issuer.Record.Name, Domain: issuer.Record.Domain, Joined: destination != "",
		APIKeys: len(issuer.APIKeys), Webhooks: len(webhooks),
	}
	return r.Accounts.MoveIssuer(s, organisation, move, func() error {
		return r.Hosted.SetOrganisation(ctx, id, destination)
	})
}
