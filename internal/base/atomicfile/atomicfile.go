// Package atomicfile creates secrets and replaces files, whole or not at all. When a function
// succeeds, both the file and its folder have been synced. If only the folder's sync fails, a replaced
// file already has its new content.
//
//   - [Replace] is for a file that the user names. If that is a link, its target is replaced.
//   - [Write] is for a file that the program names or unpacks. A link in its place is not followed.
//   - [CreateSecret] never replaces anything.
//
// A replaced file keeps its mode and, where the system permits it, its owner and group. Root follows
// another user's link only to a file that this user could write.
package atomicfile

import (
	"cmp"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"mirnode/internal/base/seam"
	"mirnode/internal/base/secret"
)

// Unfinished begins the name of a file while it is written.
const Unfinished = ".mir-unfinished-"

const (
	secretMode = 0o600
	createNew  = os.O_WRONLY | os.O_CREATE | os.O_EXCL
)

var errNotFile = errors.New("it is a device, a pipe or a socket, so name an ordinary file instead")

// Replace replaces a file, or the target of a link, by what write writes, unless that fails. The mode
// is for a new file, before the umask.
func Replace(path string, mode fs.FileMode, write func(io.Writer) error) error {
	pending, err := Begin(path, mode)
	if err != nil {
		return err
	}
	return pending.fill(write)
}

// ReplaceFile replaces a file, or the target of a link, by data. The mode is for a new file.
func ReplaceFile(path string, data []byte, mode fs.FileMode) error {
	return Replace(path, mode, bytesOf(data))
}

// ReplaceSecret replaces a file, or the target of a link, by a secret that only its owner can read
// (0600), even if others could read the old file.
func ReplaceSecret(path string, data []byte) error {
	if err := secret.CheckWritable(path); err != nil {
		return err
	}
	pending, err := begin(path, options{mode: secretMode, resetMode: true, followLink: true})
	if err != nil {
		return err
	}
	return pending.fill(bytesOf(data))
}

// Write replaces a file, or a link itself, by what write writes, unless that fails. The mode is for a
// new file, before the umask. On Linux, a crash leaves no part of a new file, except on network disks.
func Write(path string, mode fs.FileMode, write func(io.Writer) error) error {
	pending, err := begin(path, options{mode: mode, unnamed: true})
	if err != nil {
		return err
	}
	return pending.fill(write)
}

// WriteFile replaces a file, or a link itself, by data. The mode is for a new file.
func WriteFile(path string, data []byte, mode fs.FileMode) error {
	return Write(path, mode, bytesOf(data))
}

// Restore replaces a file, or a link itself, by data with exactly this mode, owner and group. An ID of
// -1 sets nothing.
func Restore(path string, data []byte, mode fs.FileMode, uid, gid int) error {
	pending, err := begin(path, options{mode: secretMode, resetMode: true})
	if err != nil {
		return err
	}
	defer pending.Discard()
	if err := cmp.Or(pending.file.Chown(uid, gid), pending.file.Chmod(mode)); err != nil {
		return failure(path, err)
	}
	return pending.fill(bytesOf(data))
}

// CreateSecret writes a new file that only its owner can read (0600). If a file or a link has that name,
// the error wraps fs.ErrExist. After any other error the file is removed, so the call can be repeated.
func CreateSecret(path string, data []byte) error {
	if err := secret.CheckWritable(path); err != nil {
		return err
	}
	dir, name, err := locate(path, false)
	if err != nil {
		return failure(path, err)
	}
	defer dir.Close() //nolint:errcheck // it is only read
	file, err := dir.OpenFile(name, createNew, secretMode)
	if err != nil {
		return failure(path, err)
	}
	_, err = file.Write(data)
	if err = cmp.Or(err, file.Sync(), file.Close(), syncFolder(dir)); err != nil {
		return errors.Join(failure(path, err), dir.Remove(name))
	}
	return nil
}

