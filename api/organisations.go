package api

import (
	"net/http"
	"slices"

	"github.com/gin-gonic/gin"

	"mirnode/accounts"
	"mirnode/client"
	"mirnode/hosted"
)

// roleScopes lists what the members of an organisation may do with its issuers, as the scopes of API
// keys say it.
var roleScopes = map[accounts.Role][]hosted.Scope{
	accounts.RoleOwner:  managerScopes,
	accounts.RoleAdmin:  managerScopes,
	accounts.RoleMember: {hosted.ScopeLookup, hosted.ScopeWrite, hosted.ScopeEvents},
}

var managerScopes = []hosted.Scope{
	hosted.ScopeLookup, hosted.ScopeWrite, hosted.ScopeEvents, hosted.ScopeManage, hosted.ScopeHistory,
	hosted.ScopeAudit,
}

// organisationRoutes adds the routes for organisations.
func (a *API) organisationRoutes(engine *gin.Engine) {
	for _, r := range []struct {
		method, path string
		handler      accountHandler
		programs     bool // may send it too
	}{
		{http.MethodGet, "", a.listOrganisations, true},
		{http.MethodPost, "", a.newOrganisation, false},
		{http.MethodGet, "/:orgId", a.showOrganisation, true},
		{http.MethodPatch, "/:orgId", a.renameOrganisation, false},
		{http.MethodDelete, "/:orgId", a.deleteOrganisation, false},
		{http.MethodPost, "/:orgId/invitations", a.inviteMember, false},
		{http.MethodPost, "/:orgId/invitations/withdraw", a.uninviteMember, false},
		{http.MethodPost, "/:orgId/invitations/answer", a.answerInvitation, false},
		{http.MethodPatch, "/:orgId/members/:account", a.setRole, false},
		{http.MethodDelete, "/:orgId/members/:account", a.removeMember, false},
		{http.MethodGet, "/:orgId/members/:account/credentials", a.listCredentials, false},
		{http.MethodDelete, "/:orgId/members/:account/credentials", a.revokeCredentials, false},
		{http.MethodPost, "/:orgId/issuers", a.adoptIssuer, false},
		{http.MethodDelete, "/:orgId/issuers/:issuerId", a.releaseIssuer, false},
	} {
		engine.Handle(r.method, "/orgs"+r.path, a.limited(a.logInBudget), within(a.work.Deadline),
			a.handle(a.withAccounts(a.ofPerson(r.handler, r.programs))))
	}
}

func describeOrganisations(all []accounts.Organisation) []client.Organisation {
	shown := make([]client.Organisation, len(all))
	for i, o := range all {
		shown[i] = client.Organisation{ID: o.ID, Name: o.Name, Created: o.Created, Role: string(o.Role)}
	}
	return shown
}

// listOrganisations is GET /orgs.
func (a *API) listOrganisations(_ *gin.Context, s *accounts.Session) (any, error) {
	in, invited, err := a.Accounts.Organisations(s)
	return client.Organisations{Organisations: describeOrganisations(in), Invitations: describeOrganisations(invited)},
		err
}

const organisationHint = `{"name":"Example Shop"}`

// newOrganisation is POST /orgs.
func (a *API) newOrganisation(c *gin.Context, s *accounts.Session) (any, error) {
	var name string
	if err := a.accountBody(c, organisationHint,
		shape{{name: "name", required: true, take: takeText(&name)}}); err != nil {
		return nil, err
	}
	made, err := a.Accounts.NewOrganisation(s, name)
	if err != nil {
		return nil, err
	}
	rowOf(c).Organisation = made.ID
	return describeOrganisations([]accounts.Organisation{*made})[0], nil
}

// showOrganisation is GET /orgs/{orgId}.
func (a *API) showOrganisation(c *gin.Context, s *accounts.Session) (any, error) {
	o, err := a.Accounts.Organisation(s, c.Param("orgId"))
	if err != nil {
		return nil, err
	}
	shown := client.OrganisationDetails{
		Organisation: describeOrganisations([]accounts.Organisation{*o})[0],
		Members:      make([]client.Member, len(o.Members)),
		Invitations:  make([]client.Invitation, len(o.Invited)), Issuers: a.issuersOf(o.ID),
	}
	for i, m := range o.Members {
		shown.Members[i] = client.Member{Account: m.Account, Email: m.Email, Role: string(m.Role), Since: m.Since,
			You: m.You}
	}
	for i, invited := range o.Invited {
		shown.Invitations[i] = client.Invitation{Email: invited.Email, Role: string(invited.Role),
			Expires: invited.Expires}
	}
	return shown, nil
}

