package position

import (
	"cmp"
	"slices"

	"mirnode/client"
)

// Weigh decides what a reader is told. It believes what the evidence says about keys and domains, so a
// reader who does not trust the node passes the assertions that a proof has given. It reads no clock,
// and changes nothing in the evidence.
func Weigh(e Evidence) *Answer {
	e.Similar = cmp.Or(e.Similar, &client.Similar{})
	l := e.Lookup
	a := &Answer{
		Hash: l.ArtifactHash, Asked: e.Asked, Only: e.Only, Search: searchOf(e), Extras: e.Extras, Evidence: e,
		Linked:     e.Similar.Code == "" && len(e.Similar.Matches) > 0,
		Incomplete: l.Coverage.OutOfDate() || l.Damaged > 0 || len(l.Blocked) > 0 || withholds(l),
	}
	if len(l.Assertions) == 0 && l.Coverage != nil && l.Coverage.Lacking > 0 {
		a.Incomplete = true // a log that is set aside may have a statement
	}
	a.Incomplete = a.Incomplete || DomainUnchecked(a)
	if e.Extent.OnePart() {
		a.Extent = e.Extent
	}
	good, weak := a.list()
	speakers := gather(good, e.Asked)
	shown := choose(speakers)
	if lead := speakerFor(e.Issuer, speakers); lead != nil {
		shown = leadWith(lead, shown)
		rest := slices.DeleteFunc(speakers, func(s speaker) bool { return s[0] == lead[0] })
		speakers = append([]speaker{lead}, rest...)
	}
	nameHolders(shown)
	noteOtherFiles(shown)
	for _, f := range shown {
		f.said.Own = f.identity() == shown[0].identity()
		a.Shown = append(a.Shown, f.said)
	}
	if related := chooseRelated(weak, shown, e.Asked); related != nil {
		a.Related = related.said
	}
	if len(shown) > 0 {
		a.noteRest(speakers, shown)
		a.noteConflicts(speakers, shown)
	}
	a.Unseen = l.Conflicts && a.Dispute == "" && a.Opposite == "" && (l.Truncated || !explainsConflicts(l))
	a.Incomplete = a.Incomplete || OmitsUnchecked(a)
	a.State = a.state()
	a.noteSilence()
	return a
}

// DomainUnchecked reports whether the node has left out statements that may be from the domain in
// Answer.Only, because it could not check that domain.
func DomainUnchecked(a *Answer) bool {
	return a.Evidence.Lookup.DomainUnchecked || a.Evidence.Similar.DomainUnchecked
}

// OmitsUnchecked reports whether a mirror's answer gives no sentence to an issuer whose domain the mirror could
// not check. A filter on the reader's network may be the only reason why that issuer does not lead.
func OmitsUnchecked(a *Answer) bool {
	if c := a.Evidence.Lookup.Coverage; c == nil || c.MirrorOf == "" {
		return false
	}
	return slices.ContainsFunc(a.Listed, func(listed *Said) bool {
		issuer := &listed.Assertion.Issuer
		isHeard := slices.ContainsFunc(a.Shown, func(s *Said) bool { return s.Assertion.Issuer.ID == issuer.ID })
		return issuer.DomainUnchecked && !isHeard
	})
}

// AwaitsSound reports whether nothing was found about a recording whose sound has not been searched for.
// Nearly every forwarded recording is a copy, so that is no result yet.
func AwaitsSound(a *Answer) bool {
	return a.Evidence.Search == SearchUnheard && a.Search == SearchSkipped && a.State == StateNone
}

func searchOf(e Evidence) Search {
	searched := e.Similar.Code != "" || e.Similar.Sound > 0
	switch {
	case searched && (e.Similar.Coverage.OutOfDate() || len(e.Similar.Blocked) > 0):
		return SearchPartial
	case searched:
		return SearchComplete
	case e.Search == SearchFailed || e.Search == SearchUnsupported:
		return e.Search
	}
	return SearchSkipped
}

func withholds(l *client.Lookup) bool {
	return slices.ContainsFunc(l.Assertions, func(a client.Assertion) bool { return a.Withheld.Whole() })
}

// list fills in Listed, and returns the findings about good matches and about weak ones. A statement
// that is withheld as a whole is only listed.
func (a *Answer) list() (good, weak []Finding) {
	var all []Finding
	add := func(assertion *client.Assertion, m *client.Match) {
		f := FindingOf(assertion, m)
		f.Stolen = Disowned(assertion)
		f.said = &Said{
			Topic: TopicElse, Domain: f.Domain, Label: LabelOf(assertion),
			OwnWord: OwnWord(assertion, m), Cautions: CautionsOf(assertion, m),
			Unconfirmed: f.Unconfirmed || f.Domain != "" && Disowned(assertion),
			File:        cmp.Or(f.Similar, a.Hash), Match: MatchExact, Assertion: assertion, Found: m,
		}
		if f.claims() || f.denies() {
			f.said.Topic = TopicWhose
		}
		if m != nil {
			f.said.Match, f.said.Share = matchOf(m)
			f.said.Mirrored = m.ComparedMirrored && f.said.Share > 0
			f.said.applyTracks(a.Evidence.Similar)
		}
		all = append(all, f)
	}
	for i := range a.Evidence.Lookup.Assertions {
		add(&a.Evidence.Lookup.Assertions[i], nil)
	}
	for _, m := range counting(a.Evidence.Similar) {
		for i := range m.Assertions {
			if m.ArtifactHash != a.Hash && m.Assertions[i].Revocation != superseded {
				add(&m.Assertions[i], m)
			}
		}
	}
	noteHolders(all)
	similar := all[len(a.Evidence.Lookup.Assertions):]
	shareComparisons(similar)
	withholdDifferences(similar, a.Evidence.Similar)
	noteRetimed(similar)
	a.noteExtents(similar)
	for _, f := range all {
		a.Listed = append(a.Listed, f.said)
		switch {
		case f.said.Assertion.Withheld.Whole():
		case f.said.Match.Weak():
			weak = append(weak, f)
		default:
			good = append(good, f)
		}
	}
	return good, weak
}

