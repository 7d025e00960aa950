package picture

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"math"
	"slices"
	"strings"
)

// The markers of ITU-T T.81, table B.1.
const (
	baselineFrame    = 0xc0
	progressiveFrame = 0xc2
	firstRestart     = 0xd0
	endOfImage       = 0xd9
	startOfScan      = 0xda
)

// jpegEnd is the marker endOfImage as it stands in a file.
const jpegEnd = "\xff\xd9"

// jpegOutline is what the headers of a JPEG file say about its picture.
type jpegOutline struct {
	progressive bool
	sampling    []byte          // for each component, its blocks in a unit: across in the high bits, and down
	missing     map[byte]uint64 // by component, a bit for each coefficient that no scan has completed
	end         int64           // the offset after the scan that completes the picture, or 0
}

// outlineJPEG reads a file until its scans have promised the whole picture. Only a decoder can tell
// whether they keep that promise.
func outlineJPEG(file io.ReaderAt) jpegOutline {
	o := jpegOutline{missing: map[byte]uint64{}}
	r := markerReader{data: bufio.NewReader(io.NewSectionReader(file, 2, math.MaxInt64-2)), at: 2}
	for {
		marker, _ := r.next()
		segment, ok := r.segment()
		switch {
		case !ok || marker == endOfImage:
			return o
		case baselineFrame <= marker && marker <= progressiveFrame && o.sampling == nil:
			o.progressive = marker == progressiveFrame
			o.readFrame(segment)
		case marker == startOfScan:
			o.readScan(segment)
			if len(o.missing) == 0 {
				_, o.end = r.next()
				return o
			}
		}
	}
}

func (o *jpegOutline) readFrame(header []byte) {
	for at := 6; at+3 <= len(header); at += 3 {
		o.missing[header[at]] = math.MaxUint64
		o.sampling = append(o.sampling, header[at+1])
	}
}

func (o *jpegOutline) readScan(header []byte) {
	if len(header) < 6 {
		return
	}
	var completed uint64 = math.MaxUint64
	if o.progressive {
		band := header[len(header)-3:]
		if omittedBits := band[2] & 15; omittedBits > 0 {
			return
		}
		completed = 2<<band[1] - 1<<band[0]
	}
	for component := range slices.Chunk(header[1:len(header)-3], 2) {
		id := component[0]
		if o.missing[id] &^= completed; o.missing[id] == 0 {
			delete(o.missing, id)
		}
	}
}

// content returns the file with an end marker after its last scan. Some phones put their own data there.
func (o *jpegOutline) content(file io.ReaderAt) io.Reader {
	if o.end == 0 {
		return fromStart(file)
	}
	return io.MultiReader(io.NewSectionReader(file, 0, o.end), strings.NewReader(jpegEnd))
}

// bytesPerPixel returns how much memory image/jpeg takes for the picture's components.
func (o *jpegOutline) bytesPerPixel() int {
	blocks, most := 0, 1
	for _, factors := range o.sampling {
		own := int(factors>>4) * int(factors&15)
		blocks += own
		most = max(most, own)
	}
	if o.progressive {
		blocks *= 5 // it also keeps every coefficient, in four bytes
	}
	return (blocks + most - 1) / most
}

// markerReader steps through the segments of a JPEG file.
type markerReader struct {
	data *bufio.Reader
	at   int64 // the offset in the file
}

// next skips a scan's data, and returns the marker that follows and its offset. At the end of the file,
// it returns 0 and the offset of any final zeros. They fill an unfinished download, and would decode as
// valid blocks.
func (r *markerReader) next() (marker byte, offset int64) {
	const ownZeros = 2 // a scan may really end with so many
	offset = r.at
	for {
		skipped, err := r.data.ReadSlice(0xff)
		if filled := len(bytes.TrimRight(skipped, "\x00")); filled > 0 {
			offset = r.at + int64(filled)
		}
		r.at += int64(len(skipped))
		if errors.Is(err, bufio.ErrBufferFull) {
			continue
		}
		following, err := r.data.Peek(1)
		if err != nil {
			return 0, min(offset+ownZeros, r.at)
		}
		if marker = following[0]; marker != 0 && marker != 0xff && marker&^7 != firstRestart {
			return marker, r.at - 1
		}
	}
}

// segment reads the segment whose marker next has found, and returns its content.
func (r *markerReader) segment() (_ []byte, ok bool) {
	var header [3]byte
	if _, err := io.ReadFull(r.data, header[:]); err != nil {
		return nil, false
	}
	content := make([]byte, max(binary.BigEndian.Uint16(header[1:]), 2)-2)
	_, err := io.ReadFull(r.data, content)
	r.at += int64(len(header) + len(content))
	return content, err == nil
}
