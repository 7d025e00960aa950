package verifyapi

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/assertionapi"
	"mirnode/api/internal/wire"
	"mirnode/assertions"
	"mirnode/client"
	"mirnode/internal/strictjson"
	"mirnode/protocol"
)

// assertionMember is in the record of every assertion.
const assertionMember = `"mirAssertion":1`

// asSigned parses what an issuer signed: as it is submitted ({"payload","signature",…}), or as a
// record. ok is false for other documents.
func asSigned(document []byte) (in assertions.Signed, ok bool, err error) {
	switch {
	case bytes.Contains(document, []byte(assertionMember)):
		record, err := protocol.ParseAssertion(document)
		if err != nil {
			return in, true, err
		}
		return recorded(record.Signed, record.Signature(), record.KeyFingerprint), true, nil
	case bytes.Contains(document, []byte(`"mirRevocation":1`)):
		record, err := protocol.ParseRevocation(document)
		if err != nil {
			return in, true, err
		}
		return recorded(record.Signed, record.Signature(), record.KeyFingerprint), true, nil
	}
	if !hasPayload(document) {
		return in, false, nil
	}
	submission, err := assertionapi.DecodeSubmission(document)
	return submission.Signed, true, err
}

// provenLimits are enough for an answer of GET /assertions/{id}.
var provenLimits = strictjson.Limits{Depth: 6, Values: 128}

// provenRecord returns the record in an answer of GET /assertions/{id}, the only part of it that
// has a signature to verify.
func provenRecord(document []byte) (record []byte, ok bool) {
	if !bytes.Contains(document, []byte(`"proof"`)) {
		return nil, false // the fast path: claims hardly ever contain this
	}
	root, err := strictjson.Parse(document, provenLimits)
	if err != nil {
		return nil, false
	}
	proof, _ := root.Lookup("proof")
	text, ok := proof.Lookup("record")
	if !ok || text.Kind() != strictjson.String || text.Bad() || !strings.Contains(text.Text(), assertionMember) {
		return nil, false
	}
	return []byte(text.Text()), true
}

// hasPayload reports whether a document has the member "payload", which a submitted assertion has
// and a claim has not.
func hasPayload(document []byte) bool {
	root, err := strictjson.Parse(document, assertionapi.AssertionLimits)
	_, ok := root.Lookup("payload")
	return ok && err == nil
}

// recorded returns the contents of a record as they would be submitted.
func recorded(signed, signature []byte, fingerprint string) assertions.Signed {
	return assertions.Signed{
		Payload: signed, PayloadIsText: true, Signature: base64.StdEncoding.EncodeToString(signature),
		KeyFingerprint: fingerprint,
	}
}

// verdictOnSigned verifies what an issuer signed, by the issuer's record that this node holds.
func (a *API) verdictOnSigned(c *gin.Context, in assertions.Signed) (client.Verdict, error) {
	if a.Assertions == nil {
		return client.Verdict{}, wire.ErrNoAssertions
	}
	ctx := c.Request.Context()
	if err := a.Limit.Verifications.Acquire(ctx); err != nil {
		return client.Verdict{}, err
	}
	verified, err := a.Assertions.Verify(ctx, in)
	a.Limit.Verifications.Release()
	answer := client.Verdict{Result: "ACCEPT", Kind: string(verified.Kind)}
	if verified.ID != [32]byte{} {
		answer.AssertionID = protocol.AssertionID(verified.ID)
	}
	if verified.Issuer != nil {
		if err := a.addIssuer(ctx, &answer, verified.Issuer.ID); err != nil {
			return answer, err
		}
	}
	if err != nil {
		return a.notSigned(answer, err)
	}
	answer.KeyFingerprint = verified.Key.Fingerprint
	when := "now, since it is not kept here"
	if verified.Held {
		when = verified.VerifiedAt.UTC().Format(time.RFC3339) + ", when the issuer's home took it in"
	}
	answer.Checked = []string{
		fmt.Sprintf("the issuer's record, signed by %s, lists the %s key %s", verified.Issuer.Home,
			verified.Key.Algorithm, verified.Key.Fingerprint),
		"the signature is one of the payload by this key", "the key was valid, and the timestamp is close to the " +
			"time of verification: " +
			when,
	}
	if verified.Compromised() {
		answer.Flags = []string{flagKeyCompromised}
		answer.Warning = "the issuer reports that the key was in wrong hands since " +
			verified.Key.CompromisedAt.UTC().Format(time.RFC3339) + ": somebody else may have signed this"
	}
	a.Metrics.Verdict(answer.Result)
	return answer, nil
}

// flagKeyCompromised marks a valid signature from a time when, by the issuer's report, others may
// have had the key.
const flagKeyCompromised = "key_compromised"

// addIssuer adds the issuer to an answer.
func (a *API) addIssuer(ctx context.Context, answer *client.Verdict, id string) error {
	state, err := a.Issuers.IssuerState(ctx, id)
	if err != nil {
		return err
	}
	answer.Issuer = json.RawMessage(state.JSON)
	return nil
}

// notSigned turns a refusal into a rejecting verdict. It returns other errors.
func (a *API) notSigned(answer client.Verdict, err error) (client.Verdict, error) {
	refusal, ok := errors.AsType[*protocol.Error](err)
	if of, wrong := errors.AsType[*assertions.Refusal](err); wrong {
		refusal, ok = &protocol.Error{
			Code: cmp.Or(of.Code, protocol.InvalidSchema), Message: of.Message, Hint: of.Hint,
		}, true
	}
	if !ok {
		return answer, err
	}
	a.Metrics.Verdict(string(refusal.Code))
	return refused(answer, refusal.Code, refusal.Message,
		cmp.Or(refusal.Hint, "correct the document, and sign it again")), nil
}
