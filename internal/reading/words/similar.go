package words

import (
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
