package accountapi

import (
	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/hosted"
)

// newIssuer is POST /issuers: people make issuers for their organisations.
func (a *API) newIssuer(c *gin.Context) error {
	if a.Accounts == nil || auth.ReadCookie(c, auth.SessionCookie) == "" {
		return a.noSignUp(c)
	}
	return a.Auth.OfPerson(a.createIssuer, false)(c)
}

func (a *API) createIssuer(c *gin.Context, s *accounts.Session) (any, error) {
	var name, organisation string
	withAPIKey := true
	err := a.Wire.ReadMembers(c, `{"name":"Harbour News","organisation":"org_…"}`, wire.Shape{
		{Name: "name", Required: true, Take: wire.TakeText(&name)},
		{Name: "organisation", Required: true, Take: wire.TakeText(&organisation)},
		{Name: "apiKey", Take: wire.TakeBool(&withAPIKey)},
	})
	if err != nil {
		return nil, err
	}
	created, err := a.Organisations.CreateIssuer(c.Request.Context(), s, organisation, name, withAPIKey)
	if err != nil {
		return nil, err
	}
	row := auth.RowOf(c)
	row.Organisation, row.Target = organisation, created.ID
	return created, nil
}

// noSignUp is POST /issuers of nobody who is logged in.
func (a *API) noSignUp(c *gin.Context) error {
	c.Writer.Header()["Www-Authenticate"] = auth.KeyChallenge
	if a.Accounts != nil {
		return auth.BadKey(
			"log in at /login and open /portal, or ask the operator to create an issuer with `mir admin issuer new`",
			"you must be logged in to create an issuer")
	}
	return auth.BadKey("ask the operator to create an issuer with `mir admin issuer new` and to give you its API key",
		"only the node's operator can create issuers")
}

// adoptIssuer is POST /orgs/{orgId}/issuers, with both a session and the issuer's API key.
func (a *API) adoptIssuer(c *gin.Context, s *accounts.Session) (any, error) {
	id, err := a.Organisations.Adopt(c.Request.Context(), s, c.Param("orgId"), func() (hosted.Caller, error) {
		return a.Auth.CallerFor(c, hosted.ScopeManage)
	})
	return client.AdoptedIssuer{ID: id}, err
}

// releaseIssuer is DELETE /orgs/{orgId}/issuers/{issuerId}.
func (a *API) releaseIssuer(c *gin.Context, s *accounts.Session) (any, error) {
	id := c.Param("issuerId")
	return client.ReleasedIssuer{ID: id}, a.Organisations.Release(c.Request.Context(), s, c.Param("orgId"), id)
}
