// Package pemfile reads and writes PEM files of keys, and reads those of certificate authorities.
// It writes keys as `openssl genpkey` does (PKCS #8, RFC 5958 and RFC 8410). It reads the formats
// of openssl and ssh-keygen, also from a file that contains a certificate too, was saved on
// Windows, or lost its line breaks in an environment variable.
//
// Its errors are for the user who named the file: they say what is wrong and how to fix it. All
// functions are safe for concurrent use.
package pemfile

import (
	"bytes"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"

	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/textfile"
)

const (
	// MaxKeyBytes bounds a key file.
	MaxKeyBytes = 64 << 10
	// MaxCertificateBytes bounds a file of certificates, at several times the size of a system's
	// root store.
	MaxCertificateBytes = 4 << 20

	privateKeyType = "PRIVATE KEY"
	publicKeyType  = "PUBLIC KEY"
)

// WriteKey writes a private key to a new file that only its owner can read (mode 0600), and syncs
// it. If the file exists, the error wraps fs.ErrExist. After any other error the file is removed.
func WriteKey(path string, key ed25519.PrivateKey) error {
	text, err := EncodeKey(key)
	if err != nil {
		return err
	}
	return atomicfile.CreateSecret(path, text)
}

// EncodeKey returns a private key as WriteKey writes it.
func EncodeKey(key ed25519.PrivateKey) ([]byte, error) {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, err
	}
	return pem.EncodeToMemory(&pem.Block{Type: privateKeyType, Bytes: der}), nil
}

// ReadableByOthers reports whether more users can read a file than a private key's file should allow.
// The group does not count if this process needs it to read the file, as with a mounted secret.
func ReadableByOthers(path string) bool {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || runtime.GOOS == "windows" { // it has no such modes
		return false
	}
	if borrowed(info) {
		return info.Mode().Perm()&0o007 != 0
	}
	return info.Mode().Perm()&0o077 != 0
}

// PrivateMode returns the mode, as chmod takes it, that suits a private key's file. The group keeps its
// access to a file that belongs to another user.
func PrivateMode(path string) string {
	if info, err := os.Stat(path); err == nil && borrowed(info) {
		return "440"
	}
	return "600"
}

// ReadCertificates reads all certificates of a PEM file, at least one, and skips other blocks. For
// an empty path it returns none, and no error.
func ReadCertificates(path string) ([]*x509.Certificate, error) {
	if path == "" {
		return nil, nil
	}
	data, err := ReadText(path, MaxCertificateBytes)
	if err != nil {
		return nil, err
	}
	var certificates []*x509.Certificate
	for _, block := range decode(data) {
		if block.Type != "CERTIFICATE" {
			continue
		}
		certificate, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		certificates = append(certificates, certificate)
	}
	if len(certificates) == 0 {
		return nil, fmt.Errorf("%s has no certificate in PEM format", path)
	}
	return certificates, nil
}

// ReadBlocks reads the PEM blocks of a key file, which may be none. It converts public keys in the
// formats of SSH, Vault and AWS KMS to blocks. The error wraps fs.ErrNotExist if there is no such file.
func ReadBlocks(path string) ([]*pem.Block, error) {
	raw, err := textfile.ReadBytes(path, MaxKeyBytes)
	if err != nil {
		return nil, err
	}
	data := textfile.WithLineFeeds(textfile.Decode(raw))
	blocks := decode(data)
	if len(blocks) == 0 {
		blocks = printedBlocks(raw, string(data))
	}
	if len(blocks) > 0 {
		return blocks, nil
	}
	if err := refuseBareKey(path, raw, string(data)); err != nil {
		return nil, err
	}
	if textfile.IsUnmarkedUTF16(raw) {
		return nil, fmt.Errorf("%s: %w", path, textfile.ErrNotText)
	}
	if bytes.HasPrefix(bytes.TrimSpace(data), []byte(puttyPrivateKey)) {
		return nil, fmt.Errorf("%s is a private key in PuTTY's format: convert it with `puttygen %[1]s -O "+
			"private-openssh -o FILE`, or with \"Export OpenSSH key\" in PuTTYgen", path)
	}
	if blocks = sshBlocks(data); len(blocks) == 0 && bytes.Contains(data, []byte("SSH2 PUBLIC KEY")) {
		return nil, fmt.Errorf("%s is a public key in the SSH2 format, but it is damaged: export it again", path)
	}
	return blocks, nil
}

// decode returns the PEM blocks of a text. It restores line breaks that are missing or written as
// the two characters \n.
func decode(data []byte) []*pem.Block {
	blocks := decodeAll(data)
	if len(blocks) == 0 {
		blocks = decodeAll(blockPattern.ReplaceAllFunc(data, func(block []byte) []byte {
			parts := blockPattern.FindSubmatch(block)
			body := lineBreakPattern.ReplaceAll(parts[2], nil)
			return slices.Concat([]byte("\n"), parts[1], []byte("\n"), body, []byte("\n"), parts[3], []byte("\n"))
		}))
	}
	return blocks
}

var (
	blockPattern     = lazyregexp.New(`(?s)(-----BEGIN [A-Z0-9 ]+-----)(.*?)(-----END [A-Z0-9 ]+-----)`)
	lineBreakPattern = lazyregexp.New(`\s+|\\[nrt]`)
)

func decodeAll(data []byte) (blocks []*pem.Block) {
	for {
		block, rest := pem.Decode(data)
		if block == nil {
			return blocks
		}
		blocks, data = append(blocks, block), rest
	}
}

// ReadText is [textfile.Read] for a file that should be in PEM format. Its error says how to convert a
// binary one.
func ReadText(path string, limit int64) ([]byte, error) {
	text, err := textfile.Read(path, limit)
	if errors.Is(err, textfile.ErrNotText) {
		return nil, fmt.Errorf("%s is not in PEM format: convert a DER file with `openssl x509 -inform der` or "+
			"`openssl pkey -inform der`, or save a text in UTF-16 as UTF-8", path)
	}
	return text, err
}
