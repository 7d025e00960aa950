package words

import (
	"slices"

	"mirnode/internal/media/extent"
	"mirnode/internal/reading/position"
)

// Package position decides what a reader is told. This file only puts its answer into words.

// Addition is a sentence that follows the headline.
type Addition struct {
	Says     Sentence   `json:"says"`
	Cautions []Sentence `json:"cautions"`
	Denial   bool       `json:"-"`
	Hash     string     `json:"-"` // of the file that it is about, if that is only a similar one
	Quotes   []Quote    `json:"-"` // the issuer's own words
}

// wording is an answer, with its language and the name of the node that it came from.
type wording struct {
	voice
	*position.Answer
	node string
}

// ReadAnswer puts an answer into words. node is the name of the node that answered. It also returns all
// that is said about similar files, which is never among the Statements.
func ReadAnswer(a *position.Answer, node string) (*Reading, []Likeness) {
	return english.readAnswer(a, node)
}

func (v voice) readAnswer(a *position.Answer, node string) (*Reading, []Likeness) {
	w := wording{v, a, node}
	var r *Reading
	if len(a.Shown) == 0 {
		r = w.withoutSentence()
	} else {
		r = w.headline(a.Shown[0])
		for i := 1; i < len(a.Shown); i++ {
			w.add(r, a.Shown[i], a.Shown[:i])
		}
	}
	r.from = w
	r.Contested = a.Dispute != "" || a.Unseen
	w.addPrefaces(r)
	w.addContradiction(r)
	w.addRelated(r)
	w.addExtras(r)
	w.addRest(r)
	w.addGaps(r)
	w.addRecent(r)
	w.listStatements(r)
	return w.cover(r, a), w.listAlike(r)
}

// withoutSentence returns the reading if nobody gets the headline.
func (w wording) withoutSentence() *Reading {
	switch State(w.State) {
	case Withheld:
		hidden := w.firstWithheld()
		r := w.newReading(Withheld, w.say("state.withheld", hidden.Withheld.By))
		r.Cautions = w.cautions(hidden)
		return r
	case Blocked:
		return w.blockedReading(w.Evidence.Lookup.Blocked, w.node, w.Asked)
	case Similar:
		return w.newReading(Similar, w.say("state.similar"))
	default:
		return w.miss()
	}
}

// miss says what was not found. Only a complete search without any result says "nobody" of the file.
func (w wording) miss() *Reading {
	r := w.newReading(None, w.say("state.none"))
	othersMayKnow := w.OnlySilence || isAlone(w.Answer)
	switch {
	case len(w.Listed) > 0:
		r.Headline, r.Caveat = w.say("none.related"), w.text("none.related.caveat")
		r.setSign(signUncertain)
	case position.AwaitsSound(w.Answer):
		r.Headline, r.Caveat = w.say("none.unheard"), w.text("none.unheard.caveat")
	case position.DomainUnchecked(w.Answer):
		r.Headline, r.Caveat = w.say("none.unchecked", w.Only), w.text("none.unchecked.caveat")
	case w.Incomplete && !w.OnlySilence:
		r.Headline = w.say("none.partial")
	case w.Only != "":
		r.Headline = w.say("state.none.filtered", w.Only)
	case othersMayKnow && w.Search == position.SearchComplete:
		r.Headline, r.Caveat = w.say("coverage.silent.none"), w.text("like.none")
	case othersMayKnow && w.Search == position.SearchSkipped:
		r.Headline = w.say("coverage.silent.none.exact")
	case w.Search == position.SearchComplete:
		r.Caveat = w.text("like.none")
	default:
		r.Headline = w.say("none." + string(w.Search))
	}
	return r
}

