package position

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mirnode/client"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/format/sharelink"
	"mirnode/internal/media/extent"
)

// This file writes and reads the outcome of a match in a link (sharelink.Question). The tracks of a
// recording come last (trackstext.go), and so does the mark of a mirrored picture.

// mirroredMark follows the outcome for a mirror image, in a link and in a page's report of a comparison.
const mirroredMark = "~mirrored"

// IsMirrored reports whether a link's or a page's value says that the copy is a mirror image.
func IsMirrored(value string) bool { return strings.Contains(value, mirroredMark) }

// Grounds returns the statements on which the first screen rests: those with a sentence, or else the
// similar one because of which it does not say "nothing".
func (a *Answer) Grounds() []*Said {
	switch {
	case a.Related != nil:
		return append(slices.Clone(a.Shown), a.Related)
	case len(a.Shown) > 0:
		return a.Shown
	}
	for _, s := range a.Listed {
		if s.Match != MatchExact && !s.Assertion.Withheld.Whole() && s.Match.Weak() == (a.State == StateNone) {
			return []*Said{s}
		}
	}
	return nil
}

// Question returns the question with which the page of the file gives this answer again.
func (a *Answer) Question() sharelink.Question {
	q := sharelink.Question{ID: a.Hash, Domain: a.Asked}
	if !a.leadsWithAsked() {
		q.Issuer = a.Evidence.Issuer
	}
	if a.Search == SearchFailed || AwaitsSound(a) {
		q.Search = string(a.Evidence.Search)
	}
	hasCrop := slices.ContainsFunc(a.Shown, func(s *Said) bool { return s.Match == MatchCrop })
	named := map[[2]string]bool{}
	for _, s := range slices.Concat(a.Grounds(), a.Counted) {
		file := [2]string{s.File, s.Assertion.Issuer.Party()}
		if s.Match == MatchExact || named[file] || len(named) == sharelink.MaxMatches {
			continue
		}
		named[file] = true
		outcome := s.linkSuffix(hasCrop) + formatTracks(s.Tracks)
		if s.Mirrored {
			outcome += mirroredMark
		}
		q.Matches = append(q.Matches, sharelink.Match{
			Statement: strings.TrimPrefix(s.Assertion.ID, "assertion_"),
			Outcome:   outcome, Differs: s.Match == MatchDiffers,
		})
		q.Extent, q.Extras = string(a.Extent), strings.Join(a.Extras.Names(), ",")
	}
	return q
}

// leadsWithAsked reports whether the asked domain is enough to name the speaker in the headline.
func (a *Answer) leadsWithAsked() bool {
	if len(a.Shown) == 0 {
		return false
	}
	lead := a.Shown[0]
	return lead.OwnWord && lead.Domain == a.Asked && lead.Holder == ""
}

// QuestionAbout returns the question with which the page of a file leads with the speaker of an assertion.
func QuestionAbout(hash string, a *client.Assertion) sharelink.Question {
	alone := &client.Lookup{ArtifactHash: hash, Assertions: []client.Assertion{*a}}
	return Weigh(Evidence{Lookup: alone, Asked: FindingOf(a, nil).Domain, Issuer: a.Issuer.ID}).Question()
}

// linkSuffix says how well the file matched. Beside a crop, a nearly whole copy keeps its share,
// because it would otherwise rule that crop out.
func (s *Said) linkSuffix(besideCrop bool) string {
	switch {
	case s.Match == MatchCrop && s.Partial():
		return fmt.Sprintf("-crop%d", max(int(100*s.Share), 1))
	case s.Partial(), besideCrop && s.leavesStrip():
		return fmt.Sprintf("-part%d", max(int(100*s.Share), 1))
	case s.Match == MatchPart: // the link's extent or tracks limit it again
		return "-copy"
	case s.Extent == extent.Scene && s.Found.Matched == client.MatchedFrame:
		return "-still"
	case s.Extent == extent.Scene:
		return "-scene"
	case s.Match == MatchAlike || s.Match == MatchDiffers:
		return ""
	}
	return "-" + string(s.Match)
}

var linkSuffix = lazyregexp.New(`-(?P<match>copy|related|layout|part|crop|overlap|scene|still)(?P<percent>\d{0,2})`)

// LinkedAsDifferent reports whether a link says that a difference was found, in a picture or in a track.
func LinkedAsDifferent(linked sharelink.Match) bool {
	var m client.Match
	NoteLinked(&m, linked)
	outcomes := []client.Comparison{m.Compared, m.Tracks.Frames.Outcome, m.Tracks.Sound.Outcome}
	return slices.Contains(outcomes, client.ComparedDifferent)
}

// LinkedAsPartial reports whether a link says that less than the whole of two files was found to match.
func LinkedAsPartial(linked sharelink.Match) bool {
	found := linkSuffix.FindStringSubmatch(linked.Outcome)
	return found != nil && Match(found[linkSuffix.SubexpIndex("match")]) != MatchCopy
}

// NoteLinked gives a match the outcome that a link states.
func NoteLinked(m *client.Match, linked sharelink.Match) {
	like, tracks := CutTracks(linked.Outcome)
	m.Tracks = tracks
	m.ComparedMirrored = IsMirrored(linked.Outcome)
	if m.Tracks.Frames.Outcome != "" || m.Tracks.Sound.Outcome != "" {
		m.Matched = client.MatchedSound // so that the signed type tells a video from sound
	}
	if found := linkSuffix.FindStringSubmatch(like); found != nil {
		percent, _ := strconv.Atoi(found[linkSuffix.SubexpIndex("percent")]) // 0 if the link has none
		switch Match(found[linkSuffix.SubexpIndex("match")]) {
		case "scene":
			m.Matched = client.MatchedFrames
		case "still":
			m.Matched = client.MatchedFrame
		case MatchRelated:
			m.Grade = client.GradeWeak
		case MatchLayout:
			m.Compared = client.ComparedLayout
		case MatchOverlap:
			m.Compared = client.ComparedSharedPart
		case MatchCrop:
			m.Compared, m.ComparedShare = client.ComparedCropped, float64(percent)/100
		case MatchPart:
			m.Compared, m.ComparedShare = client.ComparedNoDifference, float64(max(percent, 1))/100
		default:
			m.Compared = client.ComparedNoDifference
		}
	}
	if linked.Differs {
		m.Compared = client.ComparedDifferent
	}
}

// LimitsOthers reports whether a linked match says that the reader's file is less than a whole, unchanged copy.
func LimitsOthers(named *client.Match) bool {
	s := Said{Found: named}
	s.Match, s.Share = matchOf(named)
	s.applyTracks(new(client.Similar))
	return s.Match != MatchCopy && s.Match != MatchAlike
}

// LinkedAlong returns the match of another issuer's statements about the file of a linked match. Nobody has
// compared the reader's file with that issuer's codes, so it never counts as a copy. Any weaker outcome
// describes the two files, and therefore applies to everybody.
func LinkedAlong(named, other *client.Match) client.Match {
	m := client.Match{ArtifactHash: named.ArtifactHash, Matched: named.Matched}
	if LimitsOthers(named) {
		m = *named
	}
	if m.Matched == client.MatchedSound { // only videos have both tracks and a code, whatever type the other signs
		m.Matched = client.MatchedFrames
	}
	m.Assertions, m.KeyStolen = other.Assertions, other.KeyStolen
	return m
}
