package scan

import (
	"context"

	"mirnode/internal/format/keypoint"
)

// Keypoints returns the keypoints that a signer publishes after the detail code. It returns nil if the
// picture has too few, or if [File.Picture] fails.
func (f *File) Keypoints(ctx context.Context) []byte {
	picture, err := f.Picture(ctx)
	if err != nil {
		return nil
	}
	return keypoint.Encode(picture)
}
