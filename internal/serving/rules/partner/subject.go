package partner

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/hosted"
)

// PersonHint tells a partner how to name a person.
const PersonHint = `send either subject or userExternalId, as in {"userExternalId":"4711"}`

// parseSubject returns a subject in lower case.
func parseSubject(text string) (string, error) {
	subject := strings.ToLower(text)
	if raw, err := hex.DecodeString(subject); err != nil || len(raw) != sha256.Size {
		return "", refusal.ErrNoSubject
	}
	return subject, nil
}

// subjectOf returns the subject that a partner means. The node can derive it from the partner's own
// ID of the user only if it signs the partner's events, and therefore has the subject secret.
func (e *Events) subjectOf(caller *hosted.Caller, p client.Person) (string, error) {
	switch {
	case (p.Subject == "") == (p.User == ""):
		return "", refusal.New(refusal.Invalid, PersonHint, "the request must name exactly one person")
	case p.User == "":
		return parseSubject(p.Subject)
	case !e.signsFor(caller):
		return "", refusal.New(refusal.Invalid, "send the subject, which `mir subject` derives with your secret; "+
			"if you have changed your domain, run `mir issuer events start` and publish its key",
			"this node signs no events for the issuer's domain, so it cannot derive the subject of a userExternalId")
	}
	signer, err := e.Service.Signer(caller.Issuer, caller.Domain)
	if err != nil {
		return "", err
	}
	return signer.Subject(p.User)
}

// signsFor reports whether the node keeps a key for the caller's domain.
func (e *Events) signsFor(caller *hosted.Caller) bool {
	return e.Service != nil && len(e.Service.Keys(caller.Issuer, caller.Domain)) > 0
}
