package partner

import (
	"cmp"
	"container/list"
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/store"
)

const (
	maxRepeats   = 1 << 16        // keys that are remembered, of all issuers together
	maxRepeatKey = 255            // bytes of a key
	repeatTime   = 24 * time.Hour // how long a key is remembered
	maxForgotten = 64             // keys that one request deletes

	repeatSpace = "idempotency-keys"
)

var errOtherBody = refusal.New(refusal.Unprocessable,
	"use a new key for each request, and reuse a key only to retry the same request",
	"this Idempotency-Key was already used with a different body")

// State keeps small values across restarts: a *store.Store.
type State interface {
	PutStates(ctx context.Context, values []store.StateValue) error
	State(space string) (map[string][]byte, error)
}

// Repeats remembers for a day when a request with an idempotency key first arrived, and with which
// body. An event without a time of its own gets that time, so its retry is the same claim.
//
// A key or a body may contain a user's ID, so only their keyed digests are kept. When the memory is
// full, the issuer with the most keys loses its oldest one. It is safe for concurrent use.
type Repeats struct {
	now   func() time.Time
	state State
	limit int

	mu      sync.Mutex
	byName  map[string]*list.Element // of *repeat; nil until the state has been read
	byAge   map[string]*list.List    // each issuer's keys, the oldest first
	busy    map[string]chan struct{} // the names that a request is using or deleting
	arrival time.Time                // the last one that was given out
}

// repeat is what is known about one key.
type repeat struct {
	name string // the issuer, a slash and the digest of the key

	Body    string    `json:"body"` // its digest
	Arrived time.Time `json:"arrived"`
	// Failed allows the key to come again with a corrected body. The same body keeps its time, since
	// a request that timed out may have been stored.
	Failed bool `json:"failed,omitzero"`
}

func (k *repeat) issuer() string {
	issuer, _, _ := strings.Cut(k.name, "/")
	return issuer
}

// NewRepeats returns the memory that is kept in a state, or only in this process if that is nil. It
// reads the state at the first key, because only the leader of several processes gets events.
func NewRepeats(now func() time.Time, state State) *Repeats {
	return &Repeats{now: now, state: state, limit: maxRepeats, busy: map[string]chan struct{}{}}
}

// Do calls send with the time at which the request first arrived, unless the issuer has used the
// same key with another body. The key may be "" for none. Different requests get different times.
func (r *Repeats) Do(ctx context.Context, from *Sender, key string, body []byte, send func(time.Time) error) error {
	if key == "" {
		return send(r.arrive())
	}
	if len(key) > maxRepeatKey {
		return refusal.New(refusal.Invalid, "use a random key, such as a UUID",
			"the Idempotency-Key is longer than %d bytes", maxRepeatKey)
	}
	digest := func(purpose string, data []byte) string {
		sum := from.signer.Digest(purpose, data)
		return hex.EncodeToString(sum[:16])
	}
	name := from.issuer + "/" + digest("idempotency key", []byte(key))
	// The name keeps equal bodies under different keys from looking equal.
	k, known, err := r.begin(ctx, repeat{name: name, Body: digest("body "+name, body), Arrived: r.arrive()})
	if err != nil {
		return err
	}
	defer r.release(name)
	// The key is on disk before the claim is, so a crash in between cannot cause a second claim.
	if !known || k.Failed {
		k.Failed = false
		if err := r.keep(ctx, k); err != nil {
			return err
		}
		if err = send(k.Arrived); err != nil {
			k.Failed = true
			_ = r.keep(ctx, k) // without the mark, a corrected request needs a new key
		}
		return err
	}
	return send(k.Arrived)
}

// arrive returns the present time, in whole microseconds and later than any that it returned before.
func (r *Repeats) arrive() time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.now().UTC().Truncate(time.Microsecond)
	if behind := r.arrival.Sub(now); behind >= 0 && behind < time.Second { // more is a corrected clock
		now = r.arrival.Add(time.Microsecond)
	}
	if now.Equal(now.Truncate(time.Millisecond)) { // a coarser time would stand for its neighbours too
		now = now.Add(time.Microsecond)
	}
	r.arrival = now
	return now
}