// Pending is the new content of a file, which replaces the old content at Commit. It is not safe for
// concurrent use.
type Pending struct {
	path       string // as the caller gave it
	dir        folder
	name       string // in dir
	unfinished string // in dir
	file       *os.File
	link       func(name string) error // gives the file its name in dir; nil if it has one
}

// Begin starts to replace a file, or the target of a link. Use it to learn that a file cannot be written
// before doing the work that fills it. The mode is for a new file. The caller must call Discard.
func Begin(path string, mode fs.FileMode) (*Pending, error) {
	return begin(path, options{mode: mode, followLink: true})
}

type options struct {
	mode       fs.FileMode
	resetMode  bool // whether an existing file gets the mode too
	followLink bool
	unnamed    bool // whether a new file may lack a name while it is written
}

func begin(path string, o options) (*Pending, error) {
	if isSpecial(path) {
		return nil, failure(path, errNotFile)
	}
	dir, name, err := locate(path, o.followLink)
	if err != nil {
		return nil, failure(path, err)
	}
	old, err := dir.Lstat(name)
	replaces := err == nil && old.Mode().IsRegular()
	if replaces {
		o.mode = secretMode // nobody else may open the file before it has the old one's group and mode
	}
	p := &Pending{path: path, dir: dir, name: name, unfinished: Unfinished + rand.Text()}
	if o.unnamed && !replaces { // the system may refuse to link a file that has got another owner
		if p.file, p.link = openUnnamed(dir, o.mode); p.file != nil {
			return p, nil
		}
	}
	if p.file, err = dir.OpenFile(p.unfinished, createNew, o.mode); err != nil {
		_ = dir.Close()
		return nil, failure(path, err)
	}
	if replaces {
		keepOwner(p.file, old)
	}
	if replaces && !o.resetMode {
		_ = p.file.Chmod(old.Mode().Perm()) // not every file system has modes
	}
	return p, nil
}

// Write adds data to the new content.
func (p *Pending) Write(data []byte) (int, error) {
	n, err := p.file.Write(data)
	return n, failure(p.path, err)
}

// Name returns the path of the new file until Commit, for example to lock it before others can see
// it.
func (p *Pending) Name() string { return p.file.Name() }

// Stat describes the new file, which shows whether it has got the old one's owner and group.
func (p *Pending) Stat() (fs.FileInfo, error) { return p.file.Stat() }

// Commit puts the new content in the place of the old, and returns when that is durable.
func (p *Pending) Commit() error {
	err := p.file.Sync()
	if err == nil && p.link != nil {
		err = p.link(p.unfinished)
	}
	if err := cmp.Or(err, p.file.Close()); err != nil {
		return failure(p.path, err)
	}
	if err := seam.Write(p.path, func() error { return p.dir.Rename(p.unfinished, p.name) }); err != nil {
		return failure(p.path, err)
	}
	return failure(p.path, syncFolder(p.dir))
}

// Discard removes the new content unless it was committed. It may be called more than once.
func (p *Pending) Discard() {
	_ = p.file.Close()
	_ = p.dir.Remove(p.unfinished)
	_ = p.dir.Close()
}

func (p *Pending) fill(write func(io.Writer) error) error {
	defer p.Discard()
	if err := write(p); err != nil {
		return err
	}
	return p.Commit()
}

func bytesOf(data []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	}
}

// isSpecial reports whether a new file must not take the place of what is at a path. Otherwise root
// could destroy /dev/null, or the link /dev/stdout, by naming it as the output.
func isSpecial(path string) bool {
	const special = fs.ModeDevice | fs.ModeNamedPipe | fs.ModeSocket
	old, err := os.Stat(path)
	dir := filepath.Dir(path)
	return err == nil && (old.Mode()&special != 0 || dir == "/dev" || dir == "/dev/fd")
}

// failure makes an error name the caller's path instead of a temporary file. It returns nil for nil.
func failure(path string, err error) error {
	if err == nil {
		return nil
	}
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		err = failed.Err
	}
	if failed, ok := errors.AsType[*os.LinkError](err); ok {
		err = failed.Err
	}
	return &fs.PathError{Op: "write", Path: path, Err: err}
}
