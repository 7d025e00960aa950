package claimapi

import (
	"crypto/sha256"
	"net/http"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"mirnode/api/internal/wire"
)

const (
	// maxRepeats bounds the remembered keys, and maxRepeatKey a key, in bytes.
	maxRepeats   = 1 << 16
	maxRepeatKey = 255
)

// Repeats remembers the Idempotency-Key of requests with events, for repeatTime, in memory. They
// only find mistakes: a repeated event makes no second claim, with or without a key.
type Repeats struct {
	now  func() time.Time
	seen *lru.Cache[[32]byte, repeat]
}

type repeat struct {
	body [32]byte
	at   time.Time
}

// NewRepeats returns a memory without keys.
func NewRepeats(now func() time.Time) *Repeats {
	seen, err := lru.New[[32]byte, repeat](maxRepeats)
	if err != nil {
		panic(err) // only for a size below 1
	}
	return &Repeats{now: now, seen: seen}
}

// check refuses a body whose key came with another one before. forget is for a request that failed.
func (r *Repeats) check(issuer string, h http.Header, body []byte) (forget func(), err error) {
	text := h.Get("Idempotency-Key")
	if text == "" {
		return func() {}, nil
	}
	if len(text) > maxRepeatKey {
		return nil, wire.BadRequest("use a random one, such as a UUID", "the Idempotency-Key is longer than %d bytes",
			maxRepeatKey)
	}
	key := sha256.Sum256([]byte(issuer + " " + text))
	fresh := repeat{sha256.Sum256(body), r.now()}
	before, known, _ := r.seen.PeekOrAdd(key, fresh)
	switch {
	case !known:
		return func() { r.seen.Remove(key) }, nil
	case fresh.at.Sub(before.at) >= repeatTime:
		r.seen.Add(key, fresh)
	case before.body != fresh.body:
		return nil, errOtherBody
	}
	return func() {}, nil
}

// repeatTime is how long an Idempotency-Key is remembered.
const repeatTime = 24 * time.Hour

// errOtherBody is the error for an Idempotency-Key that came with another body before.
var errOtherBody = wire.Refuse(http.StatusUnprocessableEntity, "use a new key for each request; a key is for sending "+
	"the same request again", "this Idempotency-Key was used with another body")
