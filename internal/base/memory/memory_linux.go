package memory

import (
	"io/fs"
	"math"
	"os"
	"path"
	"slices"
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

// GroupLimit returns the memory limit in bytes that a container or systemd has set in a control group of
// version 1 or 2. Without one, it returns math.MaxInt64 or nearly that.
func GroupLimit() int64 { return groupLimit(os.DirFS("/")) }

func groupLimit(root fs.FS) int64 {
	groups, _ := fs.ReadFile(root, "proc/self/cgroup") // without the file, only the top group is read
	var unified, legacy string
	for line := range strings.Lines(string(groups)) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		switch controllers, group, _ := strings.Cut(rest, ":"); {
		case controllers == "":
			unified = group
		case slices.Contains(strings.Split(controllers, ","), "memory"):
			legacy = group
		}
	}
	return min(
		leastLimit(root, "sys/fs/cgroup", unified, "memory.max"),
		leastLimit(root, "sys/fs/cgroup/memory", legacy, "memory.limit_in_bytes"),
	)
}

// leastLimit reads a file in a group and in all groups above it. A container sees its own group at the top.
func leastLimit(root fs.FS, mount, group, file string) int64 {
	limit := int64(math.MaxInt64)
	for group = path.Join("/", group); ; group = path.Dir(group) {
		text, _ := fs.ReadFile(root, path.Join(mount, group, file))
		if own, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil {
			limit = min(limit, own)
		}
		if group == "/" {
			return limit
		}
	}
}
