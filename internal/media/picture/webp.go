package picture

import (
	"bytes"
	"encoding/binary"
	"errors"
	"image"
	"image/draw"
	"io"
	"slices"

	"golang.org/x/image/riff"
	"golang.org/x/image/webp"
)

// webpChunk returns the first chunk with a name, and its length. The error is io.EOF if there is none.
func webpChunk(file io.ReaderAt, name string) (io.Reader, uint32, error) {
	_, chunks, err := riff.NewReader(fromStart(file))
	if err != nil {
		return nil, 0, err
	}
	for {
		id, length, chunk, err := chunks.Next()
		if err != nil || string(id[:]) == name {
			return chunk, length, err
		}
	}
}

// webpEXIF returns the EXIF data of a WebP file, or nil. Many programs put the prefix there that it
// has in a JPEG file.
func webpEXIF(file io.ReaderAt) []byte {
	const maxBytes = 1 << 20
	chunk, _, err := webpChunk(file, "EXIF")
	if err != nil {
		return nil
	}
	data, _ := io.ReadAll(io.LimitReader(chunk, maxBytes)) // the orientation is near the start
	return bytes.TrimPrefix(data, []byte("Exif\x00\x00"))
}

// decodeFirstFrame returns the first frame of an animated WebP file on its canvas. After its header, a
// frame has the chunks of a still picture (RFC 9649), so they only need the beginning of such a file.
func decodeFirstFrame(file io.ReaderAt, canvas image.Rectangle) (image.Image, error) {
	const headerBytes, alphaFlag = 16, 0x10
	frame, length, err := webpChunk(file, "ANMF")
	if err != nil {
		return nil, err
	}
	header := make([]byte, headerBytes+4) // with the name of the first chunk
	if _, err := io.ReadFull(frame, header); err != nil {
		return nil, err
	}
	field := func(at int) int { return int(binary.LittleEndian.Uint32(header[at:]) & 0xffffff) }
	box := image.Rect(0, 0, field(6)+1, field(9)+1).Add(image.Pt(2*field(0), 2*field(3)))
	if !box.In(canvas) {
		return nil, errors.New("its first frame lies outside the picture")
	}
	flags := make([]byte, 4)
	if string(header[headerBytes:]) == "ALPH" {
		flags[0] = alphaFlag
	}
	extended := slices.Concat([]byte("WEBPVP8X\x0a\x00\x00\x00"), flags, header[6:12])
	start := binary.LittleEndian.AppendUint32([]byte("RIFF"), uint32(len(extended))+length-headerBytes)
	start = slices.Concat(start, extended, header[headerBytes:])
	still, err := webp.Decode(io.MultiReader(bytes.NewReader(start), frame))
	if err != nil || box == canvas {
		return still, err
	}
	placed := image.NewRGBA(canvas)
	draw.Draw(placed, box, still, image.Point{}, draw.Src)
	return placed, nil
}
