package hosted

import (
	"slices"
	"time"

	"mirnode/internal/base/untrusted"
)

// This file remembers the API keys that were revoked or replaced. The access log names a key by its
// ID, so its readers need the label afterwards too. They also want to know if a key is still tried.

const (
	// maxEndedKeys is how many of an issuer's revoked and replaced keys are remembered.
	maxEndedKeys = 100
	// reportEvery is the shortest time between two reports about one ended key. Whoever holds such a
	// key no longer acts for the issuer, and must not be able to fill its access log.
	reportEvery = time.Hour
)

// EndedKey describes an API key that was revoked or replaced.
type EndedKey struct{ ID, Label string }

// storedEndedKey is what a document keeps of a key that was removed from it.
type storedEndedKey struct {
	ID    string  `json:"id"`
	Label string  `json:"label,omitempty"`
	Hash  hexHash `json:"hash"`
}

// noteEndedKeys remembers the keys that an earlier version of the document had, and this one lacks.
func (d *document) noteEndedKeys(before *document) {
	for i := range before.APIKeys {
		old := &before.APIKeys[i]
		if !slices.ContainsFunc(d.APIKeys, func(k storedKey) bool { return k.ID == old.ID }) {
			d.EndedKeys = append(d.EndedKeys, storedEndedKey{ID: old.ID, Label: old.Label, Hash: old.Hash})
		}
	}
	d.EndedKeys = d.EndedKeys[max(0, len(d.EndedKeys)-maxEndedKeys):]
}

func (d *document) describeEndedKeys() (keys []EndedKey) {
	for _, k := range slices.Backward(d.EndedKeys) {
		keys = append(keys, EndedKey{ID: k.ID, Label: untrusted.Name(k.Label)})
	}
	return keys
}

// indexEndedKeys makes an issuer's ended keys findable by their hashes, and forgets those that only
// the earlier list has. The caller holds mu.
func (h *Issuers) indexEndedKeys(issuer *hostedIssuer, earlier []storedEndedKey) {
	ended := issuer.document.Load().EndedKeys
	for _, k := range earlier {
		if !slices.Contains(ended, k) {
			delete(h.endedKeys, k.Hash)
		}
	}
	for _, k := range ended {
		if h.endedKeys[k.Hash] == nil {
			h.endedKeys[k.Hash] = &activeKey{issuer: issuer, storedKey: storedKey{ID: k.ID}}
		}
	}
}

// ReportEndedKey returns whose key was refused, if that key has expired or was revoked or replaced.
// due is true at most once an hour for each key, and never for another key. The owner has no scopes.
// It reads memory only.
func (h *Issuers) ReportEndedKey(key string) (owner Caller, due bool) {
	hash := hexHash(hashed(key))
	now := h.options.Now()
	h.mu.RLock()
	ended := h.endedKeys[hash]
	if active := h.keys[hash]; active != nil && active.hasExpired(now) {
		ended = active
	}
	h.mu.RUnlock()
	if ended == nil {
		return Caller{}, false
	}
	last := ended.lastReport.Load()
	if now.Sub(time.Unix(last, 0)).Abs() < reportEvery || !ended.lastReport.CompareAndSwap(last, now.Unix()) {
		return Caller{}, false
	}
	owner = h.callerOf(ended.issuer)
	owner.KeyID = ended.ID
	return owner, true
}
