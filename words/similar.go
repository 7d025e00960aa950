package words

import (
	"slices"

	"mirnode/client"
	"mirnode/protocol"
)

// Likeness is what an issuer says about another file, which looks like the one in question.
type Likeness struct {
	Statement
	Hash string // of the other file
}

// Unsettled reports whether no verified issuer stands behind a word about the file. Then readers ask by content code
// too: else anybody could hide a denial by asserting something about its copy.
func Unsettled(l *client.Lookup) bool {
	return !slices.ContainsFunc(l.Assertions, func(a client.Assertion) bool { return rank(&a) == 0 })
}

// ReadSimilar is Read with the answer by content code. What is said of other files is never among the Statements.
func ReadSimilar(l *client.Lookup, similar *client.Similar, node string) (*Reading, []Likeness) {
	var all []Likeness
	for _, m := range similar.Matches {
		if m.ArtifactHash == l.ArtifactHash {
			continue
		}
		for i := range m.Assertions {
			a := &m.Assertions[i]
			s := StatementOf(a, node)
			key := "like." + string(a.Type)
			if !slices.Contains(protocol.AssertionTypes(), a.Type) {
				key = "like.other"
			}
			s.Says = append(say("like", nameOf(a), Text(key)), s.Says[2:]...)
			s.Facts = append(s.Facts, Fact{Text("like.how"), Text("like.distance", m.Distance, similar.Bits)})
			all = append(all, Likeness{s, m.ArtifactHash})
		}
	}
	r := Read(l, node)
	switch {
	case all != nil && r.State == None:
		r = newReading(Similar, say("state.similar"))
	case all != nil:
		r.Cautions = append(r.Cautions, say("like.too"))
	case similar.Code != "" && r.State == None:
		r.Caveat = Text("like.none")
	}
	return r, all
}
