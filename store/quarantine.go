package store

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/backlog"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/index"
	"mirnode/store/kv"
)

const (
	// MaxQuarantine bounds the bodies in quarantine that one log brought. Further ones count as
	// Missing, except for claims and erasure requests: see [Store.Shelved].
	MaxQuarantine = 10_000
	// MaxQuarantineAll bounds those of all logs together.
	MaxQuarantineAll = 100_000
	// maxQuarantinePositions bounds the log positions that are kept of one body in quarantine.
	maxQuarantinePositions = 64

	// firstRetry is when a body in quarantine, or one without room there, is tried for the first
	// time.
	firstRetry = 10 * time.Second
	// QuickRetry is the same for a missing body, and for one whose domain did not answer. Their
	// causes are often over in a moment: a node that restarts, a lost DNS packet.
	QuickRetry = time.Second
)

// QuarantinedRecord is a body that is kept and not served, since its key cannot be found now, or
// since a record that it depends on is missing.
type QuarantinedRecord struct {
	Hash     [32]byte
	Kind     protocol.Kind
	Raw      []byte
	Origin   string // the log that brought it first, and its index there
	Index    uint64
	Since    time.Time
	Attempts int // since then, to find its key
	// Wants is the domain of the key that is missing, Fingerprint the key's, and ClaimedAt the time
	// at which it must have been valid. If the record waits for another one, Wants is the ID of that
	// issuer or assertion, and Fingerprint is empty (see Outcome.Wants).
	Wants       string
	Fingerprint string
	ClaimedAt   time.Time
	// Positions are its log positions, at most 64: that at Origin and Index first, then the others
	// in the order in which their mirrors were opened.
	Positions []LogPosition
	Code      protocol.Code // why it was not accepted at once
	Reason    string
}

// waitsFor returns what a record in quarantine waits for by default: the key that it names, by
// domain and fingerprint; an assertion for its issuer's record, and a revocation for its assertion,
// by that ID and no fingerprint.
func waitsFor(r protocol.Record) (domain, fingerprint string) {
	switch r := r.(type) {
	case *protocol.Claim:
		return r.Host(), r.KeyFingerprint
	case *protocol.Assertion:
		return r.Payload.IssuerID, ""
	case *protocol.ContentCode:
		return r.IssuerID, ""
	case *protocol.Revocation:
		return r.AssertionID, ""
	case protocol.Statement:
		return r.Signer()
	}
	return "", ""
}

// idOf returns the ID of an issuer or an assertion, for which other records may wait.
func idOf(r protocol.Record) string {
	switch r := r.(type) {
	case *protocol.Issuer:
		return r.ID
	case *protocol.Assertion:
		return r.ID()
	}
	return ""
}

// quarantineFull reports whether the log may have no more in quarantine.
func (t *transaction) quarantineFull(log *originLog) bool { return t.quarantinePercent(log) >= 100 }

// quarantinePercent returns how full the log's part of the quarantine is, or the whole if that is fuller.
func (t *transaction) quarantinePercent(log *originLog) uint64 {
	all := t.store.logs.quarantined.Load() + uint64(t.quarantined)
	return max(100*t.peek(log).Quarantined/MaxQuarantine, 100*all/MaxQuarantineAll)
}

