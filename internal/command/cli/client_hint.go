package cli

import (
	"strings"

	"mirnode/internal/base/lazyregexp"
)

// A node's hints name routes of its API. Users of this program need the commands for them.
var hintsInCommands = []struct {
	route   *lazyregexp.Regexp
	command string
}{
	{route(`POST /issuers/*/events/key/rotate\b`), "mir issuer events rotate"},
	{route(`POST /issuers/*/events/key\b`), "mir issuer events start"},
	{route(`POST /issuers/*/events/subject-secret/export\b`), "mir issuer events export-secret FILE"},
	{route(`POST /events\b`), "mir events send FILE"},
	{route(`POST /issuers/*/domain/check\b`), "mir issuer verify-domain DOMAIN --check"},
	{route(`POST /issuers/*/domain\b`), "mir issuer verify-domain DOMAIN"},
	{route(`POST /issuers/*/api-keys/*/rotate\b`), "mir issuer api-key rotate KEY-ID"},
	{route(`GET /issuers/*/usage\b`), "mir issuer usage"},
	{route(`DELETE /issuers/*/api-keys/*`), "mir issuer api-key revoke KEY-ID"},
	{lazyregexp.New(`POST /issuers/\w+/api-keys with \{"label":"…","scopes":\["(\w+)"\]\}`),
		"mir issuer api-key new --label TEXT --scope $1"},
	{route(`POST /issuers/*/api-keys\b`), "mir issuer api-key new"},
	{route(`GET /issuers/*/api-keys\b`), "mir issuer api-key list"},
	{route(`POST /issuers/*/keys/challenge\b`), "mir issuer key new"},
	{route(`POST /issuers/*/keys/*/revoke\b`), "mir issuer key revoke FINGERPRINT"},
	{route(`POST /issuers/*/keys\b`), "mir issuer key new"},
	{route(`GET /issuers/*/assertions\b`), "mir assertion list"},
	{route(`GET /issuers/*`), "mir issuer show"},
	{route(`POST /assertions/ASSERTION/supersede\b`), "mir assertion supersede $1"},
	{route(`POST /assertions/ASSERTION/revoke\b`), "mir assertion revoke $1"},
	{route(`PATCH /assertions/ASSERTION\b`), "mir assertion edit $1"},
	{route(`POST /assertions($|[ ,;.)])`), "mir assert FILE --type TYPE$1"},
	{route(`GET /assertions/ASSERTION\b`), "mir assertion get $1"},
	{route(`POST /admin/issuers/*/status\b`), "mir admin issuer status ISSUER-ID STATUS"},
	{route(`POST /admin/issuers/*/plan\b`), "mir admin issuer plan ISSUER-ID PLAN"},
	{route(`POST /admin/issuers\b`), "mir admin issuer new"},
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
}

// route returns the pattern of a route. A * stands for an ID, and ASSERTION for that of an
// assertion, which the command repeats.
func route(text string) *lazyregexp.Regexp {
	return lazyregexp.New(
		strings.NewReplacer("*", `[^/ ,;)]+`, "ASSERTION", `(assertion_[0-9a-f]{64})`).Replace(text))
}

// InCommands replaces the routes in a node's hint by commands.
func InCommands(hint string) string {
	for _, h := range hintsInCommands {
		hint = h.route.ReplaceAllString(hint, h.command)
	}
	return hint
}
