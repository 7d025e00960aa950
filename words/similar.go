package words

import (
	"cmp"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/format/lookalike"
	"mirnode/protocol"
)

// A content code is only its issuer's word, and anybody can copy a newsroom's code. So neither the
// type of a statement nor the distance between two codes decides who gets the headline. The domain
// that has been verified longest does, and other domains' denials and publications stand beside it.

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

// These bound the statements about similar files that are shown with the headline.
const (
	maxDenials      = 3
	maxPublications = 1
)

// alike is an assertion about a similar file.
type alike struct {
	*client.Assertion
	medium string // such as "a picture"
	worded Likeness
}

// ReadSimilar is Read with the answer by content code. It also returns all that is said about similar
// files, which is never among the Statements. What a verified domain says about a similar file becomes
// the headline, unless the statements about the file itself weigh more. The denials and publications
// that do not get the headline are in Denials and Publications.
func ReadSimilar(l *client.Lookup, similar *client.Similar, node string) (*Reading, []Likeness) {
	all := alikeTo(l.ArtifactHash, similar, node)
	current := slices.DeleteFunc(slices.Clone(all), func(like *alike) bool { return !like.counts(all) })
	r := read(l, node)
	switch {
	case len(current) > 0 && yields(r, l, leadOf(current)):
		r = r.ledBy(current).withBlocks(l.Blocked, node)
	case len(current) > 0:
		r.addBeside(current, only(ordered(l.Assertions), isActive))
	}
	switch {
	case all != nil && r.State == None:
		r = newReading(Similar, say("state.similar"))
	case all != nil && r.State != Similar && r.Beside() == nil:
		r.Others = strings.TrimSpace(r.Others + " " + Text("like.too"))
	case similar.Code != "" && r.State == None:
		r.Caveat = Text("like.none")
	}
	if len(similar.Blocked) > 0 && len(l.Blocked) == 0 {
		// Every search has these blocks, so naming them would advertise their targets on every page.
		r.Cautions = append(r.Cautions, say("blocked.similar", node))
	}
	var worded []Likeness
	for _, like := range all {
		worded = append(worded, like.worded)
	}
	return r.cover(l), worded
}

// Beside returns the statements about similar files that must be shown with the headline.
func (r *Reading) Beside() []Likeness { return slices.Concat(r.Denials, r.Publications) }

// alikeTo returns the assertions about other files than this one, best standing first. Among those of
// the same standing, denials come first and publications second.
func alikeTo(hash string, similar *client.Similar, node string) (all []*alike) {
	for i := range similar.Matches {
		m := &similar.Matches[i]
		if m.ArtifactHash == hash {
			continue
		}
		for _, a := range m.Assertions {
			a.ArtifactHash = m.ArtifactHash
			like := &alike{Assertion: &a, medium: mediumOf(similar, m)}
			like.worded = Likeness{StatementOf(&a, node), m.ArtifactHash}
			like.worded.Facts = append(like.worded.Facts, Fact{Text("like.how"), howAlike(similar, m)})
			if !isWithheld(&a) {
				like.worded.Says = append(like.says(), like.worded.Says[len(Says(&a)):]...) // the scope stays
			}
			all = append(all, like)
		}
	}
	urgency := map[protocol.AssertionType]int{protocol.NotIssuedBy: 2, protocol.IssuedBy: 1}
	slices.SortStableFunc(all, func(a, b *alike) int {
		return cmp.Or(byStanding(a.Assertion, b.Assertion), urgency[b.Type]-urgency[a.Type])
	})
	return all
}

// says words the assertion without any text of its issuer's.
func (like *alike) says() Sentence {
	key, who := "like."+string(like.Type), speaker(like.Assertion, "")
	if term := termOf(like.Assertion); term != "" {
		return sentence(key+".known", who, like.medium, term)
	}
	if !slices.Contains(protocol.AssertionTypes(), like.Type) {
		key = "like.other"
	}
	return sentence(key, who, like.medium)
}

func (like *alike) denies() bool    { return like.Type == protocol.NotIssuedBy }
func (like *alike) publishes() bool { return like.Type == protocol.IssuedBy }

