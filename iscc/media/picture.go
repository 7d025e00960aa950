package media

import (
	"context"
	"errors"
	"fmt"
	"image"
	_ "image/gif" // the formats that are read
	_ "image/jpeg"
	_ "image/png"
	"io"
	"os"
	"os/exec"
	"path/filepath"

	_ "golang.org/x/image/bmp" // as above
	_ "golang.org/x/image/tiff"
	_ "golang.org/x/image/webp"
)

const convertHint = "save a copy as JPEG or PNG, for example with Preview on a Mac or Photos on Windows"

// readGrey returns the picture in a file upright, grey and without a plain border. If Go's decoders
// cannot read it, another program converts it first. The error says what the user can do.
func readGrey(ctx context.Context, path string) (grey, error) {
	file, err := os.Open(path)
	if err != nil {
		return grey{}, err
	}
	defer file.Close() //nolint:errcheck // it was only read
	info, err := file.Stat()
	if err != nil {
		return grey{}, err
	}
	m := readMetadata(io.NewSectionReader(file, 0, info.Size()))
	g, err := decodeGrey(file, m)
	if err == nil || errors.Is(err, errTooLarge) {
		return g, err
	}
	convert, known := converters[m.format]
	switch {
	case errors.Is(err, image.ErrFormat) && !known:
		return g, errors.New("its format is not JPEG, PNG, WebP, HEIC, AVIF, GIF, TIFF or BMP. You can " + convertHint)
	case !known || m.width == 0 || m.unconvertible:
		return g, unreadable(m.format, err)
	}
	if err := checkSize(file, m.width, m.height); err != nil {
		return g, err
	}
	g, err = readConverted(ctx, path, m, convert)
	switch {
	case errors.Is(err, exec.ErrNotFound):
		return g, fmt.Errorf("reading this %s picture needs %s. Install it, or %s", m.format, convert.needs, convertHint)
	case err != nil:
		return g, unreadable(m.format, err)
	}
	return g, nil
}

func unreadable(f format, cause error) error {
	what := "picture"
	if f != "" {
		what = string(f) + " picture"
	}
	return fmt.Errorf("this %s is cut off, damaged or of an unsupported kind (%w). Get the file again, or %s",
		what, cause, convertHint)
}

// decodeGrey is readGrey with Go's decoders alone.
func decodeGrey(file io.ReaderAt, m metadata) (grey, error) {
	if m.planar {
		return grey{}, errors.New("the TIFF stores each colour separately")
	}
	size, _, err := image.DecodeConfig(fromStart(file))
	if err != nil {
		return grey{}, err
	}
	if err := checkSize(file, size.Width, size.Height); err != nil {
		return grey{}, err
	}
	picture, _, err := image.Decode(fromStart(file))
	if err != nil {
		return grey{}, err
	}
	return greyOf(picture, image.Rect(0, 0, size.Width, size.Height), m.orientation), nil
}

// converter is a program that writes the picture in a file, whose path is absolute, as a PNG file.
type converter struct {
	needs string // what the user has to install
	run   func(ctx context.Context, from, to string) error
}

// HEIC and AVIF are left to libheif, because many versions of ffmpeg return one tile of such a picture,
// or do not turn it, and report no error.
var converters = map[format]converter{
	jpegFormat: {"the program ffmpeg", convertWithFFmpeg},
	tiffFormat: {"the program ffmpeg", convertWithFFmpeg},
	heicFormat: {libheif, convertWithLibheif},
	avifFormat: {libheif, convertWithLibheif},
}

func readConverted(ctx context.Context, path string, m metadata, convert converter) (grey, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return grey{}, err
	}
	dir, err := os.MkdirTemp("", "mir-picture-")
	if err != nil {
		return grey{}, err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // a temporary folder
	converted := filepath.Join(dir, "picture.png")
	if err := convert.run(ctx, path, converted); err != nil {
		return grey{}, err
	}
	file, err := os.Open(converted)
	if err != nil {
		return grey{}, err
	}
	defer file.Close() //nolint:errcheck // it was only read
	return decodeGrey(file, metadata{orientation: m.orientation})
}
