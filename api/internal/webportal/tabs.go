package webportal

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auditapi"
	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/api/pages/portal"
	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

// portalPart reads something that a tab shows.
type portalPart func(*API, *gin.Context, *portal.View) error

// portalTabs lists what each tab shows besides its issuer and organisation.
var portalTabs = map[string][]portalPart{
	"new": nil, "invitation": nil, "match": nil, "api-keys": nil,

	"overview": {
		portalKeys, portalChecklist, portalAttention, portalSettled, portalAssertions(5), portalConflicts,
		portalEvents(1), portalTotals, portalEarly,
	},
	"sign": {portalKeys, portalChecklist, portalEarly},
	"keys": {portalKeys, portalChecklist, portalKeyRecords},
	"lost": {
		portalKeys, portalChecklist, portalCredentials, portalLoss, portalSuspects, portalEdits, portalClaims,
	},
	"departure": {
		portalKeys, portalChecklist, portalCredentials, portalSuspects, portalEdits, portalClaims, portalReviews,
	},
	"assertions": {portalKeys, portalList, portalConflicts, portalCounts},
	"assertion":  {portalKeys, portalAssertion, portalConflicts, portalContesting},
	"events":     {portalKeys, portalChecklist, portalEvents(100), portalLists},
	"runs":       {portalRuns},
	"customers":  {portalTotals},
	"team":       {portalKeys, portalCredentials},
	"domain":     {portalKeys, portalChecklist, portalWatched, portalReported},
	"webhooks":   {portalWebhooks},
	"usage":      {portalUsage},
	"audit":      {portalRows, portalTargets},
}

// maxSearched bounds the assertions that one request searches. The page links to the rest.
const maxSearched = 5000

func portalAssertions(limit int) portalPart {
	return func(a *API, c *gin.Context, v *portal.View) error {
		v.Cursor = v.Query.Get("cursor")
		for range maxSearched / limit {
			page, next, err := a.nextStatements(c, v, limit)
			if err != nil {
				return err
			}
			v.Assertions = append(v.Assertions,
				slices.DeleteFunc(page, func(one client.Assertion) bool { return !v.Wants(&one) })...)
			if v.Cursor = next; v.Cursor == "" || len(v.Assertions) >= limit {
				break
			}
		}
		return nil
	}
}

func portalAssertion(a *API, c *gin.Context, v *portal.View) error {
	id, err := protocol.ParseAssertionID(v.Query.Get("id"))
	if err != nil {
		return err
	}
	one, err := a.Assertions.Get(c.Request.Context(), id, &v.Caller)
	if err != nil {
		return err
	}
	if issuer := &one.Assertion.Issuer; issuer.ID != v.Issuer.ID && issuer.Party() != v.Issuer.ID {
		return wire.Refuse(http.StatusNotFound, "see /a/"+one.Assertion.ID, "the assertion belongs to another issuer")
	}
	v.Assertions = []client.Assertion{one.Assertion}
	return nil
}

func portalWatched(a *API, _ *gin.Context, v *portal.View) error {
	if a.Feed != nil {
		v.Watched = a.Feed.Keys(v.Issuer.ID).Keys
	}
	return nil
}

// portalCredentials reads what the team's people created, for those who may end it.
func portalCredentials(a *API, c *gin.Context, v *portal.View) (err error) {
	if v.Manages() {
		v.Credentials, err = a.Organisations.Credentials(c.Request.Context(), v.Organisation.ID)
	}
	return err
}

func portalWebhooks(a *API, _ *gin.Context, v *portal.View) (err error) {
	if a.Feed == nil {
		return refusal.ErrNoHome
	}
	v.Webhooks, err = a.Feed.Webhooks(v.Issuer.ID)
	return err
}

// portalUsage adds the storage budgets, and the node's own rates where the tier has none.
func portalUsage(a *API, c *gin.Context, v *portal.View) (err error) {
	v.Budgets = a.Auth.Storage.UsageOf(auth.SenderOf(&v.Caller))
	v.Usage, err = a.Hosted.Usage(c.Request.Context(), v.Issuer.ID)
	for _, use := range []hosted.Use{hosted.UseLookups, hosted.UseWrites} {
		b := a.Limit.BudgetFor(&v.Caller, use)
		if b != nil && !slices.ContainsFunc(v.Usage.Rates, func(l hosted.Limit) bool { return l.Use == use }) {
			v.Usage.Rates = append(slices.Clip(v.Usage.Rates),
				hosted.Limit{Use: use, Count: int(b.Rate().PerSecond*60 + 0.5), Per: hosted.Minute})
		}
	}
	return err
}

func portalRows(a *API, c *gin.Context, v *portal.View) (err error) {
	if a.Audit == nil {
		return refusal.ErrNoAccessLog
	}
	if err := a.Auth.LogReading(c, v.Organisation.ID); err != nil {
		return err
	}
	q := audit.Query{Newest: true, Limit: wire.DefaultPage}
	a.Organisations.RowsOf(&q, v.Organisation.ID)
	if q.From, err = wire.CursorNumber(cmp.Or(v.Query.Get("cursor"), "0")); err != nil {
		return err
	}
	if only := v.Query.Get("only"); only == "failure" {
		q.Match, err = auditapi.RowMatcher(wire.ParameterValues{{Name: "outcome", Value: only}})
	} else if only != "" {
		q.Match, err = auditapi.RowMatcher(wire.ParameterValues{{Name: "category", Value: only}})
	}
	if err != nil {
		return err
	}
	_ = a.Audit.Sync(c.Request.Context()) // while the disk is full, what it has is still shown
	page, err := a.Audit.Read(c.Request.Context(), q)
	for _, proven := range page.Rows {
		parsed, err := proven.Parse()
		if err != nil {
			return err
		}
		// Being asked for a confirmation is a normal step, although its status is that of a refusal.
		if v.Query.Get("only") != "failure" || parsed.MIR.Answer != audit.AnswerConfirm {
			v.Rows = append(v.Rows, parsed)
		}
	}
	if page.More {
		v.Cursor = strconv.FormatUint(page.Next, 10)
	}
	return err
}
