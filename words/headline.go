package words

import (
	"cmp"
	"slices"

	"mirnode/client"
	"mirnode/internal/trust/position"
	"mirnode/protocol"
)

// Package position decides who gets a sentence, and in which order. This file only words its result.

// Addition is the sentence of another issuer than the one in the headline.
type Addition struct {
	Says     Sentence   `json:"says"`
	Cautions []Sentence `json:"cautions"`
	Denial   bool       `json:"-"`
	Hash     string     `json:"-"` // of the file that it is about, if that is only a similar one
	Quotes   []Quote    `json:"-"` // the issuer's own words, shortened to fit
}

// answer has a node's answers about a file, and the positions that follow from them.
type answer struct {
	lookup    *client.Lookup
	node      string
	asked     string              // the domain that the reader asked about, or ""
	exact     []*client.Assertion // in the order in which they are listed
	alike     []*alike
	positions []client.Position
}

func newAnswer(l *client.Lookup, similar *client.Similar, node, asked string) *answer {
	return &answer{
		lookup: l, node: node, asked: asked, exact: ordered(l.Assertions),
		alike: alikeTo(l.ArtifactHash, similar, node), positions: position.Of(l, similar, asked).Positions,
	}
}

// ordered returns the assertions in the order in which they are listed: active ones first, then by
// Rank, then those of the domain that has been verified longest, then the newest.
func ordered(assertions []client.Assertion) (all []*client.Assertion) {
	for i := range assertions {
		all = append(all, &assertions[i])
	}
	ended := func(a *client.Assertion) int {
		if a.Revoked {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(all, func(a, b *client.Assertion) int {
		return cmp.Or(ended(a)-ended(b), byStanding(a, b), b.CreatedAt.Compare(a.CreatedAt))
	})
	return all
}

func byStanding(a, b *client.Assertion) int {
	_, sinceA := held(a)
	_, sinceB := held(b)
	return cmp.Or(Rank(a)-Rank(b), sinceA.Compare(sinceB))
}

// read words the leading positions, and lists all statements about the file itself.
func (w *answer) read() *Reading {
	leading := slices.DeleteFunc(slices.Clone(w.positions), func(p client.Position) bool { return !p.Leading })
	r, named := w.withoutPosition()
	if len(leading) > 0 {
		r, named = w.ledBy(leading)
	}
	r.Named = len(named)
	for _, a := range slices.Concat(named, only(w.exact, func(a *client.Assertion) bool {
		return !slices.Contains(named, a)
	})) {
		r.Statements = append(r.Statements, StatementOf(a, w.node))
	}
	if slices.ContainsFunc(w.positions, func(p client.Position) bool { return p.OrderUnknown }) {
		r.remark(Text("order.unknown"))
	}
	r.Contested = r.State == Disagree
	if w.lookup.Conflicts && !r.Contested {
		r.mentionConflict(w)
	}
	r.mentionWithheld(w.exact)
	return r.withBlocks(w.lookup.Blocked, w.node, w.asked)
}

// withoutPosition returns the reading if nobody gets a sentence, and the assertion that it is about.
func (w *answer) withoutPosition() (*Reading, []*client.Assertion) {
	hidden := only(w.exact, isWithheld)
	if len(hidden) == 0 {
		return newReading(None, say("state.none")), nil
	}
	r := newReading(Withheld, say("state.withheld", hidden[0].Withheld.By))
	r.introduce(hidden[0])
	return r, hidden[:1]
}

// ledBy returns the reading with a sentence for each leading position. It also returns the assertions
// about the file itself that those sentences repeat.
func (w *answer) ledBy(leading []client.Position) (r *Reading, named []*client.Assertion) {
	lead := leading[0]
	if lead.Similar != "" {
		r = w.ledByAlike(&lead)
	} else {
		named = append(named, w.assertionOf(&lead))
		r = newReading(stateOf(leading), headline(&lead, named[0], ""))
		r.introduce(named[0])
		r.Quotes = quotesOf(named[0])
		if lead.Unconfirmed && slices.Contains([]State{Theirs, NotTheirs, Described}, r.State) {
			r.Caveat = Text("state.unconfirmed.caveat") // the usual one calls it their own statement
		}
		w.addAlso(r, &lead)
	}
	for i := range leading[1:] {
		p := &leading[1+i]
		if p.Similar != "" {
			r.addAlike(w.alikeWith(p.Assertion))
		} else {
			a, form := w.assertionOf(p), ""
			if p.Domain == "" { // so has the lead none, and the two would read the same
				form = ".another"
			}
			named, r.Bylines = append(named, a), appendNew(r.Bylines, byline(a))
			r.Additions = append(r.Additions, Addition{
				Says: headline(p, a, form), Cautions: Cautions(a), Quotes: quotesOf(a),
				Denial: a.Type == protocol.NotIssuedBy,
			})
		}
		w.addAlso(r, p)
	}
	return r, named
}

// assertionOf returns the assertion that a position about the exact file repeats.
func (w *answer) assertionOf(p *client.Position) *client.Assertion {
	a := w.exact[slices.IndexFunc(w.exact, func(a *client.Assertion) bool { return a.ID == p.Assertion })]
	if stateOfOne(p) == Described {
		return mostTelling(a, only(w.exact, isActive))
	}
	return a
}

// stateOf returns what the leading positions come to, of which the first is about the exact file.
func stateOf(leading []client.Position) State {
	state := stateOfOne(&leading[0])
	for _, p := range leading[1:] {
		switch {
		case p.Similar != "":
		case p.Contradicts:
			return Disagree
		case state == Theirs && p.Type == protocol.IssuedBy:
			state = Shared
		}
	}
	return state
}

func stateOfOne(p *client.Position) State {
	switch {
	case p.Withdrawn:
		return Withdrawn
	case p.Type == protocol.NotIssuedBy:
		return NotTheirs
	case p.Type == protocol.IssuedBy:
		return Theirs
	case p.Type == protocol.Dispute:
		return Disagree
	case p.Type == protocol.TransformedBy:
		return Version
	}
	return Described
}

// headline words a position about the exact file. form is as for speaker.
func headline(p *client.Position, a *client.Assertion, form string) Sentence {
	state, who := stateOfOne(p), speaker(a, form)
	switch state {
	case Withdrawn:
		return sentence("state.withdrawn."+ending(a.Revocation), who, date(a.RevokedAt))
	case Described:
		return description(a, who)
	default:
		return sentence("state."+string(state), who)
	}
}

// conflicting reports whether active assertions conflict, as the member of a look-up defines that.
func conflicting(active []*client.Assertion) bool {
	disputes := func(a *client.Assertion) bool { return a.Type == protocol.Dispute }
	return slices.ContainsFunc(active, disputes) || opposed(active)
}

// opposed reports whether an issuer denies a file that another claims, or disputes another's assertion by its ID.
func opposed(active []*client.Assertion) bool {
	return slices.ContainsFunc(active, func(a *client.Assertion) bool {
		return slices.ContainsFunc(active, func(other *client.Assertion) bool {
			denied := a.Type == protocol.IssuedBy && other.Type == protocol.NotIssuedBy
			disputed := other.Type == protocol.Dispute && other.Signed.Disputes != "" && other.Signed.Disputes == a.ID
			return party(other) != party(a) && (denied || disputed)
		})
	})
}

func isActive(a *client.Assertion) bool { return !a.Revoked }

func only(all []*client.Assertion, keep func(*client.Assertion) bool) []*client.Assertion {
	return slices.DeleteFunc(slices.Clone(all), func(a *client.Assertion) bool { return !keep(a) })
}
