package position

import (
	"cmp"
	"slices"

	"mirnode/client"
)

// Match says how well a statement's file matches the reader's.
type Match string

// The values of [Match].
const (
	MatchExact   Match = "exact"   // the same bytes
	MatchCopy    Match = "copy"    // a comparison of the reader's whole file has found no difference
	MatchDiffers Match = "differs" // a comparison has found differences
	MatchPart    Match = "part"    // no difference, but the file is only a part of the reader's
	MatchCrop    Match = "crop"    // no difference, but the reader's picture lacks a part of the file
	MatchAlike   Match = "alike"   // the content codes match strongly, and nothing more was compared
	MatchRelated Match = "related" // possibly related: the content codes match weakly
	MatchLayout  Match = "layout"  // possibly related, but a comparison has found only the layout alike
	MatchOverlap Match = "overlap" // possibly related: the two have a part in common
)

// Weak reports whether the files are only possibly related. Such a match never gives a headline.
func (m Match) Weak() bool { return m == MatchRelated || m == MatchLayout || m == MatchOverlap }

// Limited reports whether a comparison has shown that one picture has something that the other lacks.
func (m Match) Limited() bool {
	return slices.Contains([]Match{MatchDiffers, MatchPart, MatchCrop, MatchLayout, MatchOverlap}, m)
}

// wholeShare is the least share of the reader's picture that counts as all of it. A comparison leaves
// out a thin margin, so a whole copy has about 0.95, and a caption bar of a tenth leaves about 0.85.
const wholeShare = 0.88

// matchOf grades a similar file. A comparison overrules the content codes, because it sees far more.
func matchOf(m *client.Match) (_ Match, share float64) {
	share = 1 // for a caller that does not say how much it has compared
	if m.ComparedShare > 0 && m.ComparedShare < 1 {
		share = m.ComparedShare
	}
	switch {
	case m.Compared == client.ComparedNoDifference && share < wholeShare:
		return MatchPart, share
	case m.Compared == client.ComparedNoDifference:
		return MatchCopy, share
	case m.Compared == client.ComparedDifferent:
		return MatchDiffers, share
	case m.Compared == client.ComparedCropped:
		return MatchCrop, share
	case m.Compared == client.ComparedSharedPart:
		return MatchOverlap, 0
	case m.Compared == client.ComparedLayout:
		return MatchLayout, 0
	case m.Weak():
		return MatchRelated, 0
	}
	return MatchAlike, 0
}

// counting returns the files of a search that belong in the answer. A candidate needs a comparison that
// has found something, and a further card of a series matters only if it is the reader's own.
func counting(similar *client.Similar) []*client.Match {
	all := similar.All()
	first := len(all) - len(similar.Candidates)
	return append(all[:first:first], slices.DeleteFunc(all[first:], func(m *client.Match) bool {
		unchanged := m.Compared == client.ComparedNoDifference || m.Compared == client.ComparedCropped
		return !unchanged && m.Compared != client.ComparedSharedPart && m.Tracks.Sound.Share == 0
	})...)
}

// withholdDifferences says only that a file which differs shares a part, while its speaker has similar
// files that were not compared, because the reader may have an unchanged copy of one of those.
func withholdDifferences(findings []Finding, similar *client.Similar) {
	// Without keypoints, the node does not say whose files it has left out.
	anybodyHasMore := similar.More > 0 && similar.Keypoints == 0
	var withheld []*Said
	for i := range findings {
		f := &findings[i]
		mayBeTheOne := func(other Finding) bool {
			saysTheSame := other.identity() == f.identity() && other.Type == f.Type && other.Withdrawn == f.Withdrawn
			return saysTheSame && other.is(MatchRelated) && other.said.Found.Compared == "" && !other.hasWeakerKey(f)
		}
		if f.is(MatchDiffers) && (anybodyHasMore || f.said.Found.More > 0 || slices.ContainsFunc(findings, mayBeTheOne)) {
			withheld = append(withheld, f.said)
		}
	}
	for _, s := range withheld {
		s.Match, s.Share = MatchOverlap, 0
		s.Mirrored = false
		s.Uncompared = true
	}
}

