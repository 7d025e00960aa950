package issuerapi

import (
	"context"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/protocol"
)

const (
	newKeyHint    = `send {"publicKey":"…","challenge":"…","signature":"…"}; /docs has an example`
	revokeKeyHint = `send an empty body, or {"compromisedAt":"2026-02-16T15:30:00Z"}`
	domainHint    = `send {"domain":"news.example"}`
)

// challengeKey is POST /issuers/{issuerId}/keys/challenge.
func (a *API) challengeKey(c *gin.Context, id string) (any, error) {
	if err := a.Wire.NoBody(c); err != nil {
		return nil, err
	}
	challenge, expires, err := a.SigningKeys.Challenge(c.Request.Context(), id)
	text := string(protocol.PossessionText(id, challenge))
	return client.Challenge{Challenge: challenge, Text: text, ExpiresAt: expires}, err
}

// newKey is the body of POST /issuers/{issuerId}/keys.
type newKey struct{ algorithm, public, challenge, signature string }

func decodeNewKey(document []byte) (k newKey, err error) {
	err = wire.ReadShape(document, wire.IssuerLimits, newKeyHint, wire.Shape{
		{Name: "algorithm", Take: wire.TakeText(&k.algorithm)},
		{Name: "publicKey", Required: true, Take: func(v strictjson.Value, where string) error {
			if v.Kind() == strictjson.Object { // a JWK
				k.public = v.Literal()
				return nil
			}
			return wire.TakeText(&k.public)(v, where)
		}},
		{Name: "challenge", Required: true, Take: wire.TakeText(&k.challenge)},
		{Name: "signature", Required: true, Take: wire.TakeText(&k.signature)},
	})
	return k, err
}

// addKey is POST /issuers/{issuerId}/keys.
func (a *API) addKey(c *gin.Context, id string) (any, error) {
	k, err := wire.DecodeBody(a.Wire, c, decodeNewKey)
	if err != nil {
		return nil, err
	}
	ctx := c.Request.Context()
	add := func() (protocol.IssuerKey, error) {
		return a.SigningKeys.AddKey(ctx, id, k.algorithm, k.public, k.challenge, k.signature)
	}
	key, err := protocol.ParseIssuerKey(k.algorithm, k.public)
	if err != nil {
		return keyAnswer(add()) // which explains the mistake
	}
	return keyAnswer(a.Organisations.AddKeyAs(ctx, auth.SessionOf(c), id, key.Fingerprint, add))
}

func decodeKeyRevocation(document []byte) (compromised time.Time, err error) {
	if len(document) > 0 {
		err = wire.ReadShape(document, wire.IssuerLimits, revokeKeyHint,
			wire.Shape{{Name: "compromisedAt", Take: wire.TakeTime(&compromised)}})
	}
	return compromised, err
}

// namesKey refuses a path without a fingerprint before the request counts against a budget: a key may
// have to be revoked at once.
func namesKey(h wire.Handler) wire.Handler {
	return func(c *gin.Context) error {
		if _, err := fingerprintParameter(c); err != nil {
			return err
		}
		return h(c)
	}
}

// revokeKey is POST /issuers/{issuerId}/keys/{fingerprint}/revoke.
func (a *API) revokeKey(c *gin.Context, id string) (any, error) {
	fingerprint, err := fingerprintParameter(c)
	if err != nil {
		return nil, err
	}
	compromised, err := wire.DecodeBody(a.Wire, c, decodeKeyRevocation)
	if err != nil {
		return nil, err
	}
	if err := a.Auth.AdmitEnding(c, !a.isRevoked(c.Request.Context(), id, fingerprint)); err != nil {
		return nil, err
	}
	ctx := c.Request.Context()
	revoke := func() (protocol.IssuerKey, error) { return a.SigningKeys.RevokeKey(ctx, id, fingerprint, compromised) }
	key, err := a.Organisations.RevokeKeyAs(ctx, auth.SessionOf(c), id, fingerprint, time.Time{}, revoke)
	answer := client.KeyAnswer{Key: describeKey(&key)}
	if !compromised.IsZero() && key.CompromisedAt.UnixMilli() != compromised.UnixMilli() {
		answer.Warning = unrecordedDate
	}
	return answer, err
}

const unrecordedDate = "The key was already revoked, so this date was not recorded. To declare it with a key that " +
	"your domain publishes, open the key's checklist under “Signing keys” in the portal, or run " +
	"`mir issuer key vouch` and `mir key compromised`."

// isRevoked reports whether the issuer's record is known to list a key as revoked.
func (a *API) isRevoked(ctx context.Context, id, fingerprint string) bool {
	state, err := a.IssuerState(ctx, id)
	if err != nil {
		return false
	}
	key, found := state.Record.Key(fingerprint)
	return found && !key.RevokedAt.IsZero()
}

func decodeDomain(document []byte) (domain string, err error) {
	err = wire.ReadShape(document, wire.IssuerLimits, domainHint,
		wire.Shape{{Name: "domain", Required: true, Take: wire.TakeText(&domain)}})
	if err != nil {
		return "", err
	}
	return wire.DomainOf(domain)
}

// startDomain is POST /issuers/{issuerId}/domain.
func (a *API) startDomain(c *gin.Context, id string) (any, error) {
	domain, err := wire.DecodeBody(a.Wire, c, decodeDomain)
	if err != nil {
		return nil, err
	}
	return a.Domains.StartDomain(c.Request.Context(), id, domain)
}

// checkDomain is POST /issuers/{issuerId}/domain/check. A missing record is a result, not an error.
func (a *API) checkDomain(c *gin.Context, id string) (any, error) {
	if err := a.Wire.NoBody(c); err != nil {
		return nil, err
	}
	ctx := c.Request.Context()
	if err := a.Limit.Lookups.Acquire(ctx); err != nil { // it waits for a DNS server
		return nil, err
	}
	defer a.Limit.Lookups.Release()
	check, err := a.Domains.CheckDomain(ctx, id)
	if err == nil && check.Answered { // the verified domain's keys count while another domain is awaited too
		err = a.Issuers.CheckKeys(ctx, id)
	}
	return check, err
}

// showUsage is GET /issuers/{issuerId}/usage.
func (a *API) showUsage(c *gin.Context, id string) (any, error) {
	return a.Plans.Usage(c.Request.Context(), id)
}
