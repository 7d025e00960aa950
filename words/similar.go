package words

import (
	"cmp"
	"slices"

	"mirnode/client"
	"mirnode/protocol"
)

// Likeness is what an issuer says about another file, which looks like the one in question.
type Likeness struct {
	Statement
	Hash string // of the other file
	Weak bool   // the other file is only possibly related
	// Detail is the other file's detail code in base64url, or "".
	Detail string
}

// Unsettled reports whether no issuer with a checked domain has an active assertion about the file.
//
// Deprecated: always search by content code too. Anybody can verify a domain, and then hide a denial
// by asserting something about a copy of the file.
func Unsettled(l *client.Lookup) bool {
	return !slices.ContainsFunc(l.Assertions, func(a client.Assertion) bool { return !a.Revoked && Rank(&a) == byDomain })
}

// alike is an assertion about a similar file.
type alike struct {
	*client.Assertion
	medium   string // such as "a picture"
	worded   Likeness
	compared client.Comparison
	linked   bool // a link names it, so compared is only what the link says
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
	w := newAnswer(l, similar, node, domain)
	r := w.read()
	switch {
	case w.alike != nil && w.alike[0].worded.Weak && r.State == None && Rank(w.alike[0].Assertion) == byDomain:
		r.Related = []Addition{w.alike[0].addition()}
		// Words such as "Fake" are probably about another file, but the link lets the reader compare.
		r.Related[0].Quotes = linksOf(r.Related[0].Quotes)
	case w.alike != nil && w.alike[0].worded.Weak: // the strong ones would come first
		r.remark(Text("like.weak.listed"))
	case w.alike != nil && r.State == None:
		r = newReading(Similar, say("state.similar"))
	case w.alike != nil && r.State != Similar && r.Beside() == nil:
		r.remark(Text("like.too"))
	case similar.Code != "" && r.State == None:
		r.Caveat = Text("like.none")
	}
	if len(similar.Blocked) > 0 && len(l.Blocked) == 0 {
		// Every search has these blocks, so naming them would advertise their targets on every page.
		r.Cautions = append(r.Cautions, say("blocked.similar", node))
	}
	if r.OfCopy() && isLinked(similar) {
		r.remark(Text("like.linked"))
	}
	r.asked = domain
	r.joinRecent()
	quoted := r.cover(l).fitQuotes()
	for i := range r.Statements {
		r.Statements[i].Quoted = slices.Contains(quoted, r.Statements[i].ID)
	}
	var worded []Likeness
	for _, like := range w.alike {
		like.worded.Quoted = slices.Contains(quoted, like.ID)
		worded = append(worded, like.worded)
	}
	return r, worded
}

// Beside returns the denials and publications of similar files that are among the Additions.
func (r *Reading) Beside() []Likeness { return slices.Concat(r.Denials, r.Publications) }

// alikeTo returns the assertions about other files than this one, best standing first. Among those of
// the same standing, denials come first and publications second. Weak matches follow all the others.
func alikeTo(hash string, similar *client.Similar, node string) (all []*alike) {
	for i := range similar.Matches {
		m := &similar.Matches[i]
		if m.ArtifactHash == hash {
			continue
		}
		for _, a := range m.Assertions {
			a.ArtifactHash = m.ArtifactHash
			like := &alike{Assertion: &a, medium: mediumOf(similar, m), compared: m.Compared, linked: isLinked(similar)}
			like.worded = Likeness{StatementOf(&a, node), m.ArtifactHash, m.Weak(), detailOf(m)}
			like.worded.Facts = append(like.worded.Facts, Fact{Text("like.how"), howAlike(similar, m)})
			if m.Weak() {
				like.medium = otherMedium(similar, m)
			}
			if m.Weak() && (m.Compared == "" || m.Compared == client.ComparedUnknown) {
				like.worded.Cautions = append(like.worded.Cautions, whyWeak(m))
			}
			if !isLinked(similar) {
				like.worded.Cautions = appendNew(like.worded.Cautions, comparison(m.Compared))
			} else if m.Compared == client.ComparedDifferent {
				like.worded.Cautions = append([]Sentence{say("like.linked.different")}, like.worded.Cautions...)
			}
			if m.KeyStolen {
				like.worded.Cautions = append(like.worded.Cautions, say("caution.code"))
			}
			if !isWithheld(&a) {
				like.worded.Says = append(like.says(), like.worded.Says[len(Says(&a)):]...) // the scope stays
			}
			all = append(all, like)
		}
	}
	urgency := map[protocol.AssertionType]int{protocol.NotIssuedBy: 2, protocol.IssuedBy: 1}
	slices.SortStableFunc(all, func(a, b *alike) int {
		if a.worded.Weak != b.worded.Weak {
			if a.worded.Weak {
				return 1
			}
			return -1
		}
		return cmp.Or(byStanding(a.Assertion, b.Assertion), urgency[b.Type]-urgency[a.Type])
	})
	return all
}