// Partial reports whether a comparison has covered only a part of the reader's picture.
func (s *Said) Partial() bool { return s.Share > 0 && s.Share < wholeShare }

// explained estimates how much of the reader's picture a statement's file accounts for. It only
// orders one speaker's files, and gives no precedence over others, since anybody can sign a copy.
func (f *Finding) explained() float64 {
	const differing = 0.75 // what a file with differences counts for, against one without
	// A crop of a genuine photograph also matches each forgery that contains it, so a claim comes first.
	const croppedClaim, cropped = 0.87, 0.84
	// An inconclusive video may be a copy, so it normally comes before one that differs.
	const inconclusive, setAside = 0.8, 0.5
	switch s := f.said; {
	case f.Similar == "":
		return 2
	case f.isInconclusive() && (f.Withdrawn || s.explainedByOther):
		return setAside
	case f.isInconclusive():
		return inconclusive
	case s == nil || s.Match == MatchAlike: // it may be a whole copy, so it comes before a mere part
		return wholeShare
	case s.Match == MatchCopy:
		return 1
	case s.Match == MatchDiffers:
		return differing * min(s.Share/wholeShare, 1)
	case s.Match == MatchCrop && s.Claims():
		return croppedClaim * min(s.Share/wholeShare, 1)
	case s.Match == MatchCrop:
		return cropped * min(s.Share/wholeShare, 1)
	case s.Match == MatchOverlap: // more is known of it than of any other possibly related file
		return 0.01
	case s.Match == MatchLayout:
		return -1
	}
	return f.said.Share
}

func byExplained(a, b *Finding) int {
	return cmp.Or(cmp.Compare(b.explained(), a.explained()), cmp.Compare(a.differences(), b.differences()))
}

func (f *Finding) is(m Match) bool { return f.said != nil && f.said.Match == m }

// tiesWith reports whether a comparison leaves open which of two similar files the reader has. Of two
// crops, the claim comes first, and of two recordings, the one with fewer differences.
func (f *Finding) tiesWith(other *Finding) bool {
	return !f.is(MatchCrop) && f.differences() == other.differences() && f.matchesAsWell(other)
}

// matchesAsWell reports whether two files match equally well, as far as a comparison can tell.
func (f *Finding) matchesAsWell(other *Finding) bool {
	const nearly = 0.9
	const clearlyFewer = 0.75 // two videos are compared at different frames, so their differences vary
	if a, b := f.differences(), other.differences(); min(a, b) < clearlyFewer*max(a, b) {
		return false
	}
	a, b := f.explained(), other.explained()
	return f.said != nil && other.is(f.said.Match) && min(a, b) >= nearly*max(a, b)
}

// rulesOut reports whether the reader's file is known to match f's, and to differ from the other's.
func (f *Finding) rulesOut(other *Finding) bool {
	if f.is(MatchExact) || f.is(MatchCopy) {
		return other.is(MatchDiffers) || other.is(MatchCrop) && !other.reachesBeyond(f)
	}
	return other.is(MatchDiffers) && (f.is(MatchPart) || f.is(MatchCrop))
}

// reachesBeyond reports whether f's file also matches a strip of the reader's picture that the other's
// lacks. That is so for a trimmed forgery which still shows some of its caption bar.
func (f *Finding) reachesBeyond(other *Finding) bool {
	const margin = 0.025 // what the other's comparison may have left out at one edge
	return other.said != nil && other.said.leavesStrip() && f.said.Share > other.said.Share+margin
}

// leavesStrip reports whether a copy counts as whole, but has room for a thin strip beside the file.
func (s *Said) leavesStrip() bool {
	const fullShare = 0.94
	return s.Match == MatchCopy && s.Share < fullShare
}
