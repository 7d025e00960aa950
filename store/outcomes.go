package store

import (
	"context"
	"errors"
	"fmt"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/index"
	"mirnode/store/internal/logdb"
)

// This file has what becomes of the bodies of mirrored entries.

// BodyState is what this store knows of the body that an entry commits to.
type BodyState uint8

// The states of a body.
const (
	Unknown     BodyState = iota // not known
	Held                         // verified, kept and served
	Quarantined                  // kept, not served: it cannot be verified yet
	Erased                       // erased, here or by an accepted notice
	Missing                      // could not be fetched; it is asked for again
	Refused                      // invalid, or not wanted here: it is not asked for again
	Skipped                      // of a kind that this program does not know, or left out on purpose
)

// ProcessedState is a BodyState that Process takes: any but Unknown.
type ProcessedState = BodyState

// HaveState is a BodyState that Have returns: Unknown, Held, Quarantined or Erased.
type HaveState = BodyState

// MaxOutcomes is the most outcomes that one Process takes.
const MaxOutcomes = 4_096

// Outcome is what became of the body of one entry.
type Outcome struct {
	Index uint64
	State ProcessedState // any but Unknown
	// Record is the body. For Held it is nil if the body is held already, for Quarantined it is
	// never nil, and else it is nil.
	Record     protocol.Record
	Provenance Provenance // of a Held Record
	// Code and Reason are why it is Quarantined or Refused. They are logged, and kept with a body
	// in quarantine.
	Code   protocol.Code
	Reason string
	// Unanswered is set if a Record is Quarantined because its domain did not answer. It is due
	// after QuickRetry.
	Unanswered bool
	// Until postpones a Missing body that has to wait for a budget, and is when it is due. A postponed
	// body does not count against MaxMissing, and is never given up. Issuer records are never postponed.
	Until time.Time
	// Wants is what a Quarantined Record waits for, at most MaxWants bytes: the ID of the issuer
	// whose record is missing, or of the missing assertion, or another name that the caller
	// chooses. QuarantinedBy finds the Record by it.
	// Empty: an assertion waits for its issuer's record, a revocation for its assertion, any other
	// record for the key that it names.
	Wants string
	// Replaces are the hashes of records, at most MaxReplaced, that a Held Record of the same kind
	// replaces, since it comes before them in its home's log. The same transaction removes them, as
	// if they had never been held. If the Record itself is among them, it moves to this position.
	Replaces [][32]byte
	// Blocked is the cause (see Omission) for which a Skipped Record is left out. The store notes
	// the omission, and FetchSkipped has the entry fetched again.
	Blocked string
}

// MaxWants bounds Outcome.Wants.
const MaxWants = 128

// processing is an outcome on its way to the committer.
type processing struct {
	Outcome
	entry    protocol.Entry
	item     *item
	known    index.Lookup // by record hash
	sameID   index.Lookup // by IDHash, of a record that has one
	position envelope.Position

	replaced []replaced
}

// Process records what became of the bodies of the next entries of a log, from index from on, which
// must be its LogStatus.Processed. It returns when that is safe on disk; Held bodies are readable
// then. Each entry is processed once, so a refused body is never asked for again. Bodies past
// MaxQuarantine become Missing, or are shelved if they are claims or erasure requests.
//
// An Erased entry leaves no trace, since only a peer says that its body is erased. EraseMirrored is
// for a notice that was accepted.
//
// Errors: ErrNotNext; ErrNotFound without such a log; ErrNotHeld for a Held body that is neither
// here nor passed; ErrFull at MaxMissing; ErrInvalid for a body that the entry does not commit to;
// and those of AppendClaim. All outcomes are recorded, or none.
func (s *Store) Process(ctx context.Context, origin string, from uint64, outcomes []Outcome) error {
	if len(outcomes) == 0 {
		return nil
	}
	log, held := s.logs.find(origin)
	if !held {
		return fmt.Errorf("%w: the log %s", ErrNotFound, origin)
	}
	if len(outcomes) > MaxOutcomes {
		return fmt.Errorf("%w: %d outcomes, at most %d", ErrInvalid, len(outcomes), MaxOutcomes)
	}
	if state := s.logs.snapshot(log); state.Processed != from || from+uint64(len(outcomes)) > state.size {
		return fmt.Errorf("%w: %s is processed up to %d of %d, these outcomes start at %d",
			ErrNotNext, origin, state.Processed, state.size, from)
	}
	entries, err := s.entries(log, from, from+uint64(len(outcomes)))
	if err != nil {
		return err
	}
	prepared := make([]processing, len(outcomes))
	r := &request{mirror: true}
	for i, o := range outcomes {
		if o.Index != from+uint64(i) {
			return fmt.Errorf("%w: outcome %d is in the place of %d", ErrInvalid, o.Index, from+uint64(i))
		}
		if err := s.prepareOutcome(&prepared[i], o, log, entries[i], r); err != nil {
			return err
		}
	}
	r.work = func(t *transaction) (refused, failed error) {
		if t.peek(log).Processed != from {
			return fmt.Errorf("%w: %s is processed up to %d, these outcomes start at %d",
				ErrNotNext, origin, t.peek(log).Processed, from), nil
		}
		if refused := t.processable(log, prepared); refused != nil {
			return refused, nil
		}
		c := t.change(log)
		c.state.Processed += uint64(len(prepared))
		t.changed = true
		for i := range prepared {
			if err := t.process(c, &prepared[i]); err != nil {
				return nil, err
			}
		}
		return nil, nil
	}
	return s.submit(ctx, r).err
}

