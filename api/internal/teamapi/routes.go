// Package teamapi has the routes with which a team looks after an issuer: what needs attention
// (attention.go), and its people's signing keys and lost devices (keys.go). Package organisation has
// the rules.
package teamapi

import (
	"net/http"
	"slices"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/rules/organisation"
	"mirnode/internal/serving/services/audit"
)

// API has the handlers for teams. It is safe for concurrent use.
type API struct {
	Wire  *wire.Server
	Auth  *auth.Authenticator
	Limit *limit.Set

	Organisations *organisation.Rules
}

// Routes returns the routes for teams.
func (a *API) Routes() []wire.Route {
	const ok, issuer = http.StatusOK, "/issuers/:issuerId"
	// What limits harm counts against the session or API key alone, so a thief cannot use it up.
	show, write, revoke := a.Auth.ShowWrite, a.Auth.ChargeWrite, a.Auth.ChargeRevocation
	deadline := a.Limit.Work.Deadline
	return slices.Concat(wire.Group(wire.Route{Budget: a.Limit.Read}, []wire.Route{
		{Pattern: "GET " + issuer + "/attention", Pays: budget.RowOnly, Handle: a.acting(ok, show, a.attention)},
		{Pattern: "GET " + issuer + "/conflicts", Pays: budget.RowOnly,
			Handle: a.acting(ok, show, a.conflicts, "item", "cursor", "limit")},
		{Pattern: "GET " + issuer + "/signing-keys", Pays: budget.Protected, Handle: a.acting(ok, show, a.listKeys)},
	}), wire.Group(wire.Route{
		Budget: a.Limit.Submit, Deadline: deadline, Body: wire.MaxAccountBody, Category: audit.Configuration,
	}, []wire.Route{
		{Pattern: "POST " + issuer + "/attention/dismiss", Pays: budget.BySender,
			Handle: a.acting(ok, write, a.dismiss)},
		{Pattern: "PATCH " + issuer + "/signing-keys/:fingerprint", Pays: budget.BySender,
			Handle: a.acting(ok, write, a.noteKey)},
		{Pattern: "POST " + issuer + "/key-requests", Pays: budget.BySender,
			Handle: a.acting(http.StatusCreated, write, a.requestKey)},
		{Pattern: "POST " + issuer + "/key-requests/:fingerprint/approve", Pays: budget.BySender,
			Handle: a.acting(ok, write, a.approveKey)},
		{Pattern: "DELETE " + issuer + "/key-requests/:fingerprint", Pays: budget.Protected,
			Handle: a.acting(ok, revoke, a.declineKey)},
		{Pattern: "POST /auth/lost-device", Pays: budget.Protected,
			Handle: a.Auth.WithAccounts(a.Auth.OfPerson(a.loseDevice, false)), Budget: a.Limit.LogIn,
			Category: audit.Authentication},
	}))
}

// acting makes the handler of a request by somebody who acts for the issuer in the path. parameters
// are those that the query may have.
func (a *API) acting(
	status int, spend auth.Charge, do func(*gin.Context, *organisation.Actor) (any, error), parameters ...string,
) wire.Handler {
	return func(c *gin.Context) error {
		if _, err := wire.Parameters(c, parameters...); err != nil {
			return err
		}
		actor, err := a.Auth.Actor(c)
		if err != nil {
			return err
		}
		if a.Organisations.Keys == nil {
			return refusal.ErrNoHome
		}
		if err := spend(c, &actor.Caller); err != nil {
			return err
		}
		answer, err := do(c, actor)
		if err != nil {
			return err
		}
		return wire.WriteValue(c, status, answer)
	}
}
