package picture

import (
	"encoding/binary"
	"io"
	"strings"
)

// pngContent returns a PNG file with an end chunk right after its pixels, whatever follows them. The
// pixels have their own checksum, so a decoder still notices if some are missing.
func pngContent(file io.ReaderAt) io.Reader {
	const (
		endChunk   = "\x00\x00\x00\x00IEND\xae\x42\x60\x82"
		mostChunks = 1 << 18
	)
	at := int64(len("\x89PNG\r\n\x1a\n"))
	hasPixels := false
	for range mostChunks {
		header := bytesAt(file, at, 8)
		isPixels := string(header[4:]) == "IDAT"
		if hasPixels && !isPixels {
			return io.MultiReader(io.NewSectionReader(file, 0, at), strings.NewReader(endChunk))
		}
		if header[4] == 0 { // the file has ended
			break
		}
		hasPixels = isPixels
		at += 12 + int64(binary.BigEndian.Uint32(header))
	}
	return fromStart(file)
}

// pngBytesPerPixel returns the most memory that image/png takes for a file.
func pngBytesPerPixel(file io.ReaderAt) int {
	const depthAt, interlacedAt = 24, 28
	header := bytesAt(file, 0, interlacedAt+1)
	needed := 4
	if header[depthAt] == 16 {
		needed *= 2
	}
	if header[interlacedAt] != 0 {
		needed *= 2
	}
	return needed
}
