package issuer

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/base/textfile"
)

// keepSecret saves a secret in the identity's folder, in a file that only its owner can read, and returns
// the file's path. It overwrites nothing: if the name is taken, it adds a number before the extension. A
// file that already has this secret is used again, so that a repeated command leaves no copies.
func (id *Identity) keepSecret(name, extension string, secret []byte) (string, error) {
	if err := keyfile.MakeFolder(id.Folder()); err != nil {
		return "", err
	}
	path := filepath.Join(id.Folder(), name+extension)
	for n := 2; ; n++ {
		if err := atomicfile.CreateSecret(path, secret); !errors.Is(err, fs.ErrExist) {
			return path, err
		}
		if holdsSecret(path, secret) {
			return path, nil
		}
		path = filepath.Join(id.Folder(), fmt.Sprintf("%s-%d%s", name, n, extension))
	}
}

// holdsSecret reports whether a path is a regular file with this content, which nobody else can read.
func holdsSecret(path string, secret []byte) bool {
	info, err := os.Lstat(path)
	if err != nil || !info.Mode().IsRegular() || pemfile.ReadableByOthers(path) {
		return false
	}
	content, err := textfile.ReadBytes(path, pemfile.MaxKeyBytes)
	return err == nil && bytes.Equal(content, secret)
}
