// Package traces finds a text in stored bytes, whichever form it was stored in. The store keeps a
// claim's subject, fingerprint and signature as binary, so a test that searched a file only for
// their text would always pass.
//
// A core type is stored as a number, and leaves no trace that can be found. Use an extension type in
// a test that searches for the type.
package traces

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
)

// minBytes is the length from which binary data does not occur in a file by chance.
const minBytes = 16

// Binary returns the bytes that a text in hex or in base64url stands for. It returns nil for any
// other text, and for one that stands for fewer than 16 bytes.
func Binary(text string) []byte {
	binary, err := hex.DecodeString(text)
	if err != nil {
		binary, err = base64.RawURLEncoding.DecodeString(text)
	}
	if err != nil || len(binary) < minBytes {
		return nil
	}
	return binary
}

// In reports whether data contains the text or its [Binary] form.
func In(data []byte, text string) bool {
	binary := Binary(text)
	return bytes.Contains(data, []byte(text)) || binary != nil && bytes.Contains(data, binary)
}
