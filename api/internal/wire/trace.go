package wire

import (
	"net/http"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/secret"
)

var (
	// traceParent matches the header of W3C Trace Context. Later versions may append fields.
	traceParent = lazyregexp.New(`^[0-9a-f]{2}-(?P<trace>[0-9a-f]{32})-[0-9a-f]{16}-[0-9a-f]{2}(?:-|$)`)
	// callersID leaves out spaces, quotation marks and the @ of an email address.
	callersID = lazyregexp.New(`^[0-9A-Za-z._:;=+/|{}-]{1,64}$`)
)

// TraceID returns the ID by which the caller knows a request, for the logs. That is the trace's ID in
// traceparent, or else X-Request-Id. It returns "" if neither is a short, plain text without a secret.
func TraceID(r *http.Request) string {
	if header := r.Header.Get("Traceparent"); header != "" {
		if found := traceParent.FindStringSubmatch(header); found != nil {
			return found[1]
		}
	}
	if id := r.Header.Get("X-Request-Id"); id != "" && callersID.MatchString(id) && secret.Blank(id) == id {
		return id
	}
	return ""
}
