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
	UnverifiedTooMany  Unverified = "too-many"  // the answer has more statements than a reader verifies
)

// Mentioned returns the statements that get a sentence, and then those that are counted.
func (a *Answer) Mentioned() []*Said {
	all := slices.Concat(a.Shown, []*Said{a.Related}, a.Counted)
	return slices.DeleteFunc(all, func(s *Said) bool { return s == nil })
}

// CodeRecords returns the signed records on which a statement's match rests, or nil for the exact file.
// They include those of any comparison that its speaker's other statements may have shared with it.
func (a *Answer) CodeRecords(s *Said) (records []string) {
	if s.Found == nil {
		return nil
	}
	speaker := FindingOf(s.Assertion, s.Found)
	matches := []*client.Match{s.Found}
	for _, other := range a.Listed {
		if other.File != s.File || other.Found == nil || other.Found.Compared == "" && !other.HasTracks() {
			continue
		}
		f := FindingOf(other.Assertion, other.Found)
		if f.identity() == speaker.identity() && !f.hasWeakerKey(&speaker) && !slices.Contains(matches, other.Found) {
			matches = append(matches, other.Found)
		}
	}
	for _, m := range matches {
		records = slices.Concat(records, []string{m.Record, m.Detail, m.Keypoints}, m.Attachments)
	}
	return slices.DeleteFunc(records, func(record string) bool { return record == "" })
}
