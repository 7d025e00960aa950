package assertions

import (
	"context"
	"errors"
	"time"

	"mirnode/internal/serving/moderation/lost"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/verifier"
)

// append appends an issuer's records in one transaction, and returns the assertion as it is then.
// The private values are those of a new assertion. The receipt is that of the last record. The caller
// holds the lock of the artifact.
//
// A write that has begun is finished even if the client cancels. Until the store has answered, the
// result that the next write must be checked against is unknown, so neither the lock nor the
// issuer's record may be released. The store always answers, after the time that its queue and the
// disk take. It also checks itself that the preconditions of each record still hold.
func (s *Service) append(
	ctx context.Context, issuerID string, id [32]byte, kept sentPrivately, records ...protocol.Record,
) (*Written, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	ctx = context.WithoutCancel(ctx)
	release, err := s.hosted.LockRecord(ctx, issuerID)
	if err != nil {
		return nil, err
	}
	defer release()
	batch := make([]store.RecordToAppend, len(records))
	for i, record := range records {
		if err := s.verify(ctx, issuerID, record); err != nil {
			return nil, err
		}
		batch[i] = store.RecordToAppend{Record: record, Private: kept.beside}
	}
	if kept.note != "" {
		if err := s.store.PutNote(ctx, id, kept.note); err != nil {
			return nil, err
		}
	}
	var rules []store.Rule
	switch records[0].(type) {
	case *protocol.ContentCode, *protocol.DetailCode, *protocol.Attachment: // the latest counts, in any order
	default:
		rules = append(rules, store.CheckPreconditions)
	}
	appended, err := s.store.AppendRecords(ctx, batch, rules...)
	if errors.Is(err, store.ErrConflict) {
		return nil, invalid("look up the issuer's assertions about the artifact, and send a new request",
			"another write came first: %v", err)
	}
	if err != nil {
		return nil, err
	}
	for i := range appended {
		if appended[i].Err != nil {
			return nil, appended[i].Err
		}
	}
	last := &appended[len(appended)-1]
	w := &Written{Duplicate: last.Duplicate, Receipt: last.Receipt}
	if len(appended) > 1 {
		w.Revoked = appended[0].Receipt
	}
	if w.State, err = s.store.Assertion(ctx, id); err != nil {
		return w, err
	}
	s.noteInJournal(ctx, &w.State, records[0])
	return w, nil
}

// noteInJournal lets the node notice if a restore loses a revocation or a denial. first is the first
// record of the write. The write has succeeded by now, so a failure is only logged.
func (s *Service) noteInJournal(ctx context.Context, written *store.AssertionState, first protocol.Record) {
	err := lost.Note(ctx, s.journal, written)
	if ending, ok := first.(interface{ AssertionHash() [32]byte }); ok && ending.AssertionHash() != written.IDHash {
		superseded, failed := s.store.Assertion(ctx, ending.AssertionHash())
		if failed == nil {
			failed = lost.Note(ctx, s.journal, &superseded)
		}
		err = errors.Join(err, failed)
	}
	if err != nil {
		s.logger.Warn("a restore could lose a revocation or a denial unnoticed", "error", err)
	}
}

// verify checks a record as replicas will, with the issuer's current record. A key may have been
// revoked while the write waited.
func (s *Service) verify(ctx context.Context, issuerID string, record protocol.Record) error {
	issuer, _, err := s.store.Issuer(ctx, issuerID)
	if err != nil {
		return err
	}
	if issuer, err = s.asKnown(ctx, issuer); err != nil {
		return err
	}
	if refusal := verifySigned(record, issuer, s.now()); refusal != nil {
		return refusal
	}
	return nil
}

// verifySigned checks the issuer's signature of a record that is logged at a time, if it has one.
func verifySigned(record protocol.Record, issuer *protocol.Issuer, logged time.Time) *protocol.Error {
	switch of := record.(type) {
	case *protocol.Assertion:
		return verifier.Assertion(of, issuer, logged)
	case *protocol.ContentCode:
		return verifier.ContentCode(of, issuer, logged)
	case *protocol.DetailCode:
		return verifier.DetailCode(of, issuer, logged)
	case *protocol.Attachment:
		return verifier.Attachment(of, issuer, logged)
	case *protocol.Revocation:
		return verifier.Revocation(of, issuer, logged)
	case *protocol.DirectRevocation:
		return verifier.Revocation(&of.Revocation, issuer, logged)
	}
	return nil
}
