//go:build !unix

package recovery

import "io/fs"

func ownerOf(fs.FileInfo) (userName, groupName string) { return "", "" }
