package gather

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"mirnode/client"
	"mirnode/internal/media/attachment"
	"mirnode/internal/media/keypoint"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/media/sound"
	"mirnode/internal/reading/position"
)

// Sound is compared whenever a match has a sound code, which sends nothing. It is searched for only if
// the reader asks for that, because its marks reveal something about what is said.

// soundTrack is the sound of a reader's recording. It is decoded on first use.
type soundTrack struct {
	file  *scan.File // nil unless the reader has a recording
	heard *scan.Sound
	err   error

	wanted bool     // the reader has agreed to a search
	marks  []uint64 // for that search
}

func (t *soundTrack) unsearched() bool { return t.file != nil && !t.wanted }

func (t *soundTrack) listen(ctx context.Context) (*scan.Sound, error) {
	if t.heard == nil && t.err == nil {
		t.heard, t.err = t.file.Sound(ctx)
	}
	return t.heard, t.err
}

// SearchSound makes [File.Ask] also send the marks of a recording's sound. It does nothing for other
// files. If a file has only sound and that cannot be read, it sets Unreadable.
func (f *File) SearchSound(ctx context.Context) {
	if f.sound.file == nil {
		return
	}
	f.sound.wanted = true
	switch err := f.makeMarks(ctx); {
	case err == nil:
	case !f.hasPictures():
		f.Unreadable = cmp.Or(f.Unreadable, err)
		if !errors.Is(err, scan.ErrPlainSound) { // nothing has failed if there is nothing to search for
			f.unsearched = position.SearchFailed
		}
	default:
		f.warnings = append(f.warnings, fmt.Sprintf("%s is searched for only by its pictures: %v.", f.path, err))
	}
}

func (f *File) makeMarks(ctx context.Context) error {
	if err := f.sound.file.CheckRegular(); err != nil {
		return err
	}
	heard, err := f.sound.listen(ctx)
	if err != nil {
		return err
	}
	if heard.Seconds() == 0 {
		return errors.New("it has no sound")
	}
	marks := heard.Marks()
	if marks == nil || heard.Steady() {
		return scan.ErrPlainSound
	}
	f.sound.marks = marks
	return nil
}

// searchWithSound searches by a file's pictures, and then by its sound if the reader has agreed to that.
// The marks go in a request of their own, so that they are sent only once for all framings of a video.
func (f *File) searchWithSound(ctx context.Context, node Node, filter client.Filter) (found Found, err error) {
	if f.hasPictures() {
		found, err = f.searchAllTracks(ctx, node, filter)
	}
	if err != nil || f.sound.marks == nil {
		return found, err
	}
	heard, err := sendCodes(ctx, node, client.Codes{Sound: keypoint.FormatWords(f.sound.marks)}, filter)
	if err != nil || !f.hasPictures() {
		return heard, err
	}
	addCandidates(&found.Similar, &heard.Similar)
	return found, nil
}

// addCandidates adds the files that only the search by sound has found.
func addCandidates(to, heard *client.Similar) {
	listed := map[string]bool{}
	for _, m := range to.All() {
		for i := range m.Assertions {
			listed[m.Assertions[i].ID] = true
		}
	}
	to.Sound = heard.Sound
	for _, m := range heard.Candidates {
		if len(m.Assertions) > 0 && !listed[m.Assertions[0].ID] {
			to.Candidates = append(to.Candidates, m)
		}
	}
}

// compareSound notes the outcome in each match that has attachments. A match without a sound code gets
// one too if its frames were compared, so that an answer never passes over sound that was added.
func (f *File) compareSound(ctx context.Context, hash string, found *Found) error {
	if f.sound.file == nil {
		return nil
	}
	for _, m := range found.Similar.All() {
		parts := attachment.Read(m.Attachments, sound.Attachment)
		if m.ArtifactHash == hash || parts == nil && m.Tracks.Frames.Outcome == "" {
			continue
		}
		m.Tracks.Sound.Outcome = client.ComparedUnknown
		if heard, err := f.sound.listen(ctx); err == nil {
			// An excerpt of a still scene fits anywhere, so its frames cannot say where the sound belongs.
			wholeVideo := m.Tracks.Frames.Outcome == client.ComparedNoDifference && !m.Tracks.Frames.Extended
			m.Tracks.Sound = heard.CompareParts(parts, wholeVideo)
		}
		if share := m.Tracks.Sound.Share; f.Unreadable != nil && share > 0 { // sound alone never makes a video a copy
			m.Tracks.Sound = client.Track{Outcome: client.ComparedSharedPart, Share: share}
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
	if f.sound.err != nil {
		found.Warnings = append(found.Warnings, fmt.Sprintf("%s is compared without sound: %v.", f.path, f.sound.err))
	}
	return nil
}
