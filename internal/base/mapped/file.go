package mapped

import "os"

// file is a mapped file without a name. It is filled by ordinary writes, so that a full disk shows as
// an error. In a sparse file, it would show only when the mapping is used, as a signal. That can still
// happen on a file system such as btrfs, which needs new space for every overwrite.
type file struct {
	data    []byte   // must not be touched beyond the written bytes
	writer  *os.File // is closed once the file is full, because the mapping keeps the file
	written int
}

// createZeros returns a file that is full of zeros.
func createZeros(in *Folder, size int) (*file, error) {
	f, err := create(in, size)
	if err != nil {
		return nil, err
	}
	zeros := make([]byte, min(size, 1<<20))
	for f.written < size {
		if err := f.write(zeros[:min(size-f.written, len(zeros))]); err != nil {
			f.free()
			return nil, err
		}
	}
	return f, nil
}

// write appends bytes. After an error, the earlier bytes can still be read, but none can be added.
func (f *file) write(b []byte) error {
	if _, err := f.writer.Write(b); err != nil {
		return err
	}
	f.written += len(b)
	if f.written == len(f.data) {
		return f.writer.Close()
	}
	return nil
}

func (f *file) free() {
	_ = f.writer.Close() // it may be closed already
	unmap(f.data)
}
