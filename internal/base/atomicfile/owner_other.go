//go:build !unix

package atomicfile

import (
	"io/fs"
	"os"
)

// keepOwner does nothing, because a new file inherits its permissions from its folder here.
func keepOwner(*os.File, fs.FileInfo) {}

func locate(path string, followLink bool) (folder, string, error) {
	return locateByPath(path, followLink)
}
