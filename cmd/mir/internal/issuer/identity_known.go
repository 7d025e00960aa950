package issuer

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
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
	base, err := cli.ConfigDir(cmd)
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

// whyUntrusted says why an identity that was only found does not count.
func whyUntrusted(cmd *cobra.Command) string {
	if _, err := cli.ConfigDir(cmd); err != nil {
		return fmt.Sprintf("the list of your identities cannot be found, because %v", err)
	}
	return "it was not written on this machine by `mir issuer new`"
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

// write replaces issuer.json atomically. An identity that was known stays known.
func (id *Identity) write(cmd *cobra.Command) error {
	stored := *id
	if id.home != "" { // flags apply to this call only
		stored.Node, stored.IssuerID = id.home, id.issuer
	}
	data, err := json.MarshalIndent(stored, "", "  ")
	if err != nil {
		return err
	}
	data = append(data, '\n')
	if err := atomicfile.ReplaceFile(id.path, data, 0o600); err != nil || !id.trusted {
		return err
	}
	if err := markTrusted(cmd, id.path, data); err != nil {
		cli.Note(cmd, "warning: could not record that %s is yours (%v): from now on, name it with --%s or %s",
			id.path, err,
			FlagIdentity, cli.EnvIdentity)
	}
	return nil
}

// file resolves a path of issuer.json. An identity that was not written here may only use files in
// its own folder.
func (id *Identity) file(path string) (string, error) {
	if path == "" {
		return "", nil
	}
	from := path
	_, isVariable := secret.Variable(path)
	if !filepath.IsAbs(path) && !isVariable {
		from = filepath.Join(id.Folder(), path)
		_, isVariable = secret.Variable(from)
	}
	if id.trusted || (!isVariable && id.inFolder(path)) {
		return from, nil
	}
	return "", cli.WithHint(id.path+" names a file outside its folder, "+path+", "+
		"and was not written on this machine by `mir issuer new`",
		"If that is right, name the files yourself: --"+cli.FlagAPIKeyFile+" and --"+keyfile.FlagIssuerKey+".")
}

// inFolder reports whether a path of issuer.json stays in its folder, with links resolved.
func (id *Identity) inFolder(path string) bool {
	if !filepath.IsLocal(path) {
		return false
	}
	folder, err := filepath.EvalSymlinks(id.Folder())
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

// addAPIKey gives a client the API key for its node, if there is one. The key of issuer.json is
// only for the home that issuer.json names. The key in the environment is only for the node in
// MIR_NODE, or without that for the node of --node. The key of a flag is for the node of this
// command.
func (id *Identity) addAPIKey(cmd *cobra.Command, node *cli.Client) (err error) {
	beside := cli.Getenv(cmd, cli.EnvNode)
	if beside == "" && cmd.Flags().Changed(cli.FlagNode) {
		beside = cli.Flag(cmd, cli.FlagNode)
	}
	switch key := cli.Getenv(cmd, cli.EnvAPIKey); {
	case cmd.Flags().Changed(cli.FlagAPIKeyFile):
		node.APIKeyFile = cli.Flag(cmd, cli.FlagAPIKeyFile)
	case key != "" && sameNode(beside, node.Base):
		node.APIKey, err = checkAPIKey("env "+cli.EnvAPIKey, key)
		return err
	case sameNode(id.home, node.Base):
		if node.APIKeyFile, err = id.file(id.APIKeyFile); err != nil {
			return err
		}
	case key != "" && node.Domain != "" && node.Domain == beside && !node.Public:
		return cli.WithHint(cli.EnvAPIKey+" needs the node's URL, and "+node.Domain+" is a domain",
			"If "+node.Base.String()+" is the node that created the key, set "+cli.EnvNode+" to that URL.")
	}
	if node.APIKeyFile != "" {
		node.APIKey, err = readAPIKey(cmd, node.APIKeyFile)
	}
	return err
}

// sameNode reports whether a URL is that of the node.
func sameNode(text string, node *url.URL) bool {
	u, err := url.Parse(text)
	return text != "" && err == nil && u.Scheme == node.Scheme && strings.EqualFold(u.Host, node.Host)
}
