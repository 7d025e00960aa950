package accountapi

import (
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/serving/rules/personal"
	"mirnode/internal/serving/services/accounts"
)

func (a *API) showSession(_ *gin.Context, s *accounts.Session) (any, error) {
	warnings, err := a.Accounts.Interceptions(s)
	shown := describeSession(s)
	shown.Current = true
	return client.LogIn{Session: shown, Warnings: describeEvents(warnings)}, err
}

func describeSession(s *accounts.Session) client.Session {
	shown := client.Session{
		ID: s.ID, Account: s.Account, Email: s.Email, Device: s.Device, Created: s.Created, Used: s.Used,
		Expires:   s.Expires,
		Confirmed: s.Confirmed, ConfirmedBy: s.ConfirmedBy, Current: s.Current,
	}
	shown.Scopes = wire.Texts(s.Scopes)
	return shown
}

func describeEvents(events []accounts.Event) []client.AccountEvent {
	shown := make([]client.AccountEvent, len(events))
	for i, e := range events {
		shown[i] = client.AccountEvent{Kind: string(e.Kind), Time: e.Time, Device: e.Device, Detail: e.Detail}
	}
	return shown
}

func (a *API) logOut(c *gin.Context, s *accounts.Session) (any, error) {
	auth.DropCookie(c, auth.SessionCookie)
	err := a.Accounts.EndSession(s, s.ID)
	if err == nil && strings.Contains(c.GetHeader("Accept"), "text/html") {
		return auth.Redirection("/login#logged-out"), nil
	}
	return client.Ended{ID: s.ID}, err
}

func (a *API) listSessions(_ *gin.Context, s *accounts.Session) (any, error) {
	all, err := a.Accounts.Sessions(s)
	shown := make([]client.Session, len(all))
	for i := range all {
		shown[i] = describeSession(&all[i])
	}
	return client.Sessions{Sessions: shown}, err
}

func (a *API) endSession(c *gin.Context, s *accounts.Session) (any, error) {
	id := c.Param("sessionId")
	return client.Ended{ID: id}, a.Accounts.EndSession(s, id)
}

func (a *API) endSessions(c *gin.Context, s *accounts.Session) (any, error) {
	auth.DropCookie(c, auth.SessionCookie)
	return client.Ended{ID: "all"}, a.Accounts.EndAllSessions(s)
}

func (a *API) listEvents(_ *gin.Context, s *accounts.Session) (any, error) {
	events, err := a.Accounts.Events(s)
	return client.AccountEvents{Events: describeEvents(events)}, err
}

func (a *API) exportAccount(c *gin.Context, s *accounts.Session) (any, error) {
	all, err := a.People.Export(c.Request.Context(), s)
	if err != nil {
		return nil, err
	}
	export := client.AccountExport{
		Account: all.Account, Email: all.Email, Created: all.Created, Passkeys: describePasskeys(all.Passkeys),
		Sessions: make([]client.Session, len(all.Sessions)), Events: describeEvents(all.Events),
		Organisations: describeOrganisations(all.Organisations),
		Links:         personal.DescribeLinks(all.Links), Queries: all.Queries, Rows: all.Rows,
	}
	for i := range all.Sessions {
		export.Sessions[i] = describeSession(&all.Sessions[i])
	}
	for i := range all.Keys {
		export.SigningKeys = append(export.SigningKeys, describeKeyNote(&all.Keys[i]))
	}
	return export, nil
}

func describeKeyNote(n *accounts.KeyNote) client.KeyNote {
	shown := client.KeyNote{
		Organisation: n.Organisation, Issuer: n.Issuer, Fingerprint: n.Fingerprint, Label: n.Label,
		Device: n.Device, Session: n.Session,
	}
	if n.Request != nil {
		shown.Requested = n.Request.Time
	}
	return shown
}

func (a *API) deleteAccount(c *gin.Context, s *accounts.Session) (any, error) {
	deleted, err := a.People.Delete(c.Request.Context(), s)
	if deleted {
		auth.DropCookie(c, auth.SessionCookie)
	}
	return client.Deleted{ID: s.Account}, err
}
