package peers

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"fmt"

	"golang.org/x/mod/sumdb/note"

	"mirnode/internal/format/loglist"
	"mirnode/protocol"
	"mirnode/translog"
)

// retiredSpace is the state that holds the retired logs, by origin.
const retiredSpace = "retired-logs"

// RetiredLog is a log that its node no longer writes. Its key may be lost or stolen, so the key's
// signature alone proves nothing any more: only the history up to Checkpoint counts.
type RetiredLog struct {
	Key        ed25519.PublicKey
	Checkpoint translog.Checkpoint
}

// retired is a RetiredLog as the registry holds it.
type retired struct {
	log      loglist.Log
	verifier note.Verifier
}

// loadRetired reads the retired logs. It skips invalid ones, which peers will vouch for again.
func (r *Registry) loadRetired() error {
	all, err := r.o.State.State(retiredSpace)
	if err != nil {
		return fmt.Errorf("peers: reading the retired logs: %w", err)
	}
	r.retired = make(map[string]retired, len(all))
	for origin, value := range all {
		var l loglist.Log
		if err = json.Unmarshal(value, &l); err == nil {
			err = r.addRetired(l)
		}
		if err != nil {
			r.o.Logger.Warn("a stored retired log is ignored", "origin", origin, "error", err)
		}
	}
	return nil
}

// addRetired remembers a retired log. The caller holds mu, or is NewRegistry.
func (r *Registry) addRetired(l loglist.Log) error {
	verifier, err := translog.NewVerifier(l.Checkpoint.Origin, l.Key)
	if err == nil {
		r.retired[l.Checkpoint.Origin] = retired{l, verifier}
	}
	return err
}

// Retire records where a log ends, and stores that. The caller has decided that the evidence for
// the key and the checkpoint is sufficient. The error is that of State, or reports a checkpoint that
// the key did not sign.
func (r *Registry) Retire(ctx context.Context, log RetiredLog) error {
	l, err := loglist.NewLog(log.Key, log.Checkpoint.Note)
	if err != nil {
		return err
	}
	value, err := json.Marshal(l)
	if err != nil {
		return err
	}
	if err := r.o.State.PutState(ctx, retiredSpace, l.Checkpoint.Origin, value); err != nil {
		return fmt.Errorf("peers: storing the end of %s: %w", l.Origin, err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.addRetired(l); err != nil {
		return err
	}
	if r.o.Changed != nil {
		r.o.Changed() // Origins no longer returns the log
	}
	return nil
}

// Retired returns a retired log by its origin. A log stops being retired if its node comes back with
// the same key.
func (r *Registry) Retired(origin string) (RetiredLog, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	l, ok := r.retiredLog(origin)
	return RetiredLog{l.log.Key, l.log.Checkpoint}, ok
}

// retiredLog implements Retired. The caller holds mu.
func (r *Registry) retiredLog(origin string) (retired, bool) {
	l, ok := r.retired[origin]
	if !ok || r.blocked(l.log.Origin.Domain) {
		return retired{}, false
	}
	if running, ok := r.relayedOrigin(origin); ok && running.Key.Equal(l.log.Key) {
		return retired{}, false
	}
	e := r.entries[l.log.Origin.Domain]
	if _, followed := r.origins[origin]; followed && r.inForce(e.descriptor, r.o.Now()) &&
		e.descriptor.LogKey.Equal(l.log.Key) {
		return retired{}, false
	}
	return l, true
}

// RetiredKey returns the key with this fingerprint if it signed one of a domain's retired logs.
func (r *Registry) RetiredKey(domain, fingerprint string) (ed25519.PublicKey, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if e := r.entries[domain]; e != nil && e.descriptor != nil && r.policy(domain) == nil &&
		r.inForce(e.descriptor, r.o.Now()) && protocol.Fingerprint(e.descriptor.LogKey) == fingerprint {
		return nil, false // it can still add to a log, so its domain decides about it
	}
	if l, ok := r.relayedLog(domain); ok && l.fingerprint == fingerprint {
		return nil, false
	}
	for origin, l := range r.retired {
		if l.log.Origin.Domain != domain || protocol.Fingerprint(l.log.Key) != fingerprint {
			continue
		}
		if _, ok := r.retiredLog(origin); ok {
			return l.log.Key, true
		}
	}
	return nil, false
}

// LogKeys returns the keys that a domain's descriptors have named, even if it is no longer a peer.
func (r *Registry) LogKeys(domain string) (keys []ed25519.PublicKey) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if e := r.entries[domain]; e != nil {
		for _, l := range e.logs {
			keys = append(keys, l.key)
		}
	}
	return keys
}

// Blocked reports whether the operator has blocked a domain, or one above it.
func (r *Registry) Blocked(domain string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.blocked(domain)
}
