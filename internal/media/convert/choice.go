package convert

import (
	"context"
	"crypto/sha256"
	"slices"
)

// Of several video tracks, players show the first, while ffmpeg prefers the largest. In a phone's motion
// photo, the largest is a still.

// choosePictures selects the first of several video tracks that is not a still, if there is one.
func (r *Recording) choosePictures(ctx context.Context) {
	if len(r.Pictures) < 2 {
		return
	}
	p := r.readPackets(ctx)
	if i := slices.IndexFunc(r.Pictures, func(t Track) bool { return p.last[t] > p.first[t] }); i >= 0 {
		r.chosen = &r.Pictures[i]
	}
}

// pictureMap returns the arguments that give an output the chosen video track.
func (r *Recording) pictureMap() []string {
	if r.chosen == nil {
		return nil
	}
	return []string{"-map", r.chosen.specifier()}
}

// Largest returns the recording with the video track that ffmpeg prefers, from which other programs and
// earlier releases make their codes. It returns nil if r already reads those pictures.
func (r *Recording) Largest(ctx context.Context) *Recording {
	other := *r
	other.chosen = nil
	if r.chosen == nil || other.pictureDigest(ctx) == r.pictureDigest(ctx) {
		return nil
	}
	return &other
}

// pictureDigest identifies the pictures without decoding them. ffmpeg names its choice only in its log,
// which a file's tags can imitate.
func (r *Recording) pictureDigest(ctx context.Context) string {
	digest := sha256.New()
	output := append(r.pictureMap(), "-an", "-sn", "-c", "copy", "-f", "framecrc", "-")
	_ = r.read(ctx, nil, output, digest, "") // decoding reports any damage
	return string(digest.Sum(nil))
}
