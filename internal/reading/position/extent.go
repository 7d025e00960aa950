package position

import (
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/media/extent"
)

// This file keeps a match from claiming more of the reader's file than was compared.

// IsVideo reports whether the file of a match is a video. A match of whole files does not say
// so, but the header of a Video-Code begins with "EM" in base32.
func IsVideo(similar *client.Similar, m *client.Match) bool {
	if m.Matched == client.MatchedSound {
		return !IsSound(m)
	}
	byFrames := m.Matched == client.MatchedFrame || m.Matched == client.MatchedFrames
	return byFrames || strings.HasPrefix(similar.Code, "ISCC:EM")
}

// noteExtents says for each similar file how much of the reader's file its match rests on.
func (a *Answer) noteExtents(similar []Finding) {
	for i := range similar {
		switch s := similar[i].said; {
		case a.Extent != extent.Whole:
			s.Extent = a.Extent
			if s.Match == MatchCopy {
				s.Match = MatchPart
			}
		case a.Extras.Hidden && s.Match == MatchCopy: // some players show more than was compared
			s.Match = MatchPart
			s.Tracks.Frames.Extended = Unchanged(s.Tracks.Frames)
			s.Tracks.Sound.Extended = Unchanged(s.Tracks.Sound)
		case s.Match == MatchAlike && IsVideo(a.Evidence.Similar, s.Found):
			s.Extent = extent.Scene
		}
	}
}

// noteOtherFiles marks what a speaker says about look-alikes of a file that it claims. If a comparison
// has found no difference, the statement may well apply, because a claim can be a mistake.
func noteOtherFiles(shown []*Finding) {
	for _, f := range shown {
		claimsThis := func(other *Finding) bool {
			return other.claims() && other.is(MatchExact) && other.identity() == f.identity()
		}
		uncompared := f.is(MatchAlike) || f.said.Extent != extent.Whole
		f.said.OtherFile = uncompared && slices.ContainsFunc(shown, claimsThis)
	}
}
