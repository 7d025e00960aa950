package issuerapi

import (
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/serving/services/hosted"
)

const (
	maxScopes = 16
	// labelHint is an example of a request for an API key.
	labelHint  = `send {"label":"…"}, optionally with "scopes" and "expires"`
	rotateHint = `send an empty body, or {"overlapSeconds":86400} to keep the old key working for another day`
)

// showOwnAPIKey is GET /api-key. It needs no scope, because it tells a key only about itself.
func (a *API) showOwnAPIKey(c *gin.Context) error {
	caller, err := a.Auth.Caller(c)
	if err != nil {
		return err
	}
	if _, err := wire.Parameters(c); err != nil {
		return err
	}
	answer := client.OwnAPIKey{IssuerID: caller.Issuer, Domain: strings.ToLower(caller.Domain)}
	for _, scope := range caller.Scopes {
		answer.Scopes = append(answer.Scopes, string(scope))
	}
	c.Writer.Header()["Cache-Control"] = wire.NoStore
	return wire.WriteValue(c, http.StatusOK, answer)
}

// listAPIKeys is GET /issuers/{issuerId}/api-keys.
func (a *API) listAPIKeys(c *gin.Context, id string) (any, error) {
	keys, err := a.APIKeys.APIKeys(c.Request.Context(), id)
	var answer client.APIKeys
	for i := range keys {
		answer.APIKeys = append(answer.APIKeys, describeAPIKey(&keys[i]))
	}
	return answer, err
}

// NewAPIKey is a request for an API key.
type NewAPIKey struct {
	Label   string
	Scopes  []hosted.Scope
	Expires time.Time
}

// DecodeNewAPIKey parses a request for an API key. Without scopes it has the unnamed ones.
// further are the members that only one route takes.
func DecodeNewAPIKey(document []byte, unnamed []hosted.Scope, further ...wire.Slot) (k NewAPIKey, err error) {
	var scopes []string
	err = wire.ReadShape(document, wire.IssuerLimits, labelHint, append(wire.Shape{
		{Name: "label", Required: true, Take: wire.TakeText(&k.Label)},
		{Name: "scopes", Take: wire.TakeTexts(&scopes, maxScopes)},
		{Name: "expires", Take: wire.TakeTime(&k.Expires)},
	}, further...))
	for _, scope := range scopes {
		k.Scopes = append(k.Scopes, hosted.Scope(scope))
	}
	if scopes == nil {
		k.Scopes = unnamed
	}
	return k, err
}

// createAPIKey is POST /issuers/{issuerId}/api-keys.
func (a *API) createAPIKey(c *gin.Context, id string) (any, error) {
	var predecessor string
	k, err := wire.DecodeBody(a.Wire, c, func(document []byte) (NewAPIKey, error) {
		return DecodeNewAPIKey(document, hosted.UsualScopes(),
			wire.Slot{Name: "succeeds", Take: wire.TakeText(&predecessor)})
	})
	if err != nil {
		return nil, err
	}
	secret, key, err := a.APIKeys.NewAPIKey(c.Request.Context(), id, predecessor, k.Label, k.Scopes, k.Expires)
	auth.RowOf(c).Target = key.ID
	return FreshKeyAnswer(secret, key, err)
}

// decodeRotation returns how long the old key stays good; an empty body is for not at all.
func decodeRotation(document []byte) (overlap time.Duration, err error) {
	var seconds *uint64
	if len(document) > 0 {
		err = wire.ReadShape(document, wire.IssuerLimits, rotateHint,
			wire.Shape{{Name: "overlapSeconds", Take: wire.TakeSize(&seconds)}})
	}
	if err != nil || seconds == nil {
		return 0, err
	}
	if most := uint64(hosted.MaxOverlap / time.Second); *seconds > most {
		return 0, wire.BadRequest(fmt.Sprintf("the two keys can overlap for at most %d seconds", most),
			"overlapSeconds is %d", *seconds)
	}
	return time.Duration(*seconds) * time.Second, nil
}

// rotateAPIKey is POST /issuers/{issuerId}/api-keys/{keyId}/rotate.
func (a *API) rotateAPIKey(c *gin.Context, id string) (any, error) {
	overlap, err := wire.DecodeBody(a.Wire, c, decodeRotation)
	if err != nil {
		return nil, err
	}
	return FreshKeyAnswer(a.APIKeys.RotateAPIKey(c.Request.Context(), id, c.Param("keyId"), overlap))
}

// revokeAPIKey is DELETE /issuers/{issuerId}/api-keys/{keyId}.
func (a *API) revokeAPIKey(c *gin.Context, id string) (any, error) {
	key := c.Param("keyId")
	return client.Revoked{ID: key}, a.APIKeys.RevokeAPIKey(c.Request.Context(), id, key)
}
