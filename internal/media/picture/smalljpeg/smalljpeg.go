// Package smalljpeg decodes the brightness of a JPEG picture at a half or a quarter of its size.
//
// JPEG (ITU-T T.81) stores each block of 8 by 8 pixels as 64 frequencies, called coefficients, in a
// zigzag from the lowest to the highest. The lowest 2 by 2 of them describe the block at a quarter of
// its size, and the lowest 4 by 4 at half of it. This decoder steps over all other coefficients and
// over the colours, which makes it several times as fast as image/jpeg.
//
// It reads what cameras and websites write: sequential and progressive pictures with 8 bits and
// Huffman codes, in grey or YCbCr. It refuses anything unusual or damaged, so callers should then
// fall back on image/jpeg.
package smalljpeg

import (
	"bytes"
	"encoding/binary"
	"errors"
	"image"
)

// Scale is how many pixels remain of a block's side of eight.
type Scale int

// The sizes at which a picture can be decoded.
const (
	Quarter Scale = 2
	Half    Scale = 4
)

// maxScans bounds the time, because a scan of a few bytes can visit every block. Encoders write
// about ten.
const maxScans = 64

// The markers of T.81, table B.1.
const (
	baselineFrame    = 0xc0
	extendedFrame    = 0xc1
	progressiveFrame = 0xc2
	huffmanTables    = 0xc4
	firstRestart     = 0xd0
	endOfImage       = 0xd9
	startOfScan      = 0xda
	quantisers       = 0xdb
	restartInterval  = 0xdd
	firstApplication = 0xe0
	adobe            = 0xee
)

var (
	errUnsupported = errors.New("this kind of JPEG picture cannot be decoded at a reduced size")
	errDamaged     = errors.New("the JPEG picture is cut off or damaged")
)

// component is the brightness or one of the two colour differences.
type component struct {
	id           byte
	across, down int // how many blocks it has in each unit of an interleaved scan
	quantiser    byte
}

// decoder has the state of one call of Decode.
type decoder struct {
	rest      []byte // what is still to be read
	maxPixels int
	kept      int // how many coefficients of each block are stored

	width, height int
	progressive   bool
	components    []component // the brightness comes first
	steps         [4][64]float32
	tables        [2][4]huffman // for the first coefficient (DC), and for the others (AC)
	restartEvery  int           // units, or 0
	scans         int

	columns, rows int      // of the brightness's blocks, rounded up to whole units
	coefficients  []int16  // kept for each block, in zigzag order
	nonzero       []uint64 // for each block of a progressive picture, a bit for each coefficient
	hasMeans      bool     // a scan has given each block its first coefficient
	unstuffed     []byte   // reused by nextInterval
}

// Decode returns the brightness of a picture as it is stored, whatever its orientation. Its sides are
// rounded down. Decode refuses a picture of more than maxPixels, and allocates about a byte for each
// pixel, and a copy of the data. It is safe for concurrent use.
func Decode(data []byte, scale Scale, maxPixels int) (*image.Gray, error) {
	rest, isJPEG := bytes.CutPrefix(data, []byte("\xff\xd8"))
	if !isJPEG || scale != Quarter && scale != Half {
		return nil, errUnsupported
	}
	d := &decoder{rest: rest, maxPixels: maxPixels, kept: zigzag[scale-1][scale-1] + 1}
	for {
		marker := d.nextMarker()
		if marker == endOfImage && d.hasMeans {
			return d.render(scale), nil
		}
		if err := d.readSegment(marker); err != nil {
			return nil, err
		}
	}
}

// nextMarker reads a marker, and returns 0 if none comes next.
func (d *decoder) nextMarker() byte {
	after := bytes.TrimPrefix(d.rest, []byte{0xff})
	for len(after) > 0 && after[0] == 0xff { // padding
		after = after[1:]
	}
	if len(after) == 0 || len(after) == len(d.rest) {
		return 0
	}
	d.rest = after[1:]
	return after[0]
}

func (d *decoder) readSegment(marker byte) error {
	if len(d.rest) < 2 {
		return errDamaged
	}
	length := int(binary.BigEndian.Uint16(d.rest))
	if length < 2 || length > len(d.rest) {
		return errDamaged
	}
	segment := d.rest[2:length]
	d.rest = d.rest[length:]
	switch marker {
	case baselineFrame, extendedFrame, progressiveFrame:
		d.progressive = marker == progressiveFrame
		return d.readFrame(segment)
	case huffmanTables:
		return d.readHuffmanTables(segment)
	case quantisers:
		return d.readQuantisers(segment)
	case startOfScan:
		return d.readScan(segment)
	case restartInterval:
		if len(segment) != 2 {
			return errDamaged
		}
		d.restartEvery = int(binary.BigEndian.Uint16(segment))
		return nil
	}
	if marker < firstApplication || marker == adobe && declaresRGB(segment) {
		return errUnsupported
	}
	return nil
}

// declaresRGB reports whether Adobe's segment says that the colours were not transformed.
func declaresRGB(segment []byte) bool {
	return len(segment) >= 12 && bytes.HasPrefix(segment, []byte("Adobe")) && segment[11] == 0
}

func (d *decoder) readFrame(segment []byte) error {
	if d.components != nil || len(segment) < 6 || len(segment) != 6+3*int(segment[5]) {
		return errDamaged
	}
	d.height = int(binary.BigEndian.Uint16(segment[1:]))
	d.width = int(binary.BigEndian.Uint16(segment[3:]))
	if segment[0] != 8 || d.width == 0 || d.height == 0 || d.width > d.maxPixels/d.height {
		return errUnsupported
	}
	if err := d.readComponents(segment[6:]); err != nil {
		return err
	}
	brightness := d.components[0]
	d.columns = divideUp(d.width, 8*brightness.across) * brightness.across
	d.rows = divideUp(d.height, 8*brightness.down) * brightness.down
	if d.columns*d.rows/8 > len(d.rest) { // each block takes at least one bit
		return errDamaged
	}
	d.coefficients = make([]int16, d.columns*d.rows*d.kept)
	if d.progressive {
		d.nonzero = make([]uint64, d.columns*d.rows)
	}
	return nil
}

func (d *decoder) readComponents(list []byte) error {
	for ; len(list) > 0; list = list[3:] {
		c := component{id: list[0], across: int(list[1] >> 4), down: int(list[1] & 15), quantiser: list[2]}
		if min(c.across, c.down) < 1 || max(c.across, c.down) > 4 || c.quantiser > 3 {
			return errDamaged
		}
		d.components = append(d.components, c)
		if first := d.components[0]; c.across > first.across || c.down > first.down || first.id == 'R' {
			return errUnsupported
		}
	}
	if len(d.components) != 1 && len(d.components) != 3 {
		return errUnsupported
	}
	return nil
}

func (d *decoder) readQuantisers(segment []byte) error {
	if d.scans > 0 { // the table might replace one that an earlier scan has used
		return errUnsupported
	}
	for len(segment) > 0 {
		size, id := int(segment[0]>>4)+1, segment[0]&15
		if size > 2 || id > 3 || len(segment) < 1+64*size {
			return errDamaged
		}
		for k := range 64 {
			d.steps[id][k] = float32(segment[1+k])
			if size == 2 {
				d.steps[id][k] = float32(binary.BigEndian.Uint16(segment[1+2*k:]))
			}
		}
		segment = segment[1+64*size:]
	}
	return nil
}

func divideUp(a, b int) int { return (a + b - 1) / b }
