package picture

import (
	"encoding/binary"
	"errors"
	"fmt"
	"image"
	"image/jpeg"
	"io"
	"math"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/image/bmp"
	"golang.org/x/image/tiff"
)

const convertHint = "save a copy as JPEG or PNG, for example with Preview on a Mac or Photos on Windows"

// rawExtensions are those of cameras' RAW files. Most of these files begin like any other TIFF.
var rawExtensions = strings.Fields(
	".3fr .arw .cr2 .cr3 .crw .dcr .dng .erf .iiq .kdc .mos .mrw .nef .nrw .orf .pef .raf .rw2 .rwl .sr2 .srf .srw")

var errRAW = errors.New("it is a camera's RAW file, which mir cannot develop. Export it as JPEG, and use that file")

func isRAW(path string) bool {
	return slices.Contains(rawExtensions, strings.ToLower(filepath.Ext(path)))
}

// isUnsupported reports whether a decoder has met a valid feature that it lacks.
func isUnsupported(err error) bool {
	return errors.As(err, new(jpeg.UnsupportedError)) || errors.As(err, new(tiff.UnsupportedError)) ||
		errors.Is(err, bmp.ErrUnsupported)
}

// explain turns the error of a decoder or a converter into one that says what the user can do.
func explain(cause error, path string, file *io.SectionReader, f format) error {
	program, convertible := converters[f]
	name := strings.TrimSpace(string(f) + " picture")
	switch {
	case isRAW(path):
		return errRAW
	case errors.Is(cause, exec.ErrNotFound):
		return fmt.Errorf("reading this %s picture needs %s. Install it, or %s", f, program.needs, convertHint)
	case errors.Is(cause, image.ErrFormat) && !convertible:
		return errors.New("its format is not JPEG, PNG, WebP, HEIC, AVIF, GIF, TIFF or BMP. You can " + convertHint)
	case (f == heicFormat || f == avifFormat) && hasWholeBoxes(file):
		return fmt.Errorf("the installed libheif cannot read this %s picture (%w). Pictures from recent phones need "+
			"libheif 1.18 or later with its decoder plugins. Upgrade it, or %s", f, cause, convertHint)
	case isUnsupported(cause):
		return fmt.Errorf("mir cannot read this kind of %s (%w). You can %s", name, cause, convertHint)
	}
	return fmt.Errorf("this %s is cut off, damaged or of an unsupported kind (%w). Get the file again, or %s",
		name, cause, convertHint)
}

// hasWholeBoxes reports whether a HEIC or AVIF file has its picture data, and ends where a box ends.
// A file that was cut off does not.
func hasWholeBoxes(file *io.SectionReader) bool {
	const maxBoxes = 1000
	var at int64
	hasData := false
	for range maxBoxes {
		var header [16]byte
		if n, _ := file.ReadAt(header[:], at); n < 8 {
			break
		}
		hasData = hasData || string(header[4:8]) == "mdat"
		size := int64(binary.BigEndian.Uint32(header[:]))
		switch size {
		case 0: // the box reaches to the end
			return hasData
		case 1:
			size = int64(binary.BigEndian.Uint64(header[8:]) & math.MaxInt64)
		}
		if size < 8 || size > file.Size()-at {
			return false
		}
		at += size
	}
	return hasData && at == file.Size()
}
