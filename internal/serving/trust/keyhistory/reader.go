package keyhistory

import (
	"bytes"
	"context"
	"strings"
	"sync"
	"time"

	"mirnode/client"
	"mirnode/internal/base/dormant"
	"mirnode/internal/reading/keyend"
	"mirnode/internal/serving/trust/timeline"
	"mirnode/protocol"
	"mirnode/store"
)

// maxPasses bounds how often Read calls its function. More than two passes are needed only if
// claims under further keys arrive meanwhile.
const maxPasses = 4

// Claim has the facts about one claim. The zero value means that the node knows none.
type Claim struct {
	LoggedAt time.Time // when it was first logged anywhere
	Key      client.ClaimKey
}

// key has the facts about a key, apart from any claim.
type key struct {
	facts client.ClaimKey
	ends  keyend.Ends
	began time.Time // when it or the first key that it continues was first seen; zero if unknown
}

// keyName is a domain in lower case, and a fingerprint.
type keyName struct{ domain, fingerprint string }

// source returns the timeline of one of a domain's keys, or false if it is not at hand.
type source func(domain, fingerprint string, now time.Time) (timeline.Key, bool)

// key states a key's timeline as the facts of an answer. It reports whether the source had everything.
func (h *History) key(name keyName, from source) (k key, complete bool) {
	now := h.options.Now()
	past, complete := from(name.domain, name.fingerprint, now)
	if !complete { // the last pass of Read must still know of a revocation
		past = h.options.Status.Status(name.domain, name.fingerprint)
	}
	ends := past.Reported(now)
	k.facts = client.ClaimKey{
		Status: client.KeyPublished, CompromisedSince: ends.Stolen, ExpiredAt: ends.Expired, FirstSeenAt: past.FirstSeen,
	}
	if !ends.Revoked.IsZero() {
		k.facts.Status, k.facts.Since = client.KeyRevoked, ends.Revoked
	} else if !ends.Withdrawn.IsZero() {
		k.facts.Status, k.facts.Since = client.KeyWithdrawn, ends.Withdrawn
	}
	if dormant.Is(past.LastSeen, now) && ends.First().IsZero() {
		k.facts.LastSeenAt = past.LastSeen.UTC().Truncate(time.Millisecond)
	}
	k.ends = keyend.OfClaim(&k.facts)
	k.ends.Withdrawn = keyend.JustAfter(ends.Withdrawn) // the facts do not mention it after a revocation

	// Anybody can make up an earlier key, so only those count that an observer saw the domain
	// publish.
	if len(past.Continues) > 0 {
		for _, earlier := range h.options.Status.Lineage(name.domain, name.fingerprint) {
			previous, found := from(name.domain, earlier, now)
			complete = complete && found
			k.facts.ContinuesSince = keyend.Earliest(k.facts.ContinuesSince, previous.FirstSeen)
		}
	}
	k.began = keyend.Earliest(past.FirstSeen, k.facts.ContinuesSince)
	return k, complete
}

// loadKey is key, with whatever it needs from the store.
func (h *History) loadKey(ctx context.Context, name keyName) (k key, err error) {
	k, _ = h.key(name, func(domain, fingerprint string, now time.Time) (past timeline.Key, ok bool) {
		if err == nil {
			past, err = h.load(ctx, domain, fingerprint, now)
		}
		return past, err == nil
	})
	return k, err
}

// endedBefore reports whether the key had ended when something was logged.
func (k *key) endedBefore(logged time.Time) bool { return k.ends.At(logged) != "" }

// beganAfter reports whether the key, and any that it continues, was first seen after a claimed time.
func (k *key) beganAfter(claimed time.Time) bool {
	return !k.began.IsZero() && claimed.Add(protocol.ClockSkew).Before(k.began)
}

// loggedAt returns when a record was first logged. In a store without logs, that is when it
// arrived.
func (h *History) loggedAt(r *store.Record) time.Time {
	if len(r.Positions) == 0 {
		return r.IngestedAt
	}
	return h.options.Times.FirstLogged(r.Positions)
}

// Reader states the facts about the claims of one answer. It works from memory, so it may be used
// while the store is passing records. It is for one goroutine. A nil Reader knows no facts.
type Reader struct {
	history *History
	keys    []key
	byName  map[keyName]int // the index in keys
	lacking []keyName

	lastName keyName
	last     int // its index in keys
}

// maxPooledKeys bounds the keys of a Reader whose memory is used again.
const maxPooledKeys = 64

// readers saves each look-up the allocation of a map.
var readers = sync.Pool{New: func() any { return &Reader{byName: make(map[keyName]int)} }}

// release ends the use of a Reader.
func (r *Reader) release() {
	if len(r.keys) <= maxPooledKeys {
		clear(r.byName)
		*r = Reader{keys: r.keys[:0], byName: r.byName}
		readers.Put(r)
	}
}

// Read calls read, which may ask the reader about any claims. If the facts about some keys were not
// in memory, Read loads them and calls read again, so read must discard its earlier results. A nil
// History passes a nil Reader. The Reader is valid until Read returns. The error is that of read or of
// the store.
func (h *History) Read(ctx context.Context, read func(*Reader) error) error {
	if h == nil {
		return read(nil)
	}
	r := readers.Get().(*Reader)
	defer r.release()
	r.history = h
	for pass := 1; ; pass++ {
		if err := read(r); err != nil || len(r.lacking) == 0 || pass == maxPasses {
			return err
		}
		for _, name := range r.lacking {
			k, err := h.loadKey(ctx, name)
			if err != nil {
				return err
			}
			r.keys[r.byName[name]] = k
		}
		r.lacking = nil
	}
}

// Claim returns the facts about one claim. A nil History knows none. The error is the store's.
func (h *History) Claim(ctx context.Context, record *store.Record) (c Claim, err error) {
	err = h.Read(ctx, func(r *Reader) error {
		c = r.Claim(record)
		return nil
	})
	return c, err
}

// Claim returns the facts about a claim.
func (r *Reader) Claim(record *store.Record) Claim {
	if r == nil {
		return Claim{}
	}
	k := r.keyOf(record)
	c := Claim{LoggedAt: r.history.loggedAt(record), Key: k.facts}
	c.Key.LoggedAfterEnd = k.endedBefore(c.LoggedAt)
	c.Key.PredatesKey = k.beganAfter(record.ClaimedAt)
	return c
}

// keyOf returns the key of a claim, which is valid until the next call.
func (r *Reader) keyOf(record *store.Record) *key {
	domain, fingerprint := record.ClaimSigner()
	if len(r.keys) > 0 && string(fingerprint) == r.lastName.fingerprint &&
		bytes.EqualFold(domain, []byte(r.lastName.domain)) {
		return &r.keys[r.last]
	}
	name := keyName{strings.ToLower(string(domain)), string(fingerprint)} // a valid one is in lower case
	i, seen := r.byName[name]
	if !seen {
		k, known := r.history.key(name, r.history.cached)
		if !known {
			r.lacking = append(r.lacking, name)
		}
		i = len(r.keys)
		r.keys, r.byName[name] = append(r.keys, k), i
	}
	r.lastName, r.last = name, i
	return &r.keys[i]
}
