package extent

import (
	"encoding/binary"
	"io"
	"iter"
	"slices"
)

// A HEIC or AVIF file (ISO/IEC 23008-12) lists its pictures as items in the box "meta". Even a single
// photo has many: tiles, a thumbnail, and maps of depth or brightness. An animation has the box "moov".

// mostMetaBytes bounds the box "meta".
const mostMetaBytes = 1 << 20

// otherItems are the types of item that hold no picture of their own.
var otherItems = []string{"Exif", "mime", "uri ", "tmap", "rgan", "mski"}

func ofHEIF(file io.ReaderAt) Extent {
	var meta []byte
	var at int64
	for range mostParts {
		header := bytesAt(file, at, 16)
		size, kind := int64(binary.BigEndian.Uint32(header)), string(header[4:8])
		if size == 1 {
			size = int64(min(binary.BigEndian.Uint64(header[8:]), 1<<40))
		}
		switch {
		case kind == "moov":
			return FirstFrame
		case size < 8 && hasOnePicture(meta): // the end of the file, or a box that reaches it
			return Whole
		case size < 8:
			return OnePicture
		case kind == "meta" && meta == nil && size <= mostMetaBytes:
			meta = bytesAt(file, at+8, int(size-8))
		}
		at += size
	}
	return OnePicture
}

// hasOnePicture reports whether every visible picture but the primary one only serves another.
func hasOnePicture(meta fields) bool {
	var pictures []int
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
	return len(pictures) > 0 && !slices.ContainsFunc(pictures, func(id int) bool { return !accounted[id] })
}

func visiblePictures(entries fields) (ids []int) {
	for _, entry := range entries.boxes() {
		idBytes := 2
		if version := entry.number(1); version > 2 {
			idBytes = 4
		}
		hidden := entry.number(3)&1 != 0
		id := entry.number(idBytes)
		entry.next(2) // its protection
		if !hidden && !slices.Contains(otherItems, string(entry.next(4))) {
			ids = append(ids, id)
		}
	}
	return ids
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
