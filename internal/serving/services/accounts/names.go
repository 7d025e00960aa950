package accounts

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/refusal"
	"mirnode/internal/base/untrusted"
)

// checkName refuses a name that is longer than limit characters, or that could act on a terminal,
// pass for another name, or disguise the text around it.
func checkName(name string, limit int) error {
	switch {
	case !untrusted.IsName(name):
		return refusal.New(refusal.Invalid, "type the name on one line instead of pasting it",
			"the name contains control characters or invisible characters")
	case utf8.RuneCountInString(name) > limit:
		return refusal.New(refusal.Invalid, "choose a shorter name", "a name can have at most %d characters", limit)
	}
	return nil
}

func checkOrganisationName(name string) (string, error) {
	name = strings.TrimSpace(name)
	if name == "" {
		return "", refusal.New(refusal.Invalid, "", "the organisation needs a name")
	}
	return name, checkName(name, MaxOrganisationName)
}

// ordinaryName matches words and harmless punctuation. A full stop has to end a word, so that no
// mail program can take the name for a domain.
var ordinaryName = lazyregexp.New(`^(?:[\p{L}\p{M}\p{Nd} &'’,()-]|\.(?: |$))+$`)

// maxMailedDigits allows a year in a name, but no telephone number.
const maxMailedDigits = 4

// safeToMail reports whether a mail from the node may quote a name that a stranger chose. The name
// must not contain anything that the reader could follow, write to or call.
func safeToMail(name string) bool {
	digits := 0
	for _, r := range name {
		if unicode.IsDigit(r) {
			digits++
		}
	}
	return digits <= maxMailedDigits && ordinaryName.MatchString(name)
}
