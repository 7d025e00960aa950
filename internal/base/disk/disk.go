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
