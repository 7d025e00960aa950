package keyfile

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/pemfile"
	"mirnode/protocol"
)

// PublicArgument reads a public key from its 43 characters, or from the PEM file of it or its
// private key.
func PublicArgument(cmd *cobra.Command, value string) (ed25519.PublicKey, error) {
	public, notText := protocol.ParsePublicKey(strings.TrimSpace(value))
	if notText == nil {
		return public, nil
	}
	if _, err := os.Stat(value); errors.Is(err, fs.ErrNotExist) {
		var refusal *protocol.Error
		if errors.As(notText, &refusal) {
			return nil, cli.WithHint(fmt.Sprintf("%q is neither a file nor a public key: %s", value, refusal.Message),
				refusal.Hint)
		}
		return nil, notText
	}
	public, err := PublicOf(cmd, value)
	if err != nil {
		return nil, err
	}
	return public, protocol.CheckPublicKey(public)
}

// PublicOf returns the public key of a file that holds it or its private key, which may be
// encrypted.
func PublicOf(cmd *cobra.Command, path string) (ed25519.PublicKey, error) {
	public, err := ReadPublic(path)
	if !errors.Is(err, pemfile.ErrPassphrase) {
		return public, err
	}
	key, err := ReadSigningKey(cmd, path)
	if errors.Is(err, errNoTerminal) {
		return nil, cli.WithHint(path+" is encrypted, and there is no terminal to ask for its passphrase",
			"Give a file with --"+flagPassphraseFile+"; or extract the public key: openssl pkey "+
				"-in "+cli.ShellQuote(path)+" -pubout -out FILE")
	} else if err != nil {
		return nil, err
	}
	private, ok := key.private.(ed25519.PrivateKey)
	if !ok {
		return nil, fmt.Errorf("%s holds a key for %s, but domains publish %s keys", path, key.Algorithm(),
			protocol.Ed25519)
	}
	return private.Public().(ed25519.PublicKey), nil
}
