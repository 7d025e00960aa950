package auth

import (
	"context"
	"errors"
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/rules/organisation"
	"mirnode/internal/serving/services/hosted"
	"mirnode/store"
)

// Own makes the handler of a request about an issuer that the request's API key belongs to. The
// path must name an issuer whose home is this node, the API key must be that issuer's and have the
// scope "manage", and the issuer's status must allow the action. The request counts against a budget
// once the API key is found good. do returns the answer, which has the status if there is no error.
func (a *Authenticator) Own(
	status int, action hosted.Action, spend Charge, do func(c *gin.Context, id string) (any, error),
) wire.Handler {
	return a.OwnWith(hosted.ScopeManage, status, action, spend, do)
}

// OwnWith is [Authenticator.Own] for a request that needs only a part of the scope "manage".
func (a *Authenticator) OwnWith(
	scope hosted.Scope, status int, action hosted.Action, spend Charge, do func(c *gin.Context, id string) (any, error),
) wire.Handler {
	return func(c *gin.Context) error {
		id, err := a.ownIssuer(c, scope, spend)
		if err != nil {
			return err
		}
		if err := a.Callers.May(id, action); err != nil {
			return err
		}
		answer, err := do(c, id)
		if err != nil {
			return err
		}
		return wire.WriteValue(c, status, answer)
	}
}

func (a *Authenticator) ownIssuer(c *gin.Context, scope hosted.Scope, spend Charge) (id string, err error) {
	if id, err = wire.IssuerParameter(c); err != nil {
		return "", err
	}
	if _, err := wire.Parameters(c); err != nil {
		return "", err
	}
	if err := a.requireHome(c.Request.Context(), id); err != nil {
		return "", err
	}
	sensitive := !wire.Reads(c.Request.Method) && !a.Wire.RouteOf(c).Routine
	caller, member, err := a.memberCaller(c, id, sensitive)
	if !member {
		caller, err = a.CallerFor(c, scope)
	}
	if err != nil {
		return "", err
	}
	if err := organisation.MayManage(&caller, id, scope); err != nil {
		return "", err
	}
	c.Request = c.Request.WithContext(hosted.WithCaller(c.Request.Context(), caller))
	return id, spend(c, &caller)
}

// requireHome refuses an issuer whose home is another node, and names that node.
func (a *Authenticator) requireHome(ctx context.Context, id string) error {
	if a.Issuers != nil {
		state, err := a.Issuers.Issuer(ctx, id)
		switch {
		case errors.Is(err, store.ErrNotFound):
		case err != nil:
			return err
		case state.Record.Home != a.Domain:
			return a.otherHome(state.Record.Home)
		}
	}
	if a.Callers == nil {
		return refusal.ErrNoHome
	}
	return nil
}

// otherHome is the error that names an issuer's home node.
func (a *Authenticator) otherHome(home string) error {
	where := home
	for _, peer := range a.Peers.List() {
		if peer.Domain == home && peer.URL != "" {
			where = peer.URL
		}
	}
	return wire.Refuse(http.StatusForbidden, "send the same request there: "+where,
		"the issuer's home is another node, %s", home)
}
