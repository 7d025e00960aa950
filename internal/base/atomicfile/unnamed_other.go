//go:build !linux

package atomicfile

import (
	"io/fs"
	"os"
)

// openUnnamed returns nil, because only Linux has files without a name.
func openUnnamed(folder, fs.FileMode) (file *os.File, link func(name string) error) { return nil, nil }
