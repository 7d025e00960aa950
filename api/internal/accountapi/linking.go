package accountapi

import (
	"cmp"
	"net/http"
	"net/url"
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/pages/portal"
	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
)

const (
	// maxLinkCode bounds a typed link code, in bytes. A code has 16 characters and three hyphens,
	// and may end in "@" and the domain of its node.
	maxLinkCode = 300
	linkingPath = "/link?code="
)

// linkingView is what the page for link codes shows.
type linkingView struct {
	Person  *portal.Person    // nil if nobody is logged in
	Code    string            // as it was typed
	Offer   *accounts.Subject // nil until a valid code is given
	Nodes   []string          // where else the offer can be accepted
	Signup  accounts.Signup   // as it applies to the holder of the code
	Here    bool              // the person has chosen to log in or sign up at this node
	Exact   bool              // the person wants to share exact counts instead of a summary
	Preview *client.History   // what the platform would get; nil until somebody is logged in
	Refused *refusedPage
}

// linkingPage is GET /link, where a person accepts a platform's invitation. Opening the page links
// nothing. The parameter node sends the person on to the same page at their own node.
func (a *API) linkingPage(c *gin.Context) error {
	code := c.Query("code")
	view := linkingView{
		Code: code[:min(len(code), maxLinkCode)], Signup: a.Accounts.Signup(),
		Here: c.Query("here") == "true", Exact: c.Query("exact") == "true",
	}
	if s, err := a.Auth.Person(c, false); err == nil {
		person, err := a.DescribePerson(s)
		if err != nil {
			return err
		}
		view.Person = &person
	} else {
		rememberCode(c, view.Code)
	}
	elsewhere, err := a.findOffer(c, &view)
	if elsewhere != "" {
		auth.DropCookie(c, auth.ReturnCookie)
		c.Redirect(http.StatusSeeOther, chooseLanguage(c).Keep(elsewhere))
		return nil
	}
	if view.Person != nil && view.Offer != nil {
		err = cmp.Or(a.addPreview(c, &view), err)
	}
	status := http.StatusOK
	if err != nil {
		status, view.Refused = a.refusal(c, err)
	}
	return a.WritePage(c, status, pageLinking, view)
}

// findOffer adds the code's offer to the view. If the person has chosen another node, it also returns
// the address of that node's page.
func (a *API) findOffer(c *gin.Context, view *linkingView) (elsewhere string, err error) {
	if view.Code == "" {
		return "", nil
	}
	view.Offer, err = a.Sharing.Offer(c.Request.Context(), view.Code)
	if err != nil || view.Offer.Home != "" {
		return "", err
	}
	view.Nodes = a.Sharing.Nodes()
	if view.Signup == accounts.SignupInvited && !view.Offer.Admitted {
		view.Signup = accounts.SignupOpen
	}
	if node := c.Query("node"); node != "" {
		return a.Sharing.PageAt(c.Request.Context(), node, view.Code)
	}
	return "", nil
}

// addPreview adds the answer that the platform would get. If that fails, it removes the offer, so
// that nobody shares without having seen the answer.
func (a *API) addPreview(c *gin.Context, view *linkingView) (err error) {
	view.Preview, err = a.Sharing.Preview(c.Request.Context(), view.Person.Session, view.Code, !view.Exact)
	if err != nil {
		view.Offer = nil
	}
	return err
}

// rememberCode brings the person back to a code's page after they have logged in.
func rememberCode(c *gin.Context, code string) {
	auth.SetCookie(c, auth.ReturnCookie, linkingPath+url.QueryEscape(code), accounts.LinkLifetime)
}

// codeOfLogIn returns the link code for which somebody logs in: the one that they have sent, or else
// that of the page which they came from. It remembers the code for as long as the log-in link lasts.
func codeOfLogIn(c *gin.Context, code string) string {
	if escaped, ok := strings.CutPrefix(auth.WantedPage(c), linkingPath); ok && code == "" {
		code, _ = url.QueryUnescape(escaped) // a damaged cookie has no code
	}
	code = code[:min(len(code), maxLinkCode)]
	if code != "" {
		rememberCode(c, code)
	}
	return code
}
