package pemfile

import (
	"bytes"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"encoding/pem"
	"fmt"
	"strings"
	"unicode/utf8"

	"mirnode/internal/base/lazyregexp"
)

// ed25519Prefix is what precedes the key in an Ed25519 SubjectPublicKeyInfo (RFC 8410), in base64. It
// stands for 12 bytes, so the key's own base64 can be appended to it.
const ed25519Prefix = "MCowBQYDK2VwAyEA"

// labelledKey matches a value that Vault or the AWS command calls a public key, in JSON, YAML or a table.
var labelledKey = lazyregexp.New(`(?:public_key|PublicKey)"?(?:\s*[:|]\s*|\s+)"?(?P<key>[A-Za-z0-9+/]{43,}=*)`)

// printedBlocks converts public keys as key services print them: a SubjectPublicKeyInfo in DER or in base64,
// or the service's whole answer. It accepts 32 bare bytes only if the answer calls them a public key.
func printedBlocks(raw []byte, text string) (blocks []*pem.Block) {
	candidates := [][]byte{raw, fromBase64(text)}
	for _, match := range labelledKey.FindAllStringSubmatch(text, -1) {
		key := fromBase64(match[labelledKey.SubexpIndex("key")])
		if len(key) == ed25519.PublicKeySize {
			key = append(fromBase64(ed25519Prefix), key...)
		}
		candidates = append(candidates, key)
	}
	for _, word := range strings.Fields(text) { // `aws --output text` prints a row without labels
		if strings.HasPrefix(word, ed25519Prefix) {
			candidates = append(candidates, fromBase64(word))
		}
	}
	for _, der := range candidates {
		if _, err := x509.ParsePKIXPublicKey(der); err == nil {
			blocks = append(blocks, &pem.Block{Type: publicKeyType, Bytes: der})
		}
	}
	return blocks
}

// HasKey reports whether a text is meant for [ReadKey]: it is in PEM, or is a key as a service prints it.
func HasKey(text []byte) bool {
	return bytes.Contains(text, []byte("-----BEGIN")) || printedBlocks(nil, string(text)) != nil ||
		len(fromBase64(string(text))) == ed25519.PublicKeySize
}

// fromBase64 decodes a text in either alphabet, which may be quoted or wrapped. It returns nil for any
// other text.
func fromBase64(text string) []byte {
	text = strings.Trim(strings.Join(strings.Fields(text), ""), `"'=`)
	data, err := base64.RawStdEncoding.DecodeString(strings.NewReplacer("-", "+", "_", "/").Replace(text))
	if err != nil {
		return nil
	}
	return data
}

// refuseBareKey returns an error for a file with only the 32 bytes of a key, and nil for any other file. A
// private key has the same size, so the user has to say that it is public. The error does not show the bytes.
func refuseBareKey(path string, raw []byte, text string) error {
	file := "'" + strings.ReplaceAll(path, "'", `'\''`) + "'"
	fromHex, notHex := hex.DecodeString(strings.TrimSpace(text))
	var toBase64 string
	switch {
	case len(fromBase64(text)) == ed25519.PublicKeySize:
		toBase64 = "tr _- /+ < " + file
	case notHex == nil && len(fromHex) == ed25519.PublicKeySize:
		toBase64 = "xxd -r -p " + file + " | base64"
	case len(raw) == ed25519.PublicKeySize && !utf8.Valid(raw):
		toBase64 = "base64 < " + file
	default:
		return nil
	}
	return fmt.Errorf("%s holds 32 bare bytes, which could be a private key as well as a public one. If you are sure "+
		"that it is the public key, such as the public_key that Vault prints, convert it and use the new file:\n"+
		`     printf '%%s\n' '-----BEGIN PUBLIC KEY-----' "%s$(%s | tr -cd A-Za-z0-9+/)=" '-----END PUBLIC KEY-----' `+
		"> %s.pem", path, ed25519Prefix, toBase64, file)
}
