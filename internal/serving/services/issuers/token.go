package issuers

import (
	"slices"
	"strings"
)

// Published reports whether a token (protocol.DomainToken) is among the TXT records of a name.
// White space around a record's text is ignored, since forms for DNS records keep what is pasted
// into them.
func Published(values []string, token string) bool {
	return slices.ContainsFunc(values, func(v string) bool { return strings.TrimSpace(v) == token })
}
