package api

import (
	"net/http"
	"regexp"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/accounts"
)

// The cookies of people who log in. The prefix has browsers take them from this very host alone, over
// an encrypted connection; all but Safari treat localhost as one.
const (
	sessionCookie = "__Host-mir-session"
	// browserCookie has the nonce by which a browser is recognised when it uses a link.
	browserCookie = "__Host-mir-browser"
	// returnCookie has the page of the portal that sent the person to the log-in.
	returnCookie = "__Host-mir-return"
	// markCookie shows that the browser has logged in before, and so may use the reserve of links.
	markCookie = "__Host-mir-known"

	hostPrefix = "__Host-"
)

// plainCookiesKey is set in the context of a request whose cookies are neither Secure nor prefixed.
const plainCookiesKey = "plainCookies"

// allowSafariOnLocalhost lets Safari log in at a node whose accounts are at an http:// address, which the
// settings allow for localhost alone. Safari drops Secure cookies there, and the prefix requires Secure.
// The node's own setting decides, so no request can weaken the cookies of a node at an https:// address.
func (a *API) allowSafariOnLocalhost(engine *gin.Engine) {
	if a.Accounts == nil || !strings.HasPrefix(a.Accounts.URL(), "http://") {
		return
	}
	engine.Use(func(c *gin.Context) {
		if device(c).Browser == "Safari" {
			c.Set(plainCookiesKey, true)
		}
	})
}

// cookieName returns the name under which this request's browser keeps a cookie.
func cookieName(c *gin.Context, name string) string {
	if c.GetBool(plainCookiesKey) {
		return strings.TrimPrefix(name, hostPrefix)
	}
	return name
}

var portalAddress = regexp.MustCompile(`^/(sign|portal(/[a-z-]+)?)(\?[\w=&%+.-]*)?$`)

// returnPage returns where a person goes after the log-in.
func returnPage(c *gin.Context) string {
	page := readCookie(c, returnCookie)
	if !portalAddress.MatchString(page) {
		return "/account"
	}
	dropCookie(c, returnCookie)
	return page
}

func readCookie(c *gin.Context, name string) string {
	cookie, err := c.Request.Cookie(cookieName(c, name))
	if err != nil {
		return ""
	}
	return cookie.Value
}

func setCookie(c *gin.Context, name, value string, age time.Duration) {
	http.SetCookie(c.Writer, &http.Cookie{ //nolint:gosec // Secure but for Safari on localhost
		Name: cookieName(c, name), Value: value, Path: "/", MaxAge: int(age.Seconds()),
		Secure: !c.GetBool(plainCookiesKey), HttpOnly: true,
		SameSite: http.SameSiteLaxMode, // links in mails lead to pages that know who is logged in
	})
}

func dropCookie(c *gin.Context, name string) { setCookie(c, name, "", -time.Second) }

// keepSession gives the browser the session's token and a fresh mark, if the token is new, and notes
// whose request it is.
func (a *API) keepSession(c *gin.Context, s *accounts.Session) {
	rowOf(c).Account = s.Account
	if s.Token != "" {
		setCookie(c, sessionCookie, s.Token, accounts.SessionLifetime)
		setCookie(c, markCookie, a.Accounts.MarkBrowser(s), accounts.MarkLifetime)
	}
}

// nonce returns the browser's nonce. Two tabs share it, so that the link of each is good.
func nonce(c *gin.Context) string {
	known := readCookie(c, browserCookie)
	if len(known) != len(accounts.NewNonce()) {
		known = accounts.NewNonce()
	}
	setCookie(c, browserCookie, known, accounts.LinkLifetime+time.Minute)
	return known
}

func device(c *gin.Context) accounts.Device { return accounts.DeviceOf(c.Request.UserAgent()) }
