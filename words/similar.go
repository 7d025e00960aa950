package words

import (
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/lookalike"
	"mirnode/protocol"
)

// Likeness is what an issuer says about another file, which looks like the one in question.
type Likeness struct {
	Statement
	Hash string // of the other file
}

// Unsettled reports whether no issuer with a checked domain has an active assertion about the file.
//
// Deprecated: always search by content code too. Anybody can verify a domain, and then hide a denial
// by asserting something about a copy of the file.
func Unsettled(l *client.Lookup) bool {
	return !slices.ContainsFunc(l.Assertions, func(a client.Assertion) bool { return !a.Revoked && Rank(&a) == byDomain })
}

// maxDenials is how many denials of similar files are shown with the headline.
const maxDenials = 3

// ReadSimilar is Read with the answer by content code. What is said of other files is never among the
// Statements, but a verified denial of one is in Denials, or in the headline if nothing is said about
// the file itself.
func ReadSimilar(l *client.Lookup, similar *client.Similar, node string) (*Reading, []Likeness) {
	var said []client.Assertion
	distances := map[string]int{}
	for _, m := range similar.Matches {
		if m.ArtifactHash == l.ArtifactHash {
			continue
		}
		distances[m.ArtifactHash] = m.Distance
		for _, a := range m.Assertions {
			a.ArtifactHash = m.ArtifactHash
			said = append(said, a)
		}
	}
	slices.SortStableFunc(said, func(a, b client.Assertion) int { return byStanding(&a, &b) })

	r := read(l, node)
	var all []Likeness
	denied := map[string]bool{} // each zone gets one turn, because its subdomains cost nothing
	for i := range said {
		a := &said[i]
		like := likenessOf(a, medium(similar.Code), node)
		like.Facts = append(like.Facts,
			Fact{Text("like.how"), Text("like.distance", distances[a.ArtifactHash], similar.Bits)})
		all = append(all, like)
		zone := lookalike.Zone(domainOf(a))
		if !isVerifiedDenial(a) || denied[zone] || len(r.Denials) == maxDenials || alsoDenies(l, a) {
			continue
		}
		denied[zone] = true
		if r.State == None {
			r = newReading(Similar, sentence("like.NOT_ISSUED_BY", speaker(a, ""), medium(similar.Code)))
			r.Colour = looks[NotTheirs].colour
			r.introduce(a, true)
		} else {
			r.Denials = append(r.Denials, like)
		}
	}
	switch {
	case all != nil && r.State == None:
		r = newReading(Similar, say("state.similar"))
	case all != nil && r.State != Similar && r.Denials == nil:
		r.Others = strings.TrimSpace(r.Others + " " + Text("like.too"))
	case similar.Code != "" && r.State == None:
		r.Caveat = Text("like.none")
	}
	if len(similar.Blocked) > 0 && len(l.Blocked) == 0 {
		// Every search has these blocks, so naming them would advertise their targets on every page.
		r.Cautions = append(r.Cautions, say("blocked.similar", node))
	}
	return r.cover(l), all
}

func likenessOf(a *client.Assertion, medium, node string) Likeness {
	key := "like." + string(a.Type)
	if !slices.Contains(protocol.AssertionTypes(), a.Type) {
		key = "like.other"
	}
	s := StatementOf(a, node)
	if !isWithheld(a) {
		s.Says = append(sentence(key, speaker(a, ""), medium), s.Says[len(Says(a)):]...) // the scope stays
	}
	return Likeness{s, a.ArtifactHash}
}

func isVerifiedDenial(a *client.Assertion) bool {
	return a.Type == protocol.NotIssuedBy && !a.Revoked && Rank(a) <= byDoubtful
}

// alsoDenies reports whether the domain that denied a similar file has denied the file itself too.
func alsoDenies(l *client.Lookup, denial *client.Assertion) bool {
	return slices.ContainsFunc(l.Assertions, func(a client.Assertion) bool {
		return isVerifiedDenial(&a) && domainOf(&a) == domainOf(denial)
	})
}

// medium says what a content code was made of. The header of a Video-Code begins with "EM" in base32.
func medium(code string) string {
	if strings.HasPrefix(code, "ISCC:EM") {
		return Text("like.video")
	}
	return Text("like.picture")
}
