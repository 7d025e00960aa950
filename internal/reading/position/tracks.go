package position

import (
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/media/extent"
)

// This file grades a recording by the comparisons of its frames and its sound. Sound can weaken a
// video's match, but never strengthen it: a face swap keeps the genuine sound, and unrelated videos
// share songs.

// IsSound reports whether the file of a match is sound without pictures. Only the type that its issuer
// has signed can show that.
func IsSound(m *client.Match) bool {
	for i := range m.Assertions {
		kind := m.Assertions[i].Signed.ArtifactMimeType
		if strings.HasPrefix(kind, "audio/") || kind == "application/ogg" {
			return m.Matched == client.MatchedSound
		}
	}
	return false
}

// Unchanged reports whether a track was compared, and no difference was found in what both files have.
func Unchanged(t client.Track) bool {
	contained := t.Outcome == client.ComparedSharedPart && t.Extended
	return t.Outcome == client.ComparedNoDifference || t.Outcome == client.ComparedCropped || contained
}

// Changed reports whether a track was compared, and differs somewhere or throughout.
func Changed(t client.Track) bool {
	return t.Outcome != "" && t.Outcome != client.ComparedUnknown && !Unchanged(t)
}

// HasTracks reports whether the reader has tried to compare the frames or the sound of a recording.
func (s *Said) HasTracks() bool { return s.Tracks.Frames.Outcome != "" || s.Tracks.Sound.Outcome != "" }

// applyTracks corrects a match that so far rests only on pictures.
func (s *Said) applyTracks(similar *client.Similar) {
	s.Tracks = s.Found.Tracks
	frames, sound := s.Tracks.Frames, s.Tracks.Sound
	onlySound := IsSound(s.Found) && similar.Code == "" && s.Match != MatchOverlap
	switch {
	case !s.HasTracks():
	case onlySound:
		s.Match = matchOfSound(sound)
		if !s.Match.Weak() {
			s.Share = 1
		}
	case s.Match.Weak():
		if sound.Share > 0 {
			s.Match = MatchOverlap
		}
	case Changed(sound):
		s.Match = MatchDiffers
		if s.Share == 0 { // the frames were not compared
			s.Share = 1
		}
	case s.Match == MatchAlike || s.Match == MatchDiffers:
	default:
		s.limitVideo(frames, sound)
	}
}

// limitVideo keeps a video in which no difference was found from claiming more than was compared.
func (s *Said) limitVideo(frames, sound client.Track) {
	if sound.Outcome == client.ComparedUnknown {
		s.Extent = extent.Frames
	}
	switch {
	case s.Match == MatchCrop || sound.Outcome == client.ComparedCropped:
		s.Match = MatchCrop
	case frames.Extended || sound.Extended || s.Extent != extent.Whole:
		s.Match = MatchPart
	}
}

// matchOfSound grades two files that have nothing but sound.
func matchOfSound(t client.Track) Match {
	switch {
	case t.Outcome == client.ComparedDifferent:
		return MatchDiffers
	case t.Outcome == client.ComparedSharedPart:
		return MatchOverlap
	case !Unchanged(t):
		return MatchRelated
	case t.Outcome == client.ComparedCropped:
		return MatchCrop
	case t.Extended:
		return MatchPart
	}
	return MatchCopy
}

// differences says how much a video differs, so that a copy with a logo still leads to the nearer of a
// fake and its original. A change of the sound or of the timing counts as much as one of the whole
// picture, and so do frames that were not compared. The share of the sound that differs is added to that.
// It is 0 for anything but a recording that differs.
func (f *Finding) differences() float64 {
	const whole = 1000
	if !f.is(MatchDiffers) || !f.said.HasTracks() {
		return 0
	}
	frames := f.said.Tracks.Frames
	sum := thousandths(frames.Changed)
	if frames.Retimed || frames.Count == 0 {
		sum += whole
	}
	if sound := f.said.Tracks.Sound; Changed(sound) {
		sum += whole + whole*(100-percent(sound.Share))/100
	}
	return float64(sum)
}

// isInconclusive reports whether a video's frames might have shown that it is a copy, but have not.
func (f *Finding) isInconclusive() bool {
	return f.is(MatchAlike) && f.said.Tracks.Frames.Outcome == client.ComparedUnknown
}

// noteRetimed marks each inconclusive video whose speaker has another one that explains the reader's:
// all its frames were found unchanged, only at other times.
func noteRetimed(similar []Finding) {
	for i := range similar {
		f := &similar[i]
		explains := func(other Finding) bool {
			frames := other.said.Tracks.Frames
			return other.identity() == f.identity() && !other.hasWeakerKey(f) && frames.Retimed && frames.Changed == 0
		}
		if f.isInconclusive() && !Unchanged(f.said.Tracks.Sound) {
			f.said.explainedByOther = slices.ContainsFunc(similar, explains)
		}
	}
}