// headline returns the reading with its first sentence, its sign, its colour and its caveat.
func (w wording) headline(lead *position.Said) *Reading {
	r := w.newReading(State(w.State), w.sentenceOf(lead, ""))
	r.Denied = lead.DeniesThis()
	if r.State == Similar {
		r.setSign(w.signOfMatch(lead))
		r.Method = w.methodOf(lead)
	}
	switch {
	case w.Undecided:
		r.Caveat = w.text("like.both.caveat")
	case r.State == Similar:
		r.Colour, r.Caveat = colourOfMatch(lead), w.caveatOfMatch(lead)
	case r.State == Disagree && w.Dispute != position.InShown:
		look := looks[Described]
		if lead.Denies() {
			look = looks[NotTheirs]
		}
		r.Colour, r.Caveat = look.colour, w.text("caveat.opposite")
		r.setSign(look.sign)
	case !slices.Contains([]State{Theirs, NotTheirs, Described}, r.State): // only these say "their own statement"
	case isDoubted(lead):
		r.Caveat = w.text("state.unconfirmed.caveat")
	case slices.ContainsFunc(w.Shown, isDoubted):
		r.Caveat = w.text("caveat.signers")
	}
	r.introduce(lead.Assertion)
	r.Cautions, r.Quotes = w.cautionsAbout(lead), w.quotesOf(lead)
	return r
}

// isDoubted reports whether a statement is in a domain's name, but may not be its own word.
func isDoubted(s *position.Said) bool { return s.Domain != "" && !s.OwnWord }

// colourOfMatch never returns the blue of a file that is theirs, because a copy may have been altered.
func colourOfMatch(s *position.Said) string {
	switch {
	case s.Extent != extent.Whole && s.Match != position.MatchDiffers:
		return grey
	case s.DeniesThis():
		return looks[NotTheirs].colour
	case s.Claims() && (s.Match == position.MatchDiffers || hasMore(s)):
		return looks[Disagree].colour
	case s.Claims():
		return looks[Version].colour
	}
	return grey
}

// add adds the sentence of a statement after those of earlier ones.
func (w wording) add(r *Reading, s *position.Said, earlier []*position.Said) {
	a, form := s.Assertion, ""
	if s.Domain == "" && !s.Own { // the lead has no domain either, and the two would read the same
		form = ".another"
	}
	added := Addition{
		Says: w.sentenceOf(s, form), Cautions: slices.DeleteFunc(w.cautionsAbout(s), r.cautions), Quotes: w.quotesOf(s),
		Denial: s.DeniesThis(),
	}
	if isOfCopy(s) {
		added.Hash = s.File
	} else {
		r.Bylines = appendNew(r.Bylines, w.byline(a))
	}
	// A withdrawal or a dispute must not seem to be about the sentence above it, unless it is.
	sameFile := func(other *position.Said) bool { return other.Domain == s.Domain && other.File == s.File }
	isTarget := func(other *position.Said) bool { return other.Assertion.ID == a.Signed.Disputes }
	switch {
	case isOfCopy(s), s.Label != "" && !a.Revoked:
	case a.Revoked && slices.ContainsFunc(earlier, sameFile):
		added.Says = w.sentence("state.withdrawn.another", w.subjectOf(s, form), w.Date(a.RevokedAt))
	case s.State() == position.StateDisagree && a.Signed.Disputes != "" && !slices.ContainsFunc(earlier, isTarget):
		added.Says = w.sentence("state.disagree.another", w.subjectOf(s, form))
	}
	r.Additions = append(r.Additions, added)
}

// cautions reports whether the answer already has a caution, under any of its sentences.
func (r *Reading) cautions(caution Sentence) bool {
	same := func(other Sentence) bool { return slices.Equal(caution, other) }
	return slices.ContainsFunc(r.Cautions, same) ||
		slices.ContainsFunc(r.Additions, func(a Addition) bool { return slices.ContainsFunc(a.Cautions, same) })
}

