package issuerapi

import (
	"net/http"
	"slices"

	"mirnode/api/internal/wire"
	"mirnode/audit"
	"mirnode/hosted"
)

// Routes returns the routes for issuers.
func (a *API) Routes() []wire.Route {
	own, show, write, revoke := a.Auth.Own, a.Auth.ShowWrite, a.Auth.ChargeWrite, a.Auth.ChargeRevocation
	return slices.Concat(wire.Group(wire.Route{Budget: a.Limit.Read}, []wire.Route{
		{Pattern: "GET /issuers/:issuerId", Handle: a.Wire.PageOr(a.Page, a.getIssuer), Compress: wire.Always,
			Follower: wire.Public, Cache: wire.Briefly},
		{Pattern: "GET /issuers/:issuerId/api-keys",
			Handle: own(http.StatusOK, hosted.ActionManageKeys, show, a.listAPIKeys)},
		{Pattern: "GET /issuers/:issuerId/usage",
			Handle: own(http.StatusOK, hosted.ActionManageKeys, show, a.showUsage)},
	}), wire.Group(wire.Route{
		Budget: a.Limit.Submit, Deadline: a.Limit.Work.Deadline, Body: wire.MaxIssuerBody,
		Category: audit.Configuration,
	}, []wire.Route{
		{Pattern: "PATCH /issuers/:issuerId", Handle: own(http.StatusOK, hosted.ActionRename, write, a.rename)},
		{Pattern: "POST /issuers/:issuerId/keys/challenge",
			Handle: own(http.StatusOK, hosted.ActionAddKey, write, a.challengeKey)},
		{Pattern: "POST /issuers/:issuerId/keys",
			Handle: own(http.StatusCreated, hosted.ActionAddKey, write, a.addKey)},
		{Pattern: "POST /issuers/:issuerId/keys/:fingerprint/revoke",
			Handle: namesKey(own(http.StatusOK, hosted.ActionRevokeKey, revoke, a.revokeKey))},
		{Pattern: "POST /issuers/:issuerId/domain",
			Handle: own(http.StatusOK, hosted.ActionVerifyDomain, write, a.startDomain)},
		// DNS can take longer than a confirmation lasts, and the domain was chosen with one.
		{Pattern: "POST /issuers/:issuerId/domain/check", Routine: true,
			Handle: own(http.StatusOK, hosted.ActionVerifyDomain, write, a.checkDomain)},
		{Pattern: "POST /issuers/:issuerId/api-keys",
			Handle: own(http.StatusCreated, hosted.ActionNewAPIKey, write, a.createAPIKey)},
		{Pattern: "POST /issuers/:issuerId/api-keys/:keyId/rotate",
			Handle: own(http.StatusCreated, hosted.ActionManageKeys, write, a.rotateAPIKey)},
		{Pattern: "DELETE /issuers/:issuerId/api-keys/:keyId",
			Handle: own(http.StatusOK, hosted.ActionManageKeys, revoke, a.revokeAPIKey)},
	}))
}
