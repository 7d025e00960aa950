//go:build unix

package recovery

import (
	"fmt"
	"io/fs"
	"os/user"
	"syscall"
)

// ownerOf returns the names of a file's user and group, or "" for one that has no name.
func ownerOf(info fs.FileInfo) (userName, groupName string) {
	owner := info.Sys().(*syscall.Stat_t)
	if account, err := user.LookupId(fmt.Sprint(owner.Uid)); err == nil {
		userName = account.Username
	}
	if group, err := user.LookupGroupId(fmt.Sprint(owner.Gid)); err == nil {
		groupName = group.Name
	}
	return userName, groupName
}
