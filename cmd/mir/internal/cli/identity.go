package cli

import (
	"encoding/json"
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

const maxIdentityBytes = 16 << 10

// IdentityFile is the content of issuer.json: the issuer, its home, and the files of its keys.
// Paths are relative to the file's folder. It contains no secret. All fields are empty if the file
// is missing, cannot be read or does not count.
type IdentityFile struct {
	Node       string `json:"node"` // URL of the issuer's home
	IssuerID   string `json:"issuerId"`
	KeyFile    string `json:"keyFile"` // "" if the issuer has no signing key here
	APIKeyFile string `json:"apiKeyFile"`

	path    string
	named   bool  // by the flag or the variable; otherwise it was looked for at the default path
	trusted bool  // written on this machine by this program
	ignored bool  // the file does not count: it was found, not named, and was not written here
	err     error // why it cannot be read
	// unused is what an ignored file says, or nil. It chooses nothing, but can contradict MIR_API_KEY.
	unused *IdentityFile
}

// readIdentity reads an identity. It is no error if one that was not named is missing.
func readIdentity(cmd *cobra.Command, path string, named bool) *IdentityFile {
	empty := &IdentityFile{path: path, named: named}
	// A link in somebody else's folder could lead to a device, from which reading never returns.
	if info, err := os.Lstat(path); !named && err == nil && !info.Mode().IsRegular() {
		empty.ignored = true
		return empty
	}
	data, err := textfile.Read(path, maxIdentityBytes)
	switch {
	case errors.Is(err, fs.ErrNotExist) && !named: // the flags may say everything
		return empty
	case err != nil && named:
		source := EnvIdentity
		if cmd.Flags().Changed(FlagIdentity) {
			source = "--" + FlagIdentity
		}
		empty.err = fmt.Errorf("%s: %w", source, err)
		return empty
	case err != nil:
		empty.err = err
		return empty
	}
	f := &IdentityFile{path: path, named: named, trusted: isTrusted(cmd, path, data)}
	err = strictjson.Unmarshal(data, f)
	if !named && !f.trusted {
		empty.ignored, empty.unused = true, f
		return empty
	}
	if err == nil && (f.Node == "" || f.IssuerID == "") {
		err = errors.New(`it needs "node" and "issuerId"`)
	}
	if err != nil {
		empty.err = WithHint(fmt.Sprintf("%s does not name the issuer: %v", path, err), "`mir issuer new` writes it.")
		return empty
	}
	return f
}

// identityAbove returns the nearest parent of the working folder that has a trusted identity, and
// the relative path of that identity. Both are "" if there is none.
func identityAbove(cmd *cobra.Command) (folder, path string) {
	folder, err := os.Getwd()
	if err == nil {
		folder, err = filepath.EvalSymlinks(folder) // ".." follows the real folders
	}
	if err != nil {
		return "", ""
	}
	for path = DefaultIdentity; folder != filepath.Dir(folder); {
		folder = filepath.Dir(folder)
		path = filepath.Join("..", path)
		if readIdentity(cmd, path, false).trusted {
			return folder, path
		}
	}
	return "", ""
}

// Begin starts a new identity at a path that has no file yet. Write will record it as the user's
// own.
func (f *IdentityFile) Begin() { *f = IdentityFile{path: f.path, named: f.named, trusted: true} }

// Adopt records an identity that the user has named as their own, as after its folder was renamed. It does
// nothing if the file names a signing key outside its folder, because it may have come from somebody else.
func (f *IdentityFile) Adopt(cmd *cobra.Command) error {
	if f.trusted || (f.KeyFile != "" && !f.InFolder(f.KeyFile)) {
		return nil
	}
	f.trusted = true
	return f.Write(cmd)
}

// Path returns the path of the file, which need not exist.
func (f *IdentityFile) Path() string { return f.path }

// Folder returns the folder of the issuer's files.
func (f *IdentityFile) Folder() string { return filepath.Dir(f.path) }

// Write replaces issuer.json atomically. An identity that was trusted stays trusted.
func (f *IdentityFile) Write(cmd *cobra.Command) error {
	data, err := json.MarshalIndent(f, "", "  ")
	if err != nil {
		return err
	}
	data = append(data, '\n')
	if err := atomicfile.ReplaceFile(f.path, data, 0o600); err != nil || !f.trusted {
		return err
	}
	if err := markTrusted(cmd, f.path, data); err != nil {
		Note(cmd, "warning: could not record that %s is yours (%v): from now on, name it with --%s or %s",
			f.path, err, FlagIdentity, EnvIdentity)
	}
	return nil
}

// RelativePath returns a path as it is written to issuer.json: relative to its folder, so that both
// can be moved together. If the folder is a link, paths outside it are absolute, because ".." would
// lead elsewhere.
func (f *IdentityFile) RelativePath(path string) (string, error) {
	if _, ok := secret.Variable(path); ok {
		return path, nil
	}
	folder, err := filepath.Abs(f.Folder())
	if err != nil {
		return "", err
	}
	path, err = filepath.Abs(path)
	if err != nil {
		return "", err
	}
	relative, err := filepath.Rel(folder, path)
	if err != nil {
		return path, nil //nolint:nilerr // another drive of Windows
	}
	info, failed := os.Lstat(folder)
	if !filepath.IsLocal(relative) && (failed != nil || info.Mode()&fs.ModeSymlink != 0) {
		return path, nil //nolint:nilerr // the absolute path is right in any case
	}
	return relative, nil
}
