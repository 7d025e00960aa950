package position

import (
	"slices"

	"mirnode/client"
)

// This file has what a reader needs to verify an answer. Package internal/reading/verify does that.

// Unverified says why a statement is only the node's word.
type Unverified string

// The values of [Unverified].
const (
	UnverifiedKey      Unverified = "key"       // no domain vouches for one of its keys today
	UnverifiedNoDNS    Unverified = "no-dns"    // its domain was not asked, or did not answer
	UnverifiedNoRecord Unverified = "no-record" // the node did not supply all that was signed
	UnverifiedChanged  Unverified = "changed"   // the node's two answers differ on whether it is withdrawn
	UnverifiedMatch    Unverified = "match"     // its codes do not match the reader's as well as the node says
	UnverifiedLinked   Unverified = "linked"    // only a link says that its file matches the reader's
	UnverifiedTooMany  Unverified = "too-many"  // the answer has more statements than a reader verifies
)

// Mentioned returns the statements that get a sentence, and then those that are counted.
func Mentioned(a *Answer) []*Said {
	all := slices.Concat(a.Shown, []*Said{a.Related}, a.Counted)
	return slices.DeleteFunc(all, func(s *Said) bool { return s == nil })
}

// CodeRecords returns the signed records on which a statement's match rests, or nil for the exact file.
// They include those of a comparison that another statement has shared with it.
func CodeRecords(s *Said) (records []string) {
	for _, m := range []*client.Match{s.Found, s.sharedFrom} {
		if m != nil {
			records = slices.Concat(records, []string{m.Record, m.Detail, m.Keypoints}, m.Attachments)
		}
	}
	return slices.DeleteFunc(records, func(record string) bool { return record == "" })
}
