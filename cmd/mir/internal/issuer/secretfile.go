package issuer

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/textfile"
)

// keepSecret saves a secret in the identity's folder, in a file that only its owner can read, and returns
// the file's path. It overwrites nothing: if the name is taken, it adds a number before the extension. A
// file that already has this secret is used again, so that a repeated command leaves no copies.
func (id *Identity) keepSecret(name, extension string, content []byte) (string, error) {
	if err := id.MakeFolder(); err != nil {
		return "", err
	}
	path := filepath.Join(id.Folder(), name+extension)
	for n := 2; ; n++ {
		if err := atomicfile.CreateSecret(path, content); !errors.Is(err, fs.ErrExist) {
			return path, err
		}
		if holdsSecret(path, content) {
			return path, nil
		}
		path = filepath.Join(id.Folder(), fmt.Sprintf("%s-%d%s", name, n, extension))
	}
}

// keepAPIKey copies an API key into the identity's folder, so that the folder can be moved as a
// whole, and returns the copy's path. from is where the key was read, or "" for MIR_API_KEY. A
// reference such as env:NAME stays a reference. The caller has to write the identity.
func (id *Identity) keepAPIKey(key, from string) (path string, err error) {
	path = from
	if _, isReference := secret.Variable(from); !isReference {
		// Several identities can share a folder.
		name := strings.TrimSuffix(filepath.Base(id.File.Path()), ".json") + "-api-key"
		if path, err = id.keepSecret(name, "", []byte(key+"\n")); err != nil {
			return "", err
		}
	}
	id.File.APIKeyFile, err = id.File.RelativePath(path)
	return path, err
}

// noteCopiedKey says that the file from which an API key was copied is no longer needed.
func noteCopiedKey(cmd *cobra.Command, from, kept string) {
	if info, err := os.Stat(from); err == nil && info.Mode().IsRegular() && !sameFile(from, kept) {
		cli.Note(cmd, "The API key is now in %s, so you can delete %s.", kept, from)
	}
}

// holdsSecret reports whether a path is a regular file with this content, which nobody else can read. Line
// breaks at the end do not count.
func holdsSecret(path string, content []byte) bool {
	info, err := os.Lstat(path)
	if err != nil || !info.Mode().IsRegular() || pemfile.ReadableByOthers(path) {
		return false
	}
	found, err := textfile.ReadBytes(path, pemfile.MaxKeyBytes)
	return err == nil && bytes.Equal(bytes.TrimRight(found, "\r\n"), bytes.TrimRight(content, "\r\n"))
}
