package api

import (
	"bytes"
	"embed"
	"errors"
	"html/template"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/gin-gonic/gin"

	"mirnode/accounts"
)

//go:embed accountui
var accountUI embed.FS

var accountTemplates = template.Must(template.New("").Funcs(template.FuncMap{"sentence": sentence}).
	ParseFS(accountUI, "accountui/*.html"))

// The pages, by their templates.
const (
	pageLogIn   = "login.html"
	pageSent    = "sent.html"
	pageLink    = "link.html"
	pageAccount = "account.html"
	pageQueries = "queries.html"
	pageRefused = "refused.html"
)

// accountCSP allows a page its own scripts, styles, forms and requests.
var accountCSP = []string{"default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; " +
	"form-action 'self'; base-uri 'none'; frame-ancestors 'none'"}

// sentence makes a text of an error one.
func sentence(text string) string {
	first, size := utf8.DecodeRuneInString(text)
	return string(unicode.ToUpper(first)) + strings.TrimSuffix(text[size:], ".") + "."
}

// writePageOf answers with a page. data is text that the template escapes.
func (a *API) writePageOf(c *gin.Context, status int, name string, data any) error {
	site, err := url.Parse(a.Accounts.URL())
	if err != nil {
		return err
	}
	var page bytes.Buffer
	shown := map[string]any{"Site": site.Hostname(), "Origin": a.Accounts.URL(), "Data": data}
	if err := accountTemplates.ExecuteTemplate(&page, name, shown); err != nil {
		return err
	}
	h := c.Writer.Header()
	h["Content-Security-Policy"] = accountCSP
	h["Content-Type"] = []string{"text/html; charset=utf-8"}
	c.Writer.WriteHeader(status)
	_, _ = c.Writer.Write(page.Bytes()) // an error means that the client is gone
	return nil
}

// refusedPage is an error on a page.
type refusedPage struct{ Message, Hint string }

// refusal returns an error as pages show it, and its status.
func (a *API) refusal(c *gin.Context, err error) (int, *refusedPage) {
	p := a.problemOf(c.Request.Context(), requestID(c), err)
	p.setRetryAfter(c.Writer.Header())
	return p.status, &refusedPage{p.message, p.hint}
}

// failPage answers the request of a form with a page that says what is wrong.
func (a *API) failPage(c *gin.Context, err error) error {
	status, refused := a.refusal(c, err)
	return a.writePageOf(c, status, pageRefused, refused)
}

// logInView is what the page to log in shows.
type logInView struct {
	Signup  accounts.Signup
	Email   string // as it was typed
	Refused *refusedPage
}

// logInPage is GET /login. Who is logged in goes on to the account.
func (a *API) logInPage(c *gin.Context) error {
	if _, err := a.session(c); err == nil {
		c.Redirect(http.StatusSeeOther, "/account")
		return nil
	}
	nonce(c) // two tabs that ask at once have the same then
	return a.writePageOf(c, http.StatusOK, pageLogIn, logInView{Signup: a.Accounts.Signup()})
}

// logInAgain shows what is wrong beside the address that was typed.
func (a *API) logInAgain(c *gin.Context, email string, err error) error {
	status, refused := a.refusal(c, err)
	return a.writePageOf(c, status, pageLogIn, logInView{a.Accounts.Signup(), email, refused})
}

// accountView is what the page of an account shows.
type accountView struct {
	*accounts.Session
	Sessions         []accounts.Session
	Passkeys         []accounts.Passkey
	Links            []accounts.Subject
	Events, Warnings []accounts.Event
	// those that the person is in, and those that invite
	Organisations, Invitations []accounts.Organisation
	Fresh                      bool // it was confirmed lately, by a link or a passkey
	Old                        bool // a link confirms it, though the account has passkeys
}

// logInFirst answers the request for a page that has no session.
func (a *API) logInFirst(c *gin.Context, err error) error {
	if refused, ok := errors.AsType[*accounts.Refusal](err); ok && refused.Kind == accounts.Unauthenticated {
		c.Redirect(http.StatusSeeOther, "/login")
		return nil
	}
	return a.failPage(c, err)
}

// queriesPage is GET /account/queries. It waits for other nodes, which the page of the account must not.
func (a *API) queriesPage(c *gin.Context) error {
	s, err := a.person(c, false)
	if err != nil {
		return a.logInFirst(c, err)
	}
	page, err := a.queriesAbout(c.Request.Context(), s, c.Query("cursor"), defaultPage)
	if err != nil {
		return a.failPage(c, err)
	}
	return a.writePageOf(c, http.StatusOK, pageQueries, page)
}

// accountPage is GET /account. Its script fetches it again after each change.
func (a *API) accountPage(c *gin.Context) error {
	s, err := a.person(c, false)
	if err != nil {
		return a.logInFirst(c, err)
	}
	now := a.Now()
	view := accountView{
		Session: s, Fresh: now.Sub(s.Confirmed) < accounts.FreshLifetime,
		Old: now.Sub(s.Created) >= accounts.LostPasskeyWait,
	}
	var failed [6]error
	view.Sessions, failed[0] = a.Accounts.Sessions(s)
	view.Passkeys, failed[1] = a.Accounts.Passkeys(s)
	view.Events, failed[2] = a.Accounts.Events(s)
	view.Warnings, failed[3] = a.Accounts.Interceptions(s)
	view.Organisations, view.Invitations, failed[4] = a.Accounts.Organisations(s)
	view.Links, failed[5] = a.Accounts.Subjects(s)
	if err := errors.Join(failed[:]...); err != nil {
		return a.failPage(c, err)
	}
	slices.SortStableFunc(view.Sessions, currentFirst)
	return a.writePageOf(c, http.StatusOK, pageAccount, view)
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
// mails open every link in them. Its button does.
func (a *API) linkPage(c *gin.Context) error {
	view := struct {
		Token string
		Known bool // the browser asked for a link lately
	}{c.Query("token"), readCookie(c, browserCookie) != ""}
	return a.writePageOf(c, http.StatusOK, pageLink, view)
}

// accountFile is GET /auth/ui/{file}: the scripts and styles of the pages.
func (a *API) accountFile(c *gin.Context) error {
	name := c.Param("file")
	kind, known := contentTypes[path.Ext(name)]
	body, err := accountUI.ReadFile("accountui/" + name)
	if err != nil || !known {
		return refuse(http.StatusNotFound, "the page is at /login", "there is no such file")
	}
	newAsset(body, kind).serve(c, documentCaching)
	return nil
}