// quarantine keeps a body without serving it, or adds a log position to one that is held or in
// quarantine.
func (t *transaction) quarantine(c *logChange, st *processing) error {
	hash := st.known.Hash
	held, found, err := t.find(&st.known)
	if err != nil {
		return err
	}
	if found {
		return t.addPosition(&held, st.position)
	}
	if _, yes := t.tombstone(&hash); yes {
		return nil
	}
	now := t.store.options.Now()
	if t.backlog().Holds(&hash) {
		// If there is no room for the position, or the home has named the body before, the entry is
		// tried again later. Other logs may name a record that counts only in its home's logs, and
		// take all room.
		if noted, err := t.addQuarantinePosition(hash, st.position, st.entry.Kind); noted || err != nil ||
			!HomeLogOnly(st.entry.Kind) {
			return err
		}
		return t.miss(c, st.Index, now.Add(firstRetry))
	}
	if claim, isClaim := st.Record.(*protocol.Claim); isClaim {
		if err := t.noteUnverified(claim); err != nil {
			return err
		}
		if !t.hasRoomFor(c.log, claim) {
			return t.shelve(c, st.Index, claim)
		}
	}
	if st.entry.Kind == protocol.KindErasureRequest && !t.hasRoomForRequest(c.log, st.Wants) {
		return t.shelveUnder(c, st.Index, requestsKey())
	}
	if t.quarantineFull(c.log) {
		return t.miss(c, st.Index, now.Add(firstRetry))
	}
	q := backlog.Body{
		Kind: st.entry.Kind, Log: c.log.number, Index: st.Index, Since: now.UnixMilli(),
		Next: now.Add(firstRetry).UnixMilli(),
		Code: st.Code, Reason: clipped(st.Reason), Raw: st.Record.Raw(),
	}
	if st.Unanswered {
		q.Next = now.Add(QuickRetry).UnixMilli()
	}
	if q.Wants = st.Wants; q.Wants == "" {
		q.Wants, q.Fingerprint = waitsFor(st.Record)
	}
	q.ID = idOf(st.Record)
	c.state.Quarantined++
	t.quarantined++
	t.changed = true
	if err := t.backlog().Add(hash, &q); err != nil {
		return err
	}
	_, err = t.addQuarantinePosition(hash, st.position, st.entry.Kind)
	return err
}

// clipped bounds the length of a reason that comes from elsewhere.
func clipped(reason string) string { return reason[:min(len(reason), 256)] }

// addQuarantinePosition adds a log position to a body in quarantine. It keeps the first one in each
// log, and of records that count only in their home's logs one for each node. False: the entry must
// be tried again, since there is no room for another log, or since the node has the body elsewhere
// too.
func (t *transaction) addQuarantinePosition(
	hash [32]byte, p envelope.Position, kind protocol.Kind,
) (noted bool, err error) {
	positions, err := t.backlog().Positions(hash)
	if err != nil {
		return false, err
	}
	at := slices.IndexFunc(positions, func(q envelope.Position) bool {
		return q.Log == p.Log || HomeLogOnly(kind) && t.store.logs.ofOneNode(q.Log, p.Log)
	})
	switch {
	case at >= 0:
		return !HomeLogOnly(kind) || positions[at].Log == p.Log && positions[at].Index == p.Index, nil
	case len(positions) >= maxQuarantinePositions:
		return false, nil
	}
	t.changed = true
	return true, t.backlog().AddPosition(hash, p)
}

// firstOf returns the record's first position in the log of p: p, unless it was in quarantine with
// an earlier one.
func (t *transaction) firstOf(hash *[32]byte, p envelope.Position) envelope.Position {
	if t.store.logs.quarantined.Load()+uint64(t.quarantined) == 0 {
		return p
	}
	if first, ok := t.backlog().Position(hash, p.Log); ok && first.Index <= p.Index {
		return first
	}
	return p
}

// dismiss removes a body from quarantine. Errors: ErrNotFound.
func (t *transaction) dismiss(hash [32]byte) (backlog.Body, []envelope.Position, error) {
	q, positions, err := t.backlog().Remove(hash)
	if err != nil {
		return backlog.Body{}, nil, err
	}
	if q == nil {
		return backlog.Body{}, nil, ErrNotFound
	}
	t.quarantined--
	t.changed = true
	if log := t.store.logs.numbered(q.Log); log != nil {
		t.change(log).state.Quarantined--
	}
	return *q, positions, nil
}

// release removes a record that was just appended from quarantine, if it is there, and adds the log
// positions that it had. A record that counts only in its home's logs gets none in others.
func (t *transaction) release(hash *[32]byte, kind protocol.Kind, seq uint64, first envelope.Position) error {
	if t.store.logs.quarantined.Load()+uint64(t.quarantined) == 0 || !t.backlog().Holds(hash) {
		return nil
	}
	_, positions, err := t.dismiss(*hash)
	if err != nil {
		return err
	}
	for _, p := range positions {
		if HomeLogOnly(kind) && !t.store.logs.ofOneNode(first.Log, p.Log) {
			t.change(t.store.logs.numbered(p.Log)).state.Refused++
			continue
		}
		r, err := t.read(seq)
		if err != nil {
			return err
		}
		if err := t.addPosition(&r, p); err != nil {
			return err
		}
	}
	return nil
}

