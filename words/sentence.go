package words

import (
	"math"
	"slices"

	"mirnode/internal/format/extent"
	"mirnode/internal/trust/position"
	"mirnode/protocol"
)

// This file has the sentence and the caveat for each type of statement and each kind of match.
// testdata/sentences.txt shows them all.

// sentenceOf words a statement without any text of its issuer's. form is as for speaker.
func (w wording) sentenceOf(s *position.Said, form string) Sentence {
	switch {
	case s.Match == position.MatchExact:
		return aboutExactFile(s, subjectOf(s, form))
	case s.Extent == extent.Scene:
		return w.aboutScene(s)
	case s.Extent.OnePart():
		return w.aboutOnePart(s, form)
	case restsOnTracks(s):
		return w.aboutRecording(s, form)
	}
	return w.aboutSimilarFile(s, form)
}

func (w wording) aboutSimilarFile(s *position.Said, form string) Sentence {
	who, medium := subjectOf(s, form), w.mediumOf(s)
	alike := sentence(w.keyOf("like", s), who, medium, termOf(s))
	switch {
	case s.Match == position.MatchAlike:
		return alike
	case s.Match == position.MatchCopy:
		return say(copyKey(s), alike)
	case s.Match == position.MatchCrop && s.Partial():
		return w.withClause("match.crop.part", s)
	case s.Match == position.MatchDiffers && s.Claims():
		return sentence("match.differs.published", who, medium)
	}
	// The limit comes first, so that a reader in a hurry does not apply the statement to their own file.
	return w.withClause("match."+string(s.Match), s)
}

// withClause returns a text about a similar file whose {0} is a clause such as "herald.test has published".
func (w wording) withClause(key string, s *position.Said) Sentence {
	return say(key, w.clauseOf(s), w.mediumOf(s))
}

func (w wording) mediumOf(s *position.Said) string {
	if isDocument(s) {
		return Text("like.document")
	}
	return mediumOf(w.Evidence.Similar, s.Found)
}

func (w wording) clauseOf(s *position.Said) Sentence {
	return say(w.keyOf("clause", s), subjectOf(s, ""), termOf(s))
}

// keyOf returns the key of a statement's text in one of the tables "like" and "clause".
func (w wording) keyOf(table string, s *position.Said) string {
	typ := "." + string(s.Assertion.Type)
	switch {
	case s.Assertion.Revoked && w.stillStates(s):
		return table + ".withdrawn.another"
	case s.Assertion.Revoked && Has(table+".withdrawn"+typ):
		return table + ".withdrawn" + typ
	case s.Assertion.Revoked:
		return table + ".withdrawn"
	case s.Label != "":
		return table + labelForm(s)
	case isKnown(s.Assertion.Type):
		return table + typ
	}
	return table + ".other"
}

// stillStates reports whether the answer shows an active statement with the same domain, file and
// type as a withdrawn one. The withdrawal must then not seem to end the active statement.
func (w wording) stillStates(withdrawn *position.Said) bool {
	return slices.ContainsFunc(w.Shown, func(s *position.Said) bool {
		sameFile := s.Domain == withdrawn.Domain && s.File == withdrawn.File
		return sameFile && s.Assertion.Type == withdrawn.Assertion.Type && !s.Assertion.Revoked
	})
}

// isKnown is false for a type that is newer than this version.
func isKnown(t protocol.AssertionType) bool { return slices.Contains(protocol.AssertionTypes(), t) }

// termOf returns our words for a statement's label, or "".
func termOf(s *position.Said) string {
	if s.Label == "" {
		return ""
	}
	return Text("term." + s.Label)
}

// labelForm returns the end of the key of the texts whose verb fits a statement's label.
func labelForm(s *position.Said) string {
	switch s.Label {
	case "missing-context", "deepfake":
		return ".INTENT.known" // "is"
	case "edited", "staged":
		return ".METHOD.known" // "was"
	}
	return "." + string(s.Assertion.Type) + ".known"
}

func aboutExactFile(s *position.Said, who Sentence) Sentence {
	switch a := s.Assertion; {
	case a.Revoked && position.Disowned(a):
		return sentence("state.withdrawn.disowned", who, date(a.RevokedAt))
	case a.Revoked:
		return sentence("state.withdrawn."+ending(a.Revocation), who, date(a.RevokedAt))
	case s.Label != "":
		return sentence("state.described"+labelForm(s), who, termOf(s))
	case s.State() == position.StateDescribed && isKnown(a.Type):
		return sentence("state.described."+string(a.Type), who)
	}
	return sentence("state."+string(s.State()), who)
}

// caveatOfMatch says what the match of a similar file does not show. The sentence about a mere
// layout needs no caveat, and must not be passed.
func caveatOfMatch(s *position.Said) string {
	switch {
	case restsOnTracks(s):
		return caveatOfRecording(s)
	case s.Uncompared:
		return Text("caveat.uncompared")
	case s.Extent != extent.Whole && !s.Match.Weak():
		return Text("caveat." + string(s.Extent))
	case s.Match == position.MatchCopy && isDocument(s):
		return Text("caveat.copy.document")
	case s.Match == position.MatchCrop && !s.Claims():
		return Text("caveat.crop.warned")
	case s.Partial():
		return Text("caveat.part", max(5*math.Round(20*s.Share), 5)) // to the nearest five per cent
	case s.Match == position.MatchRelated:
		return whyWeak(s.Found).String()
	case s.Match == position.MatchAlike && s.Claims():
		return Text("caveat.alike.published")
	case s.Match == position.MatchAlike && s.Denies():
		return Text("caveat.alike.denied")
	}
	return Text("caveat." + string(s.Match))
}
