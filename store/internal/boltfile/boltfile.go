// Package boltfile reads the pages of a bbolt file without trusting them. bbolt itself panics at the
// first damaged page, or follows it in a circle, so it can neither say what is damaged nor read on.
//
// # Format
//
// Numbers have the machine's byte order. A page begins with its number (8 bytes), its type (2), its
// number of elements (2) and the number of further pages that it fills (4). Elements of 16 bytes
// follow, and then their keys and values without gaps:
//
//	branch  offset of the key (4), its length (4), the child's page (8)
//	leaf    1 for a bucket (4), offset of the key (4), its length (4), the value's length (4)
//
// An offset counts from its element. A branch has the first key of each child. The value of a bucket
// has its root page (8) and its sequence (8). If that root is 0, the bucket's only leaf follows.
package boltfile

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"mirnode/internal/base/progress"
)

const (
	headerBytes, elementBytes, bucketBytes = 16, 16, 16
	// childOffset is where an element of a branch has the number of its child.
	childOffset = 8

	branchPage, leafPage = 1, 2
	// maxOverflow bounds the further pages of one page. No value of a node comes near it.
	maxOverflow = 1 << 14
)

var order = binary.NativeEndian

// Tree is one state of a file. Its pages must not change while it is read.
type Tree struct {
	File      io.ReaderAt
	PageBytes uint64
	Root      uint64
	Pages     uint64 // how many the state has, including free ones
}

// View is a transaction of a bbolt file.
type View interface {
	// WalkPages is [Tree.Walk] for the transaction's state.
	WalkPages(visit func(Item) error) ([]Fault, error)
}

// Item is a key with its value, or a bucket. Its bytes may be kept.
type Item struct {
	Path       [][]byte // the buckets around it
	Key, Value []byte
	Bucket     bool
	Sequence   uint64 // of a bucket
}

// Counting returns a visitor that only reports the progress of a walk through a file, and ends the walk when ctx ends.
func Counting(ctx context.Context, path string) func(Item) error {
	stage := progress.Begin(ctx, "checking the pages of "+filepath.Base(path), 0)
	return func(item Item) error {
		stage.Add(len(item.Key) + len(item.Value))
		return ctx.Err()
	}
}

// Fault is a damaged page. Keys in it and below it may be missing or wrong.
type Fault struct {
	Path [][]byte // the bucket that the page belongs to; empty for the list of buckets
	Page uint64
	// Loop is the offset in the file of a child's number that leads back to this page or to one above it,
	// and otherwise 0. bbolt would follow it until the process runs out of memory.
	Loop int64
}

// CutLoop makes the fault's loop lead out of the file, where bbolt only panics. It does nothing if
// there is no loop. The errors are those of writing.
func (f Fault) CutLoop(file io.WriterAt) error {
	if f.Loop == 0 {
		return nil
	}
	const nowhere = 1 << 40
	_, err := file.WriteAt(order.AppendUint64(nil, nowhere), f.Loop)
	return err
}

// String describes the fault for an operator.
func (f Fault) String() string {
	if len(f.Path) == 0 {
		return fmt.Sprintf("page %d, which lists the buckets, is damaged", f.Page)
	}
	return fmt.Sprintf("page %d of the bucket %.32q is damaged", f.Page, f.Path[0])
}

// Walk passes everything that can be read to visit, each bucket before its keys, and returns the damaged
// pages. It does not notice a changed value, or a changed key that keeps its place in the order. visit
// may be nil, and the error is the first that it returns.
func (t Tree) Walk(visit func(Item) error) ([]Fault, error) {
	_, faults, err := t.Survey(visit)
	return faults, err
}

// Survey is [Tree.Walk], and also says for each page whether it belongs to the tree. used is nil after a fault or an
// error, because the walk may then have missed pages.
func (t Tree) Survey(visit func(Item) error) (used []bool, _ []Fault, _ error) {
	w := &walk{Tree: t, visit: visit, seen: make([]bool, t.Pages), used: make([]bool, t.Pages)}
	w.page(t.Root, place{})
	if len(w.faults) > 0 || w.err != nil {
		return nil, w.faults, w.err
	}
	return w.used, nil, nil
}

type walk struct {
	Tree
	visit  func(Item) error
	seen   []bool   // by page
	used   []bool   // like seen, but with the further pages that a page fills
	above  []uint64 // the pages from the root to the current one
	faults []Fault
	err    error
}

// place is what a page's parent says about it.
type place struct {
	path        [][]byte
	first, next []byte // the first key of this page and of the next one; nil if there is no such rule
}

