package api

import (
	"cmp"
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/hosted"
)

// apiKeyHeader has an issuer's API key (x-api-key). Its value is a secret: it is in no log line and
// no error.
const apiKeyHeader = "X-Api-Key" //nolint:gosec // the header's name, and no key

// maxAPIKey bounds the header's value, in bytes. No key is that long.
const maxAPIKey = 128

// authenticate is the WWW-Authenticate header of answers with status 401 (RFC 9110 section 11.6.1).
var authenticate = []string{`ApiKey header="x-api-key"`}

// badKey is the error for a missing or wrong API key.
func badKey(hint, message string) error {
	return refuse(http.StatusUnauthorized, hint, "%s", message)
}

// issuerHeader names the issuer for which a person who is logged in acts.
const issuerHeader = "X-Issuer"

// caller returns the issuer whose API key the request has. It is an error to have none, or a wrong
// one.
func (a *API) caller(c *gin.Context) (hosted.Caller, error) { return a.callerConfirming(c, false) }

// callerConfirming is caller. For what is sensitive, a person must have confirmed the session.
func (a *API) callerConfirming(c *gin.Context, sensitive bool) (hosted.Caller, error) {
	caller, shown, err := a.maybeCaller(c)
	if err != nil || shown {
		return caller, err
	}
	if issuer := c.GetHeader(issuerHeader); issuer != "" && a.Hosted != nil {
		if caller, member, err := a.memberCaller(c, issuer, sensitive); member {
			return caller, err
		}
	}
	hint := "send the issuer's API key in the header x-api-key"
	if c.Request.Header.Get("Authorization") != "" {
		hint = "send the issuer's API key in the header x-api-key, and not in Authorization"
	}
	return caller, a.rejectKey(c, badKey(hint, "the API key is missing"))
}

// maybeCaller is caller for requests that need no key. shown is false where there is none.
func (a *API) maybeCaller(c *gin.Context) (caller hosted.Caller, shown bool, err error) {
	keys := c.Request.Header[apiKeyHeader]
	switch {
	case len(keys) == 0 || len(keys) == 1 && keys[0] == "":
		return caller, false, nil
	case len(keys) > 1:
		return caller, true, a.rejectKey(c, badKey("send the header x-api-key once",
			"the request shows more than one API key"))
	case a.Hosted == nil:
		return caller, true, a.rejectKey(c, badKey("ask the node that gave you the key",
			"this node has no issuers of its own, and gave no API keys"))
	case len(keys[0]) > maxAPIKey:
		return caller, true, a.rejectKey(c, badKey("copy the key again, as it was shown when it was made",
			"this is not an API key"))
	}
	if caller, err = a.Hosted.Authenticate(keys[0]); err != nil {
		return caller, true, a.rejectKey(c, err)
	}
	return caller, true, nil
}

// rejectKey counts a missing or wrong API key against the client's budget for reading, so that
// guessing keys costs little.
func (a *API) rejectKey(c *gin.Context, err error) error {
	c.Writer.Header()["Www-Authenticate"] = authenticate
	return a.chargeRefused(c, err)
}

// chargeRefused counts a refused request against the client's budget for reading. It counts against
// none of the issuer's budgets: somebody with a stolen key must not lock out its owner.
func (a *API) chargeRefused(c *gin.Context, err error) error {
	client, b := a.clientKey(c), a.readBudget
	refused := b.spend(client, 1)
	shown := c.Writer.Header()["Ratelimit-Policy"]
	if b != nil && (shown == nil || shown[0] == b.policy[0]) { // else the headers are about another budget
		b.show(c, client, 0)
	}
	return cmp.Or(refused, err)
}

// callerFor is caller for requests that need a scope. It comes before the issuer's budgets.
func (a *API) callerFor(c *gin.Context, scope hosted.Scope) (hosted.Caller, error) {
	caller, err := a.caller(c)
	if err != nil {
		return caller, err
	}
	if err := caller.Need(scope); err != nil {
		return caller, a.chargeRefused(c, err)
	}
	return caller, nil
}

// charge counts a request against the budget that applies to its API key.
type charge func(c *gin.Context, caller *hosted.Caller) error

// chargeLookup and chargeWrite count against the issuer's payer, which can make any number of keys.
// They come before the body is read. Quotas are charged later, for what is done: an issuer that used
// them up can still change its keys.
func (a *API) chargeLookup(c *gin.Context, caller *hosted.Caller) error {
	return a.budgetFor(caller, hosted.UseLookups).charge(c, caller.Payer, 1)
}

func (a *API) chargeWrite(c *gin.Context, caller *hosted.Caller) error {
	return a.budgetFor(caller, hosted.UseWrites).charge(c, caller.Payer, 1)
}

// chargeRevocation counts against the API key: the holder of another key of the issuer cannot use
// up what the owner needs to revoke that key. Rotating a key does not count here, since it would
// give the key a new budget.
func (a *API) chargeRevocation(c *gin.Context, caller *hosted.Caller) error {
	return a.revocation.charge(c, caller.KeyID, 1)
}

// showWrite is for reading, which counts against the client alone. The answer's headers show what is
// left of the issuer's budget for writing.
func (a *API) showWrite(c *gin.Context, caller *hosted.Caller) error {
	return a.budgetFor(caller, hosted.UseWrites).charge(c, caller.Payer, 0)
}
