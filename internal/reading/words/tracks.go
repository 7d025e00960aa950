package words

import (
	"fmt"
	"math"
	"slices"

	"mirnode/client"
	"mirnode/internal/format/language"
	"mirnode/internal/media/extent"
	"mirnode/internal/reading/position"
)

// This file words a recording whose frames or sound were compared. The sentence says how it matches,
// and the line below it says what was compared and which seconds differ.

// restsOnTracks reports whether the comparison of a recording has anything to say about its match.
func restsOnTracks(s *position.Said) bool {
	sound := s.Tracks.Sound
	switch s.Match {
	case position.MatchAlike:
		return position.Unchanged(sound)
	case position.MatchRelated, position.MatchLayout:
		return sound.Share > 0
	case position.MatchCopy:
		return unchangedTracks(s.Tracks) != ""
	default:
		return s.HasTracks()
	}
}

func (w wording) aboutRecording(s *position.Said, form string) Sentence {
	switch s.Match {
	case position.MatchCopy:
		return w.aboutCopy(s, form, nounOf(s))
	case position.MatchDiffers:
		return w.aboutChangedRecording(s)
	case position.MatchPart, position.MatchCrop:
		return w.aboutPartOfRecording(s)
	case position.MatchOverlap:
		if s.Tracks.Sound.Share > 0 {
			return w.withStatement("tracks.overlap.sound", s)
		}
		return w.withStatement("tracks.overlap", s)
	default:
		return w.aboutSimilarFile(s, form)
	}
}

func (w wording) aboutChangedRecording(s *position.Said) Sentence {
	if !position.IsSound(s.Found) && !position.Changed(s.Tracks.Frames) {
		return w.withNoun("tracks.differs.sound", s)
	}
	return w.withNoun("tracks.differs", s)
}

func (w wording) aboutPartOfRecording(s *position.Said) Sentence {
	key := "tracks.only.frames"
	switch {
	case s.Match == position.MatchCrop && hasMore(s):
		key = "tracks.crop.part"
	case s.Match == position.MatchCrop:
		key = "tracks.crop"
	case hasMore(s):
		key = "tracks.part"
	}
	if s.Extent == extent.Frames {
		return w.say("extent.frames", w.withNoun(key, s))
	}
	return w.withNoun(key, s)
}

// hasMore reports whether the reader's file has something before, after or around the signed one.
func hasMore(s *position.Said) bool {
	return s.Partial() || s.Tracks.Frames.Extended || s.Tracks.Sound.Extended
}

// withNoun is withStatement for a text that calls both files a video, or both a recording.
func (w wording) withNoun(key string, s *position.Said) Sentence {
	return w.withStatementAbout(nounOf(s), key, s)
}

func nounOf(s *position.Said) language.Form {
	if position.IsSound(s.Found) {
		return "recording"
	}
	return "video"
}

// unchangedTracks returns the end of the keys that name the tracks without a difference, or "".
func unchangedTracks(t client.Tracks) string {
	switch {
	case position.Unchanged(t.Frames) && position.Unchanged(t.Sound):
		return ".both"
	case position.Unchanged(t.Frames):
		return ".frames"
	case position.Unchanged(t.Sound):
		return ".sound"
	}
	return ""
}

// isOutOfStep reports whether nothing differs but the timing of the sound against the pictures.
func isOutOfStep(t client.Tracks) bool {
	return position.Unchanged(t.Frames) && t.Sound.Retimed && len(t.Sound.Differs) == 0
}

func (v voice) caveatOfRecording(s *position.Said) string {
	key := string(s.Match)
	switch {
	case s.Uncompared:
		key = "uncompared"
	case s.Extent == extent.Scene || s.Extent == extent.Frames:
		key = string(s.Extent)
	case s.Match == position.MatchCopy && position.Unchanged(s.Tracks.Frames):
		return v.caveatOfGap(s.Tracks.Frames.Gap)
	case s.Match == position.MatchAlike:
		key = string(extent.Scene)
	case s.Match == position.MatchCrop && !s.Claims():
		key = "crop.warned"
	case s.Match == position.MatchDiffers && isOutOfStep(s.Tracks):
		key = "shifted"
	case s.Match == position.MatchDiffers && !position.Changed(s.Tracks.Frames):
		key = "differs.sound"
	}
	return v.text("caveat.tracks." + key)
}

// caveatOfGap says how long a change of the picture can be without touching a compared frame. The
// seconds are 0 if they are not known, as in an older link.
func (v voice) caveatOfGap(seconds int) string {
	const mostSeconds = 120
	switch {
	case seconds == 0:
		return v.text("caveat.gap")
	case seconds > mostSeconds:
		return v.text("caveat.gap.minutes", (seconds+59)/60)
	}
	return v.text("caveat.gap.seconds", seconds)
}

// trackFindings returns sentences about where a recording differs, and where it does not. A file that is
// only possibly related gets none.
func (v voice) trackFindings(s *position.Said) (findings []string) {
	if s.Match.Weak() {
		return nil
	}
	frames, sound := s.Tracks.Frames, s.Tracks.Sound
	if isOutOfStep(s.Tracks) {
		findings = append(findings, v.text("tracks.shifted"))
	} else if frames.Retimed || sound.Retimed {
		findings = append(findings, v.text("tracks.retimed"))
	}
	if position.Changed(frames) && len(frames.Differs) > 0 {
		findings = append(findings, v.withTimes("tracks.frames.at", frames.Differs))
	}
	if key := "tracks.sound." + string(sound.Outcome); position.Changed(sound) && Has(key) {
		findings = append(findings, v.text(key))
	} else if len(sound.Differs) > 0 {
		findings = append(findings, v.withTimes("tracks.sound.at", sound.Differs))
	}
	switch unchanged := unchangedTracks(s.Tracks); {
	case unchanged == "":
	case hasMore(s) || frames.Outcome == client.ComparedCropped || sound.Outcome == client.ComparedCropped:
		findings = append(findings, v.text("tracks.unchanged.shared"+unchanged, frames.Count))
	default:
		findings = append(findings, v.text("tracks.unchanged"+unchanged, frames.Count))
	}
	return findings
}

// withTimes returns a text that names the first of some spans in seconds, as in "0:05–0:07 and 1:10".
func (v voice) withTimes(key string, spans []client.Span) string {
	var times []string
	for _, span := range spans[:min(len(spans), position.MostSpans)] {
		// A link has tenths of a second, and must give the same words.
		from, to := math.Round(10*span.From)/10, math.Round(10*span.To)/10
		text := playerTime(int(from))
		if to > from {
			text += "–" + playerTime(int(math.Ceil(to)))
		}
		times = append(times, text)
	}
	times = slices.Compact(times) // two frames can lie in one second
	if len(spans) > position.MostSpans {
		return v.text(key+".more", v.Commas(times))
	}
	return v.text(key, v.List(times))
}

// playerTime writes a time as a player shows it: 0:07, or 1:02:03.
func playerTime(seconds int) string {
	if seconds < 3600 {
		return fmt.Sprintf("%d:%02d", seconds/60, seconds%60)
	}
	return fmt.Sprintf("%d:%02d:%02d", seconds/3600, seconds/60%60, seconds%60)
}
