package api

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/accounts"
	"mirnode/client"
	"mirnode/internal/strictjson"
)

// maxAccountBody bounds a body about accounts, in bytes. A new passkey takes the most.
const maxAccountBody = 64 << 10

var accountLimits = strictjson.Limits{Depth: 8, Values: 200}

// accountHandler answers a request of a person who is logged in: with a value for JSON, or a
// redirection.
type accountHandler func(c *gin.Context, s *accounts.Session) (any, error)

// redirection leads a browser that sent a form to a page.
type redirection string

// accountRoutes adds the routes for people who log in.
func (a *API) accountRoutes(engine *gin.Engine) {
	add := func(method, path string, h handlerFunc) {
		if method == http.MethodGet {
			a.get(engine, path, a.logInBudget, a.withAccounts(h), within(a.work.Deadline))
			return
		}
		engine.Handle(method, path, a.limited(a.logInBudget), within(a.work.Deadline), a.handle(a.withAccounts(h)))
	}
	own := func(method, path string, h accountHandler) { add(method, path, a.ofPerson(h, false)) }
	both := func(method, path string, h accountHandler) { add(method, path, a.ofPerson(h, true)) }

	for path, h := range map[string]handlerFunc{
		"/login": a.logInPage, "/account": a.accountPage,
		"/portal": a.portalPage, "/portal/:tab": a.portalPage, "/sign": a.portalPage,
	} {
		a.get(engine, path, a.logInBudget, a.forPeople(a.withAccounts(h)), within(a.work.Deadline))
	}
	// Each page needs several of them, so they are not counted as requests to log in.
	engine.Handle(http.MethodGet, "/auth/ui/:file", a.limited(a.readBudget), within(a.work.Deadline),
		a.handle(a.withAccounts(a.accountFile)))
	add(http.MethodGet, "/auth/link", a.linkPage)
	add(http.MethodPost, "/auth/magic-link", a.requestLink)
	add(http.MethodPost, "/auth/magic-link/consume", a.useLink)
	add(http.MethodPost, "/auth/passkey/options", a.beginPasskey)
	add(http.MethodPost, "/auth/passkey", a.usePasskey)
	add(http.MethodPost, "/auth/device", a.askAsClient)
	add(http.MethodPost, "/auth/token", a.clientToken)

	both(http.MethodGet, "/auth/session", a.showSession)
	both(http.MethodPost, "/auth/logout", a.logOut)
	own(http.MethodGet, "/auth/sessions", a.listSessions)
	own(http.MethodDelete, "/auth/sessions", a.endSessions)
	own(http.MethodDelete, "/auth/sessions/:sessionId", a.endSession)
	own(http.MethodPost, "/auth/confirm", a.requestConfirmation)
	own(http.MethodGet, "/auth/passkeys", a.listPasskeys)
	own(http.MethodPost, "/auth/passkeys/options", a.beginNewPasskey)
	own(http.MethodPost, "/auth/passkeys", a.addPasskey)
	own(http.MethodDelete, "/auth/passkeys/:passkeyId", a.removePasskey)
	own(http.MethodGet, "/auth/events", a.listEvents)
	own(http.MethodPost, "/auth/export", a.exportAccount)
	own(http.MethodDelete, "/auth/account", a.deleteAccount)
	own(http.MethodPost, "/auth/device/show", a.showClient)
	own(http.MethodPost, "/auth/device/decide", a.decideClient)
}

var errAccountsSealed = unavailable(time.Minute, "its operator finds the reason in the log",
	"nobody can log in at this node for now: it cannot read its accounts")

// withAccounts refuses the request on a node without accounts. No other origin may read the answers:
// they are about the person whose cookies the browser sends.
func (a *API) withAccounts(h handlerFunc) handlerFunc {
	return func(c *gin.Context) error {
		if a.AccountsSealed {
			return errAccountsSealed
		}
		if a.Accounts == nil {
			return refuse(http.StatusNotFound, "its operator can switch them on with accounts.url",
				"this node has no accounts for people")
		}
		c.Writer.Header().Del("Access-Control-Allow-Origin")
		rowOf(c) // changes are logged, and so are attempts
		return h(c)
	}
}

// ofPerson makes the handler of a request that needs a session. Programs may send it if they have the
// scope "account" and programs is set.
func (a *API) ofPerson(h accountHandler, programs bool) handlerFunc {
	return func(c *gin.Context) error {
		if _, err := parameters(c); err != nil {
			return err
		}
		s, err := a.person(c, programs)
		if err != nil {
			return err
		}
		answer, err := h(c, s)
		if id := c.Param("orgId"); id != "" { // strangers write nothing into an organisation's log
			if role, _ := a.Accounts.RoleIn(s, id); role != "" || err == nil {
				rowOf(c).Organisation = id
			}
		}
		if err != nil {
			return err
		}
		if page, ok := answer.(redirection); ok {
			c.Redirect(http.StatusSeeOther, string(page))
			return nil
		}
		return writeValue(c, http.StatusOK, answer)
	}
}

