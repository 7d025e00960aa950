package issuer

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/base/textfile"
)

const (
	// FlagIdentity names issuer.json.
	FlagIdentity = "identity"
	// FlagIssuer is an issuer's ID.
	FlagIssuer = "issuer"

	// defaultIdentity is where `mir issuer new` writes the identity.
	defaultIdentity = ".mir/issuer.json"
	// defaultAPIKey is where an API key is written that was not in a file.
	defaultAPIKey = ".mir/api-key" //nolint:gosec // the name of a file

	maxIdentityBytes = 16 << 10
	// maxAPIKeyBytes bounds an API key. Those of this project have less than 100 bytes.
	maxAPIKeyBytes = 512
)

// Identity is the content of issuer.json: the issuer, its home, and the files of its keys. Paths
// are relative to the file's folder. It contains no secret.
type Identity struct {
	Node       string `json:"node"` // URL of the issuer's home
	IssuerID   string `json:"issuerId"`
	KeyFile    string `json:"keyFile"` // "" if the issuer has no signing key here
	APIKeyFile string `json:"apiKeyFile"`

	path string // of the file
	// home is Node as in the file: the API key of the file goes only there. It is "" if the file is
	// missing or does not count.
	home    string
	issuer  string // IssuerID as in the file; "" like home
	trusted bool   // written on this machine by this program
	ignored bool   // the file does not count: it was found, not named, and was not written here
}

// AddIdentityFlag adds the flag that names issuer.json.
func AddIdentityFlag(cmd *cobra.Command) {
	cmd.Flags().String(FlagIdentity, defaultIdentity,
		"file of the identity, as mir issuer new writes it (env "+cli.EnvIdentity+"); unless you name it,\n"+
			"it is only used if mir issuer new wrote it on this machine")
}

// APIKeyUsage is the help of the flag for the API key.
const APIKeyUsage = "file with the issuer's API key, instead of the identity's (env " + cli.EnvAPIKey +
	": the key itself; it is only sent to the\nnode of " + cli.EnvNode + ", or of --node)"

// AddIssuerFlags adds the flags that ReadIdentity and the methods of *Identity read.
func AddIssuerFlags(cmd *cobra.Command) {
	cmd.Flags().String(FlagIssuer, "", "ID of the issuer, instead of the identity's")
	AddHomeFlags(cmd)
}

// AddHomeFlags adds the flags of commands for which the API key names the issuer.
func AddHomeFlags(cmd *cobra.Command) {
	AddIdentityFlag(cmd)
	cmd.Flags().String(cli.FlagNode, "",
		"URL or domain of the issuer's home node (default: the identity's URL, or else env "+cli.EnvNode+")")
	cli.MarkHome(cmd)
	cmd.Flags().String(cli.FlagAPIKeyFile, "", APIKeyUsage)
	cli.AddRetryFlag(cmd)
	cli.AddCAFlag(cmd)
}

// AddSigningFlags adds the flags of the signing key.
func AddSigningFlags(cmd *cobra.Command) {
	cmd.Flags().String(keyfile.FlagIssuerKey, "", "PEM file of the private key, instead of the identity's")
	keyfile.AddPassphraseFileFlag(cmd)
}

// ReadIdentity reads the issuer from issuer.json and the flags, which take precedence. If neither
// names one, that is misuse.
func ReadIdentity(cmd *cobra.Command) (*Identity, error) {
	id, err := identityIfAny(cmd)
	if err != nil {
		return nil, err
	}
	switch {
	case id.IssuerID != "":
		return id, nil
	case id.ignored:
		return nil, cli.WithHint(
			fmt.Sprintf("which issuer? There is a %s, but %s", id.path, whyUntrusted(cmd)),
			fmt.Sprintf("If it is yours, and did not come with somebody else's folder, name it: --%s %s, or %s.",
				FlagIdentity, cli.ShellQuote(id.path), cli.EnvIdentity))
	case cmd.Flags().Lookup(FlagIssuer) == nil:
		return nil, cli.WithHint("which issuer? There is no "+id.path,
			"Name the issuer's file with --"+FlagIdentity+", or set up the issuer in this folder with `mir issuer new`.")
	}
	return nil, cli.WithHint(fmt.Sprintf("which issuer? There is no %s, and no --%s", id.path, FlagIssuer),
		"Give the issuer's ID with --"+FlagIssuer+", or set up the issuer in this folder with `mir issuer new`. The "+
			"operator of your node gives you the ID and an API key (mir admin issuer new).")
}

