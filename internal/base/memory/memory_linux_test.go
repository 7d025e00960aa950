package memory

import (
	"math"
	"testing"
	"testing/fstest"
)

func TestGroupLimit(t *testing.T) {
	for name, c := range map[string]struct {
		groups, file, text string
		want               int64
	}{
		"version 2":                 {"0::/a/b\n", "a/b/memory.max", "1000\n", 1000},
		"version 2, above":          {"0::/a/b\n", "a/memory.max", "1000\n", 1000},
		"version 2, no limit":       {"0::/a\n", "a/memory.max", "max\n", math.MaxInt64},
		"version 1, in a container": {"5:memory:/docker/abc\n", "memory/memory.limit_in_bytes", "134217728\n", 134217728},
		"both versions":             {"6:cpu:/x\n5:blkio,memory:/a\n0::/y\n", "memory/a/memory.limit_in_bytes", "7\n", 7},
		"another controller":        {"6:cpu:/x\n5:memory:/a\n", "memory/x/memory.limit_in_bytes", "7\n", math.MaxInt64},
	} {
		root := fstest.MapFS{"proc/self/cgroup": {Data: []byte(c.groups)}, "sys/fs/cgroup/" + c.file: {Data: []byte(c.text)}}
		if got := groupLimit(root); got != c.want {
			t.Errorf("%s: groupLimit() = %d, want %d", name, got, c.want)
		}
	}
}