// person is session, and refuses programs unless they are allowed.
func (a *API) person(c *gin.Context, programs bool) (*accounts.Session, error) {
	s, err := a.session(c)
	if err == nil && s.Scopes != nil && !programs {
		err = refuse(http.StatusForbidden, "do it in a browser, at /account", "programs may not do this")
	}
	return s, err
}

// session returns the session of a request: of the token that a program sends, or of a browser's
// cookie. Requests that other sites have a browser send are refused.
func (a *API) session(c *gin.Context) (*accounts.Session, error) {
	if scheme, token, ok := strings.Cut(c.GetHeader("Authorization"), " "); ok && strings.EqualFold(scheme, "Bearer") {
		s, err := a.Accounts.Session(token)
		if rowOf(c).keyed = true; err == nil {
			rowOf(c).Account = s.Account
		}
		if err == nil && s.Scopes == nil {
			return nil, refuse(http.StatusUnauthorized, "`mir login` gets one", "this is no program's token")
		}
		return s, err
	}
	if err := a.crossOrigin.Check(c.Request); err != nil {
		return nil, refuse(http.StatusForbidden, "open /account on this node", "another site sent this request")
	}
	s, err := a.Accounts.Session(readCookie(c, sessionCookie))
	if err != nil {
		return nil, err
	}
	if s.Scopes != nil {
		return nil, refuse(http.StatusUnauthorized, "log in", "this is a program's token")
	}
	a.keepSession(c, s)
	return s, nil
}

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
	for _, scope := range s.Scopes {
		shown.Scopes = append(shown.Scopes, string(scope))
	}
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
	dropCookie(c, sessionCookie)
	err := a.Accounts.EndSession(s, s.ID)
	if err == nil && strings.Contains(c.GetHeader("Accept"), "text/html") {
		return redirection("/login#logged-out"), nil
	}
	return map[string]string{"ended": s.ID}, err
}

func (a *API) listSessions(_ *gin.Context, s *accounts.Session) (any, error) {
	all, err := a.Accounts.Sessions(s)
	shown := make([]client.Session, len(all))
	for i := range all {
		shown[i] = describeSession(&all[i])
	}
	return map[string]any{"sessions": shown}, err
}

func (a *API) endSession(c *gin.Context, s *accounts.Session) (any, error) {
	id := c.Param("sessionId")
	return map[string]string{"ended": id}, a.Accounts.EndSession(s, id)
}

func (a *API) endSessions(c *gin.Context, s *accounts.Session) (any, error) {
	dropCookie(c, sessionCookie)
	return map[string]string{"ended": "all"}, a.Accounts.EndAllSessions(s)
}

func (a *API) listEvents(_ *gin.Context, s *accounts.Session) (any, error) {
	events, err := a.Accounts.Events(s)
	return map[string]any{"events": describeEvents(events)}, err
}

func (a *API) exportAccount(c *gin.Context, s *accounts.Session) (any, error) {
	all, err := a.Accounts.Export(s)
	if err != nil {
		return nil, err
	}
	export := client.AccountExport{
		Account: all.Account, Email: all.Email, Created: all.Created, Passkeys: describePasskeys(all.Passkeys),
		Sessions: make([]client.Session, len(all.Sessions)), Events: describeEvents(all.Events),
		Organisations: describeOrganisations(all.Organisations),
	}
	for i := range all.Sessions {
		export.Sessions[i] = describeSession(&all.Sessions[i])
	}
	err = a.exportAudit(c.Request.Context(), s, &export)
	return export, err
}

func (a *API) deleteAccount(c *gin.Context, s *accounts.Session) (any, error) {
	if err := a.Accounts.Delete(s); err != nil {
		return nil, err
	}
	dropCookie(c, sessionCookie)
	return map[string]string{"deleted": s.Account}, a.forgetAccount(c.Request.Context(), s.Account)
}

// forgetAccount deletes the rows of an account that is gone. That of its deletion follows.
func (a *API) forgetAccount(ctx context.Context, id string) error {
	if a.Audit == nil {
		return nil
	}
	return a.Audit.Forget(context.WithoutCancel(ctx), id)
}

// accountBody reads a request's members.
func (a *API) accountBody(c *gin.Context, hint string, s shape) error {
	document, err := a.readBody(c, maxAccountBody)
	if err != nil {
		return err
	}
	return readShape(document, accountLimits, hint, s)
}

// takeObject accepts an object, as JSON.
func takeObject(to *json.RawMessage) func(strictjson.Value, string) error {
	return func(v strictjson.Value, where string) error {
		*to = json.RawMessage(v.Literal())
		return needs(v, strictjson.Object, where)
	}
}
