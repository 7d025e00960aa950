package picture

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"image"
	"image/draw"
	"image/jpeg"
	"io"
	"math"
	"slices"

	"golang.org/x/image/tiff"
)

// Scanners write TIFF files whose strips or tiles are JPEG pictures, which may share their tables (TIFF
// Technical Note 2). Neither x/image/tiff nor ffmpeg reads those.

// The tags of TIFF 6.0 that such a file needs.
const (
	tagWidth        = 256
	tagHeight       = 257
	tagColours      = 262
	tagStripOffsets = 273
	tagSamples      = 277
	tagStripRows    = 278
	tagStripBytes   = 279
	tagTileWidth    = 322
	tagTileHeight   = 323
	tagTileOffsets  = 324
	tagTileBytes    = 325
	tagJPEGTables   = 347
)

// The values of tagColours that are read.
const (
	greyColours  = 1
	rgbColours   = 2
	yCbCrColours = 6
)

var errPieces = errors.New("its strips or tiles do not fit the picture")

// tiffDirectory describes the first picture of a TIFF file.
type tiffDirectory struct {
	file    io.ReaderAt
	order   binary.ByteOrder
	entries map[uint16][]byte // by tag
}

func readDirectory(file io.ReaderAt) tiffDirectory {
	const entryBytes = 12
	d := tiffDirectory{file, binary.BigEndian, map[uint16][]byte{}}
	header := bytesAt(file, 0, 8)
	if header[0] == 'I' {
		d.order = binary.LittleEndian
	}
	at := int64(d.order.Uint32(header[4:]))
	count := int(d.order.Uint16(bytesAt(file, at, 2)))
	for entry := range slices.Chunk(bytesAt(file, at+2, count*entryBytes), entryBytes) {
		d.entries[d.order.Uint16(entry)] = entry
	}
	return d
}

// values returns the data of a tag, which is empty if the tag is missing, and the size of each value.
func (d tiffDirectory) values(tag uint16) (data []byte, size int) {
	const short, long, mostValues = 3, 4, 1 << 16
	entry := d.entries[tag]
	if entry == nil {
		return nil, 1
	}
	size = cmp.Or(map[uint16]int{short: 2, long: 4}[d.order.Uint16(entry[2:])], 1)
	length := size * int(min(d.order.Uint32(entry[4:]), mostValues))
	if length <= 4 {
		return entry[8:][:length], size
	}
	return bytesAt(d.file, int64(d.order.Uint32(entry[8:])), length), size
}

func (d tiffDirectory) numbers(tag uint16) (numbers []int) {
	for value := range slices.Chunk(d.values(tag)) {
		switch len(value) {
		case 2:
			numbers = append(numbers, int(d.order.Uint16(value)))
		case 4:
			numbers = append(numbers, int(min(d.order.Uint32(value), math.MaxInt32)))
		}
	}
	return numbers
}

// number returns the value of a tag, or 0.
func (d tiffDirectory) number(tag uint16) int { return cmp.Or(d.numbers(tag)...) }

// jpegStart returns what replaces the start marker of each strip or tile, to make it a JPEG file.
func (d tiffDirectory) jpegStart() ([]byte, error) {
	const adobeRGB = "\xff\xee\x00\x0eAdobe\x00\x64\x00\x00\x00\x00\x00"
	const mostTableBytes = 4096 // more than all tables that JPEG allows, which each piece parses again
	colours := d.number(tagColours)
	if !slices.Contains([]int{greyColours, rgbColours, yCbCrColours}, colours) || d.number(tagSamples) > 3 {
		return nil, tiff.UnsupportedError("JPEG compression with these colours")
	}
	tables, _ := d.values(tagJPEGTables)
	if len(tables) > mostTableBytes {
		return nil, tiff.UnsupportedError("more than 4 KB of JPEG tables")
	}
	start := []byte("\xff\xd8")
	if len(tables) > 4 {
		start = bytes.TrimSuffix(tables, []byte(jpegEnd))
	}
	if colours == rgbColours {
		start = append(start, adobeRGB...)
	}
	return start, nil
}

// pieces returns the size of the strips or tiles in pixels, and their data without the start markers.
func (d tiffDirectory) pieces(whole image.Point) (size image.Point, data []*io.SectionReader, _ error) {
	const mostOverhang = 1024 // pixels by which a tile may be larger than the picture
	size = image.Pt(d.number(tagTileWidth), d.number(tagTileHeight))
	offsets, lengths := d.numbers(tagTileOffsets), d.numbers(tagTileBytes)
	if size.X == 0 {
		size = image.Pt(whole.X, min(cmp.Or(d.number(tagStripRows), whole.Y), whole.Y))
		offsets, lengths = d.numbers(tagStripOffsets), d.numbers(tagStripBytes)
	}
	if size.Y == 0 || max(size.X-whole.X, size.Y-whole.Y) > mostOverhang || len(offsets) != len(lengths) {
		return size, nil, errPieces
	}
	var total int64
	for i, offset := range offsets {
		length := int64(max(lengths[i], 2))
		data = append(data, io.NewSectionReader(d.file, int64(offset)+2, length-2))
		total += length
	}
	// Pieces that overlap could have the same bytes decoded thousands of times.
	if n, _ := d.file.ReadAt(make([]byte, 1), total); n == 0 {
		return size, nil, errPieces
	}
	return size, data, nil
}

// decodeJPEGInTIFF returns the first picture of a TIFF file with JPEG compression.
func decodeJPEGInTIFF(file io.ReaderAt) (image.Image, error) {
	d := readDirectory(file)
	start, err := d.jpegStart()
	if err != nil {
		return nil, err
	}
	whole := image.Pt(d.number(tagWidth), d.number(tagHeight))
	if err := checkSize(file, whole.X, whole.Y, bufferedBytes+greyBytes); err != nil {
		return nil, err
	}
	size, pieces, err := d.pieces(whole)
	if err != nil {
		return nil, err
	}
	picture := image.NewRGBA(image.Rectangle{Max: whole})
	for y := 0; y < whole.Y; y += size.Y {
		for x := 0; x < whole.X; x += size.X {
			if len(pieces) == 0 {
				return nil, errPieces
			}
			if err := drawPiece(picture, image.Rect(x, y, x+size.X, y+size.Y), start, pieces[0]); err != nil {
				return nil, err
			}
			pieces = pieces[1:]
		}
	}
	return picture, nil
}

// drawPiece decodes a strip or a tile into a box, which may reach beyond the picture.
func drawPiece(picture *image.RGBA, box image.Rectangle, start []byte, data io.ReaderAt) error {
	content := func() io.Reader { return io.MultiReader(bytes.NewReader(start), fromStart(data)) }
	size, err := jpeg.DecodeConfig(content())
	if err != nil {
		return err
	}
	covered := image.Rect(0, 0, size.Width, size.Height).Add(box.Min)
	if !covered.In(box) || !box.Intersect(picture.Rect).In(covered) {
		return errPieces
	}
	piece, err := jpeg.Decode(content())
	if err != nil {
		return err
	}
	draw.Draw(picture, box, piece, image.Point{}, draw.Src)
	return nil
}
