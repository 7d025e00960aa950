//go:build unix

package mapped

import (
	"errors"
	"os"
	"syscall"

	"mirnode/internal/base/disk"
)

// create makes an empty file that has no name, and maps as many bytes as it may grow to.
func create(in *Folder, size int) (*file, error) {
	if !disk.HasRoom(in.Path, uint64(size)) {
		return nil, errors.New("the disk is almost full")
	}
	writer, err := os.CreateTemp(in.Path, ".mapped-")
	if err != nil {
		return nil, err
	}
	if err := os.Remove(writer.Name()); err != nil {
		return nil, errors.Join(err, writer.Close())
	}
	data, err := syscall.Mmap(int(writer.Fd()), 0, size, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	if err != nil {
		return nil, errors.Join(err, writer.Close())
	}
	if in.Scattered {
		adviseScattered(data)
	}
	return &file{data: data, writer: writer}, nil
}

func unmap(data []byte) {
	_ = syscall.Munmap(data) // it fails only for what is not mapped
}
