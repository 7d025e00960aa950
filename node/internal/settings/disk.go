package settings

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// onEncryptedDisk reports whether Linux shows dm-crypt below a folder, or below its nearest parent
// that exists.
func onEncryptedDisk(dir string) bool {
	var info unix.Stat_t
	for dir, _ = filepath.Abs(dir); unix.Stat(dir, &info) != nil && dir != "/"; {
		dir = filepath.Dir(dir)
	}
	device := uint64(info.Dev) //nolint:unconvert // it has 32 bits on macOS
	return encrypted(fmt.Sprintf("/sys/dev/block/%d:%d", unix.Major(device), unix.Minor(device)))
}

func encrypted(device string) bool {
	if id, _ := os.ReadFile(device + "/dm/uuid"); strings.HasPrefix(string(id), "CRYPT-") {
		return true
	}
	below, _ := filepath.Glob(device + "/slaves/*")
	for _, part := range below {
		if !encrypted(part) {
			return false
		}
	}
	return len(below) > 0
}
