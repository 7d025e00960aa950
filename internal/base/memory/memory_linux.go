package memory

import (
	"math"
	"os"
	"path"
	"strconv"
	"strings"
	"syscall"
)

// Limit returns the bytes of memory that the machine has, or that the control group may use if that is less. It
// returns 0 if the machine does not say. Swap space does not count.
func Limit() int64 {
	var machine syscall.Sysinfo_t
	if syscall.Sysinfo(&machine) != nil {
		return 0
	}
	return min(int64(machine.Totalram)*int64(machine.Unit), GroupLimit())
}

// GroupLimit returns the memory limit in bytes that a container or systemd has set (cgroup
// v2), or math.MaxInt64 if there is none.
func GroupLimit() int64 {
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
