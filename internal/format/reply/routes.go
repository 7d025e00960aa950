package reply

import (
	"cmp"
	"net/http"
	"path"
	"strings"
)

// Effect says what a request does at a node, and so whether it may be sent twice.
type Effect int

const (
	// Once is for requests that create a secret or use up a challenge. It is also for most deletions,
	// because the second one would be refused.
	Once Effect = iota
	// Repeatable is for changes whose repetition alters nothing that matters, and still gets a useful answer.
	Repeatable
	// Logs is for repeatable requests that add a signer's record to the node's log.
	Logs
	// Reads is for questions, which some routes take by POST.
	Reads
)

// Route is what package client and the commands know about one of a node's routes.
type Route struct {
	// Pattern is a method and a path, in which a * stands for one segment. It is "" for a route without a row.
	Pattern string
	Effect  Effect
	// Urgent means that a late answer is useless, so package client repeats the request only if it is told to.
	Urgent bool
	// Command is what users of mir run if a hint names the route, or "". A * stands for an assertion's ID.
	Command string

	echo  echo
	check func(q *question, answer object) error // for an answer that needs more than an echo; may be nil
}

// echo is the member of an answer that repeats something from the request. The zero value is for none.
type echo struct {
	member string
	want   func(*question) string // returns "" if there is nothing to compare
}

// RouteOf returns the route of a request, whose target is its escaped path with any query. The method "" is
// GET. A route without a row only reads if its method is GET or HEAD, and must be sent once otherwise.
func RouteOf(method, target string) Route {
	method = cmp.Or(method, http.MethodGet)
	target, _, _ = strings.Cut(target, "?")
	request := method + " " + target
	var route Route
	for i := range routes {
		if matches, _ := path.Match(routes[i].Pattern, request); matches { // the patterns are valid
			route = routes[i]
			break
		}
	}
	if method == http.MethodGet || method == http.MethodHead {
		route.Effect = Reads
	}
	return route
}

