// Package atomicfile writes files whole or not at all. Unlike renameio it also builds for Windows.
package atomicfile

import (
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"mirnode/internal/base/seam"
)

// Unfinished begins the name of a file while it is written.
const Unfinished = ".mir-unfinished-"

var errNotFile = errors.New("it is a device, a pipe or a socket, so name an ordinary file instead")

// CheckReplaceable returns an error if a new file must not take the place of what is at a path. Otherwise root
// could destroy /dev/null, or the link /dev/stdout, by naming it as the output.
func CheckReplaceable(path string) error {
	const special = fs.ModeDevice | fs.ModeNamedPipe | fs.ModeSocket
	if old, missing := os.Stat(path); missing == nil && (old.Mode()&special != 0 || filepath.Dir(path) == "/dev") {
		return &fs.PathError{Op: "write", Path: path, Err: errNotFile}
	}
	return nil
}

// Write replaces a file by what write writes, unless that fails. An existing file keeps its mode.
func Write(path string, mode fs.FileMode, write func(io.Writer) error) error {
	if err := CheckReplaceable(path); err != nil {
		return err
	}
	unfinished := filepath.Join(filepath.Dir(path), Unfinished+rand.Text())
	file, err := os.OpenFile(unfinished, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return &fs.PathError{Op: "write", Path: path, Err: errors.Unwrap(err)}
	}
	defer os.Remove(unfinished) //nolint:errcheck // it is gone after a success
	if old, missing := os.Stat(path); missing == nil {
		_ = file.Chmod(old.Mode().Perm()) // not every file system has modes
	}
	if err := write(file); err != nil {
		_ = file.Close()
		return err
	}
	if err := errors.Join(file.Sync(), file.Close()); err != nil {
		return err
	}
	defer SyncDir(filepath.Dir(path))
	return seam.Write(path, func() error { return os.Rename(unfinished, path) })
}

// WriteFile is Write for bytes.
func WriteFile(path string, data []byte, mode fs.FileMode) error {
	return Write(path, mode, func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	})
}

// SyncDir makes the names in a folder durable, on systems that can.
func SyncDir(dir string) {
	if folder, err := os.Open(dir); err == nil {
		_, _ = folder.Sync(), folder.Close()
	}
}
