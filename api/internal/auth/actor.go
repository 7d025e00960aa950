package auth

import (
	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/internal/serving/rules/organisation"
	"mirnode/internal/serving/services/hosted"
)

// Actor returns who acts for the issuer in the request's path: any member of its organisation, or one
// of its own API keys that has the scope "manage". The rules decide what a member may do, and when the
// session has to be confirmed.
func (a *Authenticator) Actor(c *gin.Context) (*organisation.Actor, error) {
	return a.actor(c, hosted.ScopeManage)
}

// ActorWith is [Authenticator.Actor] for a request that needs one of some scopes, from an API key and from a
// member's role alike.
func (a *Authenticator) ActorWith(c *gin.Context, scopes ...hosted.Scope) (*organisation.Actor, error) {
	actor, err := a.actor(c, scopes...)
	if err != nil {
		return nil, err
	}
	return actor, actor.NeedAny(scopes[0], scopes[1:]...)
}

// actor returns a member, or an API key of the issuer that has one of the scopes.
func (a *Authenticator) actor(c *gin.Context, scopes ...hosted.Scope) (*organisation.Actor, error) {
	id, err := wire.IssuerParameter(c)
	if err != nil {
		return nil, err
	}
	if err := a.requireHome(c.Request.Context(), id); err != nil {
		return nil, err
	}
	actor := new(organisation.Actor)
	if !a.HasSession(c) {
		if actor.Caller, err = a.CallerFor(c, scopes[0], scopes[1:]...); err != nil {
			return nil, err
		}
		return actor, organisation.MayActFor(&actor.Caller, id)
	}
	c.Writer.Header().Del("Access-Control-Allow-Origin")
	if actor.Session, err = a.browserSession(c); err != nil {
		return nil, err
	}
	if actor.Caller, err = a.Organisations.ActFor(c.Request.Context(), actor.Session, id); err != nil {
		return nil, err
	}
	RowOf(c).setCaller(&actor.Caller)
	return actor, a.admit(c)
}