// begin waits until no other request uses the key. It returns what is known about the same request,
// or else the fresh one. Unless it fails, the caller must release the name.
func (r *Repeats) begin(ctx context.Context, fresh repeat) (k repeat, known bool, err error) {
	r.mu.Lock()
	for done := r.busy[fresh.name]; done != nil; done = r.busy[fresh.name] {
		r.mu.Unlock()
		select {
		case <-done:
		case <-ctx.Done():
			return k, false, ctx.Err()
		}
		r.mu.Lock()
	}
	defer r.mu.Unlock()
	if err := r.load(); err != nil {
		return k, false, err
	}
	k = fresh
	if element := r.byName[fresh.name]; element != nil {
		switch before := element.Value.(*repeat); {
		case fresh.Arrived.Sub(before.Arrived) >= repeatTime:
		case before.Body == fresh.Body:
			k, known = *before, true
		case !before.Failed:
			return k, false, errOtherBody
		}
	}
	r.busy[k.name] = make(chan struct{})
	return k, known, nil
}

// release lets other requests use names again.
func (r *Repeats) release(names ...string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, name := range names {
		close(r.busy[name])
		delete(r.busy, name)
	}
}

// keep writes a key whose name the caller holds, and deletes the keys that have to go.
func (r *Repeats) keep(ctx context.Context, k repeat) error {
	value, err := json.Marshal(k)
	if err != nil {
		return err
	}
	gone := r.surplus(k)
	defer r.release(gone...)
	if r.state != nil {
		var values []store.StateValue
		for _, name := range gone {
			values = append(values, store.StateValue{Space: repeatSpace, Key: name})
		}
		values = append(values, store.StateValue{Space: repeatSpace, Key: k.name, Value: value})
		// A client that hangs up must not leave the memory and the disk in disagreement.
		if err := r.state.PutStates(context.WithoutCancel(ctx), values); err != nil {
			return err
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, name := range gone {
		r.remove(name)
	}
	r.add(&k)
	return nil
}

// surplus takes and returns the names of expired keys, and of those that must make room for k.
func (r *Repeats) surplus(k repeat) (names []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	take := func(keys *list.List, goes func(*repeat) bool) {
		for element := keys.Front(); element != nil && len(names) < maxForgotten; element = element.Next() {
			old := element.Value.(*repeat)
			if !goes(old) {
				return
			}
			if r.busy[old.name] == nil {
				r.busy[old.name] = make(chan struct{})
				names = append(names, old.name)
			}
		}
	}
	now := r.now()
	largest := cmp.Or(r.byAge[k.issuer()], list.New()) // in a tie, the issuer makes room among its own keys
	for _, keys := range r.byAge {
		take(keys, func(old *repeat) bool { return now.Sub(old.Arrived) >= repeatTime })
		if keys.Len() > largest.Len() {
			largest = keys
		}
	}
	if r.byName[k.name] == nil {
		take(largest, func(*repeat) bool { return len(r.byName)-len(names) >= r.limit })
	}
	return names
}

// load reads the state, unless it has been read.
func (r *Repeats) load() error {
	if r.byName != nil {
		return nil
	}
	var kept []*repeat
	if r.state != nil {
		values, err := r.state.State(repeatSpace)
		if err != nil {
			return fmt.Errorf("reading the idempotency keys: %w", err)
		}
		for name, value := range values {
			k := &repeat{name: name}
			if json.Unmarshal(value, k) != nil {
				k = &repeat{name: name} // a damaged key counts as expired, and is deleted
			}
			kept = append(kept, k)
		}
	}
	slices.SortFunc(kept, func(a, b *repeat) int { return a.Arrived.Compare(b.Arrived) })
	r.byName, r.byAge = map[string]*list.Element{}, map[string]*list.List{}
	for _, k := range kept {
		r.add(k)
	}
	return nil
}

// add remembers a key, in place of what was known about it.
func (r *Repeats) add(k *repeat) {
	if element := r.byName[k.name]; element != nil && element.Value.(*repeat).Arrived.Equal(k.Arrived) {
		element.Value = k
		return
	}
	r.remove(k.name)
	if r.byAge[k.issuer()] == nil {
		r.byAge[k.issuer()] = list.New()
	}
	r.byName[k.name] = r.byAge[k.issuer()].PushBack(k)
}

func (r *Repeats) remove(name string) {
	element := r.byName[name]
	if element == nil {
		return
	}
	delete(r.byName, name)
	issuer := element.Value.(*repeat).issuer()
	r.byAge[issuer].Remove(element)
	if r.byAge[issuer].Len() == 0 {
		delete(r.byAge, issuer)
	}
}
