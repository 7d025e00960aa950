// Package deadlink tells a symbolic link without a target from a file that does not exist. The target's disk may
// only be unmounted, so no new file may take the link's place.
package deadlink

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
)

// Check returns an error if path is a symbolic link whose target is missing. The error does not wrap fs.ErrNotExist.
func Check(path string) error {
	target, _ := os.Readlink(path) // it is empty for anything but a link
	if _, err := os.Stat(path); target != "" && errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s is a link to %s, which is missing: mount its disk, or put the file back", path, target)
	}
	return nil
}
