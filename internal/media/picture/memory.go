package picture

import (
	"errors"
	"fmt"
	"io"
)

// MaxPixels bounds a picture. One of that size can take over 2 GB while it is read.
const MaxPixels = 128_000_000

// A decoder allocates the whole picture as soon as it has read the header, so a header alone can
// exhaust the memory. Large pictures are therefore checked first.
const (
	// uncheckedPixels is the size up to which a picture is simply decoded.
	uncheckedPixels = 1_000_000
	// heapStep is how many bytes more than it needs the Go runtime may reserve.
	heapStep = 64 << 20
	// maxPixelsPerByte is the best compression of a picture that shows anything. A blank
	// black-and-white PNG reaches about twice as much.
	maxPixelsPerByte = 4096
)

// These are the bytes of memory that each pixel takes.
const (
	greyBytes     = 3  // for the grey values as they are stored, upright, and without the border
	smallBytes    = 2  // in package smalljpeg, with the grey values that are made of its result
	bufferedBytes = 11 // in a decoder or a converter that holds the colours in several forms
	deepBytes     = 16 // the same with 16 bits a channel
)

// errTooLarge is wrapped by the errors about pictures that are not decoded because of their size.
var errTooLarge = errors.New("the picture is too large to read")

// checkSize returns an error that wraps errTooLarge if a picture of this size must not be decoded
// in a way that takes bytesPerPixel.
func checkSize(file io.ReaderAt, width, height, bytesPerPixel int) error {
	refuse := func(format string, args ...any) error {
		return fmt.Errorf("%w: it declares %d by %d pixels, %s", errTooLarge, width, height, fmt.Sprintf(format, args...))
	}
	if width < 1 || height < 1 || width > MaxPixels/height || max(width, height) > 1<<16 {
		return refuse("and the limit is %d million pixels and 65,536 on each side", MaxPixels/1_000_000)
	}
	pixels := int64(width) * int64(height)
	if pixels <= uncheckedPixels {
		return nil
	}
	if n, _ := file.ReadAt(make([]byte, 1), pixels/maxPixelsPerByte); n == 0 {
		return refuse("but the file is far too short to hold them")
	}
	if needed := pixels*int64(bytesPerPixel) + heapStep; !mayAllocate(needed) {
		return refuse("which can take %d MB of memory, more than this process is allowed to use", needed/1_000_000)
	}
	return nil
}
