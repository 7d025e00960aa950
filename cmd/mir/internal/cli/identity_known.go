package cli

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/base/textfile"
)

// An issuer.json in somebody else's folder may name their node and the files of the user's own
// keys. So a file that is only found at the default path counts only if it was written on this
// machine: `mir issuer new` records its path and hash in the user's configuration folder.

// trustedIdentity is such a record.
type trustedIdentity struct {
	Path   string `json:"path"`   // absolute, links resolved
	SHA256 string `json:"sha256"` // of issuer.json, in hex
}

// maxTrustedBytes bounds a record: a path and a hash.
const maxTrustedBytes = 16 << 10

// trustRecord returns the file of the record about an identity, and the record for this content.
func trustRecord(cmd *cobra.Command, path string, content []byte) (file string, known trustedIdentity, err error) {
	base, err := ConfigDir(cmd)
	if err != nil {
		return "", known, err
	}
	folder, err := filepath.Abs(filepath.Dir(path))
	if err == nil {
		folder, err = filepath.EvalSymlinks(folder)
	}
	if err != nil {
		return "", known, err
	}
	sum := sha256.Sum256(content)
	known = trustedIdentity{filepath.Join(folder, filepath.Base(path)), hex.EncodeToString(sum[:])}
	name := sha256.Sum256([]byte(known.Path))
	return filepath.Join(base, "mir", "identities", hex.EncodeToString(name[:])+".json"), known, nil
}

// isTrusted reports whether the identity was written here and is unchanged. A link does not count:
// its files would be looked for beside the link.
func isTrusted(cmd *cobra.Command, path string, content []byte) bool {
	info, err := os.Lstat(path)
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	file, want, err := trustRecord(cmd, path, content)
	if err != nil {
		return false
	}
	data, err := textfile.Read(file, maxTrustedBytes)
	var noted trustedIdentity
	return err == nil && strictjson.Unmarshal(data, &noted) == nil && noted == want
}

const notWrittenHere = "it was not written on this machine, or has been moved or changed since"

// whyUntrusted says why an identity that was only found does not count.
func whyUntrusted(cmd *cobra.Command) string {
	if _, err := ConfigDir(cmd); err != nil {
		return fmt.Sprintf("the list of your identities cannot be found, because %v", err)
	}
	return notWrittenHere
}

// markTrusted records that the identity was written here.
func markTrusted(cmd *cobra.Command, path string, content []byte) error {
	file, known, err := trustRecord(cmd, path, content)
	if err != nil {
		return err
	}
	data, err := strictjson.Marshal(known)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		return err
	}
	return atomicfile.WriteFile(file, append(data, '\n'), 0o600)
}

// Resolve returns the file for a path in issuer.json, or "" for "". An identity that was not
// written here may only use files in its own folder.
func (f *IdentityFile) Resolve(path string) (string, error) {
	if path == "" {
		return "", nil
	}
	from := path
	_, isVariable := secret.Variable(path)
	if !filepath.IsAbs(path) && !isVariable {
		from = filepath.Join(f.Folder(), path)
		_, isVariable = secret.Variable(from)
	}
	if f.trusted || (!isVariable && f.InFolder(path)) {
		return from, nil
	}
	return "", WithHint(f.path+" names a file outside its folder, "+path+", and "+notWrittenHere,
		"If this identity is your own, name the files yourself with --"+FlagAPIKeyFile+" and --key. To copy its API "+
			"key into the folder, run: mir issuer api-key use FILE")
}

// InFolder reports whether a path of issuer.json stays in its folder, with links resolved.
func (f *IdentityFile) InFolder(path string) bool {
	if !filepath.IsLocal(path) {
		return false
	}
	folder, err := filepath.EvalSymlinks(f.Folder())
	if err != nil {
		return false
	}
	real, err := filepath.EvalSymlinks(filepath.Join(folder, path))
	if errors.Is(err, fs.ErrNotExist) {
		return true // there is no file to read
	}
	if err != nil {
		return false
	}
	relative, err := filepath.Rel(folder, real)
	return err == nil && filepath.IsLocal(relative)
}
