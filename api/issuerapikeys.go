package api

import (
	"fmt"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/hosted"
)

const (
	maxScopes = 8
	// labelHint is an example of a request for an API key.
	labelHint  = `send {"label":"…"}, and "scopes" and "expires" where you want them`
	rotateHint = `send nothing, or {"overlapSeconds":86400} to have the old key refused a day later`
)

// listAPIKeys is GET /issuers/{issuerId}/api-keys.
func (a *API) listAPIKeys(c *gin.Context, id string) (any, error) {
	keys, err := a.Hosted.APIKeys(c.Request.Context(), id)
	return map[string]any{"apiKeys": keys}, err
}

// newAPIKey is a request for an API key.
type newAPIKey struct {
	label   string
	scopes  []hosted.Scope
	expires time.Time
}

func decodeNewAPIKey(document []byte) (k newAPIKey, err error) {
	var scopes []string
	err = readShape(document, issuerLimits, labelHint, shape{
		{name: "label", required: true, take: takeText(&k.label)},
		{name: "scopes", take: takeTexts(&scopes, maxScopes)},
		{name: "expires", take: takeTime(&k.expires)},
	})
	for _, scope := range scopes {
		k.scopes = append(k.scopes, hosted.Scope(scope))
	}
	if scopes == nil {
		k.scopes = hosted.UsualScopes()
	}
	return k, err
}

// createAPIKey is POST /issuers/{issuerId}/api-keys.
func (a *API) createAPIKey(c *gin.Context, id string) (any, error) {
	k, err := readIssuerBody(a, c, decodeNewAPIKey)
	if err != nil {
		return nil, err
	}
	secret, key, err := a.Hosted.NewAPIKey(c.Request.Context(), id, k.label, k.scopes, k.expires)
	rowOf(c).Target = key.ID
	return freshKeyAnswer(secret, key, err)
}

// decodeRotation returns how long the old key stays good; an empty body is for not at all.
func decodeRotation(document []byte) (overlap time.Duration, err error) {
	var seconds *uint64
	if len(document) > 0 {
		err = readShape(document, issuerLimits, rotateHint, shape{{name: "overlapSeconds", take: takeSize(&seconds)}})
	}
	if err != nil || seconds == nil {
		return 0, err
	}
	if most := uint64(hosted.MaxOverlap / time.Second); *seconds > most {
		return 0, badRequest(fmt.Sprintf("both keys are good for at most %d seconds", most),
			"overlapSeconds is %d", *seconds)
	}
	return time.Duration(*seconds) * time.Second, nil
}

// rotateAPIKey is POST /issuers/{issuerId}/api-keys/{keyId}/rotate.
func (a *API) rotateAPIKey(c *gin.Context, id string) (any, error) {
	overlap, err := readIssuerBody(a, c, decodeRotation)
	if err != nil {
		return nil, err
	}
	return freshKeyAnswer(a.Hosted.RotateAPIKey(c.Request.Context(), id, c.Param("keyId"), overlap))
}

// revokeAPIKey is DELETE /issuers/{issuerId}/api-keys/{keyId}.
func (a *API) revokeAPIKey(c *gin.Context, id string) (any, error) {
	key := c.Param("keyId")
	return map[string]string{"revoked": key}, a.Hosted.RevokeAPIKey(c.Request.Context(), id, key)
}
