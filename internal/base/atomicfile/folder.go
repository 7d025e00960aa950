package atomicfile

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
)

// maxLinks is how many links a path may lead through, as on Linux.
const maxLinks = 40

// folder is where a file is written. Root holds it open as an *os.Root, so that nobody can swap it for a
// link. Other users go by its path, which also works in a folder that they may not list.
type folder interface {
	OpenFile(name string, flag int, mode fs.FileMode) (*os.File, error)
	Lstat(name string) (fs.FileInfo, error)
	Rename(from, to string) error
	Remove(name string) error
	Close() error
}

// folderPath is empty or ends with a separator. It is never cleaned, because ".." may follow a link.
type folderPath string

func (p folderPath) OpenFile(name string, flag int, mode fs.FileMode) (*os.File, error) {
	return os.OpenFile(string(p)+name, flag, mode)
}

func (p folderPath) Lstat(name string) (fs.FileInfo, error) { return os.Lstat(string(p) + name) }

func (p folderPath) Rename(from, to string) error { return os.Rename(string(p)+from, string(p)+to) }

func (p folderPath) Remove(name string) error { return os.Remove(string(p) + name) }

func (folderPath) Close() error { return nil }

// locateByPath returns the folder and the name of a file, which need not exist. With followLink, a link
// stands for its target.
func locateByPath(path string, followLink bool) (folder, string, error) {
	for range maxLinks {
		dir, name := filepath.Split(path)
		target, err := os.Readlink(path)
		if isLink := err == nil; !isLink || !followLink {
			return folderPath(dir), name, nil
		}
		// The system may forbid following this link, as Linux does with a stranger's link in /tmp.
		if _, err := os.Stat(path); errors.Is(err, fs.ErrPermission) {
			return nil, "", err
		}
		path = target
		if !filepath.IsAbs(target) {
			path = dir + target
		}
	}
	return nil, "", syscall.ELOOP
}

// SyncDir makes the creation, renaming or removal of a file in a folder durable. It is no error if the
// file system cannot sync folders, or if the user may only write to this folder.
func SyncDir(dir string) error {
	return syncFolder(folderPath(cmp.Or(dir, ".") + string(filepath.Separator)))
}

func syncFolder(dir folder) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	file, err := dir.OpenFile(".", os.O_RDONLY, 0)
	if err == nil {
		err = cmp.Or(file.Sync(), file.Close())
	}
	for _, cannot := range []error{errors.ErrUnsupported, syscall.EINVAL, syscall.EBADF, fs.ErrPermission} {
		if errors.Is(err, cannot) {
			return nil
		}
	}
	return err
}
