// Package masterkey reads the key under which a node seals what nobody may read in a copy of its data:
// the accounts of people, and the keys that it signs with for others. The key is in a file outside the
// data folder and its backups. What is sealed with it is lost with it.
//
// The file has the key in its first line. A key is replaced by writing a new one above it: the node
// seals everything anew at its next start, and the former lines can be removed then.
package masterkey

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/textfile"
)

// Size is the length of the key and of all that are derived from it, in bytes.
const Size = 32

// Key is a master key. It is used for nothing but to derive others. A Key is safe for concurrent use.
type Key struct {
	secret []byte
	former *Key
}

// Former returns the key that this one replaces; nil if the file has no more.
func (k *Key) Former() *Key { return k.former }

// Includes reports whether k can decrypt data that was encrypted with the current key of other. That
// is so if k has the same key, either as its current key or as a former one.
func (k *Key) Includes(other *Key) bool {
	for ; k != nil; k = k.former {
		if bytes.Equal(k.secret, other.secret) {
			return true
		}
	}
	return false
}

// Text returns the content of a file from which Read would give this key and its former ones. It is secret.
func (k *Key) Text() (text []byte) {
	for ; k != nil; k = k.former {
		text = fmt.Appendf(text, "%x\n", k.secret)
	}
	return text
}

// Read reads a key file: 64 hex digits a line. A missing one is made if create is set: the caller sets it
// only if nothing is sealed yet, so that a lost key is never replaced in silence.
func Read(path string, create bool) (*Key, error) {
	text, err := textfile.Read(path, textfile.MaxSmall)
	if errors.Is(err, fs.ErrNotExist) && create {
		return makeKey(path)
	}
	if err != nil {
		return nil, err
	}
	return Parse(text)
}

// Parse returns the key in the content of a key file. It fails if there is none, or if a line is not a key.
func Parse(text []byte) (*Key, error) {
	var first *Key
	lines := bytes.Fields(text)
	for _, line := range slices.Backward(lines) {
		secret, err := hex.DecodeString(string(line))
		if err != nil || len(secret) != Size {
			return nil, errNoKey
		}
		first = &Key{secret, first}
	}
	if first == nil {
		return nil, errNoKey
	}
	return first, nil
}

var errNoKey = fmt.Errorf("the file does not contain a key of %d hex digits", 2*Size)

// makeKey makes a key, and returns when it is safe on disk.
func makeKey(path string) (*Key, error) {
	key := make([]byte, Size)
	_, _ = rand.Read(key) // never fails: it crashes the program instead
	if err := atomicfile.CreateSecret(path, fmt.Appendf(nil, "%x\n", key)); err != nil {
		return nil, err
	}
	return &Key{secret: key}, nil
}

// Derive returns the key for a purpose. Purposes are stored formats: they never change.
func (k *Key) Derive(purpose string) []byte {
	derived, err := hkdf.Key(sha256.New, k.secret, nil, "mirnode "+purpose, Size)
	if err != nil {
		panic(err) // for keys that are too long
	}
	return derived
}

// Sealer returns what seals for a purpose.
func (k *Key) Sealer(purpose string) *Sealer {
	block, err := aes.NewCipher(k.Derive(purpose))
	if err != nil {
		panic(err) // for keys of another length
	}
	seal, err := cipher.NewGCMWithRandomNonce(block)
	if err != nil {
		panic(err) // for blocks of another length
	}
	return &Sealer{seal}
}

// Sealer seals texts (AES-256-GCM, behind a random nonce). It is safe for concurrent use.
type Sealer struct{ seal cipher.AEAD }

// Seal returns a text sealed to what it is bound to, as to its place in a database: it opens nowhere
// else.
func (s *Sealer) Seal(text, bound []byte) []byte {
	return s.seal.Seal(nil, nil, text, bound) //nolint:gosec // this cipher makes its own nonce
}

// Open returns a text that Seal sealed. The error means another key, another place, or damage.
func (s *Sealer) Open(sealed, bound []byte) ([]byte, error) {
	return s.seal.Open(nil, nil, sealed, bound)
}
