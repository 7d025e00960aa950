package events

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"hash"

	"mirnode/internal/format/eventtraits"
)

// Digest returns a keyed hash of data that may contain users' IDs, so that the data can be
// recognised later without being stored. Nobody can test guesses against it without the subject
// secret. The purpose keeps different uses apart.
func (s *Signer) Digest(purpose string, data []byte) [32]byte {
	return digest(hmac.New(sha256.New, s.secret), purpose, data)
}

func digest(mac hash.Hash, purpose string, data []byte) [32]byte {
	mac.Write([]byte("\x00" + purpose + "\x00")) // no domain begins like this, so no digest is a subject
	mac.Write(data)
	return [32]byte(mac.Sum(nil))
}

// EventDigester makes the digests of events' IDs. It is not safe for concurrent use.
type EventDigester struct {
	secrets Secrets
	macs    []hash.Hash // one for each secret, which all rows of a list share
}

// EventDigester returns a digester for one request.
func (s Secrets) EventDigester() *EventDigester { return &EventDigester{secrets: s} }

// Digests returns the digest of an event's ID under each secret, or nil for an event without an ID. The user
// and the type's name are part of it, so the claims of a buyer and a seller, or of an order and its refund,
// cannot be linked. The event has passed [Signer.Check]. The input of the digest is a stored format.
func (d *EventDigester) Digests(user, typeName, id string) []string {
	if id == "" {
		return nil
	}
	for _, secret := range d.secrets[len(d.macs):] {
		d.macs = append(d.macs, hmac.New(sha256.New, secret.text))
	}
	data := []byte(user + "\x00" + typeName + "\x00" + id) // none of the three has a control character
	digests := make([]string, len(d.macs))
	for i, mac := range d.macs {
		mac.Reset()
		sum := digest(mac, "event", data)
		digests[i] = hex.EncodeToString(sum[:eventtraits.DigestLength/2])
	}
	return digests
}
