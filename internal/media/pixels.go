package media

import (
	"context"
	"image"

	"mirnode/internal/media/convert"
	"mirnode/internal/media/picture"
)

// Grey returns the picture in a file as its code sees it: upright, on white, without a plain border,
// and grey. It reads the same formats as [Code], and returns the same errors.
func Grey(ctx context.Context, path string) (*image.Gray, error) {
	decoded, err := picture.Read(ctx, path)
	return decoded.Cropped, err
}

// Uncropped is [Grey] with the picture's border.
func Uncropped(ctx context.Context, path string) (*image.Gray, error) {
	decoded, err := picture.Read(ctx, path)
	return decoded.Whole, err
}

// Frames has ffmpeg read up to ten hours of a video, and passes perSecond frames of each second to
// take. They are the frames that a player shows at those moments, grey and stretched to a square of
// side pixels. A frame is only valid until take returns. Frames fails if the video is cut off, even
// after it has passed some frames on. The media type after the path is not used.
func Frames(ctx context.Context, path, _ string, perSecond, side int, take func(*image.Gray)) error {
	_, err := convert.Open(ctx, path).Scan(ctx, convert.Pass{Take: take, PerSecond: perSecond, Side: side})
	return err
}
