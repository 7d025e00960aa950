package media

import (
	"io"

	"mirnode/internal/media/likeness"
	"mirnode/internal/media/picture"
	"mirnode/iscc"
)

// MaxPixels bounds a picture. One of that size can take over 2 GB while it is read.
const MaxPixels = picture.MaxPixels

// ImageCode returns the code of a picture: upright, on white, without an empty border, grey, and 32
// by 32. api/pages/js/iscc.js takes the same steps. Unlike [Code], it runs no other program, and so
// reads only JPEG, PNG, WebP, GIF, TIFF and BMP.
func ImageCode(file io.ReaderAt) (iscc.Code, error) {
	decoded, err := picture.Decode(file)
	if err != nil {
		return iscc.Code{}, err
	}
	return likeness.OwnCode(decoded.Cropped), nil
}
