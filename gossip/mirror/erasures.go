package mirror

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"maps"
	"sync"
	"time"

	"mirnode/gossip/peers"
	"mirnode/internal/base/initiative"
	"mirnode/protocol"
	"mirnode/store"
)

// ErasureRequests knows the erasure requests that domains have signed. It answers from memory, and
// is safe for concurrent use.
type ErasureRequests interface {
	// Erased returns the erasure of a claim that a request in force covers, or nil.
	Erased(claim *protocol.Claim) *store.ErasedError
	// Repeats reports whether a notice only repeats a request for the sake of older nodes.
	Repeats(notice *protocol.Erasure) bool
}

// notices are erasure notices that wait: for the operator's delay, or for a record that is not held.
// Only the claim itself shows whether its domain gave the notice. The zero value is empty.
type notices struct {
	mu     sync.Mutex
	known  map[noticeID]notice // owned by mu; at most maxNotices
	shares map[string]int      // owned by mu; number of known notices, by registrable domain of their node
	full   map[string]bool     // owned by mu; registrable domains with a notice dropped since the last sweep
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

// add adds a notice. added is false if it is known or there is no room. full reports, once until
// the next sweep, that there is no room for the domain.
func (n *notices) add(id noticeID, one notice) (added, full bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if _, ok := n.known[id]; ok {
		return false, false
	}
	domain := peers.RegistrableDomain(id.domain)
	if n.shares[domain] >= noticeShare || len(n.known) >= maxNotices {
		full = !n.full[domain]
		n.full[domain] = true
		return false, full
	}
	n.known[id] = one
	n.shares[domain]++
	return true, false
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

// honour applies a notice if its node is that of the claim's own domain, or one that the operator
// trusts with erasures, or this node itself, whose notices peers return after a restore. The domain
// in a notice is not trusted: apply compares it with the claim.
//
// A notice that repeats a request has no effect, or it would get round the request's rules.
func (m *Mirror) honour(ctx context.Context, e *protocol.Erasure) error {
	switch {
	case m.requests != nil && m.requests.Repeats(e) && e.Node != m.own.Origin.Domain:
		return nil
	case m.trusted[e.Node], e.Node == m.own.Origin.Domain:
		return m.erase(ctx, e.Record, e.Reason)
	case e.Node == e.ClaimDomain:
		began, err := m.newestLogBegan(ctx, e.Node)
		if err != nil {
			return err
		}
		_, key := e.Signer()
		return m.apply(ctx, noticeID{e.Record, e.ClaimDomain}, notice{
			Record: hex.EncodeToString(e.Record[:]), Domain: e.ClaimDomain, Reason: e.Reason, Kept: m.now().Unix(),
			Key: key, Since: began.Add(-firstEntryWithin).Unix(),
		})
	}
	return nil
}

// newestLogBegan returns when the newest log of a domain's node got its first entry. A later owner of
// the domain needs a new key, and therefore a new log, so their notices must not reach further back.
func (m *Mirror) newestLogBegan(ctx context.Context, domain string) (began time.Time, _ error) {
	logs, _ := m.store.LogStatuses(0, m.store.LogCount())
	for _, log := range logs {
		if origin, err := protocol.ParseOrigin(log.Origin); err != nil || origin.Domain != domain || log.Size == 0 {
			continue
		}
		entries, err := m.store.Entries(ctx, log.Origin, 0, 1)
		if err != nil {
			return time.Time{}, err
		}
		if at := m.loggedAt(store.LogPosition{Origin: log.Origin, IngestedAt: entries[0].IngestedAt}); at.After(began) {
			began = at
		}
	}
	return began, nil
}

// erasedBefore returns the reason if a claim was erased before it arrived, by a request or a notice.
func (m *Mirror) erasedBefore(claim *protocol.Claim) (reason string, erased bool) {
	if m.requests != nil {
		if erasure := m.requests.Erased(claim); erasure != nil {
			return erasure.Reason, true
		}
	}
	// If the claim is dated too early for the notice, the next sweep decides by when it was logged.
	one, ok := m.notices.of(claim)
	return one.Reason, ok && one.reaches(claim.Time()) && !m.isDelayed(one) && !m.isCancelled(one)
}

// isDelayed reports whether the operator's delay for a notice is still running.
func (m *Mirror) isDelayed(one notice) bool {
	return m.erasureDelay > 0 && m.now().Sub(time.Unix(one.Kept, 0)) < m.erasureDelay
}

// isCancelled reports whether the key that signed a notice is revoked.
func (m *Mirror) isCancelled(one notice) bool {
	return m.keyEnds != nil && !m.keyEnds.RevokedAt(one.Domain, one.Key).IsZero()
}

// apply erases the claim of a notice if it is held and the delay is over, and keeps the notice if
// not.
func (m *Mirror) apply(ctx context.Context, id noticeID, one notice) error {
	body, err := m.body(ctx, id.record)
	switch {
	case err != nil:
		return err
	case m.isCancelled(one):
		return m.forget(ctx, id)
	case body.Missing:
		return m.remember(ctx, id, one)
	case body.Erased != nil || !isClaimOf(body, id.record, id.domain):
		return m.forget(ctx, id)
	case m.isDelayed(one):
		return m.remember(ctx, id, one)
	}
	claim, err := m.store.Record(ctx, id.record)
	if err != nil {
		return err
	}
	if !one.reaches(m.loggedAt(claim.Positions...)) {
		m.log.Warn("a domain's node asked for the erasure of a claim that is older than its log, so the claim is kept",
			"domain", id.domain, "record", hex.EncodeToString(id.record[:]))
		return m.forget(ctx, id)
	}
	m.log.Info("a claim was erased because of its domain's notice", "domain", id.domain, "record",
		hex.EncodeToString(id.record[:]))
	return errors.Join(m.erase(ctx, id.record, one.Reason), m.forget(ctx, id))
}

// erase erases a record, or keeps it from being accepted later. Erasing twice is no error.
func (m *Mirror) erase(ctx context.Context, hash [32]byte, reason string) error {
	err := m.store.EraseMirrored(ctx, hash, reason)
	// or it is no claim
	if _, before := errors.AsType[*store.ErasedError](err); before || errors.Is(err, store.ErrInvalid) {
		return nil
	}
	return err
}

// sweep applies the waiting notices to records that have arrived, and drops those that are too old.
func (m *Mirror) sweep(ctx context.Context) error {
	if initiative.Held(ctx) != nil {
		return nil //nolint:nilerr // their time may only seem to have come, so the next sweep tries again
	}
	now := m.now()
	for id, one := range m.notices.due(now) {
		if err := m.apply(ctx, id, one); err != nil {
			return err
		}
		if now.Sub(time.Unix(one.Kept, 0)) > noticeAge {
			if err := m.forget(ctx, id); err != nil {
				return err
			}
		}
	}
	return nil
}

// remember stores a notice that has to wait.
func (m *Mirror) remember(ctx context.Context, id noticeID, one notice) error {
	added, full := m.notices.add(id, one)
	if full {
		m.log.Warn("there is no room for more erasure notices of a domain about records that are not held; such "+
			"records may arrive and be served", "domain", id.domain, "share", noticeShare)
	}
	if !added {
		return nil
	}
	value, err := json.Marshal(one)
	if err != nil {
		return err
	}
	return m.store.PutState(ctx, noticeSpace, id.key(), value)
}

// forget removes a notice that is not needed any more.
func (m *Mirror) forget(ctx context.Context, id noticeID) error {
	if !m.notices.remove(id) {
		return nil
	}
	return m.store.PutState(ctx, noticeSpace, id.key(), nil)
}

// body reads a record's body, if it is held.
func (m *Mirror) body(ctx context.Context, hash [32]byte) (body store.Body, err error) {
	err = m.store.Bodies(ctx, [][32]byte{hash}, func(_ int, b store.Body) bool {
		body = b
		body.Raw = bytes.Clone(b.Raw)
		return true
	})
	return body, err
}

// isClaimOf reports whether a body is a claim of that domain.
func isClaimOf(body store.Body, hash [32]byte, domain string) bool {
	record, _ := readRecord(wanted{hash: hash, kind: protocol.KindClaim}, body.Kind, body.Raw)
	claim, ok := record.(*protocol.Claim)
	return ok && claim.Host() == domain
}
