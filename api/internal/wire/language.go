package wire

import (
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/internal/format/language"
)

// NamedLanguage returns the language that the query names, or English. It is for everything but pages,
// because programs in browsers send Accept-Language without meaning to.
func NamedLanguage(c *gin.Context) language.Choice {
	return language.Choose(c.Query(language.Parameter), "")
}

// PageLanguage returns the language that the query names, or else the browser's, and tells caches so.
func PageLanguage(c *gin.Context) language.Choice {
	c.Writer.Header().Add("Vary", "Accept-Language")
	choice := language.Choose(c.Query(language.Parameter), c.GetHeader("Accept-Language"))
	choice.Here = "?" + c.Request.URL.RawQuery
	if c.Request.Method == http.MethodPost { // a link cannot repeat the request
		choice.Here = "/"
	}
	return choice
}

// InLanguage builds an answer in the chosen language, or again in English if a text is missing. It
// sets Content-Language.
func InLanguage[T any](c *gin.Context, choice language.Choice, build func(language.Choice) (T, error)) (T, error) {
	body, err := language.Whole(choice.Shown(), func(l *language.Language) (T, error) {
		if choice.Language != nil {
			choice.Language = l
		}
		return build(choice)
	})
	if err == nil {
		c.Header("Content-Language", choice.Shown().Tag)
	}
	return body, err
}
