package verifyapi

import (
	"bytes"
	"errors"
	"net/http"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/assertions"
	"mirnode/client"
	"mirnode/internal/textfile"
	"mirnode/protocol"
	"mirnode/translog"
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
	document, err := a.Wire.ReadBody(c)
	if err != nil {
		return err
	}
	answer, err := a.verdictOn(c, document, policy)
	if err != nil {
		return err
	}
	return wire.WriteValue(c, http.StatusOK, answer)
}

func (a *API) verdictOn(c *gin.Context, document []byte, policy verifier.Policy) (client.Verdict, error) {
	if holdsReceipt(document) {
		document = translog.ReceiptText(textfile.Decode(document))
		if len(document) > translog.MaxReceiptBytes {
			return client.Verdict{}, wire.TooLarge(translog.MaxReceiptBytes)
		}
		if err := onlyForClaims(policy); err != nil {
			return client.Verdict{}, err
		}
		return a.verdictOnReceipt(c, document)
	}
	if record, ok := provenRecord(document); ok {
		document = record
	}
	if len(document) > wire.MaxClaimBody {
		return client.Verdict{}, wire.TooLarge(wire.MaxClaimBody)
	}
	claim, err := a.Claims.ParseClaim(c.Request.Context(), document)
	if refusal, ok := errors.AsType[*protocol.Error](err); ok {
		if bytes.Contains(document, receiptPrefix) && bytes.Contains(document, []byte(`"claimId"`)) {
			refusal = new(*refusal)
			refusal.Hint = "this is a node's answer: send the text of its member receipt, or the claim"
		}
		return a.notAClaim(c, document, policy, refusal)
	}
	if err != nil {
		return client.Verdict{}, err
	}
	verdict, err := a.Claims.VerifyClaim(c.Request.Context(), claim, policy, a.Wire.ClientKey(c))
	return answerTo(verdict), err
}

// notAClaim verifies a document that is not a claim: a node's statement, or what an issuer signed.
func (a *API) notAClaim(
	c *gin.Context, document []byte, policy verifier.Policy, refusal *protocol.Error,
) (client.Verdict, error) {
	statement, err := asStatement(document)
	if statement != nil {
		if err := onlyForClaims(policy); err != nil {
			return client.Verdict{}, err
		}
		return a.verdictOnStatement(c, statement)
	}
	if err == nil {
		var in assertions.Signed
		var signed bool
		if in, signed, err = asSigned(document); signed && err == nil {
			if err := onlyForClaims(policy); err != nil {
				return client.Verdict{}, err
			}
			return a.verdictOnSigned(c, in)
		}
	}
	if of, ok := errors.AsType[*protocol.Error](err); ok {
		refusal = of
	} else if err != nil {
		return client.Verdict{}, err
	}
	verdict := verifier.Verdict{Code: refusal.Code, Reason: refusal.Message, Hint: refusal.Hint}
	a.Metrics.CountVerdict(verdict, nil)
	return answerTo(verdict), nil
}

// onlyForClaims refuses a policy with other documents, which it has no effect on.
func onlyForClaims(policy verifier.Policy) error {
	if policy != (verifier.Policy{}) {
		return wire.BadRequest("leave maxAge, expectDomain and noExpiredKeys out",
			"the options are for claims, and this is something else")
	}
	return nil
}

func answerTo(v verifier.Verdict) client.Verdict {
	answer := client.Verdict{Result: v.Result(), Code: v.Code, Error: v.Reason, Hint: v.Hint, Form: string(v.Form)}
	if v.Claim != nil {
		answer.ClaimID = v.Claim.ID()
	}
	if v.Accepted() {
		answer.Flags = append([]string{}, v.Flags...)
	}
	if v.Key != nil {
		answer.Key = &client.FoundKey{
			Domain: v.Key.Domain, Fingerprint: v.Key.Key.Fingerprint, Channels: v.Key.Key.Channels,
			FetchedAt: v.Key.FetchedAt, Cached: v.Key.Cached, DNSSEC: v.Key.DNSSEC,
		}
	}
	return answer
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
			return policy, wire.BadRequest("as in 90s, 15m or 24h", "maxAge is not a positive duration")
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
