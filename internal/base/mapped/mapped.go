// Package mapped keeps large arrays in files instead of in the process's own memory. The operating
// system caches their pages while it has room, and reads them again when it has had to drop them.
//
// The files have no name, so nothing is left of them once the process has ended, however it ends.
// They are for derived data that is built again at each start. Elements must not contain pointers,
// because the garbage collector does not see them.
package mapped

import (
	"log/slog"
	"sync"
	"unsafe"
)

// blockLength is how many elements a [List] allocates at once.
const blockLength = 1 << 17

// Folder is where the files are created. With a nil Folder, all arrays are in ordinary memory. It is
// safe for concurrent use.
type Folder struct {
	Path   string
	Logger *slog.Logger // is told of the first file that cannot be created

	warning sync.Once
}

// Make returns an array of n zeros, and the function that frees it. The array must not be used after
// that call. If the disk has no room, the array is in ordinary memory, so that the caller can go on.
func Make[T any](in *Folder, n int) (array []T, free func()) {
	if in != nil && n > 0 {
		var element T
		data, unmap, err := mapFile(in.Path, n*int(unsafe.Sizeof(element)))
		if err == nil {
			return unsafe.Slice((*T)(unsafe.Pointer(&data[0])), n), unmap //nolint:gosec // a mapping is aligned to a page
		}
		in.warning.Do(func() {
			in.Logger.Warn("an index cannot be kept on disk, so it takes more memory", "error", err)
		})
	}
	return make([]T, n), func() {}
}

// List is an array that grows without being copied. Its first block is in ordinary memory, so a short
// list needs no file. The zero value is empty. Reads may run at the same time, but not beside a change.
type List[T any] struct {
	blocks [][]T
	frees  []func()
	length int
}

// Len returns the number of elements.
func (l *List[T]) Len() int { return l.length }

// At returns an element, counting from 0.
func (l *List[T]) At(i int) T { return l.blocks[i/blockLength][i%blockLength] }

// From returns element i and those that follow it in the same block.
func (l *List[T]) From(i int) []T { return l.blocks[i/blockLength][i%blockLength:] }

// Append adds an element. If the list needs another block, it is created in the folder.
func (l *List[T]) Append(in *Folder, element T) {
	switch {
	case l.length == 0:
		l.blocks = [][]T{nil}
	case l.length%blockLength == 0:
		block, free := Make[T](in, blockLength)
		l.blocks, l.frees = append(l.blocks, block[:0]), append(l.frees, free)
	}
	last := &l.blocks[len(l.blocks)-1]
	*last = append(*last, element)
	l.length++
}

// Clear empties the list and frees its files.
func (l *List[T]) Clear() {
	for _, free := range l.frees {
		free()
	}
	*l = List[T]{}
}
