package accountapi

import (
	"net/http"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/internal/format/language"
)

// A log-in leads through forms, redirects and an email, so a cookie carries the language that a person
// has named.
const languageLifetime = time.Hour

// translatedPages are the consent page, those of its log-in, and those of the account.
var translatedPages = []string{pageLinking, pageLogIn, pageSent, pageLink, pageRefused, pageAccount, pageQueries}

// chooseLanguage returns the language of a translated page, and remembers one that the query names.
func chooseLanguage(c *gin.Context) language.Choice {
	choice := wire.PageLanguage(c)
	remembered := language.Match(auth.ReadCookie(c, auth.LanguageCookie))
	if named := wire.NamedLanguage(c).Kept; named != "" {
		auth.SetCookie(c, auth.LanguageCookie, named, languageLifetime)
	} else if remembered != nil {
		choice.Language, choice.Kept = remembered, remembered.Tag
	}
	if c.Request.Method == http.MethodPost {
		choice.Here = "/login"
		if wanted := auth.WantedPage(c); strings.HasPrefix(wanted, linkingPath) {
			choice.Here = wanted
		}
	}
	return choice
}

// latinDigits replaces the digits that Arabic and Persian keyboards type with 0 to 9.
func latinDigits(typed string) string {
	return strings.Map(func(r rune) rune {
		for _, zero := range []rune{'\u0660', '\u06f0'} {
			if r >= zero && r <= zero+9 {
				return '0' + r - zero
			}
		}
		return r
	}, typed)
}
