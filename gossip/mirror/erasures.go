package mirror

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"mirnode/internal/base/initiative"
	"mirnode/protocol"
	"mirnode/store"
)

// ErasureRequests knows the erasure requests that domains have signed. It answers from memory, and
// is safe for concurrent use.
type ErasureRequests interface {
	// Erased returns the erasure of a claim that a request in force covers, or nil.
	Erased(claim *protocol.Claim) *store.ErasedError
	// Repeats reports whether a notice only repeats a request for nodes that do not support requests.
	Repeats(notice *protocol.Erasure) bool
	// Stored is told of each claim once it is stored, because another log may have brought its
	// request in the meantime. It must not block.
	Stored(claim *protocol.Claim)
}

// KeyAges compares the keys of a domain. It is safe for concurrent use.
type KeyAges interface {
	// Reaches reports whether a key is old enough to erase a claim, given the claim's key and when it
	// was logged. known is false while the evidence is missing. The error is the store's.
	Reaches(ctx context.Context, domain, key, claimKey string, logged time.Time) (reaches, known bool, err error)
	// Disowned reports whether an older key has disowned a key. It answers from memory.
	Disowned(domain, key string) bool
}

// honour applies a notice if its node is that of the claim's own domain, or one that the operator
// trusts with erasures, or this node itself, whose notices peers return after a restore. The domain
// in a notice is not trusted: apply compares it with the claim.
//
// A notice that repeats a request has no effect, or it would get round the request's rules.
func (m *Mirror) honour(ctx context.Context, e *protocol.Erasure, arrived time.Time) error {
	_, key := e.Signer()
	switch {
	case m.isDisowned(e.Node, key): // an intruder has run a node in that name
		return nil
	case m.requests != nil && m.requests.Repeats(e) && e.Node != m.own.Origin.Domain:
		return nil
	case m.trusted[e.Node] && !m.registry.Closed(e.Node), e.Node == m.own.Origin.Domain:
		return m.erase(ctx, e.Record, e.Reason)
	case e.Node == e.ClaimDomain:
		began, err := m.newestLogBegan(ctx, e.Node)
		if err != nil {
			return err
		}
		return m.apply(ctx, noticeID{e.Record, e.ClaimDomain}, notice{
			Record: hex.EncodeToString(e.Record[:]), Domain: e.ClaimDomain, Reason: e.Reason, Kept: arrived.Unix(),
			Key: key, Since: began.Add(-firstEntryWithin).Unix(), Issued: e.ErasedAt.Unix(), hash: e.RecordHash(),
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
	// If it matters when the claim was logged, applyWaiting decides once the claim is stored.
	one, ok := m.notices.of(claim)
	inReach := ok && one.reaches(claim.Time()) && !m.needsAge(one, claim)
	return one.Reason, inReach && !m.isDelayed(one) && !m.isCancelled(one)
}

// applyWaiting applies the notices that have waited for claims which were just stored.
func (m *Mirror) applyWaiting(ctx context.Context, claims []*protocol.Claim) {
	for _, claim := range claims {
		if one, waits := m.notices.of(claim); waits {
			err := m.apply(ctx, noticeID{claim.RecordHash(), one.Domain}, one)
			m.warn("an erasure notice could not be applied", one.Domain, err)
		}
	}
}

// needsAge reports whether a notice can erase a claim only if its key is old enough.
func (m *Mirror) needsAge(one notice, claim *protocol.Claim) bool {
	return m.keyAges != nil && one.Key != "" && one.Key != claim.KeyFingerprint
}

// inReach reports whether neither the notice's log nor its key is too young for a claim that is held, and
// whether the node has the evidence to say so.
func (m *Mirror) inReach(ctx context.Context, id noticeID, one notice) (inReach, known bool, _ error) {
	record, err := m.store.Record(ctx, id.record)
	if err != nil {
		return false, false, err
	}
	claim, err := protocol.ParseClaim(record.Raw)
	if err != nil {
		return false, false, fmt.Errorf("reading the claim of an erasure notice: %w", err)
	}
	logged := m.loggedAt(record.Positions...)
	if !one.reaches(logged) || !m.needsAge(one, claim) {
		return one.reaches(logged), true, nil
	}
	if one.wasOutlived(logged, record.IngestedAt) && m.now().Sub(record.IngestedAt) < evidenceWithin {
		return false, false, nil
	}
	return m.keyAges.Reaches(ctx, one.Domain, one.Key, claim.KeyFingerprint, logged)
}

// isDelayed reports whether the operator's delay for a notice is still running.
func (m *Mirror) isDelayed(one notice) bool {
	return m.erasureDelay > 0 && m.now().Sub(time.Unix(one.Kept, 0)) < m.erasureDelay
}

// isCancelled reports whether the key that signed a notice is revoked or disowned.
func (m *Mirror) isCancelled(one notice) bool {
	revoked := m.keyEnds != nil && !m.keyEnds.RevokedAt(one.Domain, one.Key).IsZero()
	return revoked || m.isDisowned(one.Domain, one.Key)
}

func (m *Mirror) isDisowned(domain, key string) bool {
	return m.keyAges != nil && m.keyAges.Disowned(domain, key)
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
	overdue := m.now().Sub(time.Unix(one.Kept, 0)) - m.erasureDelay
	switch inReach, known, err := m.inReach(ctx, id, one); {
	case err != nil:
		return err
	case !inReach && (!known || overdue < evidenceWithin):
		m.notices.sweepBy(m.now().Add(overdue)) // the evidence is usually only moments away
		return m.remember(ctx, id, one)
	case !inReach:
		m.log.Warn("a domain's node asked for the erasure of a claim that is older than its log or its key, so the "+
			"claim is kept", "domain", id.domain, "record", hex.EncodeToString(id.record[:]))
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
	m.warn("postponed erasure notices could not be applied", "", m.searchNotices(ctx))
	return nil
}

// remember stores a notice that has to wait, or postpones it if there is no room.
func (m *Mirror) remember(ctx context.Context, id noticeID, one notice) error {
	added, full, first := m.notices.add(id, one)
	if first {
		m.log.Warn("there is no room for more erasure notices of a domain, so they are postponed; their claims "+
			"may be served for a day longer", "domain", id.domain, "share", noticeShare)
	}
	if full {
		return m.postponeNotice(ctx, one.hash)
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
