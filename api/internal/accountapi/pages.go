package accountapi

import (
	"errors"
	"net/http"
	"path"
	"slices"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/api/pages/portal"
	"mirnode/internal/format/language"
	"mirnode/internal/serving/services/accounts"
)

// The pages, by their templates.
const (
	pageLogIn   = "login.html"
	pageSent    = "sent.html"
	pageLink    = "link.html"
	pageLinking = "linking.html"
	pageJoin    = "join.html"
	pageReset   = "reset.html"
	pageAccount = "account.html"
	pageQueries = "queries.html"
	pageRefused = "refused.html"
)

// WritePage answers with a page. data is text that the template escapes.
func (a *API) WritePage(c *gin.Context, status int, name string, data any) error {
	c.Writer.Header()["Content-Security-Policy"] = wire.PublicCSP
	var in language.Choice
	if slices.Contains(translatedPages, name) {
		in = chooseLanguage(c)
	}
	return wire.WriteBuiltAs(c, status, wire.PageType, func(b []byte) ([]byte, error) {
		return wire.InLanguage(c, in, func(in language.Choice) ([]byte, error) {
			page := portal.Page{Site: a.Wire.SiteIn(c, in), Template: name, Origin: a.Accounts.URL(), Data: data}
			return page.Append(b)
		})
	})
}

// refusedPage is an error on a page.
type refusedPage struct{ Message, Hint string }

// refusal returns an error as pages show it, and its status.
func (a *API) refusal(c *gin.Context, err error) (int, *refusedPage) {
	p := a.Wire.ProblemOf(c.Request.Context(), wire.RequestID(c), err)
	p.SetRetryAfter(c.Writer.Header())
	return p.Status, &refusedPage{p.Message, p.Hint}
}

// failPage answers the request of a form with a page that says what is wrong.
func (a *API) failPage(c *gin.Context, err error) error {
	status, refused := a.refusal(c, err)
	return a.WritePage(c, status, pageRefused, refused)
}

// logInView is what the page to log in shows.
type logInView struct {
	Signup  accounts.Signup
	Wanted  string // the page that has sent the person here, if any
	Email   string // as it was typed
	Refused *refusedPage
	NoMail  bool // the node sends no email
	Limited bool // the person has logged in with a code, which is not enough for the wanted page

	MailFailing bool
}

// sentView is what the page that waits for the email shows.
type sentView struct {
	Email    string // as it was typed
	Wanted   string // the page that has sent the person to the log-in, if any
	Refused  *refusedPage
	LinkOnly bool // the email has no code

	MailFailing bool
}

func (a *API) newLogInView(c *gin.Context) logInView {
	return logInView{
		Signup: a.Accounts.Signup(), Wanted: auth.WantedPage(c), NoMail: !a.Accounts.SendsMail(),
		MailFailing: a.mailIsFailing(),
	}
}

func (a *API) mailIsFailing() bool { return !a.Accounts.MailStatus().FailingSince.IsZero() }

// logInPage is GET /login. Who is logged in goes on.
func (a *API) logInPage(c *gin.Context) error {
	_, err := a.Auth.Session(c)
	if err == nil {
		c.Redirect(http.StatusSeeOther, auth.ReturnPage(c))
		return nil
	}
	auth.Nonce(c) // two tabs that ask at once have the same then
	view := a.newLogInView(c)
	view.Limited = errors.Is(err, accounts.ErrLimited)
	return a.WritePage(c, http.StatusOK, pageLogIn, view)
}

// logInAgain shows what is wrong beside the address that was typed.
func (a *API) logInAgain(c *gin.Context, email string, err error) error {
	status, refused := a.refusal(c, err)
	view := a.newLogInView(c)
	view.Email = email
	view.Refused = refused
	return a.WritePage(c, status, pageLogIn, view)
}

// DescribePerson returns what every page shows of the person who is logged in.
func (a *API) DescribePerson(s *accounts.Session) (portal.Person, error) {
	p := portal.Person{Session: s, Fresh: a.Accounts.IsFresh(s), Old: a.Accounts.IsOld(s), NoMail: !a.Accounts.SendsMail()}
	p.Contact = a.Wire.Contact
	var failed [4]error
	p.Recovery, failed[3] = a.Accounts.RecoveryOf(s)
	p.Passkeys, failed[0] = a.Accounts.Passkeys(s)
	p.Warnings, failed[1] = a.Accounts.Interceptions(s)
	if !s.Limited() {
		p.Organisations, p.Invitations, failed[2] = a.Accounts.Organisations(s)
	}
	return p, errors.Join(failed[:]...)
}

