package media

import (
	"context"
	"errors"
	"strings"

	"mirnode/internal/media/likeness"
	"mirnode/iscc"
)

// ErrOther means that a file is neither a picture nor a video.
var ErrOther = errors.New("only pictures and videos have a content code")

// Has reports whether files of a media type are pictures or videos.
func Has(mediaType string) bool {
	return strings.HasPrefix(mediaType, "image/") || IsVideo(mediaType)
}

// IsVideo reports whether files of a media type are videos.
func IsVideo(mediaType string) bool {
	return strings.HasPrefix(mediaType, "video/") || mediaType == "application/mxf"
}

// Code returns the code of a file with a media type like image/jpeg. The error says why it has none.
func Code(ctx context.Context, path, mediaType string) (c iscc.Code, err error) {
	switch {
	case IsVideo(mediaType):
		c, err = videoCode(ctx, path)
	case strings.HasPrefix(mediaType, "image/"):
		c, err = fileImageCode(ctx, path)
	default:
		err = ErrOther
	}
	if err == nil && c.Blank() {
		return iscc.Code{}, likeness.ErrBlank
	}
	return c, err
}

func fileImageCode(ctx context.Context, path string) (iscc.Code, error) {
	grey, err := Grey(ctx, path)
	if err != nil {
		return iscc.Code{}, err
	}
	return likeness.OwnCode(grey), nil
}
