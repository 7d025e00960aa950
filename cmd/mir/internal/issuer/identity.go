package issuer

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/base/secret"
)

// Identity is the issuer that a command acts for. It adds the issuer's keys to the command's
// context.
type Identity struct{ *cli.Context }

// AddIssuerFlags adds the flags that Home reads.
func AddIssuerFlags(cmd *cobra.Command) {
	addIssuerFlag(cmd)
	AddHomeFlags(cmd)
}

func addIssuerFlag(cmd *cobra.Command) {
	cmd.Flags().String(cli.FlagIssuer, "", "ID of the issuer, instead of the identity's")
}

// AddHomeFlags adds the flags of commands for which the API key names the issuer.
func AddHomeFlags(cmd *cobra.Command) {
	addNodeFlags(cmd, "URL or domain of the issuer's home node")
	cli.AddAPIKeyFlags(cmd)
}

// addNodeFlags adds the flags of a command that acts for an issuer. usage says what its node is
// for.
func addNodeFlags(cmd *cobra.Command, usage string) {
	cli.AddNodeFlags(cmd, cli.ActsForIssuer)
	cmd.Flags().Lookup(cli.FlagNode).Usage = usage + " " + cli.NodeDefault(cli.ActsForIssuer)
}

// AddSigningFlags adds the flags of the signing key.
func AddSigningFlags(cmd *cobra.Command) {
	cmd.Flags().String(keyfile.FlagIssuerKey, "", "PEM file of the private key, instead of the identity's")
	keyfile.AddPassphraseFileFlag(cmd)
}

// ReadIdentity returns the issuer that issuer.json or the flags name. If there is none, that is
// misuse.
func ReadIdentity(cmd *cobra.Command) (*Identity, error) {
	id := &Identity{cli.ReadContext(cmd)}
	return id, id.NeedIssuer()
}

// Home returns the issuer that a command acts for, and a client of its home, as [cli.Context.Home]
// does.
func Home(cmd *cobra.Command, keyNeeded bool) (*Identity, *cli.Client, error) {
	id := &Identity{cli.ReadContext(cmd)}
	home, err := id.Home(keyNeeded)
	return id, home, err
}

// HomeOfKey returns a client of the home for a command that does not need the issuer's ID.
func HomeOfKey(cmd *cobra.Command) (*cli.Client, error) { return cli.ReadContext(cmd).HomeOfKey() }

// Folder is the folder of the issuer's files.
func (id *Identity) Folder() string { return id.File.Folder() }

// MakeFolder creates the folder of the issuer's files, unless [cli.IdentityFile.CheckFolder] refuses it.
func (id *Identity) MakeFolder() error {
	if err := id.File.CheckFolder(); err != nil {
		return err
	}
	return keyfile.MakeFolder(id.Folder())
}

// Key reads the private key.
func (id *Identity) Key(cmd *cobra.Command) (keyfile.SigningKey, error) {
	if cmd.Flags().Changed(keyfile.FlagIssuerKey) {
		return keyfile.ReadSigningKey(cmd, cli.Flag(cmd, keyfile.FlagIssuerKey))
	}
	path, err := id.File.Resolve(id.File.KeyFile)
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
	path, err := id.File.Resolve(id.File.KeyFile)
	if err != nil || path == "" {
		return ""
	}
	return keyfile.FingerprintOf(path)
}

// signsWith reports whether a key, which was read from path, is the one that signs here.
func (id *Identity) signsWith(key keyfile.SigningKey, path string) bool {
	fingerprint, err := key.Fingerprint()
	return sameFile(path, id.keyPath()) || (err == nil && fingerprint == id.fingerprint())
}

// keyPath returns the file of the key that signs here, as the user would name it.
func (id *Identity) keyPath() string {
	path := id.File.KeyFile
	if path == "" || filepath.IsAbs(path) || secret.Fixed(path) {
		return path
	}
	return filepath.Join(id.Folder(), path)
}

// NoteNode says which node answered.
func NoteNode(cmd *cobra.Command, client *cli.Client) {
	cli.Note(cmd, "Answered by the node at %s", client.Base)
}
