package claimapi

import (
	"net/http"
	"slices"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/hosted"
)

// Routes returns the routes for claims and events.
func (a *API) Routes() []wire.Route {
	read, submit, work, own := a.Limit.Read, a.Limit.Submit, a.Limit.Work, a.Auth.Own
	write, revoke := a.Auth.ChargeWrite, a.Auth.ChargeRevocation
	return slices.Concat([]wire.Route{
		{Pattern: "GET /claims/:claimId", Pays: budget.RowOnly, Handle: a.getClaim, Budget: read, Follower: a.lookUpBy},
		{Pattern: "GET /claims", Pays: budget.RowOnly, Handle: a.Wire.PageOr(a.Page, a.findClaims), Budget: read,
			Compress: wire.Always, Follower: a.lookUpBy, Cache: wire.Briefly},
		{Pattern: "POST /claims", Pays: budget.ByRecord, Handle: a.submitClaim, Budget: submit, Deadline: work.Deadline,
			Body: wire.MaxClaimBody, Compress: wire.Always, Follower: a.takeBy},
		{Pattern: "POST /claims/batch", Pays: budget.ByRecord, Handle: a.submitBatch, Budget: submit,
			Body: wire.MaxBatchBytes, Deadline: work.BatchDeadline + work.BatchBodyTime, Compress: wire.Always,
			Follower: a.takeBy},
		{Pattern: "POST /v1/partners/register", Pays: budget.RowOnly, Handle: explainRegistration, Budget: read,
			Follower: wire.Public},
		{Pattern: "POST /v1/partners/promote", Pays: budget.RowOnly, Handle: explainPromotion, Budget: read,
			Follower: wire.Public},
		{Pattern: "GET /events", Pays: budget.RowOnly, Handle: a.findEvents, Budget: read, Compress: wire.Always},
		{Pattern: "GET /events/:claimId", Pays: budget.RowOnly, Handle: a.showEvent, Budget: read},
		{Pattern: "GET /issuers/:issuerId/events/key", Pays: budget.Protected, Budget: read, Deadline: work.Deadline,
			Handle: own(http.StatusOK, hosted.ActionManageKeys, a.Auth.ShowWrite, a.showEventKeys)},
	}, wire.Group(wire.Route{
		Budget: submit, Deadline: work.BatchDeadline + work.BodyTime, Body: maxEventsBytes,
	}, []wire.Route{
		{Pattern: "POST /events", Pays: budget.ByRecord, Handle: a.sendEvents, Compress: wire.Always},
		{Pattern: "POST /v1/events", Pays: budget.ByRecord, Handle: a.sendEvents, Compress: wire.Always},
	}), wire.Group(wire.Route{
		Budget: submit, Deadline: work.Deadline, Body: wire.MaxIssuerBody, Category: audit.Configuration,
	}, []wire.Route{
		{Pattern: "POST /issuers/:issuerId/events/key", Pays: budget.BySender,
			Handle: own(http.StatusOK, hosted.ActionAddKey, write, a.beginEvents)},
		{Pattern: "POST /issuers/:issuerId/events/key/rotate", Pays: budget.BySender,
			Handle: own(http.StatusOK, hosted.ActionAddKey, write, a.rotateEventKey)},
		{Pattern: "POST /issuers/:issuerId/events/key/export", Pays: budget.ProtectedRead,
			Handle: own(http.StatusOK, hosted.ActionManageKeys, write, a.exportEventKeys)},
		// A report must work whenever an export does. Its notice is charged like any other.
		{Pattern: "POST /issuers/:issuerId/events/key/report", Pays: budget.ProtectedRead,
			Handle: own(http.StatusOK, hosted.ActionManageKeys, write, a.reportWithEventKey)},
		{Pattern: "DELETE /issuers/:issuerId/events/key", Pays: budget.Protected,
			Handle: own(http.StatusOK, hosted.ActionRevokeKey, revoke, a.withdrawEventKeys)},
		{Pattern: "POST /issuers/:issuerId/events/subject-secret/export", Pays: budget.RowOnly,
			Handle: own(http.StatusOK, hosted.ActionManageKeys, write,
				a.Auth.HandsOut(auth.SubjectSecret, a.exportSubjectSecret))},
	}), wire.Group(wire.Route{
		Budget: submit, Deadline: work.BatchDeadline + work.BodyTime, Body: maxSecretImportBytes,
		Category: audit.Configuration,
	}, []wire.Route{
		{Pattern: "POST /issuers/:issuerId/events/subject-secret/import", Pays: budget.BySender,
			Handle: own(http.StatusOK, hosted.ActionAddKey, write, a.importSubjectSecret)},
	}))
}

// lookUpBy lets any process look claims up, unless it has to ask peers, which only the leader can do.
func (a *API) lookUpBy(r *http.Request) wire.Serving {
	if r.URL.Query().Has("fresh") {
		return wire.ByLeader
	}
	return a.Wire.PublicClaims(r)
}

// takeBy lets any process take claims, unless they come with an API key, which only the leader can check.
func (a *API) takeBy(r *http.Request) wire.Serving {
	if a.PartnersOnly || r.Header[auth.APIKeyHeader] != nil {
		return wire.ByLeader
	}
	return wire.AtOnce // a commit catches up by itself
}
