package issuerapi

import (
	"net/http"
	"slices"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/hosted"
)

// Routes returns the routes for issuers.
func (a *API) Routes() []wire.Route {
	own, show, write, revoke := a.Auth.Own, a.Auth.ShowWrite, a.Auth.ChargeWrite, a.Auth.ChargeRevocation
	return slices.Concat(wire.Group(wire.Route{Budget: a.Limit.Read}, []wire.Route{
		{Pattern: "GET /issuers/:issuerId", Pays: budget.Protected, Handle: a.Wire.PageOr(a.Page, a.getIssuer),
			Compress: wire.Always, Follower: wire.Public, Cache: wire.Briefly},
		{Pattern: "GET /api-key", Pays: budget.Protected, Handle: a.showOwnAPIKey},
		{Pattern: "GET /issuers/:issuerId/api-keys", Pays: budget.Protected,
			Handle: own(http.StatusOK, hosted.ActionManageKeys, show, a.listAPIKeys)},
		{Pattern: "GET /issuers/:issuerId/usage", Pays: budget.RowOnly,
			Handle: own(http.StatusOK, hosted.ActionManageKeys, show, a.showUsage)},
	}), wire.Group(wire.Route{
		Budget: a.Limit.Submit, Deadline: a.Limit.Work.Deadline, Body: wire.MaxIssuerBody,
		Category: audit.Configuration,
	}, []wire.Route{
		{Pattern: "PATCH /issuers/:issuerId", Pays: budget.BySender,
			Handle: own(http.StatusOK, hosted.ActionRename, write, a.rename)},
		{Pattern: "POST /issuers/:issuerId/keys/challenge", Pays: budget.BySender,
			Handle: own(http.StatusOK, hosted.ActionAddKey, write, a.challengeKey)},
		{Pattern: "POST /issuers/:issuerId/keys", Pays: budget.BySender,
			Handle: own(http.StatusCreated, hosted.ActionAddKey, write, a.addKey)},
		{Pattern: "POST /issuers/:issuerId/keys/:fingerprint/revoke", Pays: budget.Protected,
			Handle: namesKey(own(http.StatusOK, hosted.ActionRevokeKey, revoke, a.revokeKey))},
		{Pattern: "POST /issuers/:issuerId/domain", Pays: budget.BySender,
			Handle: own(http.StatusOK, hosted.ActionVerifyDomain, write, a.startDomain)},
		// DNS can take longer than a confirmation lasts, and the domain was chosen with one.
		{Pattern: "POST /issuers/:issuerId/domain/check", Pays: budget.BySender, Routine: true,
			Handle: own(http.StatusOK, hosted.ActionVerifyDomain, write, a.checkDomain)},
		{Pattern: "POST /issuers/:issuerId/api-keys", Pays: budget.BySender,
			Handle: own(http.StatusCreated, hosted.ActionNewAPIKey, write,
				a.Auth.HandsOut(auth.NewAPIKey, a.createAPIKey))},
		{Pattern: "POST /issuers/:issuerId/api-keys/:keyId/rotate", Pays: budget.BySender,
			Handle: own(http.StatusCreated, hosted.ActionManageKeys, write,
				a.Auth.HandsOut(auth.NewAPIKey, a.rotateAPIKey))},
		{Pattern: "DELETE /issuers/:issuerId/api-keys/:keyId", Pays: budget.Protected,
			Handle: own(http.StatusOK, hosted.ActionManageKeys, revoke, a.revokeAPIKey)},
	}))
}
