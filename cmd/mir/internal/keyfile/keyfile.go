// Package keyfile reads and writes files of keys and other secrets, and asks for passphrases.
//
// Every command that signs gets its key from [ReadSigningKey] or [DomainSigner]. If the file holds
// only a public key, they have ssh-agent or a command of the user sign (external.go).
package keyfile

import (
	"crypto"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/base/secret"
	"mirnode/protocol"
)

// DefaultFile is where `mir key new` writes a key and `mir claim sign` looks for one.
const DefaultFile = cli.DefaultFolder + "/key.pem"

// Write writes a private key to a new file that only its owner can read. It never overwrites
// one.
func Write(path string, key ed25519.PrivateKey) error {
	if err := MakeFolder(filepath.Dir(path)); err != nil {
		return err
	}
	err := pemfile.WriteKey(path, key)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf(
			"%s exists, and a key is never overwritten: name another file with --out, or move this one away",
			path)
	}
	return err
}

// MakeFolder creates the folder of the default key file, and keeps it out of Git. Any other missing folder
// is an error, since its name is probably a typing mistake. Unless the user has named the place, the
// command must have passed [cli.CheckDefaultFolder].
func MakeFolder(dir string) error {
	if dir == cli.DefaultFolder {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return err
		}
		return cli.KeepOutOfGit(dir)
	}
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return cli.WithHint(fmt.Sprintf("there is no folder %s", dir), "Create it with: mkdir -p "+
			cli.ShellQuote(dir))
	}
	return nil // writing will report other errors
}

// DomainSigner returns what signs with a domain's Ed25519 key. The file holds the private key, whose
// passphrase is asked for if it has one, or the public key of a private key that is kept elsewhere.
func DomainSigner(cmd *cobra.Command, path string) (crypto.Signer, error) {
	key, err := pemfile.ReadKey(path)
	if private, ok := key.(ed25519.PrivateKey); ok {
		cli.WarnOfReaders(cmd, path)
		return private, nil
	}
	if err != nil && !errors.Is(err, pemfile.ErrPassphrase) {
		return nil, missingKey(path, err)
	}
	signing, err := ReadSigningKey(cmd, path)
	if err != nil {
		return nil, err
	}
	if signing.Algorithm() != protocol.Ed25519 {
		return nil, fmt.Errorf("%s holds an %s key, but domains sign with Ed25519", path, signing.Algorithm())
	}
	return signing.private, nil
}

// ReadPublic reads a public key from the PEM file of the public or the private key.
func ReadPublic(path string) (ed25519.PublicKey, error) {
	public, err := pemfile.ReadPublicKey(path)
	return public, missingKey(path, err)
}

// Read returns an ed25519.PrivateKey or an ed25519.PublicKey.
func Read(path string) (any, error) {
	key, err := pemfile.ReadKey(path)
	return key, missingKey(path, err)
}

// missingKey adds how to create a key to the error for a missing file.
func missingKey(path string, err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("there is no key at %s: create one with `mir key new`, or name its file with --key",
			shown(path))
	}
	return err
}

// shown returns the path of a missing key for a message, unless it seems to be the key itself.
func shown(path string) string {
	if secret.In(path) == "" && secret.CheckPath(path) != nil { // errors name the other kinds of keys
		return "(a secret)"
	}
	return path
}

// RefuseByteOrderMark refuses a secret's file that begins with a byte order mark. An editor added
// it, and the same secret typed elsewhere would differ. The hint ends with a command that removes
// the mark.
func RefuseByteOrderMark(flag, path string, secret []byte, hint string) error {
	bom, remove := cli.ByteOrderMark(secret), "tail -c +4 "+cli.ShellQuote(path)+" > NEW"
	length := 3
	switch bom {
	case "":
		return nil
	case "UTF-16":
		length, remove = 2, "iconv -f UTF-16 -t UTF-8 "+cli.ShellQuote(path)+" > NEW"
	}
	return cli.WithHint(
		fmt.Sprintf("--%s %s: the file begins with the byte order mark of %s, % X", flag, path, bom, secret[:length]),
		hint+remove)
}

// FlagIssuerKey names the file of an issuer's private key.
const FlagIssuerKey = "key"
