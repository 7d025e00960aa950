package cli

import (
	"cmp"
	"strings"

	"mirnode/internal/base/lazyregexp"
)

// A node's hints name routes of its API. Users of this program need the commands for them.

// commandOfRoute has the command for each route that a hint can name. A * stands for an ID or a placeholder.
// A command repeats the ID of an assertion in place of its own *.
var commandOfRoute = map[string]string{ //nolint:gosec // the names of routes are no credentials
	"POST /admin/issuers":                          "mir admin issuer new",
	"POST /admin/issuers/*/plan":                   "mir admin issuer plan ISSUER-ID PLAN",
	"POST /admin/issuers/*/status":                 "mir admin issuer status ISSUER-ID STATUS",
	"POST /assertions":                             "mir assert FILE --type TYPE",
	"GET /assertions/*":                            "mir assertion get *",
	"PATCH /assertions/*":                          "mir assertion edit *",
	"POST /assertions/*/revoke":                    "mir assertion revoke *",
	"POST /assertions/*/supersede":                 "mir assertion supersede *",
	"GET /claims/*":                                "mir claim get CLAIM-ID",
	"POST /events":                                 "mir events send FILE",
	"GET /history":                                 "mir history",
	"GET /issuers/*":                               "mir issuer show",
	"GET /issuers/*/api-keys":                      "mir issuer api-key list",
	"POST /issuers/*/api-keys":                     "mir issuer api-key new",
	"DELETE /issuers/*/api-keys/*":                 "mir issuer api-key revoke KEY-ID",
	"POST /issuers/*/api-keys/*/rotate":            "mir issuer api-key rotate KEY-ID",
	"GET /issuers/*/assertions":                    "mir assertion list",
	"POST /issuers/*/domain":                       "mir issuer verify-domain DOMAIN",
	"POST /issuers/*/domain/check":                 "mir issuer verify-domain DOMAIN --check",
	"GET /issuers/*/events/runs":                   "mir events undo",
	"POST /issuers/*/events/key":                   "mir issuer events start",
	"DELETE /issuers/*/events/key":                 "mir issuer events stop",
	"POST /issuers/*/events/key/rotate":            "mir issuer events rotate",
	"POST /issuers/*/events/subject-secret/export": "mir issuer events export-secret FILE",
	"POST /issuers/*/events/subject-secret/import": "mir issuer events import-secret FILE",
	"POST /issuers/*/keys":                         "mir issuer key new",
	"POST /issuers/*/keys/challenge":               "mir issuer key new",
	"POST /issuers/*/keys/*/revoke":                "mir issuer key revoke FINGERPRINT",
	"GET /issuers/*/runs":                          "mir issuer runs",
	"GET /issuers/*/runs/*":                        "mir assertion revoke --run RUN --dry-run",
	"GET /issuers/*/signing-keys":                  "mir issuer key team",
	"GET /issuers/*/usage":                         "mir issuer usage",
	"GET /links":                                   "mir link list",
	"GET /log/forks":                               "mir log forks",
	"GET /orgs":                                    "mir org list",
	"GET /orgs/*":                                  "mir org show ORG",
	"GET /peers":                                   "mir status --verbose",
	"GET /webhooks":                                "mir webhook list",
	// No command of ours prints these.
	"GET /coverage":  "curl NODE-URL/coverage",
	"GET /log/heads": "curl NODE-URL/log/heads",
	"GET /node":      "curl NODE-URL/node",
}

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
		command, found := commandOfRoute[routeID.ReplaceAllString(route, "*")]
		if !found {
			return route
		}
		return strings.Replace(command, "*", cmp.Or(assertionID.FindString(route), "ASSERTION-ID"), 1)
	})
}
