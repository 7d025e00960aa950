//go:build unix

package pemfile

import (
	"io/fs"
	"os"
	"syscall"
)

// borrowed reports whether this process reads a file through the permissions of its group or of others.
func borrowed(info fs.FileInfo) bool {
	return os.Geteuid() != 0 && int(info.Sys().(*syscall.Stat_t).Uid) != os.Geteuid()
}
