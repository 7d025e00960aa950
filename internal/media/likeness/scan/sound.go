package scan

import (
	"context"
	"errors"
	"strings"

	"mirnode/client"
	"mirnode/internal/media"
	"mirnode/internal/media/sound"
)

// ErrPlainSound means that a sound recording has nothing by which it could be recognised.
var ErrPlainSound = errors.New("its sound is too short, too quiet or too steady to be recognised")

// IsSound reports whether files of a media type are sound without pictures. They have no content code,
// and are found only by their sound code.
func IsSound(mediaType string) bool {
	return strings.HasPrefix(mediaType, "audio/") && mediaType != "audio/midi" || mediaType == "application/ogg"
}

// IsRecording reports whether files of a media type are videos or sound.
func IsRecording(mediaType string) bool { return media.IsVideo(mediaType) || IsSound(mediaType) }

// Sound is the sound that a player would play. It is empty if the recording has none.
type Sound struct {
	sound.Sound
	// Track is the number of the track that was decoded, counting from 1 among so many sound Tracks.
	Track, Tracks int

	partial     bool // the file has further tracks, or further sound, which nothing compares
	hasPictures bool
}

// Sound decodes the sound of a recording, each time that it is called.
func (f *File) Sound(ctx context.Context) (*Sound, error) {
	if !IsRecording(f.mediaType) {
		return nil, media.ErrOther
	}
	file := f.tracks(ctx)
	s := &Sound{Tracks: len(file.Sounds), hasPictures: len(file.Pictures) > 0}
	if s.Tracks == 0 && file.Err() == nil {
		return s, nil
	}
	if file.LastsBeyond(ctx, 60*sound.MostMinutes) {
		return nil, sound.ErrTooLong
	}
	heard, err := file.Sound(ctx, sound.Rate, s)
	if err != nil {
		return nil, err
	}
	s.Track = heard.Track.Index + 1
	s.partial = s.Tracks > 1 || file.Unaccounted || !heard.Complete || (s.hasPictures && IsSound(f.mediaType))
	if s.hasPictures {
		s.Delay, err = file.SoundDelay(ctx, heard.Track)
	}
	return s, err
}

// CompareParts compares the sound with the parts of a signed code, of which there may be none. The result
// is empty if neither side has any sound to compare. Its outcome is ComparedUnknown if only one side has,
// if the code is malformed, or if the track agrees and the file has other sound. wholeVideo means
// that the frames have shown a whole copy.
func (s *Sound) CompareParts(parts [][]byte, wholeVideo bool) client.Track {
	if len(parts) == 0 && !s.partial && s.Steady() {
		return client.Track{}
	}
	code, err := sound.Parse(parts)
	if err != nil {
		return client.Track{Outcome: client.ComparedUnknown}
	}
	compare := s.Compare
	switch {
	case wholeVideo:
		compare = s.CompareInVideo
	case !s.hasPictures:
		compare = s.CompareAlone
	}
	track := compare(code)
	if s.partial && (track.Outcome == client.ComparedNoDifference || track.Outcome == client.ComparedCropped) {
		track.Outcome = client.ComparedUnknown
	}
	return track
}
