package api

import (
	"net/http"
	"regexp"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/accounts"
)

// The cookies of people who log in. The prefix has browsers take them from this very host alone, over
// an encrypted connection; they treat localhost as one.
const (
	sessionCookie = "__Host-mir-session"
	// browserCookie has the nonce by which a browser is recognised when it uses a link.
	browserCookie = "__Host-mir-browser"
	// returnCookie has the page of the portal that sent the person to the log-in.
	returnCookie = "__Host-mir-return"
)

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
	cookie, err := c.Request.Cookie(name)
	if err != nil {
		return ""
	}
	return cookie.Value
}

func setCookie(c *gin.Context, name, value string, age time.Duration) {
	http.SetCookie(c.Writer, &http.Cookie{
		Name: name, Value: value, Path: "/", MaxAge: int(age.Seconds()), Secure: true, HttpOnly: true,
		SameSite: http.SameSiteLaxMode, // links in mails lead to pages that know who is logged in
	})
}

func dropCookie(c *gin.Context, name string) { setCookie(c, name, "", -time.Second) }

// keepSession gives the browser the session's token, if that is new, and notes whose request it is.
func keepSession(c *gin.Context, s *accounts.Session) {
	rowOf(c).Account = s.Account
	if s.Token != "" {
		setCookie(c, sessionCookie, s.Token, accounts.SessionLifetime)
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