// Release makes a body in quarantine one that is held and served, verified as the provenance says.
// If the record counts only in its home's logs, home is that domain, else "". Records that it
// replaces are as in Outcome.Replaces. Errors: ErrNotFound if it is not in quarantine (any more);
// ErrInvalid if no log of the home has it; and those of AppendClaim.
func (s *Store) Release(
	ctx context.Context, hash [32]byte, home string, provenance Provenance, replaces ...[32]byte,
) error {
	q, err := s.Waiting(ctx, hash)
	if err != nil {
		return err
	}
	record, err := protocol.ParseRecord(q.Kind, q.Raw)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	made, err := s.item(record, provenance)
	if err != nil {
		return err
	}
	st := processing{
		item: &made, known: index.Lookup{By: index.ByRecordHash, Hash: hash}, sameID: index.Lookup{
			By: index.ByIDHash, Kind: made.record.Kind, Hash: made.record.IDHash,
		},
	}
	r := &request{
		mirror: true, weight: 1, bytes: int64(len(made.envelope)), lookups: []*index.Lookup{&st.known, &st.sameID},
	}
	r.relate(&made)
	if st.replaced, err = s.replaced(&Outcome{State: Held, Record: record, Replaces: replaces}, r); err != nil {
		return err
	}
	r.work = func(t *transaction) (refused, failed error) {
		if !t.backlog().Holds(&hash) {
			return ErrNotFound, nil
		}
		positions, err := t.backlog().Positions(hash)
		if err != nil {
			return nil, err
		}
		var log *originLog
		for _, p := range positions {
			of := s.logs.numbered(p.Log)
			if of == nil {
				return nil, &CorruptError{File: s.db.Path, Reason: "a record in quarantine belongs to no log"}
			}
			if (home == "" && log == nil) || (of.origin.Domain == home &&
				(log == nil || s.logs.earlier(p, st.position))) {
				log, st.position = of, p
			}
		}
		if log == nil {
			return fmt.Errorf("%w: no log of %q has the record", ErrInvalid, home), nil
		}
		if err := t.storeBody(t.change(log), &st); err != nil {
			return nil, err
		}
		// If another record was held in place of the body, it waits for nothing any more.
		if t.backlog().Holds(&hash) {
			_, _, err = t.dismiss(hash)
		}
		return nil, err
	}
	return s.submit(ctx, r).err
}

// Reject removes the body from quarantine for good: it is invalid. Errors: ErrNotFound.
func (s *Store) Reject(ctx context.Context, hash [32]byte, code protocol.Code, reason string) error {
	return s.mirrorWork(ctx, 0, func(t *transaction) (refused, failed error) {
		if !t.backlog().Holds(&hash) {
			return ErrNotFound, nil
		}
		q, _, err := t.dismiss(hash)
		if log := t.store.logs.numbered(q.Log); err == nil && log != nil {
			t.change(log).state.Refused++
			s.logger.Info("refused after quarantine", "origin", log.name, "index", q.Index, "domain", q.Wants,
				"code", code, "reason", clipped(reason))
		}
		return nil, err
	})
}

// Postpone leaves the body in quarantine until that time. If wants is not empty, the body waits for
// that from now on (see Outcome.Wants). Errors: ErrNotFound, ErrInvalid past MaxWants.
func (s *Store) Postpone(ctx context.Context, hash [32]byte, next time.Time, wants string) error {
	if len(wants) > MaxWants {
		return fmt.Errorf("%w: a name of %d bytes to wait for", ErrInvalid, len(wants))
	}
	return s.mirrorWork(ctx, 0, func(t *transaction) (refused, failed error) {
		found, err := t.backlog().Postpone(hash, next, wants)
		if !found {
			return ErrNotFound, nil
		}
		t.changed = true
		if err != nil {
			return nil, err
		}
		return nil, t.reviewWaiting(hash)
	})
}

// QuarantineDue returns up to limit bodies in quarantine that are due to be tried again, the
// longest due first, and at most share of those that one log brought, so that none crowds out
// others.
func (s *Store) QuarantineDue(
	ctx context.Context, now time.Time, limit, share int,
) (found []QuarantinedRecord, err error) {
	err = s.view(ctx, func(tx kv.Tx) error {
		found, err = s.exportAll(tx, s.db.Backlog(tx).QuarantineDue(now, limit, share))
		return err
	})
	return found, err
}

