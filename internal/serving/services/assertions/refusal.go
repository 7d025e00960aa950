package assertions

import (
	"mirnode/internal/base/refusal"
	"mirnode/internal/base/secret"
)

func invalid(hint, format string, args ...any) error {
	return refusal.New(refusal.Invalid, hint, format, args...)
}

// checkPublic refuses texts that contain a key. Every node stores them forever, so a key could not
// be withdrawn.
func checkPublic(texts ...string) error {
	for _, text := range texts {
		if found := secret.In(text); found != "" {
			return invalid("leave it out", "the text contains %s, and others can read it", found)
		}
	}
	return nil
}

func forbidden(hint, format string, args ...any) error {
	return refusal.New(refusal.Forbidden, hint, format, args...)
}

func notFound(hint, format string, args ...any) error {
	return refusal.New(refusal.NotFound, hint, format, args...)
}
