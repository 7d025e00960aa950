package wire

import (
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"strings"

	"github.com/gin-gonic/gin"
)

// Caching says whether caches may keep the answers of a route.
type Caching int

// The values of Caching.
const (
	// Never leaves the headers to the handler. Unless that sets any, nothing is kept.
	Never Caching = iota
	// Briefly lets shared caches keep a successful answer to GET for five seconds, and gives it an
	// entity tag. The answer must be the same for everybody. A handler opts out by setting
	// Cache-Control itself.
	Briefly
)

var (
	// briefCaching has browsers revalidate each time, so that their copy adds nothing to the five seconds.
	// Without stale-if-error=0, CloudFront serves an expired copy for as long as the node is down.
	briefCaching = []string{"public, max-age=0, s-maxage=5, must-revalidate, stale-if-error=0"}
	// ownCaching lets only the client keep an answer, for revalidation.
	ownCaching = []string{"private, no-cache, max-age=0"}
	// undecided is the value of Cache-Control until a handler of a route with Briefly answers. It is
	// recognised by its address, so any answer that takes another way is kept nowhere.
	undecided = []string{NoStore[0]}
)

// A request with one of these headers gets an answer that no shared cache keeps. Since Vary names them,
// a cache cannot answer such a request from what it has kept for others. So a client that must see its
// own writes gets past any cache that honours Vary, even one that ignores "Cache-Control: no-cache".
const bypassingHeaders = "Cache-Control, Cookie, X-Api-Key" //nolint:gosec // names of headers

var (
	briefVary = []string{"Accept-Encoding, " + bypassingHeaders}
	// briefVaryAccept is for an address that has both JSON and a page. Only the page follows the
	// browser's language, but if their Vary differed, nginx would evict each to store the other.
	briefVaryAccept = []string{"Accept, Accept-Language, " + briefVary[0]}
)

func hasCredentials(h http.Header) bool {
	return h["X-Api-Key"] != nil || h["Cookie"] != nil || h["Authorization"] != nil
}

// mayCache reports whether the answer under way is for a route with [Briefly], and nobody has opted out.
func mayCache(h http.Header) bool {
	value := h["Cache-Control"]
	return len(value) == 1 && &value[0] == &undecided[0]
}

// BriefCaching sets Vary, and returns the Cache-Control of a public answer to this request. It is for
// a handler that has its own entity tag; others need only [Route.Cache].
func BriefCaching(c *gin.Context) []string {
	h, asked := c.Writer.Header(), c.Request.Header
	// Vary must be a single line, because nginx before 1.23 reads only the last one.
	others := make([]string, 0, 2)
	for _, name := range h["Vary"] {
		if name != acceptEncoding[0] {
			others = append(others, name)
		}
	}
	switch {
	case len(others) == 0:
		h["Vary"] = briefVary
	case len(others) == 1 && others[0] == "Accept":
		h["Vary"] = briefVaryAccept
	default:
		h["Vary"] = []string{strings.Join(append(others, briefVary[0]), ", ")}
	}
	switch {
	case hasCredentials(asked):
		return NoStore
	case asked["Cache-Control"] != nil:
		return ownCaching
	}
	return briefCaching
}

// tagOf returns the entity tag of a body. The tag is weak, because compression does not change it.
func tagOf(body []byte) string {
	sum := sha256.Sum256(body)
	tag := append(make([]byte, 0, 32), `W/"`...)
	return string(append(base64.RawURLEncoding.AppendEncode(tag, sum[:18]), '"'))
}
