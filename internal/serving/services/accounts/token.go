package accounts

import (
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"encoding/hex"
)

const (
	secretBytes  = 32 // of tokens: 256 bits
	tokenChars   = 43 // of a link's token, in base64url
	accountBytes = 16 // of an account's ID
	sessionBytes = 8  // of a session's ID, which is not secret
)

func random(n int) []byte {
	b := make([]byte, n)
	_, _ = rand.Read(b) // never fails: it crashes the program instead
	return b
}

// NewNonce returns a nonce for the cookie by which a browser is recognised when it uses a link.
func NewNonce() string { return encode(random(secretBytes)) }

func encode(b []byte) string { return base64.RawURLEncoding.EncodeToString(b) }

// decode returns the bytes of a token; nil if it does not have the length.
func decode(token string, length int) []byte {
	b, err := base64.RawURLEncoding.Strict().DecodeString(token)
	if err != nil || len(b) != length {
		return nil
	}
	return b
}

// hashOf returns the hash that is stored of a secret. A plain SHA-256 is enough for 256 random bits.
func hashOf(secret []byte) []byte {
	hash := sha256.Sum256(secret)
	return hash[:]
}

func isSecret(hash, secret []byte) bool {
	return len(secret) > 0 && subtle.ConstantTimeCompare(hash, hashOf(secret)) == 1
}

const accountPrefix = "acc_"

// accountID is the ID as people see it.
func accountID(id []byte) string { return accountPrefix + hex.EncodeToString(id) }
