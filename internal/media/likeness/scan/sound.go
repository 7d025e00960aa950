package scan

import (
	"context"
	"errors"
	"strings"

	"mirnode/client"
	"mirnode/internal/media/attachment"
	"mirnode/internal/media/convert"
	"mirnode/internal/media/sound"
	"mirnode/iscc/media"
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

// Sound is the first sound track of a recording. It is empty if the recording has none.
type Sound struct {
	sound.Sound

	partial bool // the file has further tracks, which nothing compares
}

// Sound decodes the sound of a recording, each time that it is called.
func (f *File) Sound(ctx context.Context) (*Sound, error) {
	if !IsRecording(f.mediaType) {
		return nil, media.ErrOther
	}
	tracks, err := convert.ListTracks(ctx, f.path, 60*sound.MostMinutes)
	s := &Sound{partial: tracks.Sound > 1 || tracks.Pictures && IsSound(f.mediaType)}
	decode := convert.Sound
	switch {
	case err != nil:
		return nil, err
	case tracks.Sound == 0:
		return s, nil
	case tracks.TooLong:
		return nil, sound.ErrTooLong
	case tracks.Pictures && media.IsVideo(f.mediaType):
		decode = convert.SoundOfVideo
		if s.Delay, err = convert.SoundDelay(ctx, f.path); err != nil {
			return nil, err
		}
	}
	if err := decode(ctx, f.path, sound.Rate, s); err != nil {
		if s.Seconds() > 60*sound.MostMinutes-1 { // the file's own times were wrong, and ffmpeg saw only a closed pipe
			err = sound.ErrTooLong
		}
		return nil, err
	}
	return s, nil
}

// CompareParts compares the sound with the parts of a signed code, of which there may be none. The result
// is empty if neither side has any sound to compare. Its outcome is ComparedUnknown if only one side has,
// if the code is malformed, or if the first track agrees and the file has others. wholeVideo means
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
	if wholeVideo {
		compare = s.CompareInVideo
	}
	track := compare(code)
	if s.partial && (track.Outcome == client.ComparedNoDifference || track.Outcome == client.ComparedCropped) {
		track.Outcome = client.ComparedUnknown
	}
	return track
}

// soundAttachments returns the parts of a recording's sound code. A silent video has none.
func (f *File) soundAttachments(ctx context.Context) ([]attachment.Named, error) {
	s, err := f.Sound(ctx)
	if err != nil {
		return nil, err
	}
	parts := s.Encode()
	if parts == nil && IsSound(f.mediaType) {
		return nil, ErrPlainSound
	}
	return attachment.Series(sound.Attachment, parts), nil
}