// issuersOf returns the IDs of an organisation's issuers.
func (a *API) issuersOf(organisation string) []string {
	if a.Hosted == nil {
		return []string{}
	}
	return append([]string{}, a.Hosted.OfOrganisation(organisation)...)
}

// renameOrganisation is PATCH /orgs/{orgId}.
func (a *API) renameOrganisation(c *gin.Context, s *accounts.Session) (any, error) {
	var name string
	if err := a.accountBody(c, organisationHint,
		shape{{name: "name", required: true, take: takeText(&name)}}); err != nil {
		return nil, err
	}
	return map[string]string{"name": name}, a.Accounts.RenameOrganisation(s, c.Param("orgId"), name)
}

// deleteOrganisation is DELETE /orgs/{orgId}. Its issuers stay, with their API keys.
func (a *API) deleteOrganisation(c *gin.Context, s *accounts.Session) (any, error) {
	id := c.Param("orgId")
	if err := a.needRole(s, id, accounts.RoleOwner); err != nil {
		return nil, err
	}
	if err := a.Accounts.Confirmed(s); err != nil {
		return nil, err
	}
	for _, issuer := range a.issuersOf(id) {
		if err := a.moveIssuer(c.Request.Context(), s, id, issuer, ""); err != nil {
			return nil, err
		}
	}
	return map[string]string{"deleted": id}, a.Accounts.DeleteOrganisation(s, id)
}

// needRole refuses who has none of the roles in an organisation.
func (a *API) needRole(s *accounts.Session, organisation string, roles ...accounts.Role) error {
	has, err := a.Accounts.RoleIn(s, organisation)
	if err != nil {
		return err
	}
	if slices.Contains(roles, has) {
		return nil
	}
	if has == "" {
		return refuse(http.StatusNotFound, "GET /orgs lists yours", "you are in no such organisation")
	}
	return refuse(http.StatusForbidden, "ask an owner", "you are %s there, and this needs the role %s", has,
		roles[len(roles)-1])
}

const inviteHint = `{"email":"name@example.org","role":"member"}`

// inviteMember is POST /orgs/{orgId}/invitations.
func (a *API) inviteMember(c *gin.Context, s *accounts.Session) (any, error) {
	email, role := "", string(accounts.RoleMember)
	err := a.accountBody(c, inviteHint, shape{
		{name: "email", required: true, take: takeText(&email)}, {name: "role", take: takeText(&role)},
	})
	if err != nil {
		return nil, err
	}
	if err := a.mailBudget.spend(a.clientKey(c), 1); err != nil {
		return nil, err
	}
	return map[string]string{"invited": email}, a.Accounts.InviteMember(s, c.Param("orgId"), email, accounts.Role(role))
}

// uninviteMember is POST /orgs/{orgId}/invitations/withdraw: addresses have no place in paths, which
// are logged on their way.
func (a *API) uninviteMember(c *gin.Context, s *accounts.Session) (any, error) {
	var email string
	if err := a.accountBody(c, `{"email":"name@example.org"}`,
		shape{{name: "email", required: true, take: takeText(&email)}}); err != nil {
		return nil, err
	}
	return map[string]string{"withdrawn": email}, a.Accounts.Uninvite(s, c.Param("orgId"), email)
}

// answerInvitation is POST /orgs/{orgId}/invitations/answer, of who was invited.
func (a *API) answerInvitation(c *gin.Context, s *accounts.Session) (any, error) {
	var accept bool
	if err := a.accountBody(c, `{"accept":true}`,
		shape{{name: "accept", required: true, take: takeBool(&accept)}}); err != nil {
		return nil, err
	}
	return map[string]bool{"accepted": accept}, a.Accounts.AnswerInvitation(s, c.Param("orgId"), accept)
}

