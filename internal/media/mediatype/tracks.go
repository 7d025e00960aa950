package mediatype

import (
	"encoding/binary"
	"io"
	"math/bits"
	"slices"
)

// mostElements bounds the elements of a container that are read in search of its tracks.
const mostElements = 4096

// container says where a format states the kinds of its tracks.
type container struct {
	// header reads the start of an element. A size beyond the parent's end means "up to that end".
	header       func(start [16]byte) (id string, headerBytes int, size uint64)
	toList       []string // the elements that lead to the list of tracks
	toKind       []string // the elements that lead from there to each track's kind
	kindAt       int64    // where the last of those has the kind
	sound, video string
}

var (
	mp4 = &container{
		header: boxHeader, toList: []string{"moov"}, toKind: []string{"trak", "mdia", "hdlr"}, kindAt: 8,
		sound: "soun", video: "vide",
	}
	matroska = &container{
		header: ebmlHeader,
		toList: []string{"\x18\x53\x80\x67", "\x16\x54\xae\x6b"}, // Segment, Tracks
		toKind: []string{"\xae", "\x83"},                         // TrackEntry, TrackType
		sound:  "\x02", video: "\x01",
	}

	withoutPictures = map[string]struct {
		*container
		mediaType string
	}{
		"video/mp4": {mp4, "audio/mp4"}, "video/quicktime": {mp4, "audio/mp4"},
		"video/3gpp": {mp4, "audio/3gpp"}, "video/3gpp2": {mp4, "audio/3gpp2"},
		"video/webm": {matroska, "audio/webm"}, "video/x-matroska": {matroska, "audio/x-matroska"},
	}
)

// ByTracks corrects the type that [Of] has found for a file of so many bytes. A WebM, MP4 or 3GP file
// that has sound and no pictures is sound, which its first bytes often do not show. Any other file keeps
// its type, and so does one that cannot be read.
func ByTracks(found string, file io.ReaderAt, size int64) string {
	format, known := withoutPictures[found]
	if !known {
		return found
	}
	w := walk{container: format.container}
	var kinds []string
	w.visit(io.NewSectionReader(file, 0, size), w.toList, func(list *io.SectionReader) bool {
		w.visit(list, w.toKind, func(element *io.SectionReader) bool {
			kind := make([]byte, len(w.sound))
			_, _ = element.ReadAt(kind, w.kindAt) // an unreadable kind is neither sound nor video
			kinds = append(kinds, string(kind))
			return true
		})
		return false
	})
	if w.elements < mostElements && slices.Contains(kinds, w.sound) && !slices.Contains(kinds, w.video) {
		return format.mediaType
	}
	return found
}

// walk is one search through a container.
type walk struct {
	*container
	elements int // how many were read
}

// visit passes the content of each element at a path to found, for as long as that returns true.
func (w *walk) visit(parent *io.SectionReader, path []string, found func(*io.SectionReader) bool) bool {
	if len(path) == 0 {
		return found(parent)
	}
	for at := int64(0); at < parent.Size() && w.elements < mostElements; {
		w.elements++
		var start [16]byte
		read, _ := parent.ReadAt(start[:], at) // the last element may be shorter
		id, headerBytes, stated := w.header(start)
		if headerBytes > read {
			break
		}
		at += int64(headerBytes)
		size := int64(min(stated, uint64(parent.Size()-at)))
		if id == path[0] && !w.visit(io.NewSectionReader(parent, at, size), path[1:], found) {
			return false
		}
		at += size
	}
	return true
}

// boxHeader reads a box of an MP4 file. A length of 0, which means "up to the end", wraps around.
func boxHeader(start [16]byte) (id string, headerBytes int, size uint64) {
	id = string(start[4:8])
	if length := binary.BigEndian.Uint32(start[:]); length != 1 {
		return id, 8, uint64(length) - 8
	}
	return id, 16, binary.BigEndian.Uint64(start[8:]) - 16
}

// ebmlHeader reads an element of a Matroska file, whose ID and size state their own lengths by leading zeros.
func ebmlHeader(start [16]byte) (id string, headerBytes int, size uint64) {
	idBytes := bits.LeadingZeros8(start[0]|1) + 1
	sizeBytes := bits.LeadingZeros8(start[idBytes]|1) + 1
	unknown := uint64(1)<<(7*sizeBytes) - 1 // as in a browser's recording
	size = binary.BigEndian.Uint64(start[idBytes:]) >> (64 - 8*sizeBytes) & unknown
	if size == unknown {
		size = ^uint64(0)
	}
	return string(start[:idBytes]), idBytes + sizeBytes, size
}
