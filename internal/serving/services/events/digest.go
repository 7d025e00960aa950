package events

import (
	"crypto/hmac"
	"crypto/sha256"
)

// Digest returns a keyed hash of data that may contain users' IDs, so that the data can be
// recognised later without being stored. Nobody can test guesses against it without the subject
// secret. The purpose keeps different uses apart.
func (s *Signer) Digest(purpose string, data []byte) [32]byte {
	mac := hmac.New(sha256.New, s.secret)
	mac.Write([]byte("\x00" + purpose + "\x00")) // no domain begins like this, so no digest is a subject
	mac.Write(data)
	return [32]byte(mac.Sum(nil))
}
