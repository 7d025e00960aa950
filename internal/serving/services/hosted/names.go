package hosted

import (
	"unicode"

	"mirnode/internal/base/refusal"
	"mirnode/internal/base/untrusted"
)

// checkName applies the home's own rules for a name that an issuer takes. They are stricter than the
// protocol's, which already refuses characters without width, and which mirrors must keep applying to
// the records that other homes have signed.
func checkName(name string) error {
	for _, r := range name {
		switch {
		case untrusted.IsCheckMark(r):
			return refusal.New(refusal.Invalid, "remove it; to show who you are, verify your domain",
				"the name contains the character %U, which readers could take for a mark of verification", r)
		case isUnusualBlank(r):
			return refusal.New(refusal.Invalid, "remove it, or use an ordinary space",
				"the name contains the character %U, which readers cannot see", r)
		}
	}
	return checkPublic(name)
}

// isUnusualBlank reports whether a character shows as nothing or as a gap, and is not one of the spaces
// that people type: the ordinary, the no-break and the ideographic space.
func isUnusualBlank(r rune) bool {
	const objectReplacement, nullNotehead = '\ufffc', '\U0001d159'
	if r == ' ' || r == '\u00a0' || r == '\u3000' {
		return false
	}
	return unicode.Is(unicode.Zs, r) || r == objectReplacement || r == nullNotehead
}
