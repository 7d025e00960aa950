package scan

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"mirnode/internal/media/attachment"
	"mirnode/internal/media/footage"
	"mirnode/internal/media/keypoint"
	"mirnode/internal/media/sound"
	"mirnode/iscc/media"
)

// Attachments returns the named data that a signer publishes so that readers can compare the file in
// detail. If some of it cannot be made, the error says why, and the rest is still returned.
func (f *File) Attachments(ctx context.Context) ([]attachment.Named, error) {
	if media.IsVideo(f.mediaType) {
		return f.videoAttachments(ctx)
	}
	if IsSound(f.mediaType) {
		return f.soundAttachments(ctx)
	}
	if data := f.Keypoints(ctx); data != nil {
		return []attachment.Named{{Name: keypoint.Attachment, Data: data}}, nil
	}
	return nil, ctx.Err()
}

// IsLasting reports whether an error of [File.Attachments] is due to the file, so that trying again is useless.
func IsLasting(err error) bool {
	return errors.Is(err, footage.ErrUnfit) || errors.Is(err, ErrPlainSound) || errors.Is(err, sound.ErrTooLong)
}

func (f *File) videoAttachments(ctx context.Context) ([]attachment.Named, error) {
	video, err := f.Video(ctx)
	if err != nil {
		return nil, err
	}
	frames, framesErr := video.Frames(ctx)
	parts, soundErr := f.soundAttachments(ctx)
	all := append(attachment.Series(footage.Family, frames), parts...)
	if framesErr != nil && soundErr != nil {
		return all, fmt.Errorf("%w, and %w", framesErr, soundErr)
	}
	return all, cmp.Or(framesErr, soundErr)
}

// Keypoints returns the keypoints that a signer publishes after the detail code. It returns nil if the
// picture has too few, or if [File.Picture] fails.
func (f *File) Keypoints(ctx context.Context) []byte {
	picture, err := f.Picture(ctx)
	if err != nil {
		return nil
	}
	return keypoint.Encode(picture)
}
