package runapi

import (
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/serving/rules/runs"
	"mirnode/internal/serving/services/hosted"
)

// eitherKind has the scopes of which a request needs one. The rules know which one each kind of run needs.
var eitherKind = []hosted.Scope{hosted.ScopeWrite, hosted.ScopeManage}

// listRuns is GET /issuers/{issuerId}/runs.
func (a *API) listRuns(c *gin.Context) error {
	values, err := wire.Parameters(c, "kind", "limit", "cursor")
	if err != nil {
		return err
	}
	if err := values.OneOf("kind", string(client.AssertionsRun), string(client.EventsRun)); err != nil {
		return err
	}
	page, err := pageOf(values, wire.MaxPage)
	if err != nil {
		return err
	}
	kind, scopes := client.RunKind(values.Get("kind")), eitherKind
	if kind == client.EventsRun { // so that a refusal names the scope that helps
		scopes = []hosted.Scope{hosted.ScopeManage}
	}
	actor, err := a.Auth.ActorWith(c, scopes...)
	if err != nil {
		return err
	}
	list, err := a.Runs.List(c.Request.Context(), actor, kind, page)
	if err != nil {
		return err
	}
	return wire.WriteValue(c, http.StatusOK, list)
}

func pageOf(values wire.ParameterValues, most int) (runs.Page, error) {
	limit, err := wire.PageSizeUpTo(values, most)
	return runs.Page{Limit: limit, Cursor: values.Get("cursor")}, err
}

// showRun is GET /issuers/{issuerId}/runs/{runId}.
func (a *API) showRun(c *gin.Context) error {
	values, err := wire.Parameters(c, "limit", "cursor")
	if err != nil {
		return err
	}
	page, err := pageOf(values, runs.MaxAssertions)
	if err != nil {
		return err
	}
	actor, err := a.Auth.ActorWith(c, eitherKind...)
	if err != nil {
		return err
	}
	ctx := c.Request.Context()
	if err := a.Limit.ManyLookups.Acquire(ctx); err != nil {
		return err
	}
	details, err := a.Runs.Show(ctx, actor, c.Param("runId"), page)
	a.Limit.ManyLookups.Release()
	if err != nil {
		return err
	}
	auth.RowOf(c).Run = details.ID
	return wire.WriteValue(c, http.StatusOK, details)
}

// undoRun is POST /issuers/{issuerId}/runs/{runId}/undo.
func (a *API) undoRun(c *gin.Context) error {
	undone, err := a.undo(c, "", eitherKind...)
	if err != nil {
		return err
	}
	return wire.WriteValue(c, http.StatusOK, undone)
}

// undo undoes the run in the path. Like a revocation, that counts against the API key's own budget.
func (a *API) undo(c *gin.Context, only client.RunKind, scopes ...hosted.Scope) (*client.UndoneRun, error) {
	if _, err := wire.Parameters(c); err != nil {
		return nil, err
	}
	actor, err := a.Auth.ActorWith(c, scopes...)
	if err != nil {
		return nil, err
	}
	if err := a.Auth.ChargeRevocation(c, &actor.Caller); err != nil {
		return nil, err
	}
	if err := a.Wire.NoBody(c); err != nil {
		return nil, err
	}
	undone, isNew, err := a.Runs.Undo(c.Request.Context(), actor, c.Param("runId"), only)
	if err != nil {
		return nil, err
	}
	row := auth.RowOf(c)
	row.Run = undone.ID
	row.Count = undone.Removed
	if undone.Kind == client.AssertionsRun && isNew {
		row.Count = undone.Count
	}
	return undone, a.Auth.AdmitEnding(c, isNew)
}

// listEventRuns is GET /issuers/{issuerId}/events/runs, which gives the first page in an earlier form.
func (a *API) listEventRuns(c *gin.Context) error {
	if _, err := wire.Parameters(c); err != nil {
		return err
	}
	actor, err := a.Auth.ActorWith(c, hosted.ScopeManage)
	if err != nil {
		return err
	}
	page, err := a.Runs.List(c.Request.Context(), actor, client.EventsRun, runs.Page{Limit: wire.MaxPage})
	if err != nil {
		return err
	}
	list := client.EventRuns{IssuerID: page.IssuerID, Runs: make([]client.EventRun, len(page.Runs))}
	for i, run := range page.Runs {
		list.Runs[i] = asEventRun(run)
	}
	return wire.WriteValue(c, http.StatusOK, list)
}

// undoEventRun is POST /issuers/{issuerId}/events/runs/{runId}/undo, which answers in an earlier form.
func (a *API) undoEventRun(c *gin.Context) error {
	undone, err := a.undo(c, client.EventsRun, hosted.ScopeManage)
	if err != nil {
		return err
	}
	answer := client.UndoneEvents{EventRun: asEventRun(undone.Run), Removed: undone.Removed}
	return wire.WriteValue(c, http.StatusOK, answer)
}

func asEventRun(run client.Run) client.EventRun {
	return client.EventRun{ID: run.ID, SentAt: run.StartedAt, Events: run.Count, UndoneAt: run.UndoneAt}
}
