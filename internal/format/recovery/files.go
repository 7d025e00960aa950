package recovery

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"mirnode/internal/base/atomicfile"
)

// Collect reads the files of a domain's node. The first path is that of its settings, and the others
// need not exist. If a file cannot be read, Collect returns an error along with the remaining files, or
// with nil if they are of no use.
func Collect(domain string, paths []string) (r *Recovery, unread error) {
	r = New(domain)
	for i, path := range paths {
		switch file, err := keep(path); {
		case err == nil:
			r.Files = append(r.Files, file)
		case i == 0:
			return nil, err
		case !errors.Is(err, fs.ErrNotExist):
			unread = errors.Join(unread, err)
		}
	}
	if len(r.marshal()) > MaxBytes/10*7 { // a recovery file has them in lines of base64
		return nil, fmt.Errorf("the files that the settings name are too large for a recovery file of %d MiB",
			MaxBytes>>20)
	}
	return r, unread
}

func keep(path string) (file File, _ error) {
	info, err := os.Stat(path)
	if err != nil {
		return file, err
	}
	if !info.Mode().IsRegular() { // reading a pipe again could wait for ever
		return file, fmt.Errorf("%s is not a regular file", path)
	}
	file.Mode = info.Mode().Perm()
	file.User, file.Group = ownerOf(info)
	if file.Path, err = filepath.Abs(path); err != nil {
		return file, err
	}
	file.Data, err = os.ReadFile(path)
	return file, err
}

// PutBack writes the file. It gets its owner if that user exists here and root is asking.
func (f File) PutBack() error {
	uid, gid := -1, -1
	if account, err := user.Lookup(f.User); err == nil && os.Geteuid() == 0 {
		uid, _ = strconv.Atoi(account.Uid)
	}
	if group, err := user.LookupGroup(f.Group); err == nil && os.Geteuid() == 0 {
		gid, _ = strconv.Atoi(group.Gid)
	}
	if dir := filepath.Dir(f.Path); !exists(dir) {
		err := os.MkdirAll(dir, 0o755) //nolint:gosec // a secret file has a mode of its own
		if err := errors.Join(err, os.Chown(dir, uid, gid)); err != nil {
			return err
		}
	}
	return atomicfile.Restore(f.Path, f.Data, f.Mode, uid, gid)
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// With returns the files to restore: those of a backup, and those that only the recovery file has. The
// settings come first.
//
// Anybody who knows the public key can make an encrypted backup, so a backup must not choose where root
// writes. Its files return only to the paths in the recovery file, and to the folder of the settings.
// Any other file goes below "restored" in that folder, and moved maps its new path to the original one.
func (r *Recovery) With(backup *Recovery) (files []File, moved map[string]string) {
	files = slices.Clone(r.Files)
	moved = make(map[string]string)
	home := filepath.Dir(files[0].Path)
	files[0].Data = backup.Files[0].Data
	for _, file := range backup.Files[1:] {
		path := filepath.Join("/", file.Path)
		if i := slices.IndexFunc(files, func(f File) bool { return f.Path == path }); i >= 0 {
			files[i].Data = file.Data
			continue
		}
		file.Path = path
		file.Mode &= 0o664
		if !strings.HasPrefix(path, home+"/") {
			file.Path = filepath.Join(home, "restored", path)
			moved[file.Path] = path
		}
		files = append(files, file)
	}
	return files, moved
}
