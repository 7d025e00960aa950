// Package screen recognises personal data in text: e-mail addresses, phone numbers and ID numbers
// (docs/spec/protocol.md, What the signer rejects). A signed claim stays public, so the screen cannot be
// turned off. False positives must therefore be very rare.
package screen

import (
	"cmp"
	"strings"

	"mirnode/internal/base/lazyregexp"
)

// Text returns the kind of personal data that a text holds, such as "an IBAN", or "". If the text
// is the value of a JSON member, name is that member's name. The name is the more reliable sign,
// since some phone numbers are valid card numbers.
func Text(name, text string) string { return cmp.Or(personalByName(name, text), personal(text)) }

// Number is Text for the literal of a JSON number.
func Number(name, literal string) string {
	found := personalByName(name, literal)
	if found == "" && hasCardNumber(literal) {
		return "a payment card number"
	}
	return found
}

// pattern is one kind of personal data.
type pattern struct {
	what  string // for messages: "an e-mail address"
	found func(text string) bool
}

// patterns are tried in this order, on text normalised by [normaliseText].
var patterns = [...]pattern{
	{"an email address", emailPattern.MatchString},
	{"a payment card number", hasCardNumber},
	{"an IBAN", hasIBAN},
	{"a US social security number", hasSSN},
	{"a phone number", hasPhoneNumber},
}

var (
	emailPattern = lazyregexp.New(`(?i)[\pL\pN._%+'-]+(?:@|%40)(?:[\pL\pN](?:[\pL\pN-]*[\pL\pN])?\.)+` +
		`(?:xn--[a-z0-9-]+|\pL{2,})(?:[^\pL\pN]|$)`)
	// opaque matches identifiers that may contain what looks like a number: UUIDs and hex hashes.
	opaque = lazyregexp.New(`(?i)\b(?:[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-` +
		`[0-9a-f]{12}|[0-9a-f]{32,})\b`)
)

// personal returns what kind of personal data a text has, or "".
func personal(text string) string {
	if isPlain(text) {
		return ""
	}
	text = normaliseText(text)
	for _, p := range patterns {
		if p.found(text) {
			return p.what
		}
	}
	return ""
}

// isPlain reports whether a text is a word or a hash, in which no pattern can find anything. Each event with
// an ID has both, so this saves running the patterns twice for each row of an export.
func isPlain(text string) bool {
	const letters, hexDigits = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ", "0123456789abcdef"
	return strings.Trim(text, letters) == "" || (len(text) >= 32 && strings.Trim(text, hexDigits) == "")
}

// lookAlikes maps typographic variants to ASCII characters.
var lookAlikes = strings.NewReplacer(
	"\u00a0", " ", "\u2007", " ", "\u2009", " ", "\u202f", " ", // spaces
	"\u2010", "-", "\u2011", "-", "\u2012", "-", "\u2013", "-", "\u2212", "-", // hyphens, dashes, minus
	"\u200b", "", "\u200d", "", "\u2060", "", "\ufeff", "", // of no width
	"\uff20", "@", "\uff0b", "+", "\uff0e", ".", "\uff0d", "-", // full width
	"\uff10", "0", "\uff11", "1", "\uff12", "2", "\uff13", "3", "\uff14", "4",
	"\uff15", "5", "\uff16", "6", "\uff17", "7", "\uff18", "8", "\uff19", "9",
)

// normaliseText replaces look-alikes and opaque identifiers.
func normaliseText(text string) string {
	return opaque.ReplaceAllString(lookAlikes.Replace(text), "#")
}
