package words

import (
	"math"
	"slices"
	"strings"

	"mirnode/internal/format/language"
	"mirnode/internal/media/extent"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// This file has the sentence and the caveat for each type of statement and each kind of match.
// testdata/sentences.txt shows them all.

// sentenceOf words a statement without any text of its issuer's. form is as for speaker.
func (w wording) sentenceOf(s *position.Said, form string) Sentence {
	if s.Lapsed {
		return w.say("lapsed", w.Date(s.Assertion.CreatedAt), w.plainSentenceOf(s, form))
	}
	if s.Contradicted {
		return w.say("contradicted", w.plainSentenceOf(s, form))
	}
	return w.plainSentenceOf(s, form)
}

// plainSentenceOf words a statement as the node has reported it.
func (w wording) plainSentenceOf(s *position.Said, form string) Sentence {
	switch {
	case s.Match == position.MatchExact:
		return w.aboutExactFile(s, w.subjectOf(s, form))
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
	switch {
	case s.Match == position.MatchCopy:
		return w.aboutCopy(s, form, w.mediumOf(s))
	case s.Match == position.MatchAlike:
		return w.say("match.alike", w.sentence(w.keyOf("like", s), w.subjectOf(s, form), w.mediumOf(s)))
	case s.Match == position.MatchCrop && s.Partial():
		return w.withStatement("match.crop.part", s)
	}
	// The limit comes first, so that a reader in a hurry does not apply the statement to their own file.
	return w.withStatement("match."+string(s.Match), s)
}

// aboutCopy words a statement about a file in which no difference was found. The sentence of a domain's
// claim or denial ends with that position. Any other speaker comes first, so that nobody overlooks it.
func (w wording) aboutCopy(s *position.Said, form string, medium language.Form) Sentence {
	isDomain := s.Domain != "" && !s.Unconfirmed && s.Holder == ""
	switch {
	case isDomain && s.Topic == position.TopicWhose:
		return w.say("copy."+string(s.Assertion.Type), w.subjectOf(s, form), medium)
	case medium == "recording": // sound does not look like anything
		return w.withStatementAbout(medium, "tracks.alike", s)
	}
	return w.sentence(w.keyOf("like", s), w.subjectOf(s, form), medium)
}

// methodOf says what the comparison with a similar file has found, as far as its sentence does not.
func (w wording) methodOf(s *position.Said) string {
	switch {
	case restsOnTracks(s):
		return strings.Join(w.trackFindings(s), " ")
	case s.Match == position.MatchCopy:
		return w.text(copyKey(s))
	}
	return ""
}

// withStatement returns a text that says how a similar file matches, and then what is said about it.
func (w wording) withStatement(key string, s *position.Said) Sentence {
	return w.withStatementAbout(w.mediumOf(s), key, s)
}

func (w wording) withStatementAbout(medium language.Form, key string, s *position.Said) Sentence {
	return w.say(key, w.say(w.keyOf("other", s), w.subjectOf(s, ""), medium), medium)
}

// mediumOf says what kind of file a statement is about.
func (w wording) mediumOf(s *position.Said) language.Form {
	switch similar := w.Evidence.Similar; {
	case isDocument(s):
		return "document"
	case position.IsVideo(similar, s.Found):
		return "video"
	case position.IsSound(s.Found):
		return "recording"
	case isLinked(similar) && s.Found.Matched == "":
		return language.Other
	}
	return "picture"
}

// keyOf returns the key of a statement's text in one of the tables "like" and "other".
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
		return table + ".label." + s.Label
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

func (w wording) aboutExactFile(s *position.Said, who Sentence) Sentence {
	switch a := s.Assertion; {
	case a.Revoked && position.Disowned(a):
		return w.sentence("state.withdrawn.disowned", who, w.Date(a.RevokedAt))
	case a.Revoked:
		return w.sentence(w.withdrawalKey(s), who, w.Date(a.RevokedAt))
	case s.Label != "":
		return w.sentence("state.label."+s.Label, who)
	case s.State() == position.StateDescribed && isKnown(a.Type):
		return w.sentence("state.described."+string(a.Type), who)
	}
	return w.sentence("state."+string(s.State()), who)
}

// withdrawalKey returns the key of the text about an ended statement on the exact file. The text says so
// if a claim or a denial was withdrawn, unless the answer shows another one that still stands.
func (w wording) withdrawalKey(s *position.Said) string {
	key := "state.withdrawn." + ending(s.Assertion.Revocation)
	if ofType := key + "." + string(s.Assertion.Type); Has(ofType) && !w.stillStates(s) {
		return ofType
	}
	return key
}

// caveatOfMatch says what the match of a similar file does not show. The sentence about a mere
// layout needs no caveat, and must not be passed.
func (v voice) caveatOfMatch(s *position.Said) string {
	switch {
	case restsOnTracks(s):
		return v.caveatOfRecording(s)
	case s.Uncompared:
		return v.text("caveat.uncompared")
	case s.Extent != extent.Whole && !s.Match.Weak():
		return v.text("caveat." + string(s.Extent))
	case s.Match == position.MatchCopy && isDocument(s):
		return v.text("caveat.copy.document")
	case s.Match == position.MatchCrop && !s.Claims():
		return v.text("caveat.crop.warned")
	case s.Partial():
		return v.text("caveat.part", max(5*math.Round(20*s.Share), 5)) // to the nearest five per cent
	case s.Match == position.MatchRelated:
		return v.whyWeak(s.Found).String()
	case s.Match == position.MatchAlike && s.Denies():
		return v.text("caveat.alike.denied")
	}
	return v.text("caveat." + string(s.Match))
}
