package bench

import (
	"os"

	"golang.org/x/sys/unix"
)

// topDirectoryFlag is FS_TOPDIR_FL, which `chattr +T` sets.
const topDirectoryFlag = 0x20000

// placeChildrenApart asks ext4 to put each new folder in dir into another part of the disk, which it
// chooses by the folder's name. Other file systems refuse, and need no such help.
func placeChildrenApart(dir string) {
	folder, err := os.Open(dir)
	if err != nil {
		return
	}
	defer func() { _ = folder.Close() }()
	if flags, err := unix.IoctlGetUint32(int(folder.Fd()), unix.FS_IOC_GETFLAGS); err == nil {
		_ = unix.IoctlSetPointerInt(int(folder.Fd()), unix.FS_IOC_SETFLAGS, int(flags|topDirectoryFlag))
	}
}
