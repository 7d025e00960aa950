package demopictures

import (
	"encoding/binary"
	"slices"
)

// one is 1 in the fixed-point numbers of MP4 (ISO/IEC 14496-12).
const one = 1 << 16

// MP4 returns the clip as a file. Its times are counted in frames.
func (c Clip) MP4() []byte {
	var frames, sizes []byte
	for n := range c {
		slice := c.slice(n)
		frames = append(append(frames, numbers(len(slice))...), slice...)
		sizes = append(sizes, numbers(4+len(slice))...)
	}
	start := slices.Concat(box("ftyp", []byte("isom"), numbers(0), []byte("isomavc1mp41")), box("mdat", frames))
	table := box("stbl",
		box("stsd", numbers(0, 1), sampleEntry()),
		box("stts", numbers(0, 1, len(c), 1)),    // all frames last equally long
		box("stss", numbers(0, 1, 1)),            // the first is the only key frame
		box("stsc", numbers(0, 1, 1, len(c), 1)), // they form one chunk
		box("stsz", numbers(0, 0, len(c)), sizes),
		box("stco", numbers(0, 1, len(start)-len(frames))))
	const noLanguage, enabled, fullVolume = 0x55c4 << 16, 3, 1 << 24
	inThisFile := box("dinf", box("dref", numbers(0, 1), box("url ", numbers(1))))
	media := box("mdia",
		box("mdhd", numbers(0, 0, 0, FramesPerSecond, len(c), noLanguage)),
		box("hdlr", numbers(0, 0), []byte("vide"), make([]byte, 13)),
		box("minf", box("vmhd", numbers(1, 0, 0)), inThisFile, table))
	unrotated := numbers(one, 0, 0, 0, one, 0, 0, 0, 1<<30)
	size := numbers(clipBounds.Dx()*one, clipBounds.Dy()*one)
	return slices.Concat(start, box("moov",
		box("mvhd", numbers(0, 0, 0, FramesPerSecond, len(c), one, fullVolume, 0, 0),
			unrotated, make([]byte, 24), numbers(2)),
		box("trak", box("tkhd", numbers(enabled, 0, 0, 1, 0, len(c), 0, 0, 0, 0), unrotated, size), media)))
}

// sampleEntry describes the frames as H.264 whose units each follow a length of four bytes.
func sampleEntry() []byte {
	const dotsPerInch, depth = 72, 24
	sequence := sequenceParameters()
	configuration := box("avcC", []byte{1}, profile,
		[]byte{0xff, 0xe1, 0, byte(len(sequence))}, sequence,
		[]byte{1, 0, byte(len(pictureParameters))}, pictureParameters)
	return box("avc1",
		numbers(0, 1, 0, 0, 0, 0, clipBounds.Dx()<<16|clipBounds.Dy(), dotsPerInch*one, dotsPerInch*one, 0),
		[]byte{0, 1}, make([]byte, 32), []byte{0, depth, 0xff, 0xff}, configuration)
}

func box(name string, parts ...[]byte) []byte {
	content := slices.Concat(parts...)
	return slices.Concat(numbers(8+len(content)), []byte(name), content)
}

// numbers returns four big-endian bytes for each value.
func numbers(values ...int) (data []byte) {
	for _, value := range values {
		data = binary.BigEndian.AppendUint32(data, uint32(value))
	}
	return data
}
