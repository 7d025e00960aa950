package indexkey

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
)

// A cursor is base64url of: version (1 byte), sort key of the last record (16), digest of the query
// (8), and 8 bytes of HMAC-SHA256 over these under the store's identity. It is a position between
// records, not a count, so it stays valid while records come and go, over restarts, and when the
// index is rebuilt.
const (
	cursorVersion = 1
	cursorBytes   = 1 + 16 + 8 + cursorMAC
	cursorMAC     = 8
)

var errNoCursor = errors.New("it did not come from this node, or was changed: start again without a cursor")

var errOtherQuery = errors.New("it belongs to another query: repeat the subject, domain, type, after and before of " +
	"the request that returned it")

// Cursor returns the cursor after a sort key, for the query with this digest.
func (h Hasher) Cursor(at Sort, digest [8]byte) string {
	b := make([]byte, 0, cursorBytes)
	b = append(b, cursorVersion)
	b = at.AppendTo(b)
	b = append(b, digest[:]...)
	return base64.RawURLEncoding.EncodeToString(append(b, h.cursorSum(b)...))
}

// OpenCursor returns the sort key in a cursor that this store made for the query with this digest.
// Its errors are written for the client that sent the cursor.
func (h Hasher) OpenCursor(text string, digest [8]byte) (Sort, error) {
	if len(text) != base64.RawURLEncoding.EncodedLen(cursorBytes) {
		return Sort{}, errNoCursor
	}
	b, err := base64.RawURLEncoding.Strict().DecodeString(text)
	if err != nil || len(b) != cursorBytes || b[0] != cursorVersion {
		return Sort{}, errNoCursor
	}
	if signed, sum := b[:cursorBytes-cursorMAC], b[cursorBytes-cursorMAC:]; !hmac.Equal(sum, h.cursorSum(signed)) {
		return Sort{}, errNoCursor
	}
	if [8]byte(b[17:25]) != digest {
		return Sort{}, errOtherQuery
	}
	return Sort{high: binary.BigEndian.Uint64(b[1:]), low: binary.BigEndian.Uint64(b[9:])}, nil
}

func (h Hasher) cursorSum(b []byte) []byte {
	mac := hmac.New(sha256.New, append([]byte("mirnode cursor\n"), h.salt[:]...))
	_, _ = mac.Write(b) // never fails
	return mac.Sum(nil)[:cursorMAC]
}
