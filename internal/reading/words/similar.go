package words

import (
	"slices"

	"mirnode/client"
	"mirnode/internal/reading/position"
)

// Likeness is what an issuer says about another file, which looks like the one in question.
type Likeness struct {
	Statement
	Hash string // of the other file
	Weak bool   // the other file is only possibly related
	// Detail is the other file's detail code in base64url, or "".
	Detail string
	// Match says how well that file matches: copy, differs, part, crop, alike, related, layout or overlap.
	Match string
}

// Unsettled reports whether no issuer with a checked domain has an active assertion about the file.
//
// Deprecated: always search by content code too. Anybody can verify a domain, and then hide a denial
// by asserting something about a copy of the file.
func Unsettled(l *client.Lookup) bool {
	return !slices.ContainsFunc(l.Assertions, func(a client.Assertion) bool { return !a.Revoked && Rank(&a) == byDomain })
}

// ReadSimilar is Read with the answer by content code. It also returns all that is said about similar
// files, which is never among the Statements. The domain that has been verified longest gets the
// headline, whether it speaks about the exact file or a similar one.
func ReadSimilar(l *client.Lookup, similar *client.Similar, node string) (*Reading, []Likeness) {
	return ReadAsked(l, similar, node, "")
}

// ReadAsked is ReadSimilar for a reader who has asked about a domain, which gets the headline if it has
// said anything. The domain is in lower case, or "". similar is empty if there was no such search.
// If it has matches but no code, they are those that a link names (see [Reading.Query]).
func ReadAsked(l *client.Lookup, similar *client.Similar, node, domain string) (*Reading, []Likeness) {
	return ReadAnswer(position.Weigh(position.Evidence{Lookup: l, Similar: similar, Asked: domain}), node)
}

// Beside returns the denials and publications of similar files that are among the Additions.
func (r *Reading) Beside() []Likeness { return slices.Concat(r.Denials, r.Publications) }
