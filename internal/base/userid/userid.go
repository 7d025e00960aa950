// Package userid recognises what programs write in place of a user's ID, or of another value. All users with such
// an ID would get one subject, and so become one public person. A claim cannot be taken back.
package userid

import (
	"strings"
	"time"

	"mirnode/internal/base/lazyregexp"
)

var (
	null   = lazyregexp.New(`^(NULL|null|[(<](NULL|null)[)>]|\\N|None|nil|NaN|<NA>|N/A|n/a|undefined)$`)
	failed = lazyregexp.New(`^(#\p{Lu}/\p{Lu}|#NV|#[¡¿]?\p{Lu}[\p{Lu}0-9/_]*[\s\x{a0}]?[!?]|#{3,}|Err:[0-9]{3}|` +
		`\[object Object\])$`)
	guest = lazyregexp.New(`(?i)^([-–—_.,;? 0]+|(guest|gast)([ _-]?(user|customer|kunde|order|bestellung))?|` +
		`invité|invitado|ospite|anonym(ous|e|o)?([ _-]?user)?|unknown|unbekannt)$`)
	decimals  = lazyregexp.New(`^[0-9]+([.,][0-9]{3})*[.,]0{1,2}$`)
	shortened = lazyregexp.New(`^[0-9]([.,][0-9]+)?[Ee]\+[0-9]{2,3}$`)

	deleted = lazyregexp.New(
		`(?i)^([(\[<](none|deleted|removed|redacted|blank|empty|leer|not set|unknown|guest)[)\]>]|` +
			`(deleted|removed|redacted|anonymous|guest)@[a-z.]+\.invalid|'[-–—]+)$`)
	mask       = lazyregexp.New(`[*＊∗•●]{2}|^[*＊∗•● ]+$`)
	padded     = lazyregexp.New(`^[\w+/-]{22,}\*\*$`) // base64, as some log-in services write it
	exponent   = lazyregexp.New(`^[0-9][.,][0-9]+[Ee][0-9]{1,2}$`)
	quoted     = lazyregexp.New(`^(["“”„«»].*["“”«»]|'.*')$`)
	apostrophe = lazyregexp.New(`^'\S*[0-9]\S*$`) // but not 't Hooft
	invisible  = lazyregexp.New(
		`[\x{ad}\x{200b}\x{200e}\x{200f}\x{202a}-\x{202e}\x{2060}-\x{2064}\x{2066}-\x{2069}\x{feff}]`)
)

// Missing reports whether a text is what programs write for a missing value or a failed formula, in any
// language of a spreadsheet.
func Missing(id string) bool { return Null(id) || Failed(id) }

// Null reports whether a text is what databases and programs write where there is no value.
func Null(text string) bool { return !isNumbered(text) && null.MatchString(text) }

// Failed reports whether a text is what spreadsheets and programs show in place of a value that they could
// not work out.
func Failed(text string) bool { return strings.ContainsAny(text, "#:[") && failed.MatchString(text) }

// Guest reports whether a text is what shops write for a customer without an account: 0, guest, -,
// or only the separators of an empty list of customers.
func Guest(id string) bool { return !isNumbered(id) && guest.MatchString(id) }

// isNumbered spares most IDs the patterns for placeholders, which have no digit but 0.
func isNumbered(id string) bool { return strings.ContainsAny(id, "123456789") }

// Nobody is what many programs write for no user. A node signs no events for it. [Guest] leaves it
// out, since domains that sign themselves may have derived a subject from it.
const Nobody = "-1"

// Shortened reports whether a text is a long number whose last digits a spreadsheet has cut off.
func Shortened(id string) bool { return strings.Contains(id, "+") && shortened.MatchString(id) }

// Decimals reports whether a text is a whole number to which a spreadsheet has added decimals: 4711.0.
func Decimals(id string) bool { return strings.HasSuffix(id, "0") && decimals.MatchString(id) }

// Deleted reports whether a text is what shops and reports write where a customer was removed or
// never known, such as deleted@site.invalid or (none).
func Deleted(id string) bool { return strings.ContainsAny(id, "([<@'") && deleted.MatchString(id) }

// Masked reports whether a text is an ID of which a marketplace has hidden some or all characters, such
// as a***1. Many users look the same behind such a mask.
func Masked(id string) bool {
	return strings.ContainsAny(id, "*＊∗•●") && mask.MatchString(id) && !padded.MatchString(id)
}

// Damage describes what a spreadsheet or copying has done to an ID, so that it would give another
// subject than the ID itself. The description continues a sentence that begins with "the ID", and
// does not quote the ID. It is empty for an ID without such damage.
func Damage(id string) string {
	switch {
	case !strings.ContainsFunc(id, func(r rune) bool { return r > '~' || strings.ContainsRune(`"'=.,`, r) }):
		return ""
	case quoted.MatchString(id):
		return "is in quotation marks, which would be part of it"
	case apostrophe.MatchString(id):
		return "begins with the apostrophe that spreadsheets put before text, and which would be part of it"
	case id[0] == '=':
		return "is a spreadsheet formula"
	case exponent.MatchString(id):
		return "is a number that a program wrote with an exponent"
	case invisible.MatchString(id):
		return "contains an invisible character, which would give the user a different subject"
	}
	return ""
}

// NoDate reports whether a time is what programs write for a missing date: the beginning of 1970, in
// UTC or in the time's own zone, or any time before 1901. The latter covers the first day of Excel
// (1899-12-30 or 1900-01-01), SQL Server (1753), Windows (1601) and Go (the year 1), and a year of
// two digits that was padded with zeros.
func NoDate(at time.Time) bool {
	_, offset := at.Zone()
	return at.Year() <= 1900 || at.Unix() == 0 || at.Unix()+int64(offset) == 0
}
