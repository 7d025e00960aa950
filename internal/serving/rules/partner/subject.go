package partner

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/events"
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

// subjectOf returns the subject that a partner means. If it names a user, that is the first of subjectsOf.
func (e *Events) subjectOf(ctx context.Context, caller *hosted.Caller, p client.Person) (string, error) {
	subjects, err := e.subjectsOf(ctx, caller, p)
	if err != nil {
		return "", err
	}
	return subjects[0].Hash, nil
}

// subjectsOf returns the one subject that a partner names, or a user's subjects at the partner's present
// and earlier domains. The node can derive those only from the secrets with which it has signed events.
func (e *Events) subjectsOf(ctx context.Context, caller *hosted.Caller, p client.Person) ([]events.Subject, error) {
	switch {
	case (p.Subject == "") == (p.User == ""):
		return nil, refusal.New(refusal.Invalid, PersonHint, "the request must name exactly one person")
	case p.User == "":
		subject, err := parseSubject(p.Subject)
		return []events.Subject{{Domain: caller.Domain, Hash: subject}}, err
	}
	secrets, err := e.Service.Secrets(ctx, caller.Issuer, caller.Domain)
	if err != nil {
		return nil, err
	}
	if len(secrets) == 0 {
		return nil, refusal.New(refusal.Invalid, "send the subject, which `mir subject` derives with your secret",
			"this node signs no events for the issuer's domain, so it cannot derive the subject of a userExternalId")
	}
	return secrets.Subjects(p.User)
}

// signsFor reports whether the node keeps a key for the caller's domain.
func (e *Events) signsFor(caller *hosted.Caller) bool {
	return e.Service != nil && len(e.Service.Keys(caller.Issuer, caller.Domain)) > 0
}
