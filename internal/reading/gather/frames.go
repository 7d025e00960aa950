package gather

import (
	"context"
	"fmt"
	"slices"

	"mirnode/client"
	"mirnode/internal/media/attachment"
	"mirnode/internal/media/detail"
	"mirnode/internal/media/footage"
)

// ComparedVideo has the frames of one similar video that were compared.
type ComparedVideo struct {
	ArtifactHash string             `json:"artifactHash"`
	Frames       []footage.Sighting `json:"frames"`

	Match *client.Match `json:"-"`
}

// compareFrames compares a video with each match that has frames, and notes the outcomes in them. If a
// comparison fails, the reader gets a warning, and the match counts as not compared.
func (f *File) compareFrames(ctx context.Context, hash string, found *Found) error {
	for _, m := range found.Similar.All() {
		attached := attachment.Read(m.Attachments, footage.Family)
		if f.video == nil || attached == nil || m.ArtifactHash == hash {
			continue
		}
		video := f.video
		if found.byLargest[m.ArtifactHash] {
			video = f.largest.video
		}
		result, err := video.Compare(ctx, attached)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			warning := fmt.Sprintf("The frames of %s are not compared: %v.", f.path, err)
			if !slices.Contains(found.Warnings, warning) {
				found.Warnings = append(found.Warnings, warning)
			}
		}
		NoteFrames(m, result)
		if len(result.Frames) > 0 {
			found.Videos = append(found.Videos, ComparedVideo{m.ArtifactHash, result.Frames, m})
		}
	}
	return nil
}

// NoteFrames gives a match the result of comparing its frames, in the form that package position reads.
func NoteFrames(m *client.Match, r footage.Result) {
	track := client.Track{
		Outcome: client.Comparison(r.Outcome), Count: len(r.Frames), Share: r.Share, Changed: r.Changed,
		Gap: r.Gap, Retimed: r.Retimed, Extended: r.Share > 0 && r.Share < 1,
	}
	if r.Outcome == detail.NoDifference && (r.Excerpt || r.Cropped) {
		track.Outcome = client.ComparedCropped
	}
	for _, span := range r.Differs {
		track.Differs = append(track.Differs, client.Span(span))
	}
	m.Tracks.Frames = track
	m.Compared = track.Outcome
	m.ComparedShare = r.Area
}