// LogInFirst answers the request for a page that has no session, or only a limited one.
func (a *API) LogInFirst(c *gin.Context, err error) error {
	refused := wire.RefusalOf(err)
	if errors.Is(err, accounts.ErrLimited) || refused != nil && refused.Status == http.StatusUnauthorized {
		c.Redirect(http.StatusSeeOther, "/login")
		return nil
	}
	return a.failPage(c, err)
}

// queriesPage is GET /account/queries. Unlike the account's page, it asks all named peers.
func (a *API) queriesPage(c *gin.Context) error {
	s, err := a.Auth.Person(c, false)
	if err != nil {
		return a.LogInFirst(c, err)
	}
	page, err := a.Sharing.WhoAsked(c.Request.Context(), s, c.Query("cursor"), wire.DefaultPage)
	if err != nil {
		return a.failPage(c, err)
	}
	return a.WritePage(c, http.StatusOK, pageQueries, page)
}

// latestQueries is how many questions the account's page shows.
const latestQueries = 3

// accountPage is GET /account. Its script fetches it again after each change.
func (a *API) accountPage(c *gin.Context) error {
	s, err := a.Auth.Person(c, false)
	if err != nil {
		return a.LogInFirst(c, err)
	}
	var view portal.Account
	var failed [5]error
	view.Person, failed[0] = a.DescribePerson(s)
	view.Sessions, failed[1] = a.Accounts.Sessions(s)
	view.Events, failed[2] = a.Accounts.Events(s)
	view.Links, failed[3] = a.Accounts.Subjects(s)
	view.Customer, failed[4] = a.Accounts.IsCustomer(s)
	if err := errors.Join(failed[:]...); err != nil {
		return a.failPage(c, err)
	}
	if view.Asked, err = a.Sharing.AskedHere(c.Request.Context(), s, latestQueries); err != nil {
		return a.failPage(c, err)
	}
	if view.Recorded, err = a.Sharing.Recorded(c.Request.Context(), view.Links); err != nil {
		return a.failPage(c, err)
	}
	if view.Private, err = a.People.LatestPrivate(c.Request.Context(), view.Links); err != nil {
		return a.failPage(c, err)
	}
	slices.SortStableFunc(view.Sessions, currentFirst)
	return a.WritePage(c, http.StatusOK, pageAccount, view)
}

func currentFirst(a, b accounts.Session) int {
	switch {
	case a.Current == b.Current:
		return 0
	case a.Current:
		return -1
	}
	return 1
}

// linkPage is GET /auth/link?token=: the page of a link in a mail. It uses no link: programs that scan
// mails open every link in them. Its button does, so the page has none where the link would fail.
// In a browser that is on its way to the portal, which no scanner is, a script presses the button.
func (a *API) linkPage(c *gin.Context) error {
	if token, invited := c.GetQuery("invitation"); invited {
		return a.joinPage(c, token)
	}
	token := c.Query("token")
	email, err := a.Accounts.ResetAddress(token)
	if err != nil {
		return a.failPage(c, err)
	}
	if email != "" { // the page shows the address, so that nobody is led into somebody else's account
		return a.WritePage(c, http.StatusOK, pageReset, struct{ Token, Email string }{token, email})
	}
	elsewhere, err := a.Accounts.BelongsElsewhere(token, auth.ReadCookie(c, auth.BrowserCookie), auth.Device(c))
	if err != nil {
		return a.failPage(c, err)
	}
	view := struct {
		Token     string
		Elsewhere bool
		Continues bool
	}{token, elsewhere, wantsPortal(c)}
	return a.WritePage(c, http.StatusOK, pageLink, view)
}

// joinPage is GET /auth/link?invitation=. It shows the address, so that nobody is led into an account
// that was meant for somebody else.
func (a *API) joinPage(c *gin.Context, token string) error {
	email, err := a.Accounts.InvitedAddress(token)
	if err != nil {
		return a.failPage(c, err)
	}
	return a.WritePage(c, http.StatusOK, pageJoin, struct{ Token, Email string }{token, email})
}

// accountFile is GET /auth/ui/{file}: the scripts and styles of the pages.
func (a *API) accountFile(c *gin.Context) error {
	name := c.Param("file")
	body, known := portal.File(name)
	if !known {
		return wire.Refuse(http.StatusNotFound, "the page is at /login", "there is no such file")
	}
	wire.NewAsset(body, wire.ContentTypes[path.Ext(name)]).Serve(c, wire.DocumentCaching)
	return nil
}
