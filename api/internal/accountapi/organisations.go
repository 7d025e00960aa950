package accountapi

import (
	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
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
		Invitations:  make([]client.Invitation, len(o.Invited)), Issuers: a.Organisations.IssuersOf(o.ID),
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
	return client.Deleted{ID: id}, a.Organisations.Delete(c.Request.Context(), s, id)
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
	demotes, err := a.Organisations.Demotes(s, c.Param("orgId"), c.Param("account"), accounts.Role(role))
	if err != nil {
		return nil, err
	}
	if err := a.Auth.AdmitEnding(c, demotes); err != nil {
		return nil, err
	}
	return client.ChangedRole{Role: role}, a.Accounts.SetRole(s, c.Param("orgId"), c.Param("account"),
		accounts.Role(role))
}

// removeMember is DELETE /orgs/{orgId}/members/{account}: also how a person leaves.
func (a *API) removeMember(c *gin.Context, s *accounts.Session) (any, error) {
	return a.Organisations.RemoveMember(c.Request.Context(), s, c.Param("orgId"), c.Param("account"))
}

// listCredentials is GET /orgs/{orgId}/members/{account}/credentials.
func (a *API) listCredentials(c *gin.Context, s *accounts.Session) (any, error) {
	created, err := a.Organisations.CredentialsBy(c.Request.Context(), s, c.Param("orgId"), c.Param("account"))
	return client.Credentials{Credentials: created}, err
}

// revokeCredentials is DELETE /orgs/{orgId}/members/{account}/credentials.
func (a *API) revokeCredentials(c *gin.Context, s *accounts.Session) (any, error) {
	ended, err := a.Organisations.RevokeCredentials(c.Request.Context(), s, c.Param("orgId"), c.Param("account"))
	if err != nil {
		return nil, err
	}
	return client.Credentials{Credentials: ended}, a.Auth.AdmitEnding(c, len(ended) > 0)
}
