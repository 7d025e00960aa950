package mirror

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"maps"
	"sync"
	"time"

	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/store"
)

// notices are erasure notices that wait: for the operator's delay, or for a record that is not held.
// Only the claim itself shows whether its domain gave the notice. The zero value is empty.
type notices struct {
	mu     sync.Mutex
	known  map[noticeID]notice // owned by mu; at most maxNotices
	shares map[string]int      // owned by mu; number of known notices, by registrable domain of their node
	full   map[string]bool     // owned by mu; registrable domains with a notice postponed since the last sweep
	swept  time.Time           // owned by mu: when they were last compared with the store
}

// noticeID is the record that a notice is about and the domain that gave it. Notices of different
// domains about one record do not affect each other.
type noticeID struct {
	record [32]byte
	domain string // the claim's, as the notice states it, and the node's
}

// key is the notice's key in the store's state.
func (id noticeID) key() string {
	sum := sha256.Sum256(append(id.record[:], id.domain...))
	return hex.EncodeToString(sum[:])
}

// notice is a notice as the store keeps it.
type notice struct {
	Record string `json:"record"` // hex
	Domain string `json:"domain"`
	Reason string `json:"reason"`
	Kept   int64  `json:"kept"`          // when it arrived, Unix seconds
	Key    string `json:"key,omitempty"` // the fingerprint of the key that signed it
	// Since is the time before which a claim is out of the notice's reach, in Unix seconds. Notices
	// that earlier versions stored have none.
	Since int64 `json:"since,omitempty"`
	// Issued is the time that the notice states, in Unix seconds. Notices of earlier versions lack it too.
	Issued int64 `json:"issued,omitempty"`

	hash [32]byte // of the notice's own record; it is not stored
}

// wasOutlived reports whether a peer still served a claim long after both it and the notice had appeared.
// That peer may know of a report about the notice's key, which this node has yet to read.
func (n notice) wasOutlived(logged, received time.Time) bool {
	longBefore := received.Add(-evidenceWithin)
	return n.Issued != 0 && n.Issued < longBefore.Unix() && logged.Before(longBefore)
}

// reaches reports whether the notice can erase a claim from this time.
func (n notice) reaches(at time.Time) bool { return n.Since == 0 || at.Unix() >= n.Since }

const (
	noticeSpace = "mirror-notices"
	maxNotices  = 10_000
	// noticeShare bounds the notices from names below one registrable domain.
	noticeShare = 500
	// noticeAge is how long a notice waits for its record.
	noticeAge = 90 * 24 * time.Hour
	// sweepEvery is how often notices are compared with the store: a claim may arrive at the same
	// time as its notice.
	sweepEvery = 10 * time.Minute
	// evidenceWithin is how long a due notice waits for a sign that its key is old enough, such as a link.
	evidenceWithin = time.Hour
	// firstEntryWithin is how long a new node may run before its log gets its first entry.
	firstEntryWithin = 24 * time.Hour
)

// load reads the stored notices.
func (n *notices) load(s *store.Store) error {
	kept, err := s.State(noticeSpace)
	if err != nil {
		return err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.known, n.shares, n.full = make(map[noticeID]notice, len(kept)), make(map[string]int), make(map[string]bool)
	for _, value := range kept {
		var one notice
		if json.Unmarshal(value, &one) != nil {
			continue
		}
		if record, err := hex.DecodeString(one.Record); err == nil && len(record) == 32 {
			n.known[noticeID{[32]byte(record), one.Domain}] = one
			n.shares[peers.RegistrableDomain(one.Domain)]++
		}
	}
	return nil
}

// of returns the notice for an arriving claim, if there is one.
func (n *notices) of(claim *protocol.Claim) (notice, bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.known) == 0 {
		return notice{}, false
	}
	one, ok := n.known[noticeID{claim.RecordHash(), claim.Host()}]
	return one, ok
}

// add adds a notice. added is false if it is known or there is no room. full reports that there is no room, and
// first that this is news about the domain since the last sweep.
func (n *notices) add(id noticeID, one notice) (added, full, first bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if _, ok := n.known[id]; ok {
		return false, false, false
	}
	domain := peers.RegistrableDomain(id.domain)
	if n.shares[domain] >= noticeShare || len(n.known) >= maxNotices {
		first = !n.full[domain]
		n.full[domain] = true
		return false, true, first
	}
	n.known[id] = one
	n.shares[domain]++
	return true, false, false
}

// remove removes a notice, and reports whether it was there.
func (n *notices) remove(id noticeID) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	_, ok := n.known[id]
	if !ok {
		return false
	}
	delete(n.known, id)
	domain := peers.RegistrableDomain(id.domain)
	if n.shares[domain]--; n.shares[domain] == 0 {
		delete(n.shares, domain)
	}
	return true
}

// due returns all notices when it is time for a sweep.
func (n *notices) due(now time.Time) map[noticeID]notice {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.known) == 0 || now.Sub(n.swept) < sweepEvery {
		return nil
	}
	n.swept = now
	clear(n.full)
	return maps.Clone(n.known)
}

// sweepBy makes the next sweep due no later than a time.
func (n *notices) sweepBy(at time.Time) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if at.Before(n.swept.Add(sweepEvery)) {
		n.swept = at.Add(-sweepEvery)
	}
}
