package verdict

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/assertions"
	"mirnode/protocol"
	"mirnode/store"
)

// flagKeyCompromised marks a valid signature from a time when, by the issuer's report, others may
// have had the key.
const flagKeyCompromised = "key_compromised"

// signed verifies what an issuer signed, by the issuer's record that this node holds.
func (j *Judge) signed(ctx context.Context, in assertions.Signed) (client.Verdict, error) {
	if j.Assertions == nil {
		return client.Verdict{}, refusal.ErrNoAssertions
	}
	if err := j.Verifier.Slots.Acquire(ctx); err != nil {
		return client.Verdict{}, err
	}
	verified, fault := j.Assertions.Verify(ctx, in)
	j.Verifier.Slots.Release()

	answer := client.Verdict{Kind: string(verified.Kind)}
	if verified.ID != [32]byte{} {
		answer.AssertionID = protocol.AssertionID(verified.ID)
	}
	if verified.Issuer != nil {
		var err error
		if answer.Issuer, err = j.issuer(ctx, verified.Issuer.ID); err != nil {
			return client.Verdict{}, err
		}
	}
	if fault == nil {
		j.Verifier.Count("ACCEPT")
		return acceptedSigned(answer, &verified), nil
	}
	rejection := asRejection(fault)
	if rejection == nil {
		return client.Verdict{}, fault
	}
	j.Verifier.Count(string(rejection.Code))
	hint := cmp.Or(rejection.Hint, "correct the document, and sign it again")
	return rejected(answer, rejection.Code, rejection.Message, hint), nil
}

// issuer returns an issuer as answers show it.
func (j *Judge) issuer(ctx context.Context, id string) (json.RawMessage, error) {
	if j.Directory == nil {
		return nil, refusal.UnknownIssuer(id)
	}
	state, err := j.Directory.Issuer(ctx, id)
	if errors.Is(err, store.ErrNotFound) {
		return nil, refusal.UnknownIssuer(id)
	}
	if err != nil {
		return nil, err
	}
	return state.JSON, nil
}

// asRejection returns the rejection that an error stands for, or nil for a fault of the node.
func asRejection(err error) *protocol.Error {
	if refused, ok := errors.AsType[*refusal.Error](err); ok {
		code := cmp.Or(protocol.Code(refused.Code), protocol.InvalidSchema)
		return &protocol.Error{Code: code, Message: refused.Message, Hint: refused.Hint}
	}
	rejection, _ := errors.AsType[*protocol.Error](err)
	return rejection
}

func acceptedSigned(answer client.Verdict, verified *assertions.Verified) client.Verdict {
	when := "now, since it is not kept here"
	if verified.Held {
		when = verified.VerifiedAt.UTC().Format(time.RFC3339) + ", when the issuer's home received it"
	}
	answer.Result, answer.KeyFingerprint = "ACCEPT", verified.Key.Fingerprint
	answer.Checked = []string{
		fmt.Sprintf("the issuer's record, signed by %s, lists the %s key %s", verified.Issuer.Home,
			verified.Key.Algorithm, verified.Key.Fingerprint),
		"the payload's signature verifies with this key",
		"the key was valid, and the timestamp is close to the time of verification: " + when,
	}
	if verified.Compromised() {
		answer.Flags = []string{flagKeyCompromised}
		answer.Warning = "the issuer or its home reports that the key was in the wrong hands since " +
			verified.Key.CompromisedAt.UTC().Format(time.RFC3339) + ": somebody else may have signed this"
	}
	return answer
}