// routes has a row for each operation of api/openapi.yaml that is not a GET. A GET or an operator's route has
// one only if there is something to say about it, and a GET needs no effect.
var routes = []Route{
	// The node itself. No command of ours prints the first three.
	{Pattern: "GET /coverage", Command: "curl NODE-URL/coverage"},
	{Pattern: "GET /log/heads", Command: "curl NODE-URL/log/heads"},
	{Pattern: "GET /node", Command: "curl NODE-URL/node"},
	{Pattern: "GET /healthz", Urgent: true},
	{Pattern: "GET /peers", Command: "mir status --verbose"},
	{Pattern: "GET /log/forks", Command: "mir log forks"},
	{Pattern: "GET /log/proof", echo: echo{"entry.record", askedRecord}},
	{Pattern: "POST /records/fetch", Effect: Reads},

	// Claims and declarations.
	{Pattern: "GET /claims", check: checkSubjects},
	{Pattern: "POST /claims", Effect: Logs, echo: echo{"claimId", sentClaim}},
	{Pattern: "POST /claims/batch", Effect: Logs},
	{Pattern: "GET /claims/*", Command: "mir claim get CLAIM-ID", echo: echo{"claimId", segment(2)}},
	{Pattern: "POST /verify", Effect: Reads, check: checkVerdict},
	{Pattern: "GET /domains/*/keys", check: checkKeyFacts},
	{Pattern: "POST /declarations/*", Effect: Logs, echo: echo{"recordHash", sentDeclaration}},
	{Pattern: "GET /erasures/*", echo: echo{"erasureId", segment(2)}},

	// Events.
	{Pattern: "POST /events", Effect: Repeatable, Command: "mir events send FILE"},
	{Pattern: "POST /v1/events", Effect: Once}, // an event without a time gets that of its arrival
	{Pattern: "POST /v1/partners/register", Effect: Reads},
	{Pattern: "POST /v1/partners/promote", Effect: Reads},
	{Pattern: "GET /events/*", echo: echo{"claimId", namedID("claim_")}},
	{Pattern: "POST /issuers/*/events/erase", Effect: Repeatable},
	{Pattern: "GET /issuers/*/events/key", echo: sameIssuer},
	{Pattern: "POST /issuers/*/events/key", Effect: Repeatable, Command: "mir issuer events start",
		echo: sameIssuer, check: checkStart},
	{Pattern: "DELETE /issuers/*/events/key", Effect: Once, Command: "mir issuer events stop", echo: sameIssuer},
	{Pattern: "POST /issuers/*/events/key/rotate", Effect: Once, Command: "mir issuer events rotate", echo: sameIssuer},
	{Pattern: "POST /issuers/*/events/key/report", Effect: Once},
	{Pattern: "POST /issuers/*/events/key/export", Effect: Repeatable},
	{Pattern: "POST /issuers/*/events/subject-secret/export", Effect: Repeatable,
		Command: "mir issuer events export-secret FILE"},
	{Pattern: "POST /issuers/*/events/subject-secret/import", Effect: Repeatable,
		Command: "mir issuer events import-secret FILE"},

	// Runs.
	{Pattern: "GET /issuers/*/events/runs", Command: "mir events undo", echo: sameIssuer},
	{Pattern: "POST /issuers/*/events/runs/*/undo", Effect: Repeatable, echo: echo{"runId", segment(5)}},
	{Pattern: "GET /issuers/*/runs", Command: "mir issuer runs", echo: sameIssuer},
	{Pattern: "GET /issuers/*/runs/*", Command: "mir assertion revoke --run RUN --dry-run",
		echo: echo{"runId", segment(4)}},
	{Pattern: "POST /issuers/*/runs/*/undo", Effect: Repeatable, echo: echo{"runId", segment(4)}},
	{Pattern: "GET /issuers/*/sources", echo: sameIssuer},
	{Pattern: "PUT /issuers/*/sources", Effect: Repeatable, echo: sameIssuer},

	// Histories and links. A second invitation replaces the code of the first.
	{Pattern: "GET /history", Urgent: true, Command: "mir history"},
	{Pattern: "POST /resolve", Effect: Reads, Urgent: true, echo: sameSubject},
	{Pattern: "POST /v1/resolve", Effect: Reads, Urgent: true},
	{Pattern: "GET /links", Command: "mir link list"},
	{Pattern: "POST /links", Effect: Repeatable, echo: sameSubject},
	{Pattern: "POST /partners/link/invite", Effect: Repeatable},
	{Pattern: "POST /partners/link/code", Effect: Repeatable},
	{Pattern: "GET /links/status", echo: echo{"subject", parameter("subject")}},
	{Pattern: "POST /links/show", Effect: Reads},
	{Pattern: "POST /links/accept", Effect: Once},
	{Pattern: "PATCH /links/*", Effect: Repeatable},
	{Pattern: "DELETE /links/*", Effect: Once, echo: echo{"ended", segment(2)}},

	// Look-ups of files.
	{Pattern: "GET /assertions", echo: echo{"artifactHash", parameter("hash")}},
	{Pattern: "GET /assertions/*", Command: "mir assertion get *", echo: echo{"assertion.id", namedID("assertion_")}},
	{Pattern: "POST /assertions/lookup", Effect: Reads, check: checkLookups},
	{Pattern: "POST /assertions/similar", Effect: Reads},
	{Pattern: "POST /assertions/states", Effect: Reads},
	{Pattern: "POST /assertions/check", Effect: Reads},
	{Pattern: "POST /a/*", Effect: Reads},
	{Pattern: "POST /a/*/answer", Effect: Reads},
	{Pattern: "POST /shared", Effect: Reads},

	// Assertions.
	{Pattern: "POST /assertions", Effect: Logs, Command: "mir assert FILE --type TYPE",
		echo: echo{"assertion.id", sentAssertion}},
	{Pattern: "POST /assertions/batch", Effect: Logs, check: checkWrites},
	{Pattern: "PATCH /assertions/*", Effect: Repeatable, Command: "mir assertion edit *",
		echo: sameAssertion, check: checkEdit},
	{Pattern: "POST /assertions/*/revoke", Effect: Logs, Command: "mir assertion revoke *", echo: sameAssertion},
	{Pattern: "POST /assertions/*/content-code", Effect: Logs, echo: sameAssertion},
	{Pattern: "POST /assertions/*/supersede", Effect: Logs, Command: "mir assertion supersede *",
		echo: echo{"assertion.id", sentAssertion}}, // the successor

	// Issuers.
	{Pattern: "POST /issuers", Effect: Once},
	{Pattern: "GET /issuers/*", Command: "mir issuer show", echo: echo{"issuer.id", namedID("issuer_")}},
	{Pattern: "PATCH /issuers/*", Effect: Repeatable, echo: echo{"id", segment(2)}},
	{Pattern: "GET /issuers/*/assertions", Command: "mir assertion list", echo: sameIssuer},
	{Pattern: "GET /issuers/*/usage", Command: "mir issuer usage"},
	{Pattern: "POST /issuers/*/domain", Effect: Repeatable, Command: "mir issuer verify-domain DOMAIN"},
	{Pattern: "POST /issuers/*/domain/check", Effect: Repeatable, Command: "mir issuer verify-domain DOMAIN --check"},
	{Pattern: "POST /issuers/*/attention/dismiss", Effect: Repeatable},

	// Signing keys.
	{Pattern: "POST /issuers/*/keys/challenge", Effect: Repeatable, Command: "mir issuer key new"},
	{Pattern: "POST /issuers/*/keys", Effect: Once, Command: "mir issuer key new",
		echo: echo{"key.fingerprint", sentKey}},
	{Pattern: "POST /issuers/*/keys/*/revoke", Effect: Logs, Command: "mir issuer key revoke FINGERPRINT",
		echo: echo{"key.fingerprint", segment(4)}},
	{Pattern: "GET /issuers/*/signing-keys", Command: "mir issuer key team"},
	{Pattern: "PATCH /issuers/*/signing-keys/*", Effect: Repeatable, echo: echo{"fingerprint", segment(4)}},
	{Pattern: "POST /issuers/*/key-requests", Effect: Once},
	{Pattern: "POST /issuers/*/key-requests/*/approve", Effect: Once, echo: echo{"fingerprint", segment(4)}},
	{Pattern: "DELETE /issuers/*/key-requests/*", Effect: Once, echo: echo{"removed", segment(4)}},

	// API keys.
	{Pattern: "GET /issuers/*/api-keys", Command: "mir issuer api-key list"},
	{Pattern: "POST /issuers/*/api-keys", Effect: Once, Command: "mir issuer api-key new"},
	{Pattern: "POST /issuers/*/api-keys/*/rotate", Effect: Once, Command: "mir issuer api-key rotate KEY-ID"},
	{Pattern: "DELETE /issuers/*/api-keys/*", Effect: Once, Command: "mir issuer api-key revoke KEY-ID",
		echo: echo{"revoked", segment(4)}},

	// The feed and webhooks.
	{Pattern: "POST /feed/test", Effect: Once},
	{Pattern: "POST /feed/acknowledge", Effect: Repeatable},
	{Pattern: "GET /webhooks", Command: "mir webhook list"},
	{Pattern: "POST /webhooks", Effect: Once},
	{Pattern: "POST /webhooks/*/enable", Effect: Repeatable, echo: echo{"id", segment(2)}},
	{Pattern: "DELETE /webhooks/*", Effect: Once, echo: echo{"removed", segment(2)}},

	// Organisations.
	{Pattern: "GET /orgs", Command: "mir org list"},
	{Pattern: "POST /orgs", Effect: Once},
	{Pattern: "GET /orgs/*", Command: "mir org show ORG"},
	{Pattern: "PATCH /orgs/*", Effect: Repeatable},
	{Pattern: "DELETE /orgs/*", Effect: Once},
	{Pattern: "POST /orgs/*/invitations", Effect: Once},
	{Pattern: "POST /orgs/*/invitations/withdraw", Effect: Once},
	{Pattern: "POST /orgs/*/invitations/answer", Effect: Once},
	{Pattern: "PATCH /orgs/*/members/*", Effect: Repeatable},
	{Pattern: "DELETE /orgs/*/members/*", Effect: Once},
	{Pattern: "DELETE /orgs/*/members/*/credentials", Effect: Once},
	{Pattern: "POST /orgs/*/issuers", Effect: Once},
	{Pattern: "DELETE /orgs/*/issuers/*", Effect: Once},

	// Accounts. A program's request for a log-in changes nothing until a person approves it.
	{Pattern: "POST /auth/device", Effect: Reads},
	{Pattern: "POST /auth/device/show", Effect: Reads},
	{Pattern: "POST /auth/device/decide", Effect: Once},
	{Pattern: "POST /auth/token", Effect: Repeatable},
	{Pattern: "POST /auth/logout", Effect: Repeatable},
	{Pattern: "POST /auth/magic-link", Effect: Once},
	{Pattern: "POST /auth/magic-link/consume", Effect: Once},
	{Pattern: "POST /auth/code", Effect: Once},
	{Pattern: "POST /auth/confirm", Effect: Once},
	{Pattern: "POST /auth/passkey", Effect: Once},
	{Pattern: "POST /auth/passkey/options", Effect: Once},
	{Pattern: "POST /auth/passkey/object", Effect: Once},
	{Pattern: "POST /auth/passkeys", Effect: Once},
	{Pattern: "POST /auth/passkeys/options", Effect: Once},
	{Pattern: "POST /auth/passkeys/restore", Effect: Once},
	{Pattern: "POST /auth/passkeys/decline", Effect: Once},
	{Pattern: "DELETE /auth/passkeys/*", Effect: Once},
	{Pattern: "DELETE /auth/sessions", Effect: Once},
	{Pattern: "DELETE /auth/sessions/*", Effect: Once},
	{Pattern: "POST /auth/export", Effect: Once},
	{Pattern: "POST /auth/domain-back", Effect: Once},
	{Pattern: "POST /auth/lost-device", Effect: Once},
	{Pattern: "DELETE /auth/account", Effect: Once},

	// Requests of other nodes, which have their own rules for trying again.
	{Pattern: "POST /hint", Effect: Once},
	{Pattern: "POST /witness/add-checkpoint", Effect: Once},
	{Pattern: "POST /peers/queries", Effect: Once},
	{Pattern: "POST /peers/links", Effect: Once},

	// The operator's listener.
	{Pattern: "POST /admin/claims/*/erase", Effect: Once, echo: echo{"erased", segment(3)}},
	{Pattern: "POST /admin/withheld/*", Effect: Once, echo: echo{"id", segment(3)}},
	{Pattern: "POST /admin/withheld/*/lift", Effect: Once, echo: echo{"lifted", segment(3)}},
	{Pattern: "POST /admin/peers/*/*", Effect: Once, check: checkPeerOrder},
	{Pattern: "POST /admin/issuers", Effect: Once, Command: "mir admin issuer new"},
	{Pattern: "GET /admin/issuers/*", echo: echo{"issuer.id", segment(3)}},
	{Pattern: "POST /admin/issuers/*/status", Effect: Once, Command: "mir admin issuer status ISSUER-ID STATUS",
		echo: echo{"issuer.id", segment(3)}},
	{Pattern: "POST /admin/issuers/*/plan", Effect: Once, Command: "mir admin issuer plan ISSUER-ID PLAN",
		echo: echo{"issuer.id", segment(3)}},
	{Pattern: "DELETE /admin/issuers/*/api-keys/*", Effect: Once, echo: echo{"revoked", segment(5)}},
}

// The echoes that several routes share.
var (
	sameIssuer    = echo{"issuerId", segment(2)}
	sameAssertion = echo{"assertion.id", segment(2)}
	sameSubject   = echo{"subject", sentSubject}
)
