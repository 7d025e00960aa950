package bench

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"
)

// scratchFile is a mapping of package mapped in a node's process.
type scratchFile struct {
	start, end uint64
	path       string // through which root can open the file, although it has no name
}

func scratchFiles(pid int) (files []scratchFile) {
	maps, _ := os.ReadFile(fmt.Sprintf("/proc/%d/maps", pid))
	for line := range strings.Lines(string(maps)) {
		var f scratchFile
		if _, err := fmt.Sscanf(line, "%x-%x", &f.start, &f.end); err == nil && strings.Contains(line, "/.mapped-") {
			f.path = fmt.Sprintf("/proc/%d/map_files/%x-%x", pid, f.start, f.end)
			files = append(files, f)
		}
	}
	return files
}

// scratchBytes returns the size of a node's mappings of scratch files. They take a little less on
// disk, because the last file of each list is not full yet.
func scratchBytes(pid int) (size int64) {
	for _, f := range scratchFiles(pid) {
		size += int64(f.end - f.start)
	}
	return size
}

// evictScratch drops a node's scratch files from the system's cache, as a lack of memory would.
func evictScratch(pid int) error {
	process, err := unix.PidfdOpen(pid, 0)
	if err != nil {
		return err
	}
	defer func() { _ = unix.Close(process) }()
	for _, f := range scratchFiles(pid) {
		if err := f.evict(process); err != nil {
			return err
		}
	}
	return nil
}

// evict writes the file to the disk, and drops first the pages that the process has mapped and then
// the others.
func (f scratchFile) evict(process int) (err error) {
	file, err := os.Open(f.path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	if err := file.Sync(); err != nil {
		return err
	}
	area := [2]uintptr{uintptr(f.start), uintptr(f.end - f.start)} // an iovec in the other process
	_, _, errno := unix.Syscall6(unix.SYS_PROCESS_MADVISE, uintptr(process),
		uintptr(unsafe.Pointer(&area)), 1, unix.MADV_PAGEOUT, 0, 0) //nolint:gosec // x/sys has no wrapper
	if errno != 0 {
		return errno
	}
	return unix.Fadvise(int(file.Fd()), 0, 0, unix.FADV_DONTNEED)
}
