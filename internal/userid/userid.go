// Package userid recognises what programs write in place of a user's ID, or of another value. All users with such
// an ID would get one subject, and so become one public person. A claim cannot be taken back.
package userid

import (
	"regexp"
	"time"
)

var (
	null   = regexp.MustCompile(`^(NULL|null|[(<](NULL|null)[)>]|\\N|None|nil|NaN|<NA>|N/A|n/a|undefined)$`)
	failed = regexp.MustCompile(`^(#\p{Lu}/\p{Lu}|#NV|#[¡¿]?\p{Lu}[\p{Lu}0-9/_]*[\s\x{a0}]?[!?]|#{3,}|Err:[0-9]{3}|` +
		`\[object Object\])$`)
	guest = regexp.MustCompile(`(?i)^([-–—_.?0]+|(guest|gast)([ _-]?(user|customer|kunde|order|bestellung))?|` +
		`invité|invitado|ospite|anonym(ous|e|o)?([ _-]?user)?|unknown|unbekannt)$`)
	decimals  = regexp.MustCompile(`^[0-9]+([.,][0-9]{3})*[.,]0{1,2}$`)
	shortened = regexp.MustCompile(`^[0-9]([.,][0-9]+)?[Ee]\+[0-9]{2,3}$`)
)

// Missing reports whether a text is what programs write for a missing value or a failed formula, in any
// language of a spreadsheet.
func Missing(id string) bool { return Null(id) || Failed(id) }

// Null reports whether a text is what databases and programs write where there is no value.
func Null(text string) bool { return null.MatchString(text) }

// Failed reports whether a text is what spreadsheets and programs show in place of a value that they could
// not work out.
func Failed(text string) bool { return failed.MatchString(text) }

// Guest reports whether a text is what shops write for a customer without an account: 0, guest, -.
func Guest(id string) bool { return guest.MatchString(id) }

// Nobody is what many programs write for no user. A node signs no events for it. [Guest] leaves it
// out, since domains that sign themselves may have derived a subject from it.
const Nobody = "-1"

// Shortened reports whether a text is a long number whose last digits a spreadsheet has cut off.
func Shortened(id string) bool { return shortened.MatchString(id) }

// Decimals reports whether a text is a whole number to which a spreadsheet has added decimals: 4711.0.
func Decimals(id string) bool { return decimals.MatchString(id) }

// NoDate reports whether a time is what programs write for a missing date: the beginning of 1970 or
// of the year 1, in UTC or in the time's own zone.
func NoDate(at time.Time) bool {
	_, offset := at.Zone()
	local := at.Add(time.Duration(offset) * time.Second)
	return at.IsZero() || local.IsZero() || at.Unix() == 0 || local.Unix() == 0
}