// identityIfAny is ReadIdentity where no issuer is required: its ID may be "".
func identityIfAny(cmd *cobra.Command) (*Identity, error) {
	id := &Identity{path: cli.Setting(cmd, FlagIdentity, cli.EnvIdentity)}
	data, err := textfile.Read(id.path, maxIdentityBytes)
	named := cmd.Flags().Changed(FlagIdentity) || cli.Getenv(cmd, cli.EnvIdentity) != ""
	switch {
	case errors.Is(err, fs.ErrNotExist) && !named: // the flags may say everything
	case err != nil && named:
		return nil, fmt.Errorf("%s: %w", cli.Source(cmd, FlagIdentity, cli.EnvIdentity), err)
	case err != nil:
		return nil, err
	case !named && !isTrusted(cmd, id.path, data):
		id.ignored = true
	default:
		id.trusted = isTrusted(cmd, id.path, data)
		err := strictjson.Unmarshal(data, id)
		if err == nil && (id.Node == "" || id.IssuerID == "") {
			err = errors.New(`it needs "node" and "issuerId"`)
		}
		if err != nil {
			return nil, cli.WithHint(fmt.Sprintf("%s does not name the issuer: %v", id.path, err),
				"`mir issuer new` writes it.")
		}
		id.home, id.issuer = id.Node, id.IssuerID
	}
	for flag, field := range map[string]*string{cli.FlagNode: &id.Node, FlagIssuer: &id.IssuerID} {
		if cmd.Flags().Changed(flag) {
			*field = cli.Flag(cmd, flag)
		}
	}
	id.Node = cmp.Or(id.Node, cli.Setting(cmd, cli.FlagNode, cli.EnvNode), cli.DefaultNode)
	return id, nil
}

// Folder is the folder of the issuer's files.
func (id *Identity) Folder() string { return filepath.Dir(id.path) }

