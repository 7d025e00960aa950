package verifyapi

import (
	"net/http"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/verifier"
)

// maxVerifyBody bounds a document to verify, in bytes. The largest is the answer of GET
// /assertions/{id}, with five records and their receipts.
const maxVerifyBody = 192 << 10

// verifyDocument is POST /verify. It verifies a claim, a receipt, a node's statement, or what an
// issuer signed. A rejection is an answer, not an error.
func (a *API) verifyDocument(c *gin.Context) error {
	policy, err := policyOf(c)
	if err != nil {
		return err
	}
	body, err := a.Wire.ReadBody(c)
	if err != nil {
		return err
	}
	document, err := a.parseDocument(c.Request.Context(), body)
	if err != nil {
		return err
	}
	answer, err := a.Judge.Verify(c.Request.Context(), a.Wire.ClientKey(c), document, policy)
	if err != nil {
		return err
	}
	return wire.WriteValue(c, http.StatusOK, answer)
}

func policyOf(c *gin.Context) (verifier.Policy, error) {
	var policy verifier.Policy
	values, err := wire.Parameters(c, "maxAge", "expectDomain", "noExpiredKeys")
	if err != nil {
		return policy, err
	}
	if values.Has("maxAge") {
		policy.MaxAge, err = time.ParseDuration(values.Get("maxAge"))
		if err != nil || policy.MaxAge <= 0 {
			return policy, wire.BadRequest("write it like 90s, 15m or 24h", "maxAge is not a positive duration")
		}
	}
	if values.Has("expectDomain") {
		if policy.ExpectDomain, err = wire.DomainOf(values.Get("expectDomain")); err != nil {
			return policy, err
		}
	}
	policy.NoExpiredKeys, err = wire.BoolParameter(values, "noExpiredKeys", false)
	return policy, err
}
