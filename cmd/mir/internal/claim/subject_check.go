package claim

import (
	"regexp"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/userid"
)

// What spreadsheets, databases and copying leave in place of a user's ID.
var (
	quotedText     = regexp.MustCompile(`^(["“”„«»].*["“”«»]|'.*')$`)
	punctuated     = regexp.MustCompile(`^'\S*[0-9]\S*$`) // but not 't Hooft
	invisibleRunes = regexp.MustCompile(
		`[\x{ad}\x{200b}\x{200e}\x{200f}\x{202a}-\x{202e}\x{2060}-\x{2064}\x{2066}-\x{2069}\x{feff}]`)
)

// CheckListedID refuses an ID of a list or a table that is probably not the domain's ID of the
// user. The same ID alone is accepted with a warning.
func CheckListedID(text string) error {
	user := trimID(text)
	var message string
	hint := "Give the ID alone."
	switch {
	case userid.Missing(user):
		message = user + " is what programs write for a missing value, not a user's ID"
		hint = "Fill in the ID, or remove its row."
	case userid.Guest(user):
		message = user + " is what shops write for a guest: all of them would become one person"
		hint = "Remove the row."
	case quotedText.MatchString(user):
		message = "the ID is in quotation marks, which would be part of it"
	case punctuated.MatchString(user):
		message =
			"the ID begins with the apostrophe that spreadsheets put before text, and which would be part of it"
	case user != "" && user[0] == '=':
		message = "the ID is a formula of a spreadsheet"
	case userid.Decimals(user):
		message = "the ID " + user + " is a number with decimals, as spreadsheets write it"
		hint = "Give its column the format Text, and export the table again."
	case invisibleRunes.MatchString(user):
		message = "the ID contains an invisible character, and would give another subject than the ID without it"
		hint = "Type the ID again, or remove the character."
	default:
		return nil
	}
	return cli.WithHint(message, hint+" "+aloneHint)
}

// aloneHint is the hint how to use an ID that only looks wrong.
const aloneHint = "If the ID is right, `mir subject --user ID` accepts it."

// numberedID matches a numbered ID, such as K-004711, or a generated one, such as a UUID.
var numberedID = regexp.MustCompile(`^([A-Z]{0,4}[-_./ ]?[0-9][0-9 ./_-]*|[0-9A-Fa-f-]{16,})$`)

var (
	columnTitle = regexp.MustCompile(`^(?i:id|e-?mail|e-?mail[ _-]?address|user[ _-]?name)$`)
	wordsAlone  = regexp.MustCompile(`^[\pL\pM .#°_/()-]+$`)
)

// isColumnTitle reports whether the first line of a list is a column name.
func isColumnTitle(first, next string) bool {
	first, next = trimID(first), trimID(next)
	return columnOf(first) == columnUser || columnTitle.MatchString(first) ||
		wordsAlone.MatchString(first) && !numberedID.MatchString(first) && numberedID.MatchString(next)
}