// counts reports whether the assertion may be shown in or beside the headline. That takes a checked
// domain. A key that is in doubt is enough only for a denial, so that reporting a theft cannot hide one.
// If an issuer has both published and denied the same file, its newer statement counts.
func (like *alike) counts(all []*alike) bool {
	if like.Revoked || isWithheld(like.Assertion) {
		return false
	}
	retracted := slices.ContainsFunc(all, func(other *alike) bool {
		opposite := like.denies() && other.publishes() || like.publishes() && other.denies()
		return opposite && other.ArtifactHash == like.ArtifactHash && party(other.Assertion) == party(like.Assertion) &&
			!other.Revoked && Rank(other.Assertion) <= Rank(like.Assertion) && other.CreatedAt.After(like.CreatedAt)
	})
	return !retracted && (Rank(like.Assertion) == byDomain || isVerifiedDenial(like.Assertion))
}

func isVerifiedDenial(a *client.Assertion) bool {
	return a.Type == protocol.NotIssuedBy && !a.Revoked && Rank(a) <= byDoubtful
}

// leadOf returns the statement about a similar file that has the best right to the headline. As for
// the file itself, saying whose it is comes before describing it.
func leadOf(current []*alike) *alike {
	first := slices.IndexFunc(current, func(like *alike) bool { return like.denies() || like.publishes() })
	return current[max(0, first)]
}

// yields reports whether the file's own statements leave the headline to one about a similar file.
// Those without a checked domain always do, and a newer domain's mere description yields to a denial.
// Otherwise anybody could replace a newsroom's denial by calling a forwarded copy a photograph.
func yields(r *Reading, l *client.Lookup, lead *alike) bool {
	onlyDescribed := lead.denies() && (r.State == Described || r.State == Version)
	return r.State != Blocked && !slices.ContainsFunc(l.Assertions, func(a client.Assertion) bool {
		weaker := onlyDescribed && domainOf(&a) != domainOf(lead.Assertion) && byStanding(lead.Assertion, &a) <= 0
		return isWithheld(&a) || Rank(&a) <= byDoubtful && !weaker
	})
}

// ledBy returns the reading with a statement about a similar file as its headline.
func (r *Reading) ledBy(current []*alike) *Reading {
	lead := leadOf(current)
	led := newReading(Similar, lead.says())
	if led.Statements = r.Statements; len(r.Statements) > 0 {
		led.Others = Text("like.outranks")
	}
	led.addBeside(current, []*client.Assertion{lead.Assertion})
	// A fake that was made from a newsroom's own picture looks like that picture, and so do copies of both.
	publishedToo := slices.ContainsFunc(current, func(like *alike) bool {
		return like.publishes() && domainOf(like.Assertion) == domainOf(lead.Assertion)
	})
	switch {
	case lead.denies() && publishedToo:
		led.Headline = sentence("like.both", speaker(lead.Assertion, ""), lead.medium)
		led.Colour, led.Caveat = looks[Disagree].colour, Text("like.both.caveat")
	case lead.denies():
		led.Colour, led.Caveat = looks[NotTheirs].colour, Text("like.denied.caveat")
	case lead.publishes(): // never the blue of a file that is theirs, because this one may have been altered
		led.Colour, led.Caveat = looks[Version].colour, Text("like.published.caveat")
	}
	led.introduce(lead.Assertion, true)
	return led
}

// addBeside fills Denials and Publications. shown has the assertions that the reading is about, best
// first. Each zone gets one turn, because its subdomains cost nothing.
func (r *Reading) addBeside(current []*alike, shown []*client.Assertion) {
	denied := map[string]bool{}
	for _, like := range current {
		zone := lookalike.Zone(domainOf(like.Assertion))
		switch {
		case like.denies() && !denied[zone] && len(r.Denials) < maxDenials && !like.repeats(shown):
			denied[zone] = true
			r.Denials = append(r.Denials, like.worded)
		case like.publishes() && len(r.Publications) < maxPublications && like.answers(shown):
			r.Publications = append(r.Publications, like.worded)
		}
	}
}

// repeats reports whether a denial's domain has one among the shown assertions already.
func (like *alike) repeats(shown []*client.Assertion) bool {
	return slices.ContainsFunc(shown, func(a *client.Assertion) bool {
		return isVerifiedDenial(a) && domainOf(a) == domainOf(like.Assertion)
	})
}

// answers reports whether a publication adds to the shown assertions: its domain has none of them,
// and has been verified at least as long as the best. A newcomer's copied code thus gets no place.
func (like *alike) answers(shown []*client.Assertion) bool {
	return !slices.ContainsFunc(shown, func(a *client.Assertion) bool {
		return domainOf(a) == domainOf(like.Assertion) || byStanding(a, like.Assertion) < 0
	})
}
