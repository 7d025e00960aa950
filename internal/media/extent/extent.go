// Package extent says how much of a file a comparison has seen.
//
// Codes are made from one picture, but a file can also have further pages, frames or pictures. [Of]
// finds those from the structure of the file, without decoding it. api/pages/js/extent.js does the same in
// JavaScript, and this package's test gives both the same files.
package extent

import (
	"bufio"
	"encoding/binary"
	"io"
	"math"
	"strings"
)

// Extent names the part of a reader's file on which a match rests.
type Extent string

// The values of [Extent].
const (
	Whole      Extent = ""
	FirstPage  Extent = "first-page"  // of a PDF
	FirstFrame Extent = "first-frame" // of an animation
	OnePicture Extent = "one-picture" // of several in one file
	Scene      Extent = "scene"       // of a video whose frames were not compared
	Frames     Extent = "frames"      // of a video whose sound could not be compared
)

// OnePart reports whether only one page, frame or picture of the file was read.
func (e Extent) OnePart() bool { return e == FirstPage || e == FirstFrame || e == OnePicture }

// mostParts bounds the chunks or boxes that are read in a row.
const mostParts = 1 << 16

// Of returns the part of a file that its first picture shows. A file of a format that can hold several
// is Whole only if its structure shows that it has one. Every PDF is FirstPage, because only a PDF
// reader can count pages.
func Of(file io.ReaderAt) Extent {
	switch start := string(bytesAt(file, 0, 32)); {
	case strings.HasPrefix(start, "%PDF-"):
		return FirstPage
	case strings.HasPrefix(start, "GIF8"):
		return ofGIF(file)
	case strings.HasPrefix(start, "\x89PNG"):
		return ofPNG(file)
	case strings.HasPrefix(start, "RIFF") && start[8:16] == "WEBPVP8X":
		const animated = 2
		if start[20]&animated != 0 {
			return FirstFrame
		}
	case strings.HasPrefix(start, "II*\x00"):
		return ofTIFF(file, binary.LittleEndian)
	case strings.HasPrefix(start, "MM\x00*"):
		return ofTIFF(file, binary.BigEndian)
	case start[4:8] == "ftyp":
		return ofHEIF(file)
	}
	return Whole
}

// bytesAt returns size bytes of a file, with zeros for those that cannot be read.
func bytesAt(file io.ReaderAt, offset int64, size int) []byte {
	b := make([]byte, size)
	n, _ := file.ReadAt(b, offset)
	clear(b[n:])
	return b
}

// ofPNG looks for the chunk that announces an animation, which comes before the pixels.
func ofPNG(file io.ReaderAt) Extent {
	at := int64(8)
	for range mostParts {
		header := bytesAt(file, at, 8)
		switch string(header[4:]) {
		case "IDAT":
			return Whole
		case "acTL", "\x00\x00\x00\x00":
			return FirstFrame
		}
		at += 12 + int64(binary.BigEndian.Uint32(header))
	}
	return FirstFrame
}

// ofTIFF checks whether the first directory links to another.
func ofTIFF(file io.ReaderAt, order binary.ByteOrder) Extent {
	const entryBytes = 12
	directory := int64(order.Uint32(bytesAt(file, 4, 4)))
	entries := int64(order.Uint16(bytesAt(file, directory, 2)))
	if order.Uint32(bytesAt(file, directory+2+entries*entryBytes, 4)) != 0 {
		return OnePicture
	}
	return Whole
}

// ofGIF skips from block to block until it meets a second frame, or the end.
func ofGIF(file io.ReaderAt) Extent {
	const extension, frame, trailer = '!', ',', ';'
	r := bufio.NewReader(io.NewSectionReader(file, 0, math.MaxInt64))
	// byteAfter skips some bytes, and returns the next one. That is 0 at the end of the file.
	byteAfter := func(skipped int) int {
		_, _ = r.Discard(skipped)
		b, _ := r.ReadByte()
		return int(b)
	}
	hasFrame := false
	screenFlags := byteAfter(10)
	for block := byteAfter(2 + paletteBytes(screenFlags)); block != trailer; block = byteAfter(0) {
		header := 1 // an extension's label, or a frame's code size
		if block == frame && !hasFrame {
			hasFrame = true
			header += paletteBytes(byteAfter(8))
		} else if block != extension {
			return FirstFrame
		}
		for size := byteAfter(header); size > 0; {
			size = byteAfter(size)
		}
	}
	return Whole
}

// paletteBytes returns the size of the colour table that a GIF's flags announce.
func paletteBytes(flags int) int {
	if flags&0x80 == 0 {
		return 0
	}
	return 6 << (flags & 7)
}
