package claim

import (
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/format/eventlist"
)

// quotedText matches text that was copied with the quotation marks around it.
var quotedText = lazyregexp.New(`^(["“”„«»].*["“”«»]|'.*')$`)

// CheckListedID refuses an ID of a list or a table that is probably not the domain's ID of the
// user. The same ID alone is accepted with a warning.
func CheckListedID(text string) error {
	if f := eventlist.CheckID(trimID(text)); f != nil {
		return cli.WithHint(f.Message, f.Hint+" "+aloneHint)
	}
	return nil
}

// aloneHint is the hint how to use an ID that only looks wrong.
const aloneHint = "If the ID is right, `mir subject --user ID` accepts it."

// numberedID matches a numbered ID, such as K-004711, or a generated one, such as a UUID.
var numberedID = lazyregexp.New(`^([A-Z]{0,4}[-_./ ]?[0-9][0-9 ./_-]*|[0-9A-Fa-f-]{16,})$`)

var (
	columnTitle = lazyregexp.New(`^(?i:id|e-?mail|e-?mail[ _-]?address|user[ _-]?name)$`)
	wordsAlone  = lazyregexp.New(`^[\pL\pM .#°_/()-]+$`)
)

// isColumnTitle reports whether the first line of a list is a column name.
func isColumnTitle(first, next string) bool {
	first, next = trimID(first), trimID(next)
	return eventlist.RoleOf(first) == eventlist.RoleUser || columnTitle.MatchString(first) ||
		wordsAlone.MatchString(first) && !numberedID.MatchString(first) && numberedID.MatchString(next)
}
