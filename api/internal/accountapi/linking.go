package accountapi

import (
	"net/http"
	"net/url"

	"github.com/gin-gonic/gin"

	"mirnode/accounts"
	"mirnode/api/internal/auth"
)

// maxLinkCode bounds a typed link code, in bytes. A code has 16 characters and three hyphens.
const maxLinkCode = 64

// linkingView is what the page for link codes shows.
type linkingView struct {
	LoggedIn bool
	Code     string            // as it was typed
	Offer    *accounts.Subject // nil until a valid code is given
	Refused  *refusedPage
}

// linkingPage is GET /link, where a person enters a platform's link code. Opening the page links
// nothing, and only somebody who is logged in learns whether a code is valid.
func (a *API) linkingPage(c *gin.Context) error {
	code := c.Query("code")
	view := linkingView{Code: code[:min(len(code), maxLinkCode)]}
	if _, err := a.Auth.Person(c, false); err != nil {
		auth.SetCookie(c, auth.ReturnCookie, "/link?code="+url.QueryEscape(view.Code), accounts.LinkLifetime)
		return a.WritePage(c, http.StatusOK, "linking.html", view)
	}
	view.LoggedIn = true
	status := http.StatusOK
	if view.Code != "" {
		var err error
		if view.Offer, err = a.Accounts.Offer(view.Code); err != nil {
			view.Offer = nil
			status, view.Refused = a.refusal(c, err)
		}
	}
	return a.WritePage(c, status, "linking.html", view)
}
