// Package disk measures the disk of a folder.
package disk

import "golang.org/x/sys/unix"

// Space returns the bytes that are free for an ordinary user, and the disk's size. Both are 0 if the folder cannot
// be measured.
func Space(dir string) (free, size uint64) {
	var stat unix.Statfs_t
	if unix.Statfs(dir, &stat) != nil {
		return 0, 0
	}
	return stat.Bavail * uint64(stat.Bsize), stat.Blocks * uint64(stat.Bsize)
}

// Same reports whether two folders are on one file system. It returns false if either cannot be examined.
func Same(a, b string) bool {
	var first, second unix.Stat_t
	return unix.Stat(a, &first) == nil && unix.Stat(b, &second) == nil && first.Dev == second.Dev
}

// spareBytes is the free space that scratch files leave to the node's data, and to a database on the same disk.
const spareBytes = 256 << 20

// HasRoom reports whether scratch files may take so many more bytes in a folder. They leave 256 MiB, or a quarter
// of a small disk. A folder that cannot be measured has room.
func HasRoom(dir string, bytes uint64) bool {
	free, size := Space(dir)
	return size == 0 || free >= bytes+min(spareBytes, size/4)
}
