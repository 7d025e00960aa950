package pemfile

import (
	"bytes"
	"crypto"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/youmark/pkcs8"
	"golang.org/x/crypto/ssh"
)

// OpenSSHType is the type of the PEM block in which ssh-keygen writes a private key.
const OpenSSHType = "OPENSSH PRIVATE KEY"

// ErrPassphrase is returned for a private key that needs a passphrase if none was given.
var ErrPassphrase = errors.New("the key is protected by a passphrase")

// ReadPrivateKey reads the private key in a file. The error wraps fs.ErrNotExist if there is no
// such file, and ErrPassphrase if the key is protected by a passphrase.
func ReadPrivateKey(path string) (ed25519.PrivateKey, error) {
	key, err := ReadKey(path)
	if err != nil {
		return nil, err
	}
	private, ok := key.(ed25519.PrivateKey)
	if !ok {
		return nil, fmt.Errorf("%s holds a public key, but signing needs the private key", path)
	}
	return private, nil
}

// ReadPublicKey reads the public key from the file of a private or public key. Its errors are those
// of ReadPrivateKey.
func ReadPublicKey(path string) (ed25519.PublicKey, error) {
	key, err := ReadKey(path)
	if err != nil {
		return nil, err
	}
	switch k := key.(type) {
	case ed25519.PrivateKey:
		return k.Public().(ed25519.PublicKey), nil
	default:
		return k.(ed25519.PublicKey), nil
	}
}

// ReadKey reads an ed25519.PrivateKey or an ed25519.PublicKey. Its errors are those of
// ReadPrivateKey.
func ReadKey(path string) (any, error) {
	block, err := ReadKeyBlock(path)
	if err != nil {
		return nil, err
	}
	key, err := ParseKey(block, nil)
	switch {
	case errors.Is(err, ErrPassphrase) && block.Type == OpenSSHType:
		return nil, fmt.Errorf("%s: %w: remove it from a temporary copy with `ssh-keygen -p -f COPY`", path, err)
	case errors.Is(err, ErrPassphrase):
		return nil, fmt.Errorf("%s: %w: decrypt it into a temporary file with `openssl pkey -in %s -out FILE`", path,
			err, path)
	case err != nil:
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	switch key.(type) {
	case ed25519.PrivateKey, ed25519.PublicKey:
		return key, nil
	}
	return nil, fmt.Errorf("%s holds an %s key, but domains and nodes sign only with Ed25519", path, Algorithm(key))
}

// ReadKeyBlock returns the block of a file's only key. A private key may stand beside its own public
// half, and other blocks are ignored. The error wraps fs.ErrNotExist if there is no such file.
func ReadKeyBlock(path string) (*pem.Block, error) {
	blocks, err := ReadBlocks(path)
	if err != nil {
		return nil, err
	}
	if len(blocks) == 0 {
		return nil, fmt.Errorf("%s is not a PEM file: a key file starts with -----BEGIN %s-----", path, privateKeyType)
	}
	keys, public := distinct(blocks, privateKeyType), distinct(blocks, publicKeyType)
	for _, private := range keys {
		if i := slices.IndexFunc(public, func(b *pem.Block) bool { return mayBeHalfOf(b, private) }); i >= 0 {
			public = slices.Delete(public, i, i+1)
		}
	}
	keys = append(keys, public...)
	switch len(keys) {
	case 0:
		return nil, fmt.Errorf("%s holds a %q, not a %q", path, blocks[0].Type, privateKeyType)
	case 1:
		return keys[0], nil
	}
	return nil, fmt.Errorf("%s has several keys (%d): put each key into a file of its own", path, len(keys))
}

// distinct returns the blocks whose type ends with a suffix, without repetitions.
func distinct(blocks []*pem.Block, suffix string) (found []*pem.Block) {
	for _, block := range blocks {
		repeated := slices.ContainsFunc(found, func(b *pem.Block) bool { return bytes.Equal(b.Bytes, block.Bytes) })
		if strings.HasSuffix(block.Type, suffix) && !repeated {
			found = append(found, block)
		}
	}
	return found
}

// mayBeHalfOf reports whether a public key belongs to a private one. It also returns true if it cannot
// tell, as for a private key that needs a passphrase.
func mayBeHalfOf(public, private *pem.Block) bool {
	half, _ := ParseKey(public, nil)
	whole, _ := ParseKey(private, nil)
	known, isPublic := half.(interface{ Equal(crypto.PublicKey) bool })
	signer, isPrivate := whole.(crypto.Signer)
	return !isPublic || !isPrivate || known.Equal(signer.Public())
}

// ParseKey returns the key of a block, of the types of crypto/x509. The passphrase is for protected
// private keys; nil means none.
func ParseKey(block *pem.Block, passphrase []byte) (any, error) {
	switch block.Type {
	case privateKeyType:
		return x509.ParsePKCS8PrivateKey(block.Bytes)
	case publicKeyType:
		return x509.ParsePKIXPublicKey(block.Bytes)
	case "ENCRYPTED " + privateKeyType:
		if passphrase == nil {
			return nil, ErrPassphrase
		}
		return pkcs8.ParsePKCS8PrivateKey(block.Bytes, passphrase)
	}
	// The library reads the formats of OpenSSH, and those of openssl before PKCS #8.
	key, err := ssh.ParseRawPrivateKey(pem.EncodeToMemory(block))
	if _, missing := errors.AsType[*ssh.PassphraseMissingError](err); missing {
		if passphrase == nil {
			return nil, ErrPassphrase
		}
		key, err = ssh.ParseRawPrivateKeyWithPassphrase(pem.EncodeToMemory(block), passphrase)
	}
	if private, ok := key.(*ed25519.PrivateKey); ok {
		return *private, err
	}
	return key, err
}

// Algorithm returns the name of a key's algorithm, for messages.
func Algorithm(key any) string {
	name, _, _ := strings.Cut(fmt.Sprintf("%T", key), ".") // such as *ecdsa.PrivateKey
	return strings.ToUpper(strings.TrimPrefix(name, "*"))
}
