package webportal

import (
	"net/http"
	"net/url"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/api/pages/portal"
	"mirnode/client"
	"mirnode/internal/serving/rules/organisation"
	"mirnode/internal/serving/rules/runs"
)

// This file reads the runs that the person may undo.

const (
	runsPerPage = 20
	latestLists = 5 // on the tab about events
)

// portalRuns reads a page of runs, of the kind that the query names or else of any.
func portalRuns(a *API, c *gin.Context, v *portal.View) error {
	kind := client.RunKind(v.Query.Get("kind"))
	if kind != "" && kind != client.AssertionsRun && kind != client.EventsRun {
		return wire.Refuse(http.StatusNotFound, "see /portal/runs", "the portal has no such kind of run")
	}
	return a.readRuns(c, v, kind, runs.Page{Limit: runsPerPage, Cursor: v.Query.Get("cursor")})
}

// portalLists reads the latest runs of events.
func portalLists(a *API, c *gin.Context, v *portal.View) error {
	if !v.Manages() {
		return nil
	}
	return a.readRuns(c, v, client.EventsRun, runs.Page{Limit: latestLists})
}

func (a *API) readRuns(c *gin.Context, v *portal.View, kind client.RunKind, page runs.Page) error {
	actor := &organisation.Actor{Caller: v.Caller, Session: v.Session}
	found, err := a.Runs.List(c.Request.Context(), actor, kind, page)
	if err != nil {
		return err
	}
	v.Runs = make([]portal.Run, len(found.Runs))
	for i, run := range found.Runs {
		v.Runs[i].Run = run
		if run.Kind != client.AssertionsRun {
			continue
		}
		details, err := a.Runs.Show(c.Request.Context(), actor, run.ID, runs.Page{Limit: 1})
		if err != nil {
			return err
		}
		if len(details.Assertions) > 0 {
			v.Runs[i].First = &details.Assertions[0]
		}
	}
	if found.NextCursor != "" {
		v.OlderRuns = v.Link("runs") + "&" + url.Values{"kind": {string(kind)}, "cursor": {found.NextCursor}}.Encode()
	}
	return nil
}
