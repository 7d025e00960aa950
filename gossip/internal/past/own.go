package past

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"math"
	"sync"
	"time"

	"mirnode/internal/format/loglist"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

const (
	// listAge is how long this node's list is kept. Making it costs two signature checks for each log
	// whose checkpoint has changed.
	listAge = time.Second
	// descriptorWithin is how many of a log's first entries are searched for its descriptor.
	descriptorWithin = 4_096
)

// ownList caches this node's list. The zero value is ready.
type ownList struct {
	mu     sync.Mutex // guards the fields below; held while the list is made, which one caller does for all
	made   time.Time
	logs   []loglist.Log
	signed []byte
	known  map[string]verifiedLog // by origin
}

// verifiedLog is a log as it was last described, with the stored checkpoint that it was made from.
type verifiedLog struct {
	log  loglist.Log
	note []byte
}

// List returns this node's signed log list, or nil without a key. The caller must not change it.
func (k *Keeper) List(ctx context.Context) ([]byte, error) {
	_, signed, err := k.held(ctx)
	return signed, err
}

// Keys returns the keys of a domain's logs that this node holds.
func (k *Keeper) Keys(ctx context.Context, domain string) []ed25519.PublicKey {
	logs, _, _ := k.held(ctx) // the error is about the signature only
	return loglist.KeysOf(logs, domain)
}

// Holds returns the key of a signed checkpoint if the checkpoint is part of a log that this node holds.
// It does not use the cached list, which may lack a log that has just been fetched.
func (k *Keeper) Holds(ctx context.Context, signed []byte) (ed25519.PublicKey, bool) {
	name, _ := translog.NoteOrigin(signed) // a malformed one names no log
	status, _ := k.o.Store.LogStatus(name) // describe refuses the empty status of an unknown log
	k.own.mu.Lock()
	l, ok := k.describe(ctx, status)
	k.own.mu.Unlock()
	if !ok || k.o.Registry.Blocked(l.Origin.Domain) {
		return nil, false
	}
	return loglist.Holds(ctx, []loglist.Log{l}, k.o.Store.Tiles, signed)
}

// held returns the logs that this node vouches for, and their signed list.
func (k *Keeper) held(ctx context.Context) ([]loglist.Log, []byte, error) {
	own := &k.own
	own.mu.Lock()
	defer own.mu.Unlock()
	if time.Since(own.made) < listAge {
		return own.logs, own.signed, nil
	}
	var logs []loglist.Log
	statuses, _ := k.o.Store.LogStatuses(0, math.MaxInt)
	for _, status := range statuses {
		l, ok := k.describe(ctx, status)
		if !ok || k.o.Registry.Blocked(l.Origin.Domain) {
			continue
		}
		_, admitted := k.o.Registry.Peer(l.Origin.Domain)
		l.Closed = !admitted && l.Origin.Domain != k.o.Origin.Domain && !k.relaying(l.Origin.Domain)
		logs = append(logs, l)
	}
	var signed []byte
	var err error
	if k.o.Key != nil {
		groups := k.o.Roll.Mark(logs)
		signed, err = loglist.Sign(k.o.Origin, k.o.Key, logs, groups...)
	}
	if err == nil && ctx.Err() == nil {
		own.made, own.logs, own.signed = time.Now(), logs, signed
	}
	return logs, signed, err
}

// describe finds the key that signed a held log's checkpoint. The caller holds own.mu.
func (k *Keeper) describe(ctx context.Context, status store.LogStatus) (loglist.Log, bool) {
	origin, err := protocol.ParseOrigin(status.Origin)
	if err != nil || status.Checkpoint.Size == 0 {
		return loglist.Log{}, false
	}
	earlier, described := k.own.known[status.Origin]
	if described && bytes.Equal(earlier.note, status.Checkpoint.Note) {
		return earlier.log, true
	}
	signedBy := func(keys ...ed25519.PublicKey) (loglist.Log, bool) {
		for _, key := range keys {
			if l, err := loglist.NewLog(key, status.Checkpoint.Note); err == nil {
				if k.own.known == nil {
					k.own.known = make(map[string]verifiedLog)
				}
				k.own.known[status.Origin] = verifiedLog{log: l, note: status.Checkpoint.Note}
				return l, true
			}
		}
		return loglist.Log{}, false
	}
	retired, _ := k.o.Registry.Retired(status.Origin)
	known := []ed25519.PublicKey{earlier.log.Key, retired.Key, k.relayedKey(origin.Domain)}
	if k.o.Key != nil {
		known = append(known, k.o.Key.Public().(ed25519.PublicKey))
	}
	if l, ok := signedBy(append(known, k.o.Registry.LogKeys(origin.Domain)...)...); ok {
		return l, true
	}
	return signedBy(k.loggedKeys(ctx, status)...)
}

// loggedKeys returns the keys of the descriptors near the start of a log. A node logs its descriptor
// when it begins a log, so the log itself remembers a key that everything else has forgotten.
func (k *Keeper) loggedKeys(ctx context.Context, status store.LogStatus) (keys []ed25519.PublicKey) {
	entries, err := k.o.Store.Entries(ctx, status.Origin, 0, min(status.Size, descriptorWithin))
	if err != nil {
		k.o.Logger.Debug("the start of a log cannot be read", "origin", status.Origin, "error", err)
	}
	for _, entry := range entries {
		if entry.Kind != protocol.KindDescriptor || len(keys) == maxLoggedKeys {
			continue
		}
		if record, err := k.o.Store.Record(ctx, entry.Record); err == nil {
			if d, err := protocol.ParseDescriptor(record.Raw); err == nil {
				keys = append(keys, d.LogKey)
			}
		}
	}
	return keys
}

// maxLoggedKeys bounds the descriptors that are read from one log.
const maxLoggedKeys = 4
