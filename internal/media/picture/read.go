// Package picture reads picture files into the grey values from which all codes are made.
//
// [Read] keeps every pixel, as the exact code of ISO 24138 requires. [ReadReduced] is several times as
// fast for large pictures, and serves for signing and looking up. Nodes never use this package, because
// files stay with their owners. All functions are safe for concurrent use.
package picture

import (
	"context"
	"errors"
	"fmt"
	"image"
	"io"
	"os"
	"os/exec"
	"path/filepath"

	"mirnode/internal/media/convert"
)

// Picture is a picture as a viewer shows it on white, in grey. Both images begin at 0, 0. They are the
// same image if there is no border, so they must not be changed.
type Picture struct {
	// Whole has the picture with its border, as detail codes see it.
	Whole *image.Gray
	// Cropped lacks any plain border, as content codes see it.
	Cropped *image.Gray
}

// Read returns the picture in a file at its full size. If Go's decoders cannot read it, another
// program converts it first. The error says what the user can do.
func Read(ctx context.Context, path string) (Picture, error) {
	file, err := os.Open(path)
	if err != nil {
		return Picture{}, err
	}
	defer file.Close() //nolint:errcheck // it was only read
	info, err := file.Stat()
	if err != nil {
		return Picture{}, err
	}
	content := io.NewSectionReader(file, 0, info.Size())
	m := readMetadata(content)
	if m.holdsJPEG && isRAW(path) { // its first picture is a small preview, or the sensor's data
		return Picture{}, errRAW
	}
	picture, err := decode(file, m)
	if err == nil || errors.Is(err, errTooLarge) {
		return picture, err
	}
	if program, known := converters[m.format]; known && m.width != 0 && !m.unconvertible {
		if err := checkSize(file, m.width, m.height, bufferedBytes); err != nil {
			return Picture{}, err
		}
		picture, err = readConverted(ctx, path, m.orientation, program.run)
	}
	if err != nil {
		return Picture{}, explain(err, path, content, m.format)
	}
	return picture, nil
}

// ReadFirstPage has pdftoppm draw the first page of a PDF. The error says what the user can do.
func ReadFirstPage(ctx context.Context, path string) (Picture, error) {
	page, err := readConverted(ctx, path, orientation{}, convert.FirstPage)
	switch {
	case errors.Is(err, exec.ErrNotFound):
		return page, errors.New("reading a PDF's first page needs the program pdftoppm (the package poppler-utils " +
			"on Debian and Ubuntu, or poppler in Homebrew). Install it, or use a picture of the page too")
	case errors.Is(err, convert.ErrMissingText):
		return page, fmt.Errorf("%w, because a language pack or a font is missing. Install the package poppler-data "+
			"and fonts for the document's language, or use a picture of the page too", err)
	case err != nil:
		return page, fmt.Errorf("pdftoppm cannot draw its first page (%w). Use a picture of the page too", err)
	}
	return page, nil
}

// converter is a program that writes the picture in a file, whose path is absolute, as a PNG file.
type converter struct {
	needs string // what the user has to install
	run   func(ctx context.Context, from, to string) error
}

const libheif = "libheif's program heif-dec or heif-convert (the package libheif-examples on Debian and Ubuntu, " +
	"or libheif in Homebrew)"

// HEIC and AVIF are left to libheif, because many versions of ffmpeg return one tile of such a picture,
// or do not turn it, and report no error.
var converters = map[format]converter{
	jpegFormat: {"the program ffmpeg", convert.JPEGOrTIFF},
	tiffFormat: {"the program ffmpeg", convert.JPEGOrTIFF},
	heicFormat: {libheif, convert.HEIF},
	avifFormat: {libheif, convert.HEIF},
}

func readConverted(
	ctx context.Context, path string, o orientation, run func(ctx context.Context, from, to string) error,
) (Picture, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return Picture{}, err
	}
	dir, err := os.MkdirTemp("", "mir-picture-")
	if err != nil {
		return Picture{}, err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // a temporary folder
	converted := filepath.Join(dir, "picture.png")
	if err := run(ctx, path, converted); err != nil {
		return Picture{}, err
	}
	file, err := os.Open(converted)
	if err != nil {
		return Picture{}, err
	}
	defer file.Close() //nolint:errcheck // it was only read
	return decode(file, metadata{format: pngFormat, orientation: o})
}
