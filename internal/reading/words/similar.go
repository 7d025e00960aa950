package words

import (
	"mirnode/client"
	"mirnode/internal/reading/inquiry"
)

// Likeness is what an issuer says about another file, which looks like the one in question.
type Likeness struct {
	Statement
	// Plain is the statement as the page of its own file has it, without a word about the match.
	Plain Statement
	Hash  string // of the other file
	Weak  bool   // the other file is only possibly related
	// Detail is the other file's detail code in base64url, or "".
	Detail string
	// Match says how well that file matches: copy, differs, part, crop, alike, related, layout or overlap.
	Match string
	// Mirrored means that the two pictures are mirror images of each other.
	Mirrored bool
}

// ReadSimilar is Read with the answer by content code. It also returns all that is said about similar
// files, which is never among the Statements. The domain that has been verified longest gets the
// headline, whether it speaks about the exact file or a similar one.
func ReadSimilar(l *client.Lookup, similar *client.Similar, node string) (*Reading, []Likeness) {
	return ReadAnswer(inquiry.Supposing(l, similar), node)
}
