package kv

import (
	"encoding/binary"
	"io"
)

// WithoutFreePages returns a snapshot that has zeros in place of the file's free pages, which may still hold deleted
// keys and values. The pages in use hold none, because bbolt writes each of them afresh into a buffer of zeros.
//
// It reads all pages, unless the view has done so already. If one is damaged, it returns the snapshot unchanged,
// because the pages below that one would pass for free. It does the same for a snapshot that is not a [Bolt]'s.
func WithoutFreePages(file Snapshot) Snapshot {
	view, isBolt := file.(*boltTx)
	if !isBolt {
		return file
	}
	if !view.walked {
		_, _ = view.WalkPages(nil) // only a visitor can make it fail
	}
	if view.used == nil {
		return file
	}
	return blanked{view}
}

// blanked is the snapshot of a view whose pages are all whole.
type blanked struct{ view *boltTx }

func (b blanked) Size() int64 { return b.view.Size() }

func (b blanked) WriteTo(w io.Writer) (int64, error) {
	page := int64(b.view.tx.DB().Info().PageSize)
	return b.view.WriteTo(&blanker{to: w, view: b.view, page: page, zeros: make([]byte, page)})
}

// blanker passes on a view's file, with zeros for its free pages.
type blanker struct {
	to    io.Writer
	view  *boltTx
	page  int64 // bytes of a page
	zeros []byte

	offset        int64  // of the next byte in the file
	list, listEnd uint64 // the pages of the list of free pages, which has only their numbers
}

func (b *blanker) Write(p []byte) (written int, err error) {
	if b.offset == 0 { // bbolt writes the view's header in one piece, and shows it nowhere else
		if err := b.findList(p[boltPageHeader:]); err != nil {
			return 0, err
		}
	}
	for written < len(p) && err == nil {
		piece := p[written:min(len(p), written+int(b.page-b.offset%b.page))]
		if b.isFree(uint64(b.offset / b.page)) {
			piece = b.zeros[:len(piece)]
		}
		var n int
		n, err = b.to.Write(piece)
		written += n
		b.offset += int64(n)
	}
	return written, err
}

// findList notes the pages of the list that a header names. A damaged list is blanked, and the next start replaces it.
func (b *blanker) findList(meta []byte) error {
	if file := (&Bolt{file: b.view.file, page: b.page}); !file.hasFreeList(meta) {
		return nil
	}
	b.list = binary.NativeEndian.Uint64(meta[boltFreeList:])
	head := make([]byte, boltPageHeader)
	_, err := b.view.file.ReadAt(head, int64(b.list)*b.page)
	b.listEnd = b.list + 1 + uint64(binary.NativeEndian.Uint32(head[12:]))
	return err
}

func (b *blanker) isFree(number uint64) bool {
	const headers = 2
	isList := b.list <= number && number < b.listEnd
	return number >= headers && !isList && !b.view.used[number]
}
