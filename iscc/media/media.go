// Package media makes the content codes of files. It decodes pictures itself, and has ffmpeg read videos. Nodes never
// use it: files stay with who has them. All functions are safe for concurrent use.
package media

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"mirnode/iscc"
)

// ErrOther means that a file is neither a picture nor a video.
var ErrOther = errors.New("only pictures and videos have a content code")

// Has reports whether files of a media type are pictures or videos.
func Has(mediaType string) bool {
	return strings.HasPrefix(mediaType, "image/") || strings.HasPrefix(mediaType, "video/")
}

// Code returns the code of a file with a media type like image/jpeg. The error says why it has none.
func Code(ctx context.Context, path, mediaType string) (c iscc.Code, err error) {
	switch {
	case strings.HasPrefix(mediaType, "video/"):
		c, err = videoCode(ctx, path)
	case strings.HasPrefix(mediaType, "image/"):
		c, err = fileImageCode(path)
	default:
		err = ErrOther
	}
	if err == nil && c.Blank() {
		return iscc.Code{}, errors.New("it shows too little to be told from others")
	}
	return c, err
}

func fileImageCode(path string) (iscc.Code, error) {
	file, err := os.Open(path)
	if err != nil {
		return iscc.Code{}, err
	}
	defer file.Close() //nolint:errcheck // it was only read
	c, err := ImageCode(file)
	if errors.Is(err, errTooLarge) {
		return c, err
	}
	if err != nil {
		return c, fmt.Errorf("it is no whole, plain JPEG, PNG, WebP, GIF, TIFF or BMP (%w). If it is cut off, get it "+
			"again; other pictures may work in a browser", err)
	}
	return c, nil
}
