package wire

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/client"
	"mirnode/internal/base/nearest"
	"mirnode/protocol"
)

// maxQuery bounds a query string, in bytes. The longest useful one has a subject, a domain, a type,
// two times and a cursor.
const maxQuery = 4096

// maxParameters bounds the parameters of a query. No route has as many.
const maxParameters = 16

// ParameterValues are the parameters of a query. Each is known and occurs once. There are so few
// that a search is faster than a map.
type ParameterValues []Parameter

// Parameter is one parameter of a query, with its escapes removed.
type Parameter struct{ Name, Value string }

// Get returns the value of a parameter, or "".
func (p ParameterValues) Get(name string) string {
	for i := range p {
		if p[i].Name == name {
			return p[i].Value
		}
	}
	return ""
}

// Has reports whether the parameter is there.
func (p ParameterValues) Has(name string) bool {
	for i := range p {
		if p[i].Name == name {
			return true
		}
	}
	return false
}

// Parameters parses the query. It refuses unknown and repeated parameters: a misspelt filter must
// not return more than was asked for.
func Parameters(c *gin.Context, known ...string) (ParameterValues, error) {
	return ParametersOf(c.Request.URL.RawQuery, known...)
}

// ParametersOf is [Parameters] for the text of a query.
func ParametersOf(rest string, known ...string) (ParameterValues, error) {
	if rest == "" {
		return nil, nil
	}
	if len(rest) > maxQuery {
		return nil, BadRequest("shorten it", "the query is longer than %d bytes", maxQuery)
	}
	values := make(ParameterValues, 0, 4)
	for rest != "" {
		var pair string
		pair, rest, _ = strings.Cut(rest, "&")
		if pair == "" {
			continue
		}
		p, err := readParameter(pair)
		if err != nil || len(values) == maxParameters {
			return nil, BadRequest("percent-encode it", "the query cannot be read")
		}
		if !slices.Contains(known, p.Name) {
			return nil, BadRequest(parameterHint(p.Name, known), "unknown query parameter %.60q", p.Name)
		}
		if values.Has(p.Name) {
			return nil, BadRequest("send it once", "query parameter %q is repeated", p.Name)
		}
		values = append(values, p)
	}
	return values, nil
}

// readParameter parses name=value.
func readParameter(pair string) (p Parameter, err error) {
	name, value, _ := strings.Cut(pair, "=")
	if p.Name, err = url.QueryUnescape(name); err != nil {
		return p, err
	}
	p.Value, err = url.QueryUnescape(value) // allocates nothing if there are no escapes
	return p, err
}

func parameterHint(name string, known []string) string {
	if len(known) == 0 {
		return "this route has no query parameters"
	}
	if near := nearest.Name(name, known); near != "" {
		return fmt.Sprintf("did you mean %q?", near)
	}
	return "this route accepts " + strings.Join(known, ", ")
}

// Origins returns the logs that a parameter names, separated by commas, or nil if it is absent.
func Origins(values ParameterValues, name string) ([]string, error) {
	if !values.Has(name) {
		return nil, nil
	}
	const hint = "name each log by its origin, such as node1.example.com/mir, and separate the origins with commas"
	origins := strings.Split(values.Get(name), ",")
	if len(origins) > client.MaxProvedLogs {
		return nil, BadRequest("send several requests", "%s names more than %d logs", name, client.MaxProvedLogs)
	}
	for _, origin := range origins {
		if _, err := protocol.ParseOrigin(origin); err != nil {
			return nil, BadRequest(hint, "%.60q is not the origin of a log", origin)
		}
	}
	return origins, nil
}