// page walks a page and everything below it.
func (w *walk) page(number uint64, at place) {
	w.above = append(w.above, number)
	page := w.read(number)
	if page == nil || !w.node(number, page, at) {
		w.faults = append(w.faults, Fault{Path: at.path, Page: number})
	}
	w.above = w.above[:len(w.above)-1]
}

// read returns a page with its further pages, or nil if it cannot be the one that its parent means.
func (w *walk) read(number uint64) []byte {
	if number >= w.Pages || w.seen[number] {
		return nil
	}
	page := make([]byte, w.PageBytes)
	offset := int64(number * w.PageBytes)
	if _, err := w.File.ReadAt(page, offset); err != nil || order.Uint64(page) != number {
		return nil
	}
	w.seen[number], w.used[number] = true, true
	overflow := uint64(order.Uint32(page[12:]))
	if overflow == 0 {
		return page
	}
	if overflow > maxOverflow || number+overflow >= w.Pages {
		return nil
	}
	for further := range overflow {
		w.used[number+1+further] = true
	}
	page = make([]byte, (1+overflow)*w.PageBytes)
	if _, err := w.File.ReadAt(page, offset); err != nil {
		return nil
	}
	return page
}

// node walks the elements of a page, and reports whether the page itself is whole.
func (w *walk) node(number uint64, page []byte, at place) (whole bool) {
	list, unused, whole := parse(page)
	if unused > w.PageBytes || at.first != nil && (len(list) == 0 || !bytes.Equal(list[0].key, at.first)) {
		whole = false
	}
	for i := 0; i < len(list) && w.err == nil; i++ {
		e := &list[i]
		next := at.next
		if i+1 < len(list) {
			next = list[i+1].key
		}
		if next != nil && bytes.Compare(e.key, next) >= 0 {
			whole = false
		}
		switch {
		case e.branch && slices.Contains(w.above, e.child):
			loop := number*w.PageBytes + headerBytes + uint64(i)*elementBytes + childOffset
			w.faults = append(w.faults, Fault{Path: at.path, Page: number, Loop: int64(loop)})
		case e.branch:
			w.page(e.child, place{at.path, e.key, next})
		case e.bucket:
			w.bucket(number, at.path, e)
		case w.visit != nil:
			w.err = w.visit(Item{Path: at.path, Key: e.key, Value: e.value})
		}
	}
	return whole
}

// bucket walks a bucket that the page with this number lists.
func (w *walk) bucket(number uint64, above [][]byte, e *element) {
	if w.visit != nil {
		w.err = w.visit(Item{Path: above, Key: e.key, Bucket: true, Sequence: order.Uint64(e.value[8:])})
	}
	inside := place{path: append(slices.Clip(above), e.key)}
	if root := order.Uint64(e.value); root != 0 {
		w.page(root, inside)
	} else if leaf := e.value[bucketBytes:]; !isLeaf(leaf) || !w.node(number, leaf, inside) {
		w.faults = append(w.faults, Fault{Path: inside.path, Page: number})
	}
}

func isLeaf(page []byte) bool { return len(page) >= headerBytes && order.Uint16(page[8:]) == leafPage }

type element struct {
	key, value     []byte
	child          uint64
	branch, bucket bool
}

// parse returns the elements that lie within a page, and the number of bytes after the last one. It
// reports whether they are all there, and laid out as bbolt writes them.
func parse(page []byte) (list []element, unused uint64, whole bool) {
	size := uint64(len(page))
	if size < headerBytes {
		return nil, 0, false
	}
	kind := order.Uint16(page[8:])
	end := headerBytes + uint64(order.Uint16(page[10:]))*elementBytes
	if kind != branchPage && kind != leafPage || end > size {
		return nil, 0, false
	}
	whole = kind == leafPage || end > headerBytes
	next := end
	for at := uint64(headerBytes); at < end; at += elementBytes {
		field := func(i uint64) uint64 { return uint64(order.Uint32(page[at+4*i:])) }
		e := element{branch: kind == branchPage}
		var start, keyBytes, valueBytes uint64
		if e.branch {
			start, keyBytes = at+field(0), field(1)
			e.child = order.Uint64(page[at+childOffset:])
		} else {
			start, keyBytes, valueBytes = at+field(1), field(2), field(3)
			e.bucket = field(0)&1 == 1
		}
		if keyBytes == 0 || start+keyBytes+valueBytes > size || e.bucket && valueBytes < bucketBytes {
			whole = false
			if e.branch { // its child can be read without the key
				list = append(list, e)
			}
			continue
		}
		whole = whole && start == next
		next = start + keyBytes + valueBytes
		e.key, e.value = page[start:start+keyBytes], page[start+keyBytes:next]
		list = append(list, e)
	}
	return list, size - next, whole
}
