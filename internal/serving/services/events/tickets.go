package events

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
)

// Ticket returns a code of 64 hex digits for a text, which only a holder of the subject secret can
// compute. It is never equal to a subject. A shop's next home recognises the shop's links by it.
func (s *Signer) Ticket(text string) string {
	mac := hmac.New(sha256.New, s.secret)
	mac.Write([]byte("mir link ticket 1\n" + text))
	return hex.EncodeToString(mac.Sum(nil))
}
