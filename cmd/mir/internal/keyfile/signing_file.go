package keyfile

import (
	"crypto"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/youmark/pkcs8"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/base/textfile"
)

const (
	// DefaultIssuerFile is where `mir issuer new` writes an issuer's private key.
	DefaultIssuerFile = cli.DefaultFolder + "/issuer-key.pem"

	// PlainKeyBlock is the type of a PEM block with a private key.
	PlainKeyBlock     = "PRIVATE KEY"           // PKCS #8, RFC 5958
	encryptedKeyBlock = "ENCRYPTED PRIVATE KEY" // encrypted, PBES2 (RFC 8018)
	publicKeyBlock    = "PUBLIC KEY"            // also what pemfile makes of an OpenSSH public key
)

// passphraseCost configures the encryption of keys: AES-256 with a key from PBKDF2-HMAC-SHA-256,
// with the rounds that OWASP's password storage sheet asks for (2023). Each try costs some tenths
// of a second.
func passphraseCost() *pkcs8.Opts {
	return &pkcs8.Opts{
		Cipher:  pkcs8.AES256CBC,
		KDFOpts: pkcs8.PBKDF2Opts{SaltSize: 16, IterationCount: 600_000, HMACHash: crypto.SHA256},
	}
}

// WriteSigningKey writes a private key to a new file that only its owner can read, encrypted if
// passphrase is not nil. It never overwrites a file.
func WriteSigningKey(path string, key SigningKey, passphrase []byte) error {
	if err := MakeFolder(filepath.Dir(path)); err != nil {
		return err
	}
	block, err := SigningKeyBlock(key, passphrase)
	if err != nil {
		return err
	}
	err = atomicfile.CreateSecret(path, pem.EncodeToMemory(block))
	if errors.Is(err, fs.ErrExist) {
		return cli.WithHint(path+" exists, and a key is never overwritten",
			"Name another file with --out, move this one away, or use it with --"+FlagIssuerKey+".")
	}
	return err
}

// SigningKeyBlock returns a private key as a PEM block, encrypted if passphrase is not nil.
func SigningKeyBlock(key SigningKey, passphrase []byte) (block *pem.Block, err error) {
	block = &pem.Block{Type: PlainKeyBlock}
	if len(passphrase) > 0 {
		block.Type = encryptedKeyBlock
		block.Bytes, err = pkcs8.MarshalPrivateKey(key.private, passphrase, passphraseCost())
	} else {
		block.Bytes, err = x509.MarshalPKCS8PrivateKey(key.private)
	}
	return block, err
}

// ReadSigningKey returns what signs with the key of a file: the private key in it, or, if it holds
// only a public key, the command of [EnvSignCommand] or ssh-agent.
func ReadSigningKey(cmd *cobra.Command, path string) (SigningKey, error) {
	if block, err := pemfile.ReadKeyBlock(path); err == nil && block.Type == publicKeyBlock {
		return openExternalKey(cmd, path, block)
	}
	return ReadPrivateKey(cmd, path)
}

// HoldsPublicKey reports whether a file holds a public key and no private one.
func HoldsPublicKey(path string) bool {
	block, err := pemfile.ReadKeyBlock(path)
	return err == nil && block.Type == publicKeyBlock
}

// ReadPrivateKey reads a private key from a file, and asks for the passphrase if it is encrypted.
func ReadPrivateKey(cmd *cobra.Command, path string) (SigningKey, error) {
	block, err := pemfile.ReadKeyBlock(path)
	if errors.Is(err, fs.ErrNotExist) {
		return SigningKey{}, cli.WithHint("there is no key at "+shown(path),
			"`mir issuer new` creates one, or name its file with --"+FlagIssuerKey+".")
	} else if err != nil {
		return SigningKey{}, err
	}
	if !strings.HasSuffix(block.Type, PlainKeyBlock) {
		return SigningKey{}, fmt.Errorf("%s holds a %q, but signing needs a %q", path, block.Type, PlainKeyBlock)
	}
	cli.WarnOfReaders(cmd, path)
	key, err := pemfile.ParseKey(block, nil)
	if errors.Is(err, pemfile.ErrPassphrase) {
		if key, err = decryptKey(cmd, path, block); err != nil {
			return SigningKey{}, err
		}
	}
	if err != nil {
		return SigningKey{}, fmt.Errorf("%s: %w", path, err)
	}
	signing, err := signingKeyOf(key)
	if err != nil {
		return SigningKey{}, fmt.Errorf("%s %w", path, err)
	}
	return signing, nil
}

// decryptKey decrypts a private key.
func decryptKey(cmd *cobra.Command, path string, block *pem.Block) (any, error) {
	passphrase, err := passphraseFrom(cmd, flagPassphraseFile, "Passphrase of "+path)
	if err != nil {
		return nil, err
	}
	defer clear(passphrase)
	key, err := pemfile.ParseKey(block, passphrase)
	if err != nil && cli.ByteOrderMark(passphrase) != "" {
		key, err = pemfile.ParseKey(block, withoutBOM(passphrase))
	}
	if err == nil {
		return key, nil
	}
	if unread := regexp.MustCompile("only PBES2|unsupported|unknown"); unread.MatchString(err.Error()) {
		return nil, cli.WithHint(fmt.Sprintf("%s is encrypted with a method that this program does not support: %v",
			path, err),
			"Convert it: openssl pkcs8 -topk8 -v2 aes-256-cbc -in "+cli.ShellQuote(path)+" -out NEW")
	}
	if textfile.IsUnmarkedUTF16(passphrase) {
		return nil, fmt.Errorf("--%s: %w", flagPassphraseFile, textfile.ErrNotText)
	}
	return nil, cli.WithHint("the passphrase does not decrypt "+path,
		"Try again; --"+flagPassphraseFile+" reads the first line of its file unchanged.")
}
