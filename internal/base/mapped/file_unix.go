//go:build unix

package mapped

import (
	"os"
	"syscall"
)

// mapFile maps a new file of zeros that has no name.
func mapFile(folder string, size int) (data []byte, unmap func(), err error) {
	file, err := os.CreateTemp(folder, ".mapped-")
	if err != nil {
		return nil, nil, err
	}
	defer file.Close() //nolint:errcheck // the mapping keeps the file
	if err := os.Remove(file.Name()); err != nil {
		return nil, nil, err
	}
	// The zeros are really written. In a sparse file, a full disk would show only later, as a signal.
	zeros := make([]byte, min(size, 1<<20))
	for left := size; left > 0; left -= len(zeros) {
		if _, err := file.Write(zeros[:min(left, len(zeros))]); err != nil {
			return nil, nil, err
		}
	}
	data, err = syscall.Mmap(int(file.Fd()), 0, size, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	return data, func() { _ = syscall.Munmap(data) }, err // it fails only for what is not mapped
}
