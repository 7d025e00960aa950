package media

import (
	"context"
	"image"

	"mirnode/internal/media/picture"
)

// Grey returns the picture in a file as its code sees it: upright, on white, without a plain border,
// and grey. It reads the same formats as [Code], and returns the same errors.
func Grey(ctx context.Context, path string) (*image.Gray, error) {
	decoded, err := picture.Read(ctx, path)
	return decoded.Cropped, err
}
