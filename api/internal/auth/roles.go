package auth

import (
	"net/http"
	"slices"

	"github.com/gin-gonic/gin"

	"mirnode/accounts"
	"mirnode/api/internal/wire"
	"mirnode/hosted"
)

// ErrOnlyMember is the error for a person whose role does not allow managing an issuer.
var ErrOnlyMember = wire.Refuse(http.StatusForbidden, "ask an admin or an owner",
	"members sign and look up for the issuer, and do not manage it")

// RoleScopes lists what the members of an organisation may do with its issuers, as the scopes of
// API keys say it.
var RoleScopes = map[accounts.Role][]hosted.Scope{
	accounts.RoleOwner:  managerScopes,
	accounts.RoleAdmin:  managerScopes,
	accounts.RoleMember: {hosted.ScopeLookup, hosted.ScopeWrite, hosted.ScopeEvents},
}

var managerScopes = []hosted.Scope{
	hosted.ScopeLookup, hosted.ScopeWrite, hosted.ScopeEvents, hosted.ScopeManage, hosted.ScopeHistory,
	hosted.ScopeAudit,
}

// IssuersOf returns the IDs of an organisation's issuers.
func (a *Authenticator) IssuersOf(organisation string) []string {
	if a.Callers == nil {
		return []string{}
	}
	return append([]string{}, a.Owners.OfOrganisation(organisation)...)
}

// NeedRole refuses who has none of the roles in an organisation.
func (a *Authenticator) NeedRole(s *accounts.Session, organisation string, roles ...accounts.Role) error {
	has, err := a.Accounts.RoleIn(s, organisation)
	if err != nil {
		return err
	}
	if slices.Contains(roles, has) {
		return nil
	}
	if has == "" {
		return wire.Refuse(http.StatusNotFound, "GET /orgs lists yours", "you are in no such organisation")
	}
	return wire.Refuse(http.StatusForbidden, "ask an owner", "you are %s there, and this needs the role %s", has,
		roles[len(roles)-1])
}

var errForeignIssuer = wire.Refuse(http.StatusForbidden, "GET /orgs lists your organisations",
	"the issuer belongs to none of your organisations")

// memberCaller returns the caller for a request about an issuer that a member of its organisation
// sends from a browser. member is false where the request has an API key, or no session. What is
// sensitive needs a confirmation.
func (a *Authenticator) memberCaller(
	c *gin.Context, issuer string, sensitive bool,
) (caller hosted.Caller, member bool, err error) {
	if a.Accounts == nil || len(c.Request.Header[APIKeyHeader]) > 0 || ReadCookie(c, SessionCookie) == "" {
		return caller, false, nil
	}
	s, err := a.Person(c, false)
	if err != nil {
		return caller, true, err
	}
	organisation := a.Owners.OrganisationOf(issuer)
	role, err := a.Accounts.RoleIn(s, organisation)
	if err != nil {
		return caller, true, err
	}
	if role == "" {
		return caller, true, errForeignIssuer
	}
	caller, err = a.Callers.CallerFor(c.Request.Context(), issuer, s.ID, RoleScopes[role])
	if err == nil && caller.Organisation != organisation {
		return hosted.Caller{}, true, errForeignIssuer // it has moved since the role was read
	}
	caller.Account = s.Account
	if RowOf(c).setCaller(&caller); err == nil && sensitive {
		err = a.Accounts.Confirmed(s)
	}
	return caller, true, err
}
