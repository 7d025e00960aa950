package picture

import (
	"math"
	"os"
	"path"
	"strconv"
	"strings"
	"syscall"
)

// mayAllocate reports whether the limits of this process leave room for so many more bytes. Go cannot
// recover from a failed allocation, so the kernel is asked beforehand.
func mayAllocate(bytes int64) bool {
	if bytes > math.MaxInt || bytes > controlGroupLimit() {
		return false
	}
	// The pages are never touched, so this costs no memory. It fails under `ulimit -v` and `ulimit -d`.
	trial, err := syscall.Mmap(-1, 0, int(bytes), syscall.PROT_READ|syscall.PROT_WRITE,
		syscall.MAP_PRIVATE|syscall.MAP_ANON)
	return err == nil && syscall.Munmap(trial) == nil
}

// controlGroupLimit returns the memory limit in bytes that a container or systemd has set (cgroup
// v2), or math.MaxInt64 if there is none.
func controlGroupLimit() int64 {
	limit := int64(math.MaxInt64)
	groups, _ := os.ReadFile("/proc/self/cgroup") // without the file, no limit is known
	_, group, _ := strings.Cut(string(groups), "0::")
	for group = path.Join("/", strings.TrimSpace(group)); ; group = path.Dir(group) {
		//nolint:gosec // the kernel names the group
		text, _ := os.ReadFile(path.Join("/sys/fs/cgroup", group, "memory.max"))
		if own, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil {
			limit = min(limit, own)
		}
		if group == "/" {
			return limit
		}
	}
}