// addContradiction explains why a sentence begins with a doubt. If the headline does, that takes the place
// of its caveat, which may call it the domain's own statement.
func (w wording) addContradiction(r *Reading) {
	said := w.withSentence()
	at := slices.IndexFunc(said, func(s *position.Said) bool { return s.Contradicted })
	if at < 0 {
		return
	}
	reason := w.text("contradicted.caveat", said[at].Domain)
	if said[at].Lapsed {
		reason = w.text("lapsed.caveat", said[at].Domain)
	}
	if at == 0 && len(w.Shown) > 0 {
		r.Caveat = reason
	} else {
		r.remark(reason)
	}
}

// addRelated adds the possibly related statement. Words such as "Fake" may well be about another file,
// so it gets only its link, which lets the reader compare.
func (w wording) addRelated(r *Reading) {
	s := w.Related
	if s == nil {
		return
	}
	r.Related = []Addition{{
		Says: w.sentenceOf(s, ""), Cautions: w.cautionsAbout(s), Quotes: linksOf(w.quotesOf(s)), Hash: s.File,
	}}
	if s.Match == position.MatchOverlap || s.Match == position.MatchRelated && !w.Linked {
		r.remark(w.caveatOfMatch(s))
	}
}

// addRest points to the most important of the things that have no sentence.
func (w wording) addRest(r *Reading) {
	unshown := func(is func(position.Match) bool) bool {
		fits := func(s *position.Said) bool { return is(s.Match) }
		return slices.ContainsFunc(w.Listed, fits) && !slices.ContainsFunc(w.withSentence(), fits)
	}
	exact := func(m position.Match) bool { return m == position.MatchExact }
	good := func(m position.Match) bool { return !exact(m) && !m.Weak() }
	switch {
	case len(w.Counted) > 0:
		r.remark(w.text("rest.counted", len(w.Counted)))
	case w.Dispute == position.InListed:
		r.remark(w.text("conflict.listed"))
	case w.Opposite == position.InListed:
		r.remark(w.text("rest.opposite"))
	case w.Unseen:
		r.remark(w.text("rest.unseen"))
	case r.State == Similar && unshown(exact):
		r.remark(w.text("like.outranks"))
	case r.State == Similar:
	case unshown(good):
		r.remark(w.text("like.too"))
	case unshown(position.Match.Weak):
		r.remark(w.text("like.weak.listed"))
	}
	if w.OrderUnknown {
		r.remark(w.text("order.unknown"))
	}
}

// addGaps says what the look-up could not see, unless the headline has said so.
func (w wording) addGaps(r *Reading) {
	l := w.Evidence.Lookup
	matters := w.Search == position.SearchFailed || w.Search == position.SearchUnsupported && r.State == None
	if matters && !slices.Equal(r.Headline, w.say("none."+string(w.Search))) {
		r.remark(w.text("search.was." + string(w.Search)))
	}
	if r.State == None && w.Related == nil && w.Extent.OnePart() {
		r.remark(w.text("search.only." + string(w.Extent)))
	}
	if similar := w.Evidence.Similar; len(w.Listed) == 0 && similar.Code == "" && similar.Sound > 0 {
		r.remark(w.text("search.only.sound"))
	}
	if hidden := w.firstWithheld(); hidden != nil && r.State != Withheld {
		r.Cautions = append(r.Cautions, w.say("withheld.others", hidden.Withheld.By))
	}
	if position.OmitsUnchecked(w.Answer) {
		r.Cautions = append(r.Cautions, w.say("caution.unchecked.others"))
	}
	for i := range l.Blocked {
		r.Cautions = append(r.Cautions, w.blockNotice(&l.Blocked[i], w.node))
	}
	if len(w.Evidence.Similar.Blocked) > 0 && len(l.Blocked) == 0 {
		// Every search has these blocks, so naming them would advertise their targets on every page.
		r.Cautions = append(r.Cautions, w.say("blocked.similar", w.node))
	}
}

// withSentence returns the statements that have a sentence, including the possibly related one.
func (w wording) withSentence() []*position.Said {
	if w.Related == nil {
		return w.Shown
	}
	return append(slices.Clone(w.Shown), w.Related)
}
