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

// ReadSimilar puts into words a look-up by content code, of a file about which nothing is said. The Reading has
// no Statements, since none is about that file.
func ReadSimilar(similar *client.Similar, node string) (*Reading, []Likeness) {
	var all []Likeness
	for _, m := range similar.Matches {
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
	if all == nil {
		return newReading(None, say("state.none")), nil
	}
	return newReading(Similar, say("state.similar")), all
}