// prepareOutcome prepares an outcome for the committer, and checks it against its entry.
func (s *Store) prepareOutcome(st *processing, o Outcome, log *originLog, entry protocol.Entry, r *request) error {
	*st = processing{
		Outcome: o, entry: entry, known: index.Lookup{By: index.ByRecordHash, Hash: entry.Record},
		position: envelope.Position{Log: log.number, Index: o.Index, Ingested: entry.IngestedAt.UnixMilli()},
	}
	r.weight++
	switch {
	case len(o.Wants) > MaxWants:
		return fmt.Errorf("%w: an outcome that waits for a name of %d bytes", ErrInvalid, len(o.Wants))
	case o.State == Unknown || o.State > Skipped:
		return fmt.Errorf("%w: an outcome of state %d", ErrInvalid, o.State)
	case o.State != Held && o.State != Quarantined:
		return nil
	}
	r.lookups = append(r.lookups, &st.known)
	if o.Record == nil {
		if o.State == Quarantined {
			return fmt.Errorf("%w: nothing to keep in quarantine for entry %d", ErrInvalid, o.Index)
		}
		return nil
	}
	if o.Record.Kind() != entry.Kind || o.Record.RecordHash() != entry.Record {
		return fmt.Errorf("%w: entry %d of %s does not commit to this body", ErrInvalid, o.Index, log.name)
	}
	made, err := s.item(o.Record, o.Provenance)
	if err != nil {
		return err
	}
	st.item = &made
	r.bytes += int64(len(made.envelope))
	if envelope.HasID(made.record.Kind) {
		st.sameID = index.Lookup{By: index.ByIDHash, Kind: made.record.Kind, Hash: made.record.IDHash}
		r.lookups = append(r.lookups, &st.sameID)
	}
	if claim, is := made.parsed.(*protocol.Claim); is {
		r.mirrored = append(r.mirrored, claim)
	}
	r.relate(st.item)
	st.replaced, err = s.replaced(&o, r)
	return err
}

// processable returns, before anything is changed, why the outcomes cannot be recorded.
func (t *transaction) processable(log *originLog, prepared []processing) error {
	state := t.peek(log)
	missing := state.Missing - min(state.Postponed, state.Missing)
	for i := range prepared {
		st := &prepared[i]
		switch {
		case st.State == Missing && st.Until.IsZero() && !crowdsOut(st.entry.Kind, missing):
			missing++
		case st.State == Held && st.item == nil:
			if err := t.mustHold(&st.known); err != nil {
				return fmt.Errorf("entry %d of %s: %w", st.Index, log.name, err)
			}
		case st.State == Quarantined && !mayBeShelved(st.entry.Kind) && t.quarantineFull(log):
			missing++
		}
	}
	if missing > MaxMissing {
		return fmt.Errorf("%w: %d missing bodies of %s", ErrFull, MaxMissing, log.name)
	}
	return nil
}

// mustHold returns ErrNotHeld unless the record is held, or must not be.
func (t *transaction) mustHold(l *index.Lookup) error {
	_, found, err := t.find(l)
	if _, damaged := logdb.DamagedSeq(err); damaged || found {
		return nil
	}
	if err != nil {
		return err
	}
	if _, yes := t.tombstone(&l.Hash); yes {
		return nil
	}
	return ErrNotHeld
}

// process records an outcome. The caller has counted the entry as processed.
func (t *transaction) process(c *logChange, st *processing) error {
	switch st.State {
	case Held:
		return t.storeBody(c, st)
	case Quarantined:
		return t.quarantine(c, st)
	case Missing:
		if !st.Until.IsZero() {
			return t.postpone(c, st.Index, queueOf(st.entry.Kind), st.Until)
		}
		if crowdsOut(st.entry.Kind, c.state.Missing-min(c.state.Postponed, c.state.Missing)) {
			return t.shelveUnder(c, st.Index, ShelfKey("", ""))
		}
		return t.miss(c, st.Index, t.store.options.Now().Add(QuickRetry))
	case Refused:
		c.state.Refused++
	case Skipped:
		return t.skipBlocked(&st.Outcome, st.position)
	}
	return nil
}

