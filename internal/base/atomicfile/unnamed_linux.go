package atomicfile

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"

	"golang.org/x/sys/unix"
)

// openUnnamed creates a file in a folder that has no name until link is called, so that a crash leaves
// nothing behind. It returns nil if the file system has no such files, or /proc is missing.
func openUnnamed(dir folder, mode fs.FileMode) (file *os.File, link func(name string) error) {
	file, err := dir.OpenFile(".", os.O_WRONLY|unix.O_TMPFILE, mode)
	if err != nil {
		return nil, nil
	}
	self := fmt.Sprint("/proc/self/fd/", file.Fd())
	if _, err := os.Stat(self); err != nil {
		_ = file.Close()
		return nil, nil
	}
	return file, func(name string) error {
		opened, err := dir.OpenFile(".", unix.O_PATH, 0)
		if err != nil {
			return err
		}
		return cmp.Or(unix.Linkat(unix.AT_FDCWD, self, int(opened.Fd()), name, unix.AT_SYMLINK_FOLLOW), opened.Close())
	}
}
