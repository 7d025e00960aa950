package position

import (
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"mirnode/client"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/media/extent"
)

// A shared link names each similar file by one statement about it, as like=ID. A suffix says how well
// the file matched, as in like=ID-part42, and a file with differences is also named as differs=ID. The
// tracks of a recording come last (trackstext.go).

// MaxLinked bounds the similar files that one link names.
const MaxLinked = 10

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

// Link returns the parameters with which the page of the file gives this answer again.
func (a *Answer) Link() url.Values {
	query := url.Values{}
	if a.Asked != "" {
		query.Set("domain", a.Asked)
	}
	if a.Evidence.Issuer != "" && !a.leadsWithAsked() {
		query.Set("issuer", a.Evidence.Issuer)
	}
	if (a.Search == SearchFailed && a.State == StateNone) || AwaitsSound(a) {
		query.Set("search", string(a.Evidence.Search))
	}
	hasCrop := slices.ContainsFunc(a.Shown, func(s *Said) bool { return s.Match == MatchCrop })
	named := map[[2]string]bool{}
	for _, s := range slices.Concat(a.Grounds(), a.Counted) {
		if s.Match == MatchExact {
			continue
		}
		file := [2]string{s.File, s.Assertion.Issuer.Party()}
		if named[file] || len(named) == MaxLinked {
			continue
		}
		named[file] = true
		id := strings.TrimPrefix(s.Assertion.ID, "assertion_")
		query.Add("like", id+s.linkSuffix(hasCrop)+formatTracks(s.Tracks))
		if a.Extent != extent.Whole {
			query.Set("extent", string(a.Extent))
		}
		if extras := a.Extras.Names(); extras != nil {
			query.Set("extras", strings.Join(extras, ","))
		}
		if s.Match == MatchDiffers {
			query.Add("differs", id)
		}
	}
	return query
}

// leadsWithAsked reports whether the asked domain is enough to name the speaker in the headline.
func (a *Answer) leadsWithAsked() bool {
	if len(a.Shown) == 0 {
		return false
	}
	lead := a.Shown[0]
	return lead.OwnWord && lead.Domain == a.Asked && lead.Holder == ""
}

// LinkTo returns the parameters with which the page of an assertion's file leads with its speaker.
func LinkTo(a *client.Assertion) url.Values {
	alone := &client.Lookup{Assertions: []client.Assertion{*a}}
	return Weigh(Evidence{Lookup: alone, Asked: FindingOf(a, nil).Domain, Issuer: a.Issuer.ID}).Link()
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

// NoteLinked gives a match the outcome that a link states. like is the value of that parameter, and
// differs says whether the link also names the statement under differs.
func NoteLinked(m *client.Match, like string, differs bool) {
	like, m.Tracks = CutTracks(like)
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
	if differs {
		m.Compared = client.ComparedDifferent
	}
}
