//go:build !unix

package pemfile

import "io/fs"

func borrowed(fs.FileInfo) bool { return false }
