package position

import (
	"cmp"

	"mirnode/client"
)

// Match says how well a statement's file matches the reader's.
type Match string

// The values of [Match].
const (
	MatchExact   Match = "exact"   // the same bytes
	MatchCopy    Match = "copy"    // a comparison has found no difference
	MatchDiffers Match = "differs" // a comparison has found differences
	MatchPart    Match = "part"    // no difference, but the file is only a part of the reader's picture
	MatchAlike   Match = "alike"   // the content codes match strongly, and nothing more was compared
	MatchRelated Match = "related" // possibly related: the content codes match weakly
	MatchLayout  Match = "layout"  // possibly related, but a comparison has found only the layout alike
)

// Weak reports whether the files are only possibly related. Such a match never gives a headline.
func (m Match) Weak() bool { return m == MatchRelated || m == MatchLayout }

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
	case m.Compared == client.ComparedLayout:
		return MatchLayout, 0
	case m.Weak():
		return MatchRelated, 0
	}
	return MatchAlike, 0
}

// Partial reports whether a comparison has covered only a part of the reader's picture.
func (s *Said) Partial() bool { return s.Share > 0 && s.Share < wholeShare }

// explained estimates how much of the reader's picture a statement's file accounts for. It only
// orders one speaker's files, and gives no precedence over others, since anybody can sign a copy.
func (f *Finding) explained() float64 {
	const differing = 0.75 // what a file with differences counts for, against one without
	switch s := f.said; {
	case f.Similar == "":
		return 2
	case s == nil || s.Match == MatchAlike: // it may be a whole copy, so it comes before a mere part
		return wholeShare
	case s.Match == MatchCopy:
		return 1
	case s.Match == MatchDiffers:
		return differing * min(s.Share/wholeShare, 1)
	case s.Match == MatchLayout:
		return -1
	}
	return f.said.Share
}

func byExplained(a, b *Finding) int { return cmp.Compare(b.explained(), a.explained()) }

func (f *Finding) is(m Match) bool { return f.said != nil && f.said.Match == m }

// tiesWith reports whether two similar files match equally well, as far as a comparison can tell.
func (f *Finding) tiesWith(other *Finding) bool {
	const nearly = 0.9
	a, b := f.explained(), other.explained()
	return f.said != nil && other.is(f.said.Match) && min(a, b) >= nearly*max(a, b)
}

// rulesOut reports whether the reader's file is known to match f's, and to differ from the other's.
func (f *Finding) rulesOut(other *Finding) bool {
	return other.is(MatchDiffers) && (f.is(MatchExact) || f.is(MatchCopy) || f.is(MatchPart))
}
