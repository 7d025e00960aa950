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

// Folder is where the files are created. With a nil Folder, all arrays are in ordinary memory. It is
// safe for concurrent use.
type Folder struct {
	Path   string
	Logger *slog.Logger // is told of the first file that cannot be written
	// Scattered says that a read of an element is seldom followed by reads of its neighbours. The
	// system then fetches single pages, instead of up to megabytes for each element that it lacks.
	Scattered bool

	warning sync.Once
}

// Make returns an array of n zeros, and the function that frees it. The array must not be used after
// that call. If the disk has no room, the array is in ordinary memory, so that the caller can go on.
func Make[T any](in *Folder, n int) (array []T, free func()) {
	if in != nil && n > 0 {
		f, err := createZeros(in, sizeOf[T](n))
		if err == nil {
			return elementsOf[T](f.data), f.free
		}
		in.warn(err)
	}
	return make([]T, n), func() {}
}

func (in *Folder) warn(err error) {
	in.warning.Do(func() {
		in.Logger.Warn("an index cannot be kept on disk, so it takes more memory", "error", err)
	})
}

// sizeOf returns the bytes of n elements.
func sizeOf[T any](n int) int {
	var element T
	return n * int(unsafe.Sizeof(element))
}

func elementsOf[T any](mapping []byte) []T {
	return unsafe.Slice((*T)(unsafe.Pointer(&mapping[0])), len(mapping)/sizeOf[T](1)) //nolint:gosec // aligned to a page
}

func bytesOf[T any](elements []T) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(&elements[0])), sizeOf[T](len(elements))) //nolint:gosec // no pointers
}
