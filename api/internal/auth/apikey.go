package auth

import (
	"cmp"
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/internal/serving/services/hosted"
)

// APIKeyHeader has an issuer's API key (x-api-key). Its value is a secret: it is in no log line and
// no error.
const APIKeyHeader = "X-Api-Key" //nolint:gosec // the header's name, and no key

// maxAPIKey bounds the header's value, in bytes. No key is that long.
const maxAPIKey = 128

// KeyChallenge is the WWW-Authenticate header of answers with status 401 (RFC 9110 section 11.6.1).
var KeyChallenge = []string{`ApiKey header="x-api-key"`}

// BadKey is the error for a missing or wrong API key.
func BadKey(hint, message string) error {
	return wire.Refuse(http.StatusUnauthorized, hint, "%s", message)
}

// IssuerHeader names the issuer for which a person who is logged in acts.
const IssuerHeader = "X-Issuer"

// Caller returns the issuer whose API key the request has. It is an error to have none, or a wrong
// one.
func (a *Authenticator) Caller(c *gin.Context) (hosted.Caller, error) {
	return a.CallerConfirming(c, false)
}

// CallerConfirming is caller. For what is sensitive, a person must have confirmed the session.
func (a *Authenticator) CallerConfirming(c *gin.Context, sensitive bool) (hosted.Caller, error) {
	caller, shown, err := a.MaybeCaller(c)
	if err != nil || shown {
		return caller, err
	}
	if issuer := c.GetHeader(IssuerHeader); issuer != "" && a.Callers != nil {
		if caller, member, err := a.memberCaller(c, issuer, sensitive); member {
			return caller, err
		}
	}
	hint := "send the issuer's API key in the header x-api-key"
	if c.Request.Header.Get("Authorization") != "" {
		hint = "send the issuer's API key in the header x-api-key, and not in Authorization"
	}
	return caller, a.rejectKey(c, BadKey(hint, "the API key is missing"))
}

// MaybeCaller is caller for requests that need no key. shown is false where there is none.
func (a *Authenticator) MaybeCaller(c *gin.Context) (caller hosted.Caller, shown bool, err error) {
	keys := c.Request.Header[APIKeyHeader]
	switch {
	case len(keys) == 0 || len(keys) == 1 && keys[0] == "":
		return caller, false, nil
	case len(keys) > 1:
		return caller, true, a.rejectKey(c, BadKey("send the header x-api-key once",
			"the request contains more than one API key"))
	case a.Callers == nil:
		return caller, true, a.rejectKey(c, BadKey("ask the node that gave you the key",
			"this node has no issuers of its own, so it has not issued any API keys"))
	case len(keys[0]) > maxAPIKey:
		return caller, true, a.rejectKey(c, BadKey("copy the key again, exactly as it was shown when it was created",
			"this is not an API key"))
	}
	if caller, err = a.Callers.Authenticate(keys[0]); err != nil {
		return caller, true, a.rejectKey(c, err)
	}
	return caller, true, nil
}

// rejectKey counts a missing or wrong API key against the client's budget for reading, so that
// guessing keys costs little.
func (a *Authenticator) rejectKey(c *gin.Context, err error) error {
	c.Writer.Header()["Www-Authenticate"] = KeyChallenge
	return a.ChargeRefused(c, err)
}

// ChargeRefused counts a refused request against the client's budget for reading. It counts against
// none of the issuer's budgets: somebody with a stolen key must not lock out its owner.
func (a *Authenticator) ChargeRefused(c *gin.Context, err error) error {
	if isStreaming(c) {
		return err
	}
	client, b := a.Wire.ClientKey(c), a.Limit.Read
	refused := b.Spend(client, 1)
	if b.MayShow(c.Writer.Header()) { // else the headers are about another budget
		b.Show(c.Writer.Header(), client, 0)
	}
	return cmp.Or(refused, err)
}

// CallerFor is [Authenticator.Caller] for requests that need a scope, or one of its alternatives. It
// comes before the issuer's budgets.
func (a *Authenticator) CallerFor(
	c *gin.Context, scope hosted.Scope, alternatives ...hosted.Scope,
) (hosted.Caller, error) {
	caller, err := a.Caller(c)
	if err != nil {
		return caller, err
	}
	if err := caller.NeedAny(scope, alternatives...); err != nil {
		return caller, a.ChargeRefused(c, err)
	}
	return caller, nil
}

// CallerWhoMay is [Authenticator.CallerFor] for an action that the issuer's status and plan must
// allow too.
func (a *Authenticator) CallerWhoMay(c *gin.Context, scope hosted.Scope, action hosted.Action) (hosted.Caller, error) {
	caller, err := a.CallerFor(c, scope)
	if err != nil {
		return caller, err
	}
	return caller, a.Callers.May(caller.Issuer, action)
}

// Charge counts a request against the budget that applies to its API key.
type Charge func(c *gin.Context, caller *hosted.Caller) error

// ChargeLookup and ChargeWrite count against the issuer's payer, which can make any number of keys.
// They come before the body is read. Quotas are charged later, for what is done: an issuer that used
// them up can still change its keys.
func (a *Authenticator) ChargeLookup(c *gin.Context, caller *hosted.Caller) error {
	return a.Limit.BudgetFor(caller, hosted.UseLookups).Charge(c.Writer.Header(), caller.Payer, 1)
}

// ChargeWrite is [Authenticator.ChargeLookup] for writing.
func (a *Authenticator) ChargeWrite(c *gin.Context, caller *hosted.Caller) error {
	return a.Limit.BudgetFor(caller, hosted.UseWrites).Charge(c.Writer.Header(), caller.Payer, 1)
}

// ChargeErasure counts one erasure against the budget of the issuer's payer, before the body is read.
// It returns the refusal if that budget is used up.
func (a *Authenticator) ChargeErasure(c *gin.Context, caller *hosted.Caller) error {
	return a.Limit.ErasuresOf(caller).Charge(c.Writer.Header(), caller.Payer, 1)
}

// ChargeRevocation counts against the API key: the holder of another key of the issuer cannot use
// up what the owner needs to revoke that key. Rotating a key does not count here, since it would
// give the key a new budget.
func (a *Authenticator) ChargeRevocation(c *gin.Context, caller *hosted.Caller) error {
	return a.Limit.Revocation.Charge(c.Writer.Header(), caller.KeyID, 1)
}

// ShowWrite is for reading, which counts against the client alone. The answer's headers show what
// is left of the issuer's budget for writing.
func (a *Authenticator) ShowWrite(c *gin.Context, caller *hosted.Caller) error {
	return a.Limit.BudgetFor(caller, hosted.UseWrites).Charge(c.Writer.Header(), caller.Payer, 0)
}