// relativePath returns a path as it is written to issuer.json: relative to its folder, so that both
// can be moved together. If the folder is a link, paths outside it are absolute, because ".." would
// lead elsewhere.
func (id *Identity) relativePath(path string) (string, error) {
	if _, ok := secret.Variable(path); ok {
		return path, nil
	}
	folder, err := filepath.Abs(id.Folder())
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

// Key reads the private key.
func (id *Identity) Key(cmd *cobra.Command) (keyfile.SigningKey, error) {
	if cmd.Flags().Changed(keyfile.FlagIssuerKey) {
		return keyfile.ReadSigningKey(cmd, cli.Flag(cmd, keyfile.FlagIssuerKey))
	}
	path, err := id.file(id.KeyFile)
	if err != nil {
		return keyfile.SigningKey{}, err
	}
	if _, err := os.Stat(path); path != "" && !secret.Fixed(path) && errors.Is(err, fs.ErrNotExist) {
		return keyfile.SigningKey{}, cli.WithHint("there is no key at "+path,
			"Put your copy back, or name its file with --"+keyfile.FlagIssuerKey+". If the key is lost, create "+
				"another one: mir issuer key new")
	}
	return keyfile.ReadSigningKey(cmd, cmp.Or(path, keyfile.DefaultIssuerFile))
}

// fingerprint returns that of the key that signs here; "" if there is none, or if it has a
// passphrase.
func (id *Identity) fingerprint() string {
	path, err := id.file(id.KeyFile)
	if err != nil || path == "" {
		return ""
	}
	return keyfile.FingerprintOf(path)
}

// readAPIKey reads the API key of a file.
func readAPIKey(cmd *cobra.Command, path string) (string, error) {
	data, err := cli.ReadText(cmd, path, maxAPIKeyBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return "", cli.WithHint("there is no API key at "+path,
			"Name its file with --"+cli.FlagAPIKeyFile+", or set "+cli.EnvAPIKey+
				". A lost key is not shown again: the node's operator creates a new one (mir admin issuer api-key "+
				"new), and `mir issuer api-key use FILE` installs it.")
	} else if err != nil {
		return "", err
	}
	keyfile.WarnOfReaders(cmd, path)
	key := string(bytes.TrimSpace(data))
	if key == "" {
		return "", fmt.Errorf("%s is empty, so it contains no API key", path)
	}
	return checkAPIKey(path, key)
}

// checkAPIKey refuses characters that are not allowed in a header. The key is never printed: it may
// be valid but for a typing mistake.
func checkAPIKey(from, key string) (string, error) {
	key = strings.TrimSpace(cli.FlagText(key))
	if strings.IndexFunc(key, func(r rune) bool { return r <= ' ' || r > '~' }) >= 0 {
		return "", cli.WithHint(from+
			" contains no API key: it has spaces, line breaks or other characters that no key has",
			"An API key is one word that starts with mir_.")
	}
	return key, nil
}

// connect returns a client of the node, without an API key. It replaces a domain in id.Node by the
// node's URL, so that no later change in DNS can redirect the API key of a saved identity.
func (id *Identity) connect(cmd *cobra.Command) (*cli.Client, error) {
	node, err := cli.NewClientOf(cmd, id.Node)
	if err == nil && node.Domain != "" {
		id.Node = node.Base.String()
	}
	return node, err
}

// client returns a client of the node, with the API key if there is one for this node.
func (id *Identity) client(cmd *cobra.Command) (*cli.Client, error) {
	node, err := id.connect(cmd)
	if err != nil {
		return nil, err
	}
	node.From, node.IdentityFolder = id.from(), id.Folder()
	return node, id.addAPIKey(cmd, node)
}

// Reader is [cli.NewReader] for the issuer's own public data. If the user names no node, it asks the home.
func (id *Identity) Reader(cmd *cobra.Command) (*cli.Client, error) {
	if id.from() == "" || cli.NamesNode(cmd) {
		return cli.NewReader(cmd)
	}
	return id.connect(cmd)
}

// Home returns the issuer that is set up here or named by flags, and a client of its home.
// keyNeeded makes it an error if there is no API key. That key can then name the issuer too.
func Home(cmd *cobra.Command, keyNeeded bool) (*Identity, *cli.Client, error) {
	if keyNeeded {
		if id, home, err := homeByKey(cmd); id != nil || err != nil {
			return id, home, err
		}
	}
	id, err := ReadIdentity(cmd)
	if err != nil {
		return nil, nil, err
	}
	connect := id.client
	if keyNeeded {
		connect = id.writer
	}
	home, err := connect(cmd)
	return id, home, err
}

// homeByKey asks the node for the issuer of the API key, if the user has given a key and nothing else
// names an issuer. The identity is nil otherwise, or if the node is too old to tell.
func homeByKey(cmd *cobra.Command) (*Identity, *cli.Client, error) {
	id, err := identityIfAny(cmd)
	gaveKey := cmd.Flags().Changed(cli.FlagAPIKeyFile) || cli.Getenv(cmd, cli.EnvAPIKey) != ""
	if err != nil || id.IssuerID != "" || id.ignored || !gaveKey {
		return nil, nil, err
	}
	home, err := id.writer(cmd)
	if err != nil {
		return nil, nil, err
	}
	key, err := home.OwnKey()
	if key == nil {
		return nil, nil, err
	}
	id.IssuerID = key.IssuerID
	return id, home, nil
}

// HomeOfKey returns a client of the home of the issuer whose API key is set up or named.
func HomeOfKey(cmd *cobra.Command) (*cli.Client, error) {
	id, err := identityIfAny(cmd)
	if err != nil {
		return nil, err
	}
	return id.writer(cmd)
}

// writer is client for requests that need an API key. A node that is not the home is asked too: its
// answer names the home.
func (id *Identity) writer(cmd *cobra.Command) (*cli.Client, error) {
	node, err := id.client(cmd)
	switch {
	case err != nil || node.APIKey != "":
		return node, err
	case id.home != "" && !sameNode(id.home, node.Base):
		cli.Note(cmd,
			"warning: the API key belongs to %s, so it is not sent to %s; use --%s to send one", id.home, id.Node,
			cli.FlagAPIKeyFile)
		return node, nil
	case cli.Getenv(cmd, cli.EnvAPIKey) != "":
		return nil, cli.WithHint(
			fmt.Sprintf("this needs the issuer's API key, and the key in %s is not for %s", cli.EnvAPIKey, id.Node),
			"It is sent to the node that "+cli.EnvNode+" names by its URL, or --"+cli.FlagNode+
				" if that is not set, and to no other. --"+cli.FlagAPIKeyFile+" sends one to any node.")
	}
	return nil, cli.WithHint("this needs the issuer's API key",
		"Name its file with --"+cli.FlagAPIKeyFile+", or set "+cli.EnvAPIKey+
			". The node's operator creates one: mir admin issuer api-key new. In the portal: API keys.")
}

// WithAPIKey adds the API key for the client's node, if one is set up or named.
func WithAPIKey(cmd *cobra.Command, node *cli.Client) error {
	id, err := identityIfAny(cmd)
	if err != nil {
		return err
	}
	if id.ignored {
		cli.Note(cmd, "%s is not used: %s. If it is yours, name it with --%s.", id.path, whyUntrusted(cmd), FlagIdentity)
	}
	return id.addAPIKey(cmd, node)
}

// NoteNode says which node answered.
func NoteNode(cmd *cobra.Command, client *cli.Client) {
	cli.Note(cmd, "Answered by the node at %s", client.Base)
}

// from returns the file that names the node; "" if a flag or the environment does.
func (id *Identity) from() string {
	if id.home == "" || id.Node != id.home {
		return ""
	}
	return id.path
}
