package accountapi

import (
	"context"
	"errors"
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/accounts"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/hosted"
)

// This file moves issuers into and out of organisations.

// mayMove refuses everybody but an owner of the organisation who has confirmed the session lately.
func (a *API) mayMove(s *accounts.Session, organisation string) error {
	if a.Issuers == nil {
		return wire.ErrNoHome
	}
	if err := a.Auth.NeedRole(s, organisation, accounts.RoleOwner); err != nil {
		return err
	}
	return a.Accounts.Confirmed(s)
}

// adoptIssuer is POST /orgs/{orgId}/issuers: an issuer without an organisation joins that of an
// owner who has its API key.
func (a *API) adoptIssuer(c *gin.Context, s *accounts.Session) (any, error) {
	organisation := c.Param("orgId")
	if err := a.mayMove(s, organisation); err != nil {
		return nil, err
	}
	caller, err := a.Auth.CallerFor(c, hosted.ScopeManage)
	if err != nil {
		return nil, err
	}
	switch caller.Organisation {
	case organisation: // a repeated request
	case "":
		err = a.moveIssuer(c.Request.Context(), s, organisation, caller.Issuer, organisation)
	default:
		err = wire.Refuse(http.StatusForbidden,
			"an owner there can release it: DELETE /orgs/{orgId}/issuers/{issuerId}",
			"the issuer belongs to another organisation")
	}
	return client.AdoptedIssuer{ID: caller.Issuer}, err
}

// releaseIssuer is DELETE /orgs/{orgId}/issuers/{issuerId}. The issuer stays, with its API keys.
func (a *API) releaseIssuer(c *gin.Context, s *accounts.Session) (any, error) {
	organisation := c.Param("orgId")
	if err := a.mayMove(s, organisation); err != nil {
		return nil, err
	}
	id, err := wire.IssuerParameter(c)
	if err != nil {
		return nil, err
	}
	if a.Issuers.OrganisationOf(id) != organisation {
		return nil, wire.Refuse(http.StatusNotFound, "GET /orgs/{orgId} lists them",
			"the organisation has no such issuer")
	}
	return client.ReleasedIssuer{ID: id}, a.moveIssuer(c.Request.Context(), s, organisation, id, "")
}

// moveIssuer gives an issuer to the destination, which is the session's organisation or "" for
// none, and tells the owners of that organisation. The move stands even if the mail cannot be
// stored.
func (a *API) moveIssuer(ctx context.Context, s *accounts.Session, organisation, id, destination string) error {
	issuer, err := a.Issuers.Issuer(ctx, id)
	if err != nil {
		return err
	}
	webhooks, err := a.webhooksOf(id)
	if err != nil {
		return err
	}
	if err := a.Issuers.SetOrganisation(ctx, id, destination); err != nil {
		return err
	}
	err = a.Accounts.ReportMove(s, organisation, accounts.IssuerMove{
		Issuer: id, Name: issuer.Record.Name, Joined: destination != "",
		APIKeys: len(issuer.APIKeys), Webhooks: len(webhooks),
	})
	if err != nil {
		a.Logger.Error("the owners of an organisation could not be told that an issuer has moved",
			"organisation", organisation, "issuer", id, "error", err)
	}
	return nil
}

// ReleaseIssuers releases the issuers of an organisation that has ended with its last member, so
// there is nobody left to tell.
func (a *API) ReleaseIssuers(ctx context.Context, organisation string) (err error) {
	for _, issuer := range a.Auth.IssuersOf(organisation) {
		err = errors.Join(err, a.Issuers.SetOrganisation(ctx, issuer, ""))
	}
	return err
}
