package accounts

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"time"
)

// A browser's mark proves that the browser once logged in with an address. It is the session's ID,
// the time at which the mark expires, and an HMAC of both and the address. Nothing is stored for it, and
// it grants nothing but access to the address's reserve of log-in links.

// MarkLifetime is how long the result of [Accounts.MarkBrowser] is valid.
const MarkLifetime = 365 * 24 * time.Hour

const markHeadBytes = sessionBytes + 8

// MarkBrowser returns a value for a long-lived cookie in the browser of a session. When it is passed as
// [LinkRequest.Mark], the browser gets log-in links however many have been requested by strangers.
func (a *Accounts) MarkBrowser(s *Session) string {
	expires := uint64(a.o.Now().Add(MarkLifetime).Unix())
	head := binary.BigEndian.AppendUint64(slices.Clone(s.key[accountBytes:]), expires)
	return encode(slices.Concat(head, a.keys.signMark(head, s.Email)))
}

func (k *keys) signMark(head []byte, email string) []byte {
	return keyedHash(k.mark, string(head)+string(k.addressKey(email)))
}

// markedBrowser identifies the browser that holds a valid mark for an address. ok is false for any other.
func (a *Accounts) markedBrowser(mark, email string) (browser string, ok bool) {
	raw := decode(mark, markHeadBytes+sha256.Size)
	if raw == nil || !hmac.Equal(raw[markHeadBytes:], a.keys.signMark(raw[:markHeadBytes], email)) {
		return "", false
	}
	expires := int64(binary.BigEndian.Uint64(raw[sessionBytes:]))
	return string(raw[:sessionBytes]), a.o.Now().Unix() < expires
}

// KnowsBrowser reports whether a request comes from a browser that has logged in with its address before.
func (a *Accounts) KnowsBrowser(r LinkRequest) bool {
	email, err := parseAddress(r.Email)
	_, known := a.markedBrowser(r.Mark, email)
	return err == nil && known
}
