package words

import (
	"strings"
	"unicode/utf8"

	"mirnode/client"
	"mirnode/internal/base/untrusted"
)

// A peer can send any name, so names are checked where they are shown.

// Name returns the name that an issuer chose, with U+FFFD in place of each check mark.
func Name(i *client.Issuer) string {
	return strings.Map(func(r rune) rune {
		if untrusted.IsCheckMark(r) {
			return utf8.RuneError
		}
		return r
	}, i.Name)
}

func nameOf(a *client.Assertion) Part { return Part{Text: Name(&a.Issuer), Name: true} }
