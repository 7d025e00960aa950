//go:build unix

package archive

import "golang.org/x/sys/unix"

// changeTime returns the time of a file's last change of status (ctime), in nanoseconds since 1970.
func changeTime(path string) (int64, error) {
	var status unix.Stat_t // unlike syscall.Stat_t, it has the same names on every system
	err := unix.Stat(path, &status)
	return status.Ctim.Nano(), err
}

// inodeOf returns the number that a file keeps when it is renamed, or 0 if it cannot be read.
func inodeOf(path string) uint64 {
	var status unix.Stat_t
	if unix.Stat(path, &status) != nil {
		return 0
	}
	return status.Ino
}
