package accountapi

import (
	"github.com/gin-gonic/gin"

	"mirnode/accounts"
	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/hosted"
)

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
	if err := a.Wire.ReadMembers(c, organisationHint,
		wire.Shape{{Name: "name", Required: true, Take: wire.TakeText(&name)}}); err != nil {
		return nil, err
	}
	made, err := a.Accounts.NewOrganisation(s, name)
	if err != nil {
		return nil, err
	}
	auth.RowOf(c).Organisation = made.ID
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
		Invitations:  make([]client.Invitation, len(o.Invited)), Issuers: a.Auth.IssuersOf(o.ID),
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

// renameOrganisation is PATCH /orgs/{orgId}.
func (a *API) renameOrganisation(c *gin.Context, s *accounts.Session) (any, error) {
	var name string
	if err := a.Wire.ReadMembers(c, organisationHint,
		wire.Shape{{Name: "name", Required: true, Take: wire.TakeText(&name)}}); err != nil {
		return nil, err
	}
	return client.Renamed{Name: name}, a.Accounts.RenameOrganisation(s, c.Param("orgId"), name)
}

// deleteOrganisation is DELETE /orgs/{orgId}. Its issuers stay, with their API keys.
func (a *API) deleteOrganisation(c *gin.Context, s *accounts.Session) (any, error) {
	id := c.Param("orgId")
	if err := a.Auth.NeedRole(s, id, accounts.RoleOwner); err != nil {
		return nil, err
	}
	if err := a.Accounts.Confirmed(s); err != nil {
		return nil, err
	}
	for _, issuer := range a.Auth.IssuersOf(id) {
		if err := a.moveIssuer(c.Request.Context(), s, id, issuer, ""); err != nil {
			return nil, err
		}
	}
	return client.Deleted{ID: id}, a.Accounts.DeleteOrganisation(s, id)
}

const inviteHint = `{"email":"name@example.org","role":"member"}`

// inviteMember is POST /orgs/{orgId}/invitations.
func (a *API) inviteMember(c *gin.Context, s *accounts.Session) (any, error) {
	email, role := "", string(accounts.RoleMember)
	err := a.Wire.ReadMembers(c, inviteHint, wire.Shape{
		{Name: "email", Required: true, Take: wire.TakeText(&email)}, {Name: "role", Take: wire.TakeText(&role)},
	})
	if err != nil {
		return nil, err
	}
	if err := a.Limit.Mail.Spend(a.Wire.ClientKey(c), 1); err != nil {
		return nil, err
	}
	return client.InvitedMember{Email: email}, a.Accounts.InviteMember(s, c.Param("orgId"), email, accounts.Role(role))
}

// uninviteMember is POST /orgs/{orgId}/invitations/withdraw: addresses have no place in paths, which
// are logged on their way.
func (a *API) uninviteMember(c *gin.Context, s *accounts.Session) (any, error) {
	var email string
	if err := a.Wire.ReadMembers(c, `{"email":"name@example.org"}`,
		wire.Shape{{Name: "email", Required: true, Take: wire.TakeText(&email)}}); err != nil {
		return nil, err
	}
	return client.WithdrawnInvitation{Email: email}, a.Accounts.Uninvite(s, c.Param("orgId"), email)
}

// answerInvitation is POST /orgs/{orgId}/invitations/answer, of who was invited.
func (a *API) answerInvitation(c *gin.Context, s *accounts.Session) (any, error) {
	var accept bool
	if err := a.Wire.ReadMembers(c, `{"accept":true}`,
		wire.Shape{{Name: "accept", Required: true, Take: wire.TakeBool(&accept)}}); err != nil {
		return nil, err
	}
	return client.AnsweredInvitation{Accepted: accept}, a.Accounts.AnswerInvitation(s, c.Param("orgId"), accept)
}

// setRole is PATCH /orgs/{orgId}/members/{account}.
func (a *API) setRole(c *gin.Context, s *accounts.Session) (any, error) {
	var role string
	if err := a.Wire.ReadMembers(c, `{"role":"admin"}`,
		wire.Shape{{Name: "role", Required: true, Take: wire.TakeText(&role)}}); err != nil {
		return nil, err
	}
	return client.ChangedRole{Role: role}, a.Accounts.SetRole(s, c.Param("orgId"), c.Param("account"),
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
	if a.Issuers == nil {
		return wire.ErrNoHome
	}
	if err := a.Auth.NeedRole(s, organisation, accounts.RoleOwner, accounts.RoleAdmin); err != nil {
		return err
	}
	return a.Accounts.Confirmed(s)
}

// newIssuer is POST /issuers: people make issuers for their organisations. The answer shows the
// issuer's first API key, this once.
func (a *API) newIssuer(c *gin.Context) error {
	if a.Accounts == nil || auth.ReadCookie(c, auth.SessionCookie) == "" {
		return a.noSignUp(c)
	}
	return a.Auth.OfPerson(func(c *gin.Context, s *accounts.Session) (any, error) {
		var name, organisation string
		err := a.Wire.ReadMembers(c, `{"name":"Harbour News","organisation":"org_…"}`, wire.Shape{
			{Name: "name", Required: true, Take: wire.TakeText(&name)},
			{Name: "organisation", Required: true, Take: wire.TakeText(&organisation)},
		})
		if err == nil {
			err = a.mayManage(s, organisation)
		}
		if err != nil {
			return nil, err
		}
		ctx := hosted.WithCaller(c.Request.Context(), hosted.Caller{Account: s.Account})
		issuer, secret, err := a.Issuers.CreateFor(ctx, organisation, name)
		if err != nil {
			return nil, err
		}
		auth.RowOf(c).Organisation, auth.RowOf(c).Target = organisation, issuer.Record.ID
		return client.NewIssuer{
			ID: issuer.Record.ID, Name: issuer.Record.Name, Status: string(issuer.Record.Status),
			Organisation: organisation, APIKey: secret,
		}, nil
	}, false)(c)
}

// noSignUp is POST /issuers of nobody who is logged in.
func (a *API) noSignUp(c *gin.Context) error {
	c.Writer.Header()["Www-Authenticate"] = auth.KeyChallenge
	if a.Accounts != nil {
		return auth.BadKey(
			"log in at /login, and open /portal; or ask the operator, who makes one with `mir admin issuer new`",
			"issuers are made by people who are logged in")
	}
	return auth.BadKey("ask the operator, who makes one with `mir admin issuer new`, and gives you its API key",
		"issuers are made by the node's operator")
}
