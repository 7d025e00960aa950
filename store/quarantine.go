package store

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"mirnode/protocol"
	"mirnode/store/kv"
)

const (
	// MaxQuarantine bounds the bodies in quarantine that one log brought. Further ones count as
	// Missing.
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

// quarantined is the value of a body in quarantine: this as JSON, a newline, and the body. The names
// are stored, so "domain" and "offers" stay.
type quarantined struct {
	Kind        protocol.Kind `json:"kind"`
	Log         uint32        `json:"log"`
	Index       uint64        `json:"index"`
	Since       int64         `json:"since"` // Unix milliseconds, as Next
	Next        int64         `json:"next"`
	Attempts    int           `json:"attempts"`
	Wants       string        `json:"domain"`
	Fingerprint string        `json:"fingerprint"`
	Code        protocol.Code `json:"code,omitempty"`
	Reason      string        `json:"reason,omitempty"`
	// of an issuer or an assertion, for which others may wait
	ID  string `json:"offers,omitempty"`
	raw []byte
}

func (q *quarantined) value() ([]byte, error) {
	header, err := json.Marshal(q)
	return append(append(header, '\n'), q.raw...), err
}

func (l *recordFile) decodeQuarantined(value []byte) (q quarantined, err error) {
	header, raw, found := bytes.Cut(value, []byte("\n"))
	if err := json.Unmarshal(header, &q); err != nil || !found {
		return q, &CorruptError{File: l.path, Reason: "a record in quarantine is invalid"}
	}
	q.raw = raw
	return q, nil
}

// wantedKey returns the key that a record waits for, in the index of quarantine.
func wantedKey(domain, fingerprint string) []byte {
	sum := sha256.Sum256([]byte(domain + "\n" + fingerprint))
	return sum[:8]
}

func dueKey(milli int64, what []byte) []byte { return append(beBytes(uint64(milli)), what...) }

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
func (t *transaction) quarantineFull(log *originLog) bool {
	all := t.store.logs.quarantined.Load() + uint64(t.quarantined)
	return t.peek(log).Quarantined >= MaxQuarantine || all >= MaxQuarantineAll
}

// quarantine keeps a body without serving it, or adds a log position to one that is held or in
// quarantine.
func (t *transaction) quarantine(c *logChange, st *processing) error {
	hash := st.known.hash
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
	bucket := t.tx.Bucket(quarantineBucket)
	now := t.store.options.Now()
	if bucket.Get(hash[:]) != nil {
		// If there is no room for the position, or the home has named the body before, the entry is
		// tried again later. Other logs may name a record that counts only in its home's logs, and
		// take all room.
		if noted, err := t.addQuarantinePosition(hash, st.position, st.entry.Kind); noted || err != nil ||
			!HomeLogOnly(st.entry.Kind) {
			return err
		}
		return t.miss(c, st.Index, now.Add(firstRetry))
	}
	if t.quarantineFull(c.log) {
		return t.miss(c, st.Index, now.Add(firstRetry))
	}
	q := quarantined{
		Kind: st.entry.Kind, Log: c.log.number, Index: st.Index, Since: now.UnixMilli(),
		Next: now.Add(firstRetry).UnixMilli(),
		Code: st.Code, Reason: clipped(st.Reason), raw: st.Record.Raw(),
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
	if err := t.putQuarantined(hash, &q); err != nil {
		return err
	}
	if err := t.tx.Bucket(wantedBucket).Put(append(wantedKey(q.Wants, q.Fingerprint), hash[:]...), nil); err != nil {
		return err
	}
	if q.ID != "" {
		if err := t.tx.Bucket(quarantineIDsBucket).Put(append(wantedKey(q.ID, ""), hash[:]...), nil); err != nil {
			return err
		}
	}
	_, err = t.addQuarantinePosition(hash, st.position, st.entry.Kind)
	return err
}

// clipped bounds the length of a reason that comes from elsewhere.
func clipped(reason string) string { return reason[:min(len(reason), 256)] }

func (t *transaction) putQuarantined(hash [32]byte, q *quarantined) error {
	value, err := q.value()
	if err != nil {
		return err
	}
	t.changed = true
	if err := t.tx.Bucket(quarantineBucket).Put(hash[:], value); err != nil {
		return err
	}
	return t.tx.Bucket(quarantineDueBucket).Put(dueKey(q.Next, hash[:]), binary.BigEndian.AppendUint32(nil, q.Log))
}

// addQuarantinePosition adds a log position to a body in quarantine. It keeps the first one in each
// log, and of records that count only in their home's logs one for each node. False: the entry must
// be tried again, since there is no room for another log, or since the node has the body elsewhere
// too.
func (t *transaction) addQuarantinePosition(hash [32]byte, p logPosition, kind protocol.Kind) (noted bool, err error) {
	positions, err := t.store.db.quarantinePositions(t.tx, hash)
	if err != nil {
		return false, err
	}
	at := slices.IndexFunc(positions, func(q logPosition) bool {
		return q.log == p.log || HomeLogOnly(kind) && t.store.logs.ofOneNode(q.log, p.log)
	})
	switch {
	case at >= 0:
		return !HomeLogOnly(kind) || positions[at].log == p.log && positions[at].index == p.index, nil
	case len(positions) >= maxQuarantinePositions:
		return false, nil
	}
	t.changed = true
	return true, t.tx.Bucket(quarantinePositionsBucket).Put(binary.BigEndian.AppendUint32(hash[:], p.log), p.value())
}

func (l *recordFile) quarantinePositions(tx kv.Tx, hash [32]byte) (positions []logPosition, err error) {
	cursor := tx.Bucket(quarantinePositionsBucket).Cursor()
	for k, v := cursor.Seek(hash[:]); len(k) == 36 && bytes.HasPrefix(k, hash[:]); k, v = cursor.Next() {
		p, ok := decodePosition(binary.BigEndian.Uint32(k[32:]), v)
		if !ok {
			return nil, &CorruptError{File: l.path, Reason: "a log position in quarantine is invalid"}
		}
		positions = append(positions, p)
	}
	return positions, nil
}

// firstOf returns the record's first position in the log of p: p, unless it was in quarantine with
// an earlier one.
func (t *transaction) firstOf(hash *[32]byte, p logPosition) logPosition {
	if t.store.logs.quarantined.Load()+uint64(t.quarantined) == 0 {
		return p
	}
	v := t.tx.Bucket(quarantinePositionsBucket).Get(binary.BigEndian.AppendUint32(hash[:], p.log))
	if first, ok := decodePosition(p.log, v); ok && first.index <= p.index {
		return first
	}
	return p
}

// dismiss removes a body from quarantine. Errors: ErrNotFound.
func (t *transaction) dismiss(hash [32]byte) (quarantined, []logPosition, error) {
	bucket := t.tx.Bucket(quarantineBucket)
	value := bucket.Get(hash[:])
	if value == nil {
		return quarantined{}, nil, ErrNotFound
	}
	q, err := t.store.db.decodeQuarantined(bytes.Clone(value))
	if err != nil {
		return q, nil, err
	}
	positions, err := t.store.db.quarantinePositions(t.tx, hash)
	if err != nil {
		return q, nil, err
	}
	for _, p := range positions {
		key := binary.BigEndian.AppendUint32(hash[:], p.log)
		if err := t.tx.Bucket(quarantinePositionsBucket).Delete(key); err != nil {
			return q, nil, err
		}
	}
	for _, gone := range []struct{ bucket, key []byte }{
		{quarantineBucket, hash[:]},
		{quarantineDueBucket, dueKey(q.Next, hash[:])},
		{wantedBucket, append(wantedKey(q.Wants, q.Fingerprint), hash[:]...)},
		{quarantineIDsBucket, append(wantedKey(q.ID, ""), hash[:]...)},
	} {
		if err := t.tx.Bucket(gone.bucket).Delete(gone.key); err != nil {
			return q, nil, err
		}
	}
	t.quarantined--
	t.changed = true
	if log := t.store.logs.numbered(q.Log); log != nil {
		t.change(log).state.Quarantined--
	}
	return q, positions, nil
}

// release removes a record that was just appended from quarantine, if it is there, and adds the log
// positions that it had. A record that counts only in its home's logs gets none in others.
func (t *transaction) release(hash *[32]byte, kind protocol.Kind, seq uint64, first logPosition) error {
	if t.store.logs.quarantined.Load()+uint64(t.quarantined) == 0 ||
		t.tx.Bucket(quarantineBucket).Get(hash[:]) == nil {
		return nil
	}
	_, positions, err := t.dismiss(*hash)
	if err != nil {
		return err
	}
	for _, p := range positions {
		if HomeLogOnly(kind) && !t.store.logs.ofOneNode(first.log, p.log) {
			t.change(t.store.logs.numbered(p.log)).state.Refused++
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
		item: &made, known: lookup{by: byRecordHash, hash: hash}, sameID: lookup{
			by: byIDHash, kind: made.record.Kind, hash: made.record.IDHash,
		},
	}
	r := &request{mirror: true, weight: 1, bytes: int64(len(made.envelope)), lookups: []*lookup{&st.known, &st.sameID}}
	r.relate(&made)
	if st.replaced, err = s.replaced(&Outcome{State: Held, Record: record, Replaces: replaces}, r); err != nil {
		return err
	}
	r.work = func(t *transaction) (refused, failed error) {
		if t.tx.Bucket(quarantineBucket).Get(hash[:]) == nil {
			return ErrNotFound, nil
		}
		positions, err := s.db.quarantinePositions(t.tx, hash)
		if err != nil {
			return nil, err
		}
		var log *originLog
		for _, p := range positions {
			of := s.logs.numbered(p.log)
			if of == nil {
				return nil, &CorruptError{File: s.db.path, Reason: "a record in quarantine is of no log"}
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
		if t.tx.Bucket(quarantineBucket).Get(hash[:]) != nil {
			_, _, err = t.dismiss(hash)
		}
		return nil, err
	}
	return s.submit(ctx, r).err
}

// Reject removes the body from quarantine for good: it is invalid. Errors: ErrNotFound.
func (s *Store) Reject(ctx context.Context, hash [32]byte, code protocol.Code, reason string) error {
	return s.mirrorWork(ctx, 0, func(t *transaction) (refused, failed error) {
		if t.tx.Bucket(quarantineBucket).Get(hash[:]) == nil {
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
		value := t.tx.Bucket(quarantineBucket).Get(hash[:])
		if value == nil {
			return ErrNotFound, nil
		}
		q, err := s.db.decodeQuarantined(bytes.Clone(value))
		if err != nil {
			return nil, err
		}
		if err := t.tx.Bucket(quarantineDueBucket).Delete(dueKey(q.Next, hash[:])); err != nil {
			return nil, err
		}
		q.Attempts++
		q.Next = next.UnixMilli()
		if wants != "" && (q.Wants != wants || q.Fingerprint != "") {
			if err := t.want(hash, &q, wants); err != nil {
				return nil, err
			}
		}
		return nil, t.putQuarantined(hash, &q)
	})
}

// want changes what a body in quarantine waits for.
func (t *transaction) want(hash [32]byte, q *quarantined, wants string) error {
	bucket := t.tx.Bucket(wantedBucket)
	if err := bucket.Delete(append(wantedKey(q.Wants, q.Fingerprint), hash[:]...)); err != nil {
		return err
	}
	q.Wants, q.Fingerprint = wants, ""
	return bucket.Put(append(wantedKey(wants, ""), hash[:]...), nil)
}

// QuarantineDue returns up to limit bodies in quarantine that are due to be tried again, the
// longest due first, and at most share of those that one log brought, so that none crowds out
// others.
func (s *Store) QuarantineDue(
	ctx context.Context, now time.Time, limit, share int,
) (found []QuarantinedRecord, err error) {
	until, shares := beBytes(uint64(now.UnixMilli()+1)), make(map[string]int) // by the number of the log
	err = s.view(ctx, func(tx kv.Tx) error {
		cursor := tx.Bucket(quarantineDueBucket).Cursor()
		for k, v := cursor.First(); len(k) == 8+32 && bytes.Compare(k, until) < 0 &&
			len(found) < limit; k, v = cursor.Next() {
			if shares[string(v)]++; shares[string(v)] > share {
				continue // at most MaxQuarantineAll of them
			}
			record, err := s.exportQuarantined(tx, [32]byte(k[8:]))
			if err != nil {
				return err
			}
			found = append(found, record)
		}
		return nil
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
	wanted := wantedKey(domain, fingerprint)
	from := append(bytes.Clone(wanted), after[:]...)
	err = s.view(ctx, func(tx kv.Tx) error {
		cursor := tx.Bucket(wantedBucket).Cursor()
		for k, _ := cursor.Seek(from); len(k) == 8+32 && bytes.HasPrefix(k, wanted) &&
			len(found) < limit; k, _ = cursor.Next() {
			if bytes.Equal(k, from) {
				continue
			}
			record, err := s.exportQuarantined(tx, [32]byte(k[8:]))
			if err != nil {
				return err
			}
			found = append(found, record)
		}
		return nil
	})
	return found, err
}

// Waiting returns the body in quarantine with this record hash. Errors: ErrNotFound if it is not
// there (any more).
func (s *Store) Waiting(ctx context.Context, hash [32]byte) (record QuarantinedRecord, err error) {
	err = s.view(ctx, func(tx kv.Tx) (err error) {
		if tx.Bucket(quarantineBucket).Get(hash[:]) == nil {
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
	prefix := wantedKey(id, "")
	err = s.view(ctx, func(tx kv.Tx) error {
		cursor := tx.Bucket(quarantineIDsBucket).Cursor()
		for k, _ := cursor.Seek(prefix); len(k) == 8+32 && bytes.HasPrefix(k, prefix); k, _ = cursor.Next() {
			q, err := s.db.decodeQuarantined(tx.Bucket(quarantineBucket).Get(k[8:]))
			if err != nil {
				return err
			}
			if q.ID != id {
				continue
			}
			positions, err := s.db.quarantinePositions(tx, [32]byte(k[8:]))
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

func (s *Store) exportQuarantined(tx kv.Tx, hash [32]byte) (r QuarantinedRecord, err error) {
	q, err := s.db.decodeQuarantined(tx.Bucket(quarantineBucket).Get(hash[:]))
	if err != nil {
		return r, err
	}
	r = QuarantinedRecord{
		Hash: hash, Kind: q.Kind, Raw: bytes.Clone(q.raw),
		Origin: s.logs.exportedPosition(logPosition{log: q.Log}).Origin, Index: q.Index,
		Since: time.UnixMilli(q.Since).UTC(), Attempts: q.Attempts, Wants: q.Wants, Fingerprint: q.Fingerprint,
		Code: q.Code, Reason: q.Reason,
	}
	positions, err := s.db.quarantinePositions(tx, hash)
	if err != nil {
		return r, err
	}
	for _, p := range positions {
		if r.Positions = append(r.Positions, s.logs.exportedPosition(p)); p.log == q.Log {
			last := len(r.Positions) - 1
			copy(r.Positions[1:], r.Positions[:last])
			r.Positions[0] = s.logs.exportedPosition(p)
		}
	}
	record, err := protocol.ParseRecord(q.Kind, r.Raw)
	if err != nil {
		return r, &CorruptError{File: s.db.path, Reason: "a record in quarantine is invalid"}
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
