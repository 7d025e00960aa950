package hosted

import (
	"errors"

	"mirnode/internal/base/refusal"
	"mirnode/internal/base/secret"
	"mirnode/protocol"
)

// checkPublic refuses a text that contains a key, since others can read it.
func checkPublic(text string) error {
	if found := secret.In(text); found != "" {
		return refusal.New(refusal.Invalid, "leave it out", "the text contains %s, and others can read it", found)
	}
	return nil
}

// asRefusal turns a *protocol.Error about an input into a refusal, and returns other errors
// unchanged.
func asRefusal(err error) error {
	var verdict *protocol.Error
	if errors.As(err, &verdict) {
		return refusal.New(refusal.Invalid, verdict.Hint, "%s", verdict.Message)
	}
	return err
}
