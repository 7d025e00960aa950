package eventlist

import (
	"hash/maphash"
	"slices"
	"strings"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/userid"
)

var (
	// placeholder matches what usually stands for no customer, but could be somebody's user name.
	placeholder = lazyregexp.New(
		`^(NA|N\.A\.|n\.a\.|k\. ?A\.|nan|NaT|none|NONE|-1|(?i:true|false|falsch|faux|deleted))$`)
	// groupedNumber matches a number with separators between its thousands, or its lakhs.
	groupedNumber = lazyregexp.New(`^[1-9][0-9]{0,2}(([,.'’ \x{a0}\x{202f}][0-9]{3})+|(,[0-9]{2})+,[0-9]{3})` +
		`([.,][0-9]{2})?$`)
)

// CheckID returns why a text is not a user's ID, whatever the options say, or nil if it may be one.
func CheckID(id string) *Fault {
	const exportAsText = "Set its column's format to Text, and export the table again"
	switch {
	case userid.Missing(id):
		return faultIn(ReasonID, id, "{} is a placeholder for a missing value, not a user's ID",
			"Fill in the ID, or remove its row.")
	case userid.Guest(id), userid.Deleted(id):
		return faultIn(ReasonGuest, id, "{} is a placeholder for a guest: all guests would become one person",
			"Remove the row.")
	case userid.Masked(id):
		return faultIn(ReasonGuest, id, "the ID {} is masked: all users with that mask would become one person",
			"Export the whole IDs, or remove the row.")
	case userid.Shortened(id):
		return faultIn(ReasonID, id, "the ID {} is a number that a spreadsheet shortened: its last digits are lost",
			exportAsText+" from where the numbers are whole.")
	case userid.Decimals(id):
		return faultIn(ReasonID, id, "the ID {} is a number with decimals, as spreadsheets write it", exportAsText+".")
	}
	if damage := userid.Damage(id); damage != "" {
		return fault(ReasonID, "the ID "+damage, exportAsText+", or correct the ID.")
	}
	return nil
}

// eventID returns the event's ID in a cell, which is "" for a missing value. An ID that a spreadsheet has
// changed would count its event twice, or join two events.
func eventID(cell string) (string, *Fault) {
	switch {
	case cell == "" || userid.Null(cell):
		return "", nil
	case userid.Failed(cell), userid.Shortened(cell), userid.Decimals(cell), userid.Damage(cell) != "":
		return "", faultIn(ReasonEventID, cell,
			"the event's ID {} has an error value, a quotation mark, a formula, decimals, an exponent or an invisible character",
			"Set its column's format to Text, and export the table again.")
	}
	return cell, nil
}

// checkUser returns why a cell is not taken as a user's ID, or nil if it is.
func (r *Rules) checkUser(id string) *Fault {
	switch {
	case id == "", id == userid.Nobody && r.options.Purpose != Sign:
		return fault(ReasonGuest, "the row has no ID, as for a guest: all guests would become one person",
			"Remove the row.")
	case id[0] != '0' && strings.Trim(id, "0123456789") == "":
		return nil // the usual case needs no patterns
	}
	if f := CheckID(id); f != nil {
		return f
	}
	switch {
	case slices.Contains(r.options.RealIDs, id):
	case placeholder.MatchString(id):
		return faultIn(ReasonPlaceholder, id,
			"the ID {} usually stands for no customer: all such rows would become one person",
			"Empty the cell. If a user really has this ID, confirm it with --real-id ID.")
	case !r.options.FormattedIDs && groupedNumber.MatchString(id):
		return faultIn(ReasonFormatted, id,
			"the ID {} looks like a formatted number, which would become another person",
			"Export the column without separators. If your IDs really contain them, confirm that with --formatted-ids.")
	}
	return nil
}

// The values of Options.IDFormat.
const (
	shownIDs  = "shown"
	storedIDs = "stored"
)

const idFormatHint = "Use --id-format shown for IDs as the cells show them, which is how CSV has them, or " +
	"--id-format stored for the values alone. If you have sent this workbook before without the option, use stored."

// checkMasked returns why an ID is not taken from a cell that shows something else, or nil if it is.
// Shown is empty if it is not known.
func (r *Rules) checkMasked(stored, shown string) *Fault {
	switch {
	case r.options.IDFormat == storedIDs, r.options.IDFormat == shownIDs && shown != "":
		return nil
	case shown == "":
		return faultIn(ReasonMasked, stored, "the cell's format shows the ID {} in another form",
			"Use --id-format stored for the values alone, or save the sheet as CSV to use the IDs as they are shown.").
			about(RoleUser)
	}
	return faultIn(ReasonMasked, stored+" as "+shown, "the cell's format shows the ID {}, which would be another person",
		idFormatHint).about(RoleUser)
}

// maxSpellings bounds the addresses that Spellings remembers, to about 150 MB.
const maxSpellings = 1 << 22

// Spellings finds the email addresses of a list that differ only in capitals. They are not converted
// to lower case, because events that were already sent would then become second claims. The zero
// value is ready for use, and is not safe for concurrent use.
type Spellings struct {
	seed  maphash.Seed
	first map[uint64]uint64 // hashes of addresses in lower case, to those of their first spelling
}

// Check returns a fault if an earlier ID was the same address with other capitals, and nil otherwise.
func (s *Spellings) Check(r *Rules, id string) *Fault {
	confirms := func(confirmed string) bool { return strings.EqualFold(confirmed, id) }
	if !strings.Contains(id, "@") || slices.ContainsFunc(r.options.RealIDs, confirms) {
		return nil
	}
	if s.first == nil {
		s.seed, s.first = maphash.MakeSeed(), map[uint64]uint64{}
	}
	address, spelling := maphash.String(s.seed, strings.ToLower(id)), maphash.String(s.seed, id)
	first, known := s.first[address]
	if known && first != spelling {
		return faultIn(ReasonCapitals, id,
			"the ID {} differs from an earlier one only in capitals, and would become another person",
			"Spell the address in every row as you first sent it. To keep the spellings as different users, confirm "+
				"the address with --real-id ID.").about(RoleUser)
	}
	if !known && len(s.first) < maxSpellings {
		s.first[address] = spelling
	}
	return nil
}
