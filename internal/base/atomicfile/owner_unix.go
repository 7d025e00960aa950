//go:build unix

package atomicfile

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

func ownerOf(info fs.FileInfo) (uid, gid int) {
	stat := info.Sys().(*syscall.Stat_t)
	return int(stat.Uid), int(stat.Gid)
}

// keepOwner gives a file the owner and the group of an older one, as far as the system permits.
func keepOwner(file *os.File, old fs.FileInfo) {
	uid, gid := ownerOf(old)
	if file.Chown(uid, gid) != nil {
		_ = file.Chown(-1, gid)
	}
}

// locate returns the folder and the name of a file, which need not exist. With followLink, a link stands
// for its target. For root, it fails if the owner of any link on the way could not write that file.
func locate(path string, followLink bool) (folder, string, error) {
	if os.Geteuid() != 0 {
		return locateByPath(path, followLink)
	}
	target, linkOwners, err := resolve(path, followLink)
	if err != nil {
		return nil, "", err
	}
	dir, err := openWithoutLinks(filepath.Dir(target))
	if errors.Is(err, fs.ErrPermission) { // root has no privileges here, as on some network file systems
		dir = folderPath(filepath.Dir(target) + "/")
	} else if err != nil {
		return nil, "", err
	}
	name := filepath.Base(target)
	for _, uid := range linkOwners {
		if uid != 0 && !couldReplace(uid, dir, name) {
			_ = dir.Close()
			return nil, "", fmt.Errorf("a link of user %d leads to %s, which that user cannot write; "+
				"if you mean that file, name it directly", uid, target)
		}
	}
	return dir, name, nil
}

// resolve replaces the links in a path by their targets, and returns the owners of those links. The last
// name is only replaced with followLink.
func resolve(path string, followLink bool) (resolved string, linkOwners []int, _ error) {
	for {
		if filepath.IsAbs(path) {
			resolved = "/"
		}
		name, rest, more := strings.Cut(strings.TrimLeft(path, "/"), "/")
		next := filepath.Join(resolved, name)
		info, err := os.Lstat(next)
		isLink := err == nil && info.Mode().Type() == fs.ModeSymlink
		switch {
		case !more && (!isLink || !followLink):
			return next, linkOwners, nil
		case err != nil:
			return "", nil, err
		case !isLink && !info.IsDir():
			return "", nil, syscall.ENOTDIR
		case !isLink:
			resolved = next
			path = strings.TrimLeft(rest, "/")
			continue
		case len(linkOwners) == maxLinks:
			return "", nil, syscall.ELOOP
		}
		uid, _ := ownerOf(info)
		linkOwners = append(linkOwners, uid)
		if path, err = readLink(next); err != nil {
			return "", nil, err
		}
		if more {
			path += "/" + rest
		}
	}
}

// readLink returns a link's target. It refuses a link that leads elsewhere than its text says, as
// /proc/PID/root does for a container.
func readLink(link string) (string, error) {
	target, err := os.Readlink(link)
	if err != nil || !filepath.IsAbs(target) {
		return target, err
	}
	reached, _ := os.Stat(link) // the target need not exist
	named, _ := os.Stat(target)
	if reached != nil && reached.IsDir() && !os.SameFile(reached, named) {
		return "", fmt.Errorf("the link %s leads outside this system's folders", link)
	}
	return target, nil
}

// openWithoutLinks opens a folder by its clean path, and fails if any part of that has become a link.
func openWithoutLinks(path string) (folder, error) {
	name := filepath.Base(path)
	if name == "/" || name == "." || name == ".." {
		return os.OpenRoot(path)
	}
	parent, err := openWithoutLinks(filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	defer parent.Close() //nolint:errcheck // it is only read
	want, err := parent.Lstat(name)
	if err != nil {
		return nil, err
	}
	dir, err := os.OpenRoot(path)
	if err != nil {
		return nil, err
	}
	if got, err := dir.Lstat("."); err != nil || !os.SameFile(got, want) {
		_ = dir.Close()
		return nil, cmp.Or(err, fmt.Errorf("the folder %s has just been replaced", path))
	}
	return dir, nil
}

// couldReplace reports whether a user could write a file, or put another one in its place.
func couldReplace(uid int, dir folder, name string) bool {
	parent, err := dir.Lstat(".")
	if err != nil {
		return false
	}
	file, err := dir.Lstat(name)
	if err != nil {
		return couldWrite(uid, parent)
	}
	sticky := parent.Mode()&fs.ModeSticky != 0
	return (file.Mode().IsRegular() && couldWrite(uid, file)) || (!sticky && couldWrite(uid, parent))
}

// couldWrite reports whether a user owns a file or a folder, or whether its mode lets them write.
func couldWrite(uid int, info fs.FileInfo) bool {
	owner, group := ownerOf(info)
	if owner == uid || info.Mode()&0o002 != 0 {
		return true
	}
	account, err := user.LookupId(strconv.Itoa(uid))
	if err != nil || info.Mode()&0o020 == 0 {
		return false
	}
	groups, _ := account.GroupIds() // unknown groups permit nothing
	return slices.Contains(groups, strconv.Itoa(group))
}
