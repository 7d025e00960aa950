package accountapi

import (
	"bytes"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
)

// requestLink is POST /auth/magic-link. The answer is the same whether the address has an account or
// not.
func (a *API) requestLink(c *gin.Context) error {
	// This is read first, so that the fate of this email cannot reveal whether the address has an account.
	mailFailing := a.mailIsFailing()
	var code string
	email, form, err := a.readField(c, "email", &code)
	r := accounts.LinkRequest{Email: email, Device: auth.Device(c), Requester: a.Wire.ClientKey(c),
		Mark: auth.ReadCookie(c, auth.MarkCookie)}
	if err == nil && !a.Accounts.KnowsBrowser(r) { // whose network address a stranger may share
		err = a.Limit.Mail.Spend(r.Requester, 1)
	}
	if form {
		r.Language = chooseLanguage(c).Kept
	}
	if err == nil {
		r.Nonce = auth.Nonce(c)
		r.Code = codeOfLogIn(c, code)
		if r.LinkOnly = form && wantsPortal(c); r.LinkOnly {
			auth.SetCookie(c, auth.ReturnCookie, auth.WantedPage(c), accounts.LinkLifetime) // as long as the link
		}
		err = a.Accounts.RequestLink(r)
	}
	switch {
	case form && err != nil:
		return a.logInAgain(c, email, err)
	case form:
		view := sentView{Email: email, Wanted: auth.WantedPage(c), LinkOnly: r.LinkOnly, MailFailing: mailFailing}
		return a.WritePage(c, http.StatusOK, pageSent, view)
	case err != nil:
		return err
	}
	return wire.WriteValue(c, http.StatusAccepted,
		client.LinkSent{ExpiresInSeconds: int(accounts.LinkLifetime / time.Second)})
}

// wantsPortal reports whether a page of the portal has sent the person to the log-in. A session that a
// code has opened cannot see those pages.
func wantsPortal(c *gin.Context) bool {
	wanted := auth.WantedPage(c)
	return strings.HasPrefix(wanted, "/sign") || strings.HasPrefix(wanted, "/portal")
}

// useLink is POST /auth/magic-link/consume.
func (a *API) useLink(c *gin.Context) error {
	token, form, err := a.readField(c, "token", nil)
	var s *accounts.Session
	if err == nil {
		s, err = a.Accounts.UseLink(token, auth.ReadCookie(c, auth.BrowserCookie), auth.Device(c))
	}
	switch {
	case form && err != nil:
		return a.failPage(c, err)
	case err != nil:
		return err
	}
	return a.finishLogIn(c, s, form)
}

// useCode is POST /auth/code.
func (a *API) useCode(c *gin.Context) error {
	var code string
	email, form, err := a.readField(c, "email", &code)
	var s *accounts.Session
	if err == nil {
		s, err = a.Accounts.UseCode(email, latinDigits(code), auth.ReadCookie(c, auth.BrowserCookie), auth.Device(c))
	}
	switch {
	case form && err != nil:
		status, refused := a.refusal(c, err)
		return a.WritePage(c, status, pageSent, sentView{Email: email, Wanted: auth.WantedPage(c), Refused: refused})
	case err != nil:
		return err
	}
	return a.finishLogIn(c, s, form)
}

// finishLogIn gives the browser its session, and sends the browser of a form on to the next page.
func (a *API) finishLogIn(c *gin.Context, s *accounts.Session, form bool) error {
	if err := a.Accounts.EndReplaced(auth.ReadCookie(c, auth.SessionCookie), s); err != nil {
		return err
	}
	a.Auth.KeepSession(c, s)
	if form {
		page := auth.ReturnPage(c)
		if s.Confirmed.After(s.Created) {
			page = "/account#confirmed" // the page where the person came from goes on
		}
		if s.ConfirmedBy == "reset" {
			page = "/account#reset" // which asks for a new passkey
		}
		c.Redirect(http.StatusSeeOther, page)
		return nil
	}
	return a.loggedIn(c, s)
}

// readField reads the required member of a request: JSON, or the form of a page, which wants a page as the
// answer. curl labels JSON as a form. Requests that other sites have a browser send are refused.
// Unless code is nil, the request may also have the member "code".
func (a *API) readField(c *gin.Context, name string, code *string) (value string, form bool, err error) {
	if err := a.Auth.CrossOrigin.Check(c.Request); err != nil {
		return "", false, wire.Refuse(http.StatusForbidden, "open /login on this node",
			"another site sent this request")
	}
	if _, err := wire.Parameters(c); err != nil {
		return "", false, err
	}
	body, err := a.Wire.ReadBody(c)
	if err != nil {
		return "", false, err
	}
	form = strings.HasPrefix(c.GetHeader("Content-Type"), formType) &&
		!bytes.HasPrefix(bytes.TrimSpace(body), []byte("{"))
	if form {
		values, err := readForm(body)
		if code != nil {
			*code = values.Get("code")
		}
		return values.Get(name), true, err
	}
	members := wire.Shape{{Name: name, Required: true, Take: wire.TakeText(&value)}}
	if code != nil {
		members = append(members, wire.Slot{Name: "code", Take: wire.TakeText(code)})
	}
	err = wire.ReadShape(body, wire.AccountLimits, `{"`+name+`":"…"}`, members)
	return value, false, err
}

func (a *API) loggedIn(c *gin.Context, s *accounts.Session) error {
	answer, err := a.showSession(c, s)
	if err != nil {
		return err
	}
	return wire.WriteValue(c, http.StatusOK, answer)
}

// requestConfirmation is POST /auth/confirm: a link by mail that confirms this session.
func (a *API) requestConfirmation(c *gin.Context, s *accounts.Session) (any, error) {
	return client.LinkSent{ExpiresInSeconds: int(accounts.LinkLifetime / time.Second)},
		a.Accounts.RequestConfirmation(s, auth.Nonce(c), auth.Device(c))
}

const formType = "application/x-www-form-urlencoded"

func readForm(body []byte) (url.Values, error) {
	values, err := url.ParseQuery(string(body))
	if err != nil {
		return nil, wire.BadRequest("send "+formType, "the form cannot be read")
	}
	return values, nil
}