// setRole is PATCH /orgs/{orgId}/members/{account}.
func (a *API) setRole(c *gin.Context, s *accounts.Session) (any, error) {
	var role string
	if err := a.accountBody(c, `{"role":"admin"}`,
		shape{{name: "role", required: true, take: takeText(&role)}}); err != nil {
		return nil, err
	}
	return map[string]string{"role": role}, a.Accounts.SetRole(s, c.Param("orgId"), c.Param("account"),
		accounts.Role(role))
}

// removeMember is DELETE /orgs/{orgId}/members/{account}: also how a person leaves. The answer to
// an owner lists the API keys and webhooks that the member created, so that the owner can end them.
func (a *API) removeMember(c *gin.Context, s *accounts.Session) (any, error) {
	organisation, removed := c.Param("orgId"), client.RemovedMember{Account: c.Param("account")}
	err := a.Accounts.RemoveMember(s, organisation, removed.Account)
	if err == nil && removed.Account != s.Account {
		removed.Credentials, err = a.credentialsBy(c.Request.Context(), organisation, removed.Account)
	}
	return removed, err
}

// mayManage refuses who may not manage an organisation's issuers, or has not confirmed lately to be
// there.
func (a *API) mayManage(s *accounts.Session, organisation string) error {
	if a.Hosted == nil {
		return errNoHome
	}
	if err := a.needRole(s, organisation, accounts.RoleOwner, accounts.RoleAdmin); err != nil {
		return err
	}
	return a.Accounts.Confirmed(s)
}

// newIssuer is POST /issuers: people make issuers for their organisations. The answer shows the
// issuer's first API key, this once.
func (a *API) newIssuer(c *gin.Context) error {
	if a.Accounts == nil || readCookie(c, sessionCookie) == "" {
		return a.noSignUp(c)
	}
	return a.ofPerson(func(c *gin.Context, s *accounts.Session) (any, error) {
		var name, organisation string
		err := a.accountBody(c, `{"name":"Harbour News","organisation":"org_…"}`, shape{
			{name: "name", required: true, take: takeText(&name)},
			{name: "organisation", required: true, take: takeText(&organisation)},
		})
		if err == nil {
			err = a.mayManage(s, organisation)
		}
		if err != nil {
			return nil, err
		}
		ctx := hosted.WithCaller(c.Request.Context(), hosted.Caller{Account: s.Account})
		issuer, secret, err := a.Hosted.CreateFor(ctx, organisation, name)
		if err != nil {
			return nil, err
		}
		rowOf(c).Organisation, rowOf(c).Target = organisation, issuer.Record.ID
		return client.NewIssuer{
			ID: issuer.Record.ID, Name: issuer.Record.Name, Status: string(issuer.Record.Status),
			Organisation: organisation, APIKey: secret,
		}, nil
	}, false)(c)
}

var errForeignIssuer = refuse(http.StatusForbidden, "GET /orgs lists your organisations",
	"the issuer belongs to none of your organisations")

// memberCaller returns the caller for a request about an issuer that a member of its organisation
// sends from a browser. member is false where the request has an API key, or no session. What is
// sensitive needs a confirmation.
func (a *API) memberCaller(
	c *gin.Context, issuer string, sensitive bool,
) (caller hosted.Caller, member bool, err error) {
	if a.Accounts == nil || len(c.Request.Header[apiKeyHeader]) > 0 || readCookie(c, sessionCookie) == "" {
		return caller, false, nil
	}
	s, err := a.person(c, false)
	if err != nil {
		return caller, true, err
	}
	organisation := a.Hosted.OrganisationOf(issuer)
	role, err := a.Accounts.RoleIn(s, organisation)
	if err != nil {
		return caller, true, err
	}
	if role == "" {
		return caller, true, errForeignIssuer
	}
	caller, err = a.Hosted.CallerFor(c.Request.Context(), issuer, s.ID, roleScopes[role])
	if err == nil && caller.Organisation != organisation {
		return hosted.Caller{}, true, errForeignIssuer // it has moved since the role was read
	}
	caller.Account = s.Account
	if rowOf(c).setCaller(&caller); err == nil && sensitive {
		err = a.Accounts.Confirmed(s)
	}
	return caller, true, err
}
