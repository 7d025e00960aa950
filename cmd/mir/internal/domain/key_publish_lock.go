//go:build !windows

package domain

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"
	"time"

	"github.com/gofrs/flock"
	"golang.org/x/sys/unix"

	"mirnode/internal/base/wait"
)

// lockPatience is how long --write waits for another command that is replacing the same file.
const lockPatience = 30 * time.Second

// lockDocument keeps other commands from replacing a file until release is called, so that none loses another's key.
func lockDocument(ctx context.Context, path string) (release func(), _ error) {
	for end := time.Now().Add(lockPatience); ; {
		lock := flock.New(path, flock.SetFlag(os.O_RDONLY))
		locked, err := lock.TryLock()
		if _, unopened := errors.AsType[*fs.PathError](err); unopened {
			return nil, err
		}
		if err != nil {
			return func() {}, nil //nolint:nilerr // the file system has no locks
		}
		if locked && isStillAt(lock, path) {
			return func() { _ = lock.Unlock() }, nil
		}
		_ = lock.Unlock()
		if time.Now().After(end) || !wait.For(ctx, 10*time.Millisecond) {
			return nil, errors.New("another program has locked " + path)
		}
	}
}

// isStillAt reports whether no other file has taken a locked file's place.
func isStillAt(lock *flock.Flock, path string) bool {
	opened, err := lock.Stat()
	if err != nil {
		return false
	}
	present, err := os.Stat(path)
	return err == nil && os.SameFile(opened, present)
}

// unkeptProperties describes what a new file in the place of this one would lack. Its readers may depend on those.
func unkeptProperties(path string, info os.FileInfo) (lost []string) {
	stat := info.Sys().(*syscall.Stat_t)
	if stat.Nlink > 1 {
		lost = append(lost, "it has a hard link, which would keep the old keys")
	}
	if user := os.Geteuid(); user != 0 && user != int(stat.Uid) {
		lost = append(lost, "it belongs to another user, and only root can keep that owner")
	}
	if size, err := unix.Getxattr(path, "system.posix_acl_access", nil); err == nil && size > 0 {
		lost = append(lost, "it has an access control list")
	}
	return lost
}

// lostAccess says how a new file differs from the old one in who may use it, or returns "". The group matters
// only if its permissions differ from everybody else's.
func lostAccess(old, replacement os.FileInfo) string {
	was, is := old.Sys().(*syscall.Stat_t), replacement.Sys().(*syscall.Stat_t)
	ofGroup := old.Mode().Perm() >> 3 & 0o7
	ofOthers := old.Mode().Perm() & 0o7
	switch {
	case was.Uid != is.Uid:
		return "its owner would change"
	case was.Gid != is.Gid && ofGroup != ofOthers:
		return fmt.Sprintf("it belongs to the group %d, which only that group's members and root can keep", was.Gid)
	}
	return ""
}