// storeBody keeps a verified body, or adds a log position to one that is held.
func (t *transaction) storeBody(c *logChange, st *processing) error {
	moved, err := t.replaceLater(st)
	if err != nil {
		return err
	}
	held, found, err := t.find(&st.known)
	if seq, damaged := logdb.DamagedSeq(err); damaged {
		return t.addPositionOfDamaged(seq, st)
	}
	if err != nil {
		return err
	}
	if found {
		return t.addPosition(&held, st.position)
	}
	if st.item == nil {
		return nil
	}
	if erased, yes := t.tombstone(&st.known.Hash); yes {
		return t.rememberUnheld(st.item.parsed, erased)
	}
	if envelope.HasID(st.item.record.Kind) {
		_, found, err := t.find(&st.sameID)
		_, damaged := logdb.DamagedSeq(err)
		if err != nil && !damaged {
			return err
		}
		// another claim with the same signature, or the same payload with another signature: the
		// first counts
		if found || damaged {
			c.state.Refused++
			return nil
		}
	}
	if err := t.put(st.item, st.position); err != nil {
		return err
	}
	if err := t.eraseRepeated(st.item); err != nil {
		return err
	}
	return t.addMovedPositions(moved, st.position)
}

// MaxReplaced bounds Outcome.Replaces.
const MaxReplaced = 4

// replacedReason is the reason in the stub of a replaced record.
const replacedReason = "another record comes before it in its home's log"

// replaced is a record of an issuer that makes room for one that comes before it in the log, but
// whose body came later.
type replaced struct {
	known    index.Lookup
	relation relation // of an assertion: its amendments
}

// replaced finds the records that an outcome replaces, and has the committer look them up.
func (s *Store) replaced(o *Outcome, r *request) (list []replaced, err error) {
	if len(o.Replaces) == 0 {
		return nil, nil
	}
	if o.State != Held || o.Record == nil || !HomeLogOnly(o.Record.Kind()) || len(o.Replaces) > MaxReplaced {
		return nil, fmt.Errorf("%w: an outcome that replaces %d records", ErrInvalid, len(o.Replaces))
	}
	list = make([]replaced, len(o.Replaces))
	for i, hash := range o.Replaces {
		d := &list[i]
		d.known = index.Lookup{By: index.ByRecordHash, Hash: hash}
		held, err := s.find(&index.Lookup{By: index.ByRecordHash, Hash: hash})
		if errors.Is(err, ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		if held.Kind == protocol.KindAssertion {
			var f envelope.AssertionFacts
			if err := f.Read(held); err != nil {
				return nil, s.db.Corrupt(held.Seq, err)
			}
			d.relation.heldAmendments[0].IndexKey = s.indexKeys.AmendedBy(&held.IDHash, f.Issuer)
			r.relations = append(r.relations, &d.relation)
		}
		r.lookups = append(r.lookups, &d.known)
	}
	return list, nil
}

// replaceLater removes the records that an outcome replaces. If the outcome's own record is among
// them, it moves, and replaceLater returns its log positions.
func (t *transaction) replaceLater(st *processing) (moved []envelope.Position, err error) {
	for i := range st.replaced {
		d := &st.replaced[i]
		held, found, err := t.find(&d.known)
		if err != nil {
			return nil, err
		}
		if !found || held.Erased || held.Kind != st.item.record.Kind {
			continue
		}
		if held.RecordHash == st.known.Hash {
			if moved, err = t.positionsOf(&held); err != nil {
				return nil, err
			}
		} else if log := t.store.logs.numbered(held.First.Log); log != nil {
			t.change(log).state.Refused++
		}
		_, inactive := t.amended(&d.relation)
		if err := t.replaceByStub(&held, inactive, replacedReason); err != nil {
			return nil, err
		}
	}
	return moved, nil
}

// positionsOf returns all log positions of a record.
func (t *transaction) positionsOf(r *envelope.Decoded) ([]envelope.Position, error) {
	if !r.Further {
		return []envelope.Position{r.First}, nil
	}
	further, err := t.store.db.FurtherPositions(t.tx, r.Seq)
	return append([]envelope.Position{r.First}, further...), err
}

// addMovedPositions adds the other log positions of a record that moved.
func (t *transaction) addMovedPositions(moved []envelope.Position, to envelope.Position) error {
	for _, p := range moved {
		if p.Log == to.Log {
			continue
		}
		r, err := t.read(t.seq)
		if err != nil {
			return err
		}
		if err := t.addPosition(&r, p); err != nil {
			return err
		}
	}
	return nil
}