// QuarantinedBy returns up to limit bodies in quarantine that wait for this key of this domain (in
// lower case), in the order of their hashes: those after the given one, which is zero for the first
// page. For bodies that wait for an issuer's record or an assertion (see Outcome.Wants), domain is
// that ID, and the fingerprint is empty.
func (s *Store) QuarantinedBy(
	ctx context.Context, domain, fingerprint string, after [32]byte, limit int,
) (found []QuarantinedRecord, err error) {
	err = s.view(ctx, func(tx kv.Tx) error {
		found, err = s.exportAll(tx, s.db.Backlog(tx).Wanting(domain, fingerprint, after, limit))
		return err
	})
	return found, err
}

// Waiting returns the body in quarantine with this record hash. Errors: ErrNotFound if it is not
// there (any more).
func (s *Store) Waiting(ctx context.Context, hash [32]byte) (record QuarantinedRecord, err error) {
	err = s.view(ctx, func(tx kv.Tx) (err error) {
		if !s.db.Backlog(tx).Holds(&hash) {
			return ErrNotFound
		}
		record, err = s.exportQuarantined(tx, hash)
		return err
	})
	return record, err
}

// QuarantinedPositions returns the log positions of each record in quarantine that is the issuer's
// record, or the assertion, with this ID.
func (s *Store) QuarantinedPositions(ctx context.Context, id string) (list [][]LogPosition, err error) {
	err = s.view(ctx, func(tx kv.Tx) error {
		hashes, err := s.db.Backlog(tx).Offering(id)
		if err != nil {
			return err
		}
		for _, hash := range hashes {
			positions, err := s.db.Backlog(tx).Positions(hash)
			if err != nil {
				return err
			}
			exported := make([]LogPosition, len(positions))
			for i, p := range positions {
				exported[i] = s.logs.exportedPosition(p)
			}
			list = append(list, exported)
		}
		return nil
	})
	return list, err
}

func (s *Store) exportAll(tx kv.Tx, hashes [][32]byte) (found []QuarantinedRecord, _ error) {
	for _, hash := range hashes {
		record, err := s.exportQuarantined(tx, hash)
		if err != nil {
			return found, err
		}
		found = append(found, record)
	}
	return found, nil
}

func (s *Store) exportQuarantined(tx kv.Tx, hash [32]byte) (r QuarantinedRecord, err error) {
	q, err := s.db.Backlog(tx).Get(hash)
	if err != nil {
		return r, err
	}
	r = QuarantinedRecord{
		Hash: hash, Kind: q.Kind, Raw: bytes.Clone(q.Raw),
		Origin: s.logs.exportedPosition(envelope.Position{Log: q.Log}).Origin, Index: q.Index,
		Since: time.UnixMilli(q.Since).UTC(), Attempts: q.Attempts, Wants: q.Wants, Fingerprint: q.Fingerprint,
		Code: q.Code, Reason: q.Reason,
	}
	positions, err := s.db.Backlog(tx).Positions(hash)
	if err != nil {
		return r, err
	}
	for _, p := range positions {
		if r.Positions = append(r.Positions, s.logs.exportedPosition(p)); p.Log == q.Log {
			last := len(r.Positions) - 1
			copy(r.Positions[1:], r.Positions[:last])
			r.Positions[0] = s.logs.exportedPosition(p)
		}
	}
	record, err := protocol.ParseRecord(q.Kind, r.Raw)
	if err != nil {
		return r, &CorruptError{File: s.db.Path, Reason: "a record in quarantine is invalid"}
	}
	switch record := record.(type) {
	case *protocol.Claim:
		r.ClaimedAt = record.Time()
	case *protocol.Assertion:
		r.ClaimedAt = record.Payload.Time
	case *protocol.ContentCode:
		r.ClaimedAt = record.Time
	case *protocol.Revocation:
		r.ClaimedAt = record.Time
	case protocol.Statement:
		r.ClaimedAt = record.IssuedAt()
	}
	return r, nil
}
