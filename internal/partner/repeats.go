package partner

import (
	"crypto/sha256"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"mirnode/internal/refusal"
)

const (
	maxRepeats   = 1 << 16        // keys that are remembered
	maxRepeatKey = 255            // bytes of a key
	repeatTime   = 24 * time.Hour // how long a key is remembered
)

var errOtherBody = refusal.New(refusal.Unprocessable,
	"use a new key for each request; a key is for sending the same request again",
	"this Idempotency-Key was used with another body")

// Repeats remembers the idempotency keys of requests with events for a day, in memory. The keys only
// reveal mistakes: a repeated event makes no second claim, with or without a key. It is safe for
// concurrent use.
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

// Do calls send, unless the issuer has used the same key with another body. The key may be "" for
// none. If send fails, a new key is forgotten, so that the request can be corrected.
func (r *Repeats) Do(issuer, key string, body []byte, send func() error) error {
	if key == "" {
		return send()
	}
	if len(key) > maxRepeatKey {
		return refusal.New(refusal.Invalid, "use a random one, such as a UUID",
			"the Idempotency-Key is longer than %d bytes", maxRepeatKey)
	}
	id := sha256.Sum256([]byte(issuer + " " + key))
	fresh := repeat{sha256.Sum256(body), r.now()}
	before, known, _ := r.seen.PeekOrAdd(id, fresh)
	if known && fresh.at.Sub(before.at) >= repeatTime {
		r.seen.Add(id, fresh)
	} else if known && before.body != fresh.body {
		return errOtherBody
	}
	err := send()
	if err != nil && !known {
		r.seen.Remove(id)
	}
	return err
}
