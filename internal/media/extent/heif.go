package extent

import (
	"bytes"
	"encoding/binary"
	"io"
	"iter"
	"math"
	"slices"
)

// A HEIC or AVIF file (ISO/IEC 23008-12) lists its pictures as items in the box "meta". Even a single
// photo has many: tiles, a thumbnail, and maps of depth or brightness. An animation has the box "moov".

// mostMetaBytes bounds the box "meta".
const mostMetaBytes = 1 << 20

// otherItems are the types of item that hold no picture of their own.
var otherItems = []string{"Exif", "mime", "uri ", "tmap", "rgan", "mski"}

// hiddenFlag marks an item that viewers do not show by itself.
const hiddenFlag = 1

// item is a picture in the box "meta".
type item struct {
	id    int
	flags []byte // three bytes within that box
}

func ofHEIF(file io.ReaderAt) Extent {
	meta, _, extent := readMeta(file)
	if extent == Whole && !hasOnePicture(meta) {
		return OnePicture
	}
	return extent
}

// readMeta returns the content of the box "meta" with its offset, and what the other boxes show.
func readMeta(file io.ReaderAt) (meta fields, offset int64, _ Extent) {
	var at int64
	for range mostParts {
		header := bytesAt(file, at, 16)
		size, kind := int64(binary.BigEndian.Uint32(header)), string(header[4:8])
		if size == 1 {
			size = int64(min(binary.BigEndian.Uint64(header[8:]), 1<<40))
		}
		switch {
		case kind == "moov":
			return meta, offset, FirstFrame
		case size < 8: // the end of the file, or a box that reaches it
			return meta, offset, Whole
		case kind == "meta" && meta == nil && size <= mostMetaBytes:
			offset = at + 8
			meta = bytesAt(file, offset, int(size-8))
		}
		at += size
	}
	return meta, offset, OnePicture
}

// OnlyPrimary returns the content of a HEIC or AVIF file in which the pictures beside the primary one
// are marked as hidden. It returns nil if the file has no such pictures.
func OnlyPrimary(file io.ReaderAt) io.Reader {
	meta, offset, _ := readMeta(file)
	others, _ := otherPictures(meta)
	if len(others) == 0 {
		return nil
	}
	for _, other := range others {
		other.flags[2] |= hiddenFlag
	}
	end := offset + int64(len(meta))
	return io.MultiReader(io.NewSectionReader(file, 0, offset), bytes.NewReader(meta),
		io.NewSectionReader(file, end, math.MaxInt64-end))
}

// hasOnePicture reports whether every visible picture but the primary one only serves another.
func hasOnePicture(meta fields) bool {
	others, hasPictures := otherPictures(meta)
	return hasPictures && len(others) == 0
}

// otherPictures returns the visible pictures that are not the primary one, and serve no other.
func otherPictures(meta fields) (_ []item, hasPictures bool) {
	var pictures []item
	accounted := map[int]bool{}
	meta.next(4)
	for kind, box := range meta.boxes() {
		idBytes := 2
		if version := box.number(4) >> 24; version > 0 {
			idBytes = 4
		}
		switch kind {
		case "pitm":
			accounted[box.number(idBytes)] = true
		case "iinf":
			box.next(idBytes) // the count
			pictures = append(pictures, visiblePictures(box)...)
		case "iref":
			for _, id := range servingItems(box, idBytes) {
				accounted[id] = true
			}
		}
	}
	return slices.DeleteFunc(pictures, func(picture item) bool { return accounted[picture.id] }), len(pictures) > 0
}

func visiblePictures(entries fields) (pictures []item) {
	for _, entry := range entries.boxes() {
		idBytes := 2
		if version := entry.number(1); version > 2 {
			idBytes = 4
		}
		flags := entry.next(3)
		hidden := len(flags) < 3 || flags[2]&hiddenFlag != 0
		id := entry.number(idBytes)
		entry.next(2) // its protection
		if !hidden && !slices.Contains(otherItems, string(entry.next(4))) {
			pictures = append(pictures, item{id, flags})
		}
	}
	return pictures
}

// servingItems returns the thumbnails, the auxiliary maps, and the tiles from which pictures are derived.
func servingItems(references fields, idBytes int) (ids []int) {
	for kind, reference := range references.boxes() {
		from := reference.number(idBytes)
		reference.next(2) // the count
		switch kind {
		case "thmb", "auxl":
			ids = append(ids, from)
		case "dimg":
			for len(reference) > 0 {
				ids = append(ids, reference.number(idBytes))
			}
		}
	}
	return ids
}

// fields is the unread content of a box.
type fields []byte

// next consumes up to size bytes.
func (f *fields) next(size int) fields {
	taken := (*f)[:min(max(size, 0), len(*f))]
	*f = (*f)[len(taken):]
	return taken
}

// number consumes a big-endian number.
func (f *fields) number(size int) (n int) {
	for _, b := range f.next(size) {
		n = n<<8 | int(b)
	}
	return n
}

// boxes consumes the rest, and yields the type and the content of each box in it.
func (f *fields) boxes() iter.Seq2[string, fields] {
	return func(yield func(string, fields) bool) {
		for len(*f) > 0 {
			size := f.number(4)
			kind := string(f.next(4))
			if !yield(kind, f.next(size-8)) {
				return
			}
		}
	}
}
