package cli

import (
	"cmp"
	"strings"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/format/reply"
)

// A node's hints name routes of its API. Users of this program need the commands for them, which
// package reply has in its table of routes.

// rewordedHints are the hints that need more than a command in place of a route.
var rewordedHints = []struct {
	hint    *lazyregexp.Regexp
	command string
}{
	{lazyregexp.New(`POST /issuers/\w+/api-keys with \{"label":"…","scopes":\["(\w+)"\]\}`),
		"mir issuer api-key new --label TEXT --scope $1"},
	{lazyregexp.New(`POST /issuers/\w+/events/key and \{"newSecret":true\}`), "mir issuer events start --new-secret"},
	{lazyregexp.New(`^"" as the plan's name\b`), "none as the plan's name"},
	{lazyregexp.New(`^use another key of the issuer, or have one made with this scope$`),
		"use an API key that has the scope manage to create a key with this scope (mir issuer api-key new --scope " +
			"…), or ask the node's operator for one; then install it with mir issuer api-key use FILE"},
	{lazyregexp.New(`^use a key of (issuer_\w+), or name your own issuer in the path: (issuer_\w+)$`),
		"name the file of an API key of $1 with --" + FlagAPIKeyFile + ", or the issuer of this one with --issuer $2"},
	{lazyregexp.New(`^use an API key of the issuer in issuerId, or write the issuer of your API key there$`),
		"name the file of an API key of the issuer that signs with --" + FlagAPIKeyFile + ", or the identity of the " +
			"other issuer with --identity"},
	{lazyregexp.New(`^send the issuer's API key in the header x-api-key.*$`),
		"name the file of the issuer's API key with --" + FlagAPIKeyFile + ", or set " + EnvAPIKey},
	// These name the command themselves.
	{lazyregexp.New("POST /issuers/[^/]+/domain,? or (`?mir issuer verify-domain)"), "$1"},
}

var (
	// wholeRoute matches a route up to the end of its path and query.
	wholeRoute = lazyregexp.New(`\b(?:GET|POST|PUT|PATCH|DELETE) (?:/[\w{}-]+)+(?:\?\S*)?`)
	// routeID matches a segment of a path that is an ID, a fingerprint or a placeholder.
	routeID     = lazyregexp.New(`\{\w+\}|\b[a-z]+_\w+|\b[0-9a-f]{64}\b`)
	assertionID = lazyregexp.New(`assertion_[0-9a-f]{64}`)
)

// InCommands replaces the routes in a node's hint by commands. A route that has no command stays whole.
func InCommands(hint string) string {
	for _, reworded := range rewordedHints {
		hint = reworded.hint.ReplaceAllString(hint, reworded.command)
	}
	return wholeRoute.ReplaceAllStringFunc(hint, func(route string) string {
		pattern := routeID.ReplaceAllString(route, "*")
		method, path, _ := strings.Cut(pattern, " ")
		known := reply.RouteOf(method, path)
		if known.Pattern != pattern || known.Command == "" {
			return route
		}
		return strings.Replace(known.Command, "*", cmp.Or(assertionID.FindString(route), "ASSERTION-ID"), 1)
	})
}
