package scan

import (
	"context"

	"mirnode/internal/format/attachment"
	"mirnode/internal/format/keypoint"
)

// Attachments returns the named data that a signer publishes so that readers can compare the file in
// detail. If some of it cannot be made, the error says why, and the rest is still returned.
func (f *File) Attachments(ctx context.Context) ([]attachment.Named, error) {
	if IsRecording(f.mediaType) {
		return f.soundAttachments(ctx)
	}
	if data := f.Keypoints(ctx); data != nil {
		return []attachment.Named{{Name: keypoint.Attachment, Data: data}}, nil
	}
	return nil, ctx.Err()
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