// says words the assertion without any text of its issuer's.
func (like *alike) says() Sentence {
	key, who := "like."+string(like.Type), speaker(like.Assertion, "")
	if like.worded.Weak {
		if like.Type != protocol.IssuedBy && like.Type != protocol.NotIssuedBy {
			return sentence("like.weak.other", who, like.medium)
		}
		return sentence("like.weak."+string(like.Type), who, like.medium)
	}
	if term := termOf(like.Assertion); term != "" {
		return sentence(key+".known", who, like.medium, term)
	}
	if !slices.Contains(protocol.AssertionTypes(), like.Type) {
		key = "like.other"
	}
	return sentence(key, who, like.medium)
}

// alikeWith returns the assertion about a similar file that has an ID, or nil.
func (w *answer) alikeWith(id string) *alike {
	for _, like := range w.alike {
		if id != "" && like.ID == id {
			return like
		}
	}
	return nil
}

// ledByAlike returns the reading with a position about a similar file as its headline.
func (w *answer) ledByAlike(p *client.Position) *Reading {
	lead := w.alikeWith(p.Assertion)
	r := newReading(Similar, lead.says())
	r.Quotes = quotesOf(lead.Assertion)
	r.link(lead)
	if len(w.exact) > 0 && !slices.ContainsFunc(w.positions, isLeadingAndExact) {
		r.Others = Text("like.outranks")
	}
	owns := p.Type == protocol.IssuedBy || p.Type == protocol.NotIssuedBy
	also := w.alikeWith(p.Also)
	both := owns && also != nil && !lead.settles(also)
	switch {
	case both:
		r.Headline = sentence("like.both", speaker(lead.Assertion, ""), lead.medium)
		r.Colour, r.Caveat = looks[Disagree].colour, Text("like.both.caveat")
		denial, published := lead, also
		if p.Type == protocol.IssuedBy {
			denial, published = published, denial
		}
		r.Quotes = append(quotesOf(denial.Assertion), linksOf(quotesOf(published.Assertion))...)
		r.link(also)
	case p.Type == protocol.NotIssuedBy:
		r.Colour, r.Caveat = looks[NotTheirs].colour, Text("like.denied.caveat")
	case owns: // never the blue of a file that is theirs, because this one may have been altered
		r.Colour, r.Caveat = looks[Version].colour, Text("like.published.caveat")
	}
	worded := both || r.wordComparison(lead) // with both files, a caution would not say which one it means
	r.introduce(lead.Assertion)
	if also != nil && !both && (!owns || also.compared != client.ComparedDifferent) {
		r.addAlike(also)
	}
	for _, caution := range lead.worded.Cautions {
		if !worded || !slices.Equal(caution, comparison(lead.compared)) {
			r.Cautions = appendNew(r.Cautions, caution)
		}
	}
	return r
}

func isLeadingAndExact(p client.Position) bool { return p.Leading && p.Similar == "" }

func (like *alike) addition() Addition {
	return Addition{
		Says: like.says(), Cautions: like.worded.Cautions, Quotes: quotesOf(like.Assertion), Hash: like.worded.Hash,
		Denial: like.Type == protocol.NotIssuedBy && !like.worded.Weak,
	}
}

// addAlike adds the sentence of an assertion about a similar file, which may be nil.
func (r *Reading) addAlike(like *alike) {
	if like == nil {
		return
	}
	added := like.addition()
	added.Cautions = slices.DeleteFunc(slices.Clone(added.Cautions), func(caution Sentence) bool {
		return !slices.Equal(caution, comparison(like.compared)) && r.cautions(caution)
	})
	r.Additions = append(r.Additions, added)
	r.link(like)
	switch like.Type {
	case protocol.NotIssuedBy:
		r.Denials = append(r.Denials, like.worded)
	case protocol.IssuedBy:
		r.Publications = append(r.Publications, like.worded)
	}
}

// cautions reports whether the answer already has a caution, under any of its sentences.
func (r *Reading) cautions(caution Sentence) bool {
	same := func(other Sentence) bool { return slices.Equal(caution, other) }
	return slices.ContainsFunc(r.Cautions, same) ||
		slices.ContainsFunc(r.Additions, func(a Addition) bool { return slices.ContainsFunc(a.Cautions, same) })
}
