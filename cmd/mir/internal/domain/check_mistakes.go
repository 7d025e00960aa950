package domain

import (
	"bytes"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"regexp"
	"strings"

	"mirnode/protocol"
)

// mistake describes a value that was published instead of a public key.
type mistake struct {
	what    string              // description
	keys    []ed25519.PublicKey // the intended public keys, if they can be recovered
	private bool                // a private key was published
	useless bool                // the value is complete but unusable: a new key is needed
}

// The length of a key that may have lost or gained characters.
const (
	keyText        = 43 // characters of a public key
	leastOfKeyText = 20
	mostOfKeyText  = 60
)

// keyMistake analyses a value that was meant as a public key. found is false if nothing can be
// said.
func keyMistake(value string) (m mistake, found bool) {
	if strings.Contains(value, "PRIVATE KEY") {
		return mistake{what: "it is a private key in PEM form", private: true}, true
	}
	text := strings.Trim(value, " \t\"'")
	if how := changedCase(strings.TrimRight(text, "=")); how != "" {
		return mistake{what: how}, true
	}
	if keys := severalKeys(text); len(keys) > 1 {
		return mistake{what: "one record contains several keys: each needs its own record", keys: keys}, true
	}
	raw, form := decodeLoosely(pemBody(text))
	if raw != nil {
		m, found = bytesMistake(raw, form)
	}
	if !found && !m.useless {
		m.what = lengthMistake(text)
		return m, m.what != ""
	}
	if found && len(m.keys) == 1 && form == "" && text != value {
		m.what = "there are quotes or spaces around it"
	}
	return m, found && m.what != ""
}

// lengthMistake describes a text of a key's characters with the wrong length; "" if nothing can be
// said.
func lengthMistake(text string) string {
	n := len(text)
	foreign := func(r rune) bool {
		return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9') && r != '-' && r != '_'
	}
	switch {
	case n < leastOfKeyText || n > mostOfKeyText || n == keyText || strings.IndexFunc(text, foreign) >= 0:
		return ""
	case n < keyText:
		return fmt.Sprintf("it has %d characters, and a key has %d: some were cut off", n, keyText)
	}
	return fmt.Sprintf("it has %d characters, and a key has %d: some were added", n, keyText)
}

// bytesMistake describes decoded bytes that are not a public key.
func bytesMistake(raw []byte, form string) (mistake, bool) {
	switch len(raw) {
	case ed25519.PublicKeySize:
		if protocol.CheckPublicKey(raw) != nil {
			return mistake{useless: true}, false // ParsePublicKey explains it
		}
		return mistake{what: form, keys: []ed25519.PublicKey{raw}}, true
	case ed25519.PrivateKeySize:
		key := ed25519.NewKeyFromSeed(raw[:ed25519.SeedSize])
		if bytes.Equal(key, raw) {
			return mistake{what: "it is a private key of 64 bytes (seed and public key)", private: true}, true
		}
		return mistake{what: "it has 64 bytes, like a signature or a private key; a public key has 32"}, true
	}
	if key, err := x509.ParsePKIXPublicKey(raw); err == nil {
		public, ok := key.(ed25519.PublicKey)
		if !ok || protocol.CheckPublicKey(public) != nil {
			return mistake{what: "it is a public key, but not an Ed25519 key", useless: true}, true
		}
		return mistake{
			what: "it is the key in DER form (as in a PEM file); the 32 raw bytes are needed",
			keys: []ed25519.PublicKey{public},
		}, true
	}
	if _, err := x509.ParsePKCS8PrivateKey(raw); err == nil {
		return mistake{what: "it is a private key in DER form (as in a PEM file)", private: true}, true
	}
	return mistake{}, false
}

// decodeLoosely decodes bytes in any common encoding, and names the mistake ("": base64url, which
// is right).
func decodeLoosely(text string) (raw []byte, form string) {
	if raw, err := hex.DecodeString(text); err == nil && len(raw) >= ed25519.PublicKeySize {
		return raw,
			"it is hexadecimal; base64url is needed (take care: if it is the fingerprint, the record below is wrong " +
				"too)"
	}
	if raw, err := base64.RawURLEncoding.Strict().DecodeString(text); err == nil {
		return raw, ""
	}
	unpadded := strings.TrimRight(text, "=")
	if raw, err := base64.RawURLEncoding.DecodeString(unpadded); err == nil {
		return raw, "it is base64url with padding (=) or with trailing bits that are not zero; remove the padding"
	}
	if raw, err := base64.RawStdEncoding.DecodeString(unpadded); err == nil {
		return raw, "it is standard base64 (with +, / or =); base64url is needed (-, _ and no padding)"
	}
	return nil, ""
}

// pemBody returns the content of a PEM block, or the text itself.
func pemBody(text string) string {
	const begin, end = "-----BEGIN PUBLIC KEY-----", "-----END PUBLIC KEY-----"
	if _, after, ok := strings.Cut(text, begin); ok {
		before, _, _ := strings.Cut(after, end)
		return strings.Join(strings.Fields(before), "")
	}
	return text
}

// severalKeys splits a value that contains more than one key.
func severalKeys(text string) []ed25519.PublicKey {
	var keys []ed25519.PublicKey
	separators := func(r rune) bool { return strings.ContainsRune(" ,;|\t\n\"'", r) }
	for part := range strings.FieldsFuncSeq(strings.ReplaceAll(text, "mir-key=", " "), separators) {
		public, err := protocol.ParsePublicKey(part)
		if err != nil {
			return nil
		}
		keys = append(keys, public)
	}
	return keys
}

// keyPrefix matches the beginning of a key's record, and its usual misspellings.
var keyPrefix = regexp.MustCompile(`(?i)mir[-_]?key[ \t=:]*`)

// intendedKey returns the part of a TXT value that was meant as the key. ok is false for records
// that have nothing to do with keys.
func intendedKey(value string) (key string, ok bool) {
	if strings.Contains(value, "PRIVATE KEY") || strings.Contains(value, "BEGIN PUBLIC KEY") {
		return value, true
	}
	if match := keyPrefix.FindStringIndex(value); match != nil {
		return value[match[1]:], true
	}
	return "", false
}