// shareComparisons applies a comparison to all that its speaker says about that file. Otherwise an old
// statement with a detail code would outrank its correction by another of the domain's issuers.
func shareComparisons(similar []Finding) {
	isCompared := func(f *Finding) bool { return !f.is(MatchAlike) && !f.is(MatchRelated) }
	for i := range similar {
		for j := range similar {
			to, from := &similar[i], &similar[j]
			same := to.Similar == from.Similar && to.identity() == from.identity()
			if same && !isCompared(to) && isCompared(from) && !from.hasWeakerKey(to) {
				to.said.Match, to.said.Share = from.said.Match, from.said.Share
				to.said.Tracks, to.said.Extent = from.said.Tracks, from.said.Extent
				to.said.Mirrored = from.said.Mirrored
				to.said.sharedFrom = cmp.Or(from.said.sharedFrom, from.said.Found)
			}
		}
	}
}

// noteRest notes what the sentences leave out or leave open.
func (a *Answer) noteRest(speakers []speaker, shown []*Finding) {
	for i, s := range speakers {
		a.OrderUnknown = a.OrderUnknown || i > 0 && s[0].mayPrecede(speakers[0][0], a.Asked)
		for _, f := range s.warnings() {
			if f.Domain != "" && !slices.Contains(shown, f) {
				a.Counted = append(a.Counted, f.said)
			}
		}
	}
	whose := speakers[0].whose()
	a.Undecided = len(whose) == 2 && whose[0].tiesWith(whose[1]) && shown[0].denies() && !shown[0].is(MatchDiffers)
}

// noteConflicts notes how the speakers about the exact file bear on each other. It goes by speakers, so
// a domain that corrects itself through a second issuer is in conflict with nobody. Nor is it in conflict
// with an intruder whom it has disowned.
func (a *Answer) noteConflicts(speakers []speaker, shown []*Finding) {
	note := func(place *Place, one, other *Finding) {
		speaks := func(f *Finding) bool { return f.identity() == other.identity() }
		if slices.Contains(shown, one) && slices.ContainsFunc(shown, speaks) {
			*place = InShown
		}
		*place = cmp.Or(*place, InListed)
	}
	if lead := a.Shown[0]; lead.Match == MatchExact && lead.State() == StateDisagree {
		a.Dispute = InShown // it disputes what is said elsewhere, such as in a post
	}
	exact := slices.DeleteFunc(slices.Clone(speakers), func(s speaker) bool { return s[0].Similar != "" })
	for i, s := range exact {
		for j, other := range exact {
			disowned := s[0].Domain != "" && s[0].Domain == other[0].Domain && s[0].Stolen != other[0].Stolen
			if i == j || (disowned && (s[0].lost || other[0].lost)) {
				continue
			}
			if dispute := s.disputeOf(other); dispute != nil && dispute.Similar == "" {
				note(&a.Dispute, dispute, other[0])
				a.Objected = a.Objected || other[0] == speakers[0][0]
			}
			if s[0].opposes(other[0]) {
				note(&a.Opposite, s[0], other[0])
			}
		}
	}
}

// explainsConflicts reports whether the assertions in a look-up account for its member "conflicts",
// which also covers those that a filter has left out.
func explainsConflicts(l *client.Lookup) bool {
	var t Tally
	for i := range l.Assertions {
		if a := &l.Assertions[i]; !a.Revoked {
			t.Add([]byte(a.Issuer.Party()), []byte(a.Type))
		}
	}
	return t.Conflicts()
}

func (a *Answer) state() State {
	if len(a.Shown) == 0 {
		return a.stateWithoutSentence()
	}
	claimsToo := func(s *Said) bool { return s.Claims() && s.Match == MatchExact }
	switch lead := a.Shown[0]; {
	case lead.Match != MatchExact:
		return StateSimilar
	case lead.Domain != "" && !lead.Assertion.Revoked && Disowned(lead.Assertion):
		return StateDisowned
	case a.Dispute == InShown || a.Opposite == InShown:
		return StateDisagree
	case lead.Claims() && slices.ContainsFunc(a.Shown[1:], claimsToo):
		return StateShared
	default:
		return lead.State()
	}
}

func (a *Answer) stateWithoutSentence() State {
	switch l := a.Evidence.Lookup; {
	case withholds(l):
		return StateWithheld
	case len(l.Blocked) > 0:
		return StateBlocked
	case slices.ContainsFunc(a.Listed, func(s *Said) bool { return !s.Match.Weak() }):
		return StateSimilar // by an issuer without a domain
	}
	return StateNone
}
