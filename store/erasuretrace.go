package store

import (
	"bytes"
	"context"

	"mirnode/protocol"
)

// ErasureTrace is what it takes to repeat an erasure in an older copy of this store, even one that
// never held the claim. Its hashes are keyed with the store's secret identity, which all copies
// share. Only Reason is set if the claim was not held. Its JSON is a stored format.
type ErasureTrace struct {
	Reason string `json:"reason"`
	Event  []byte `json:"event,omitempty"` // the mark of the event
	// Subject is the mark of the subject, and SubjectKey its index key.
	Subject    []byte `json:"subject,omitempty"`
	SubjectKey uint64 `json:"subjectKey,omitempty,string"`
	Domain     string `json:"domain,omitempty"`
	Logged     int64  `json:"logged,omitempty"` // the time of its first log position, Unix milliseconds
}

// erasing is an erasure on its way through the committer.
type erasing struct {
	record [32]byte
	trace  ErasureTrace
}

// erase erases a claim that is held, and takes its trace.
func (e *erasing) erase(t *transaction, record *logRecord) error {
	e.record = record.RecordHash
	if claim, err := protocol.ParseClaim(bytes.Clone(record.Raw)); err == nil {
		s := t.store
		e.trace = ErasureTrace{
			Reason: e.trace.Reason, Event: s.eventMark(claim), Domain: claim.Host(), Logged: record.first.ingested,
			Subject: s.subjectMark(claim.Subject), SubjectKey: s.indexKeys.indexKey(bySubject, claim.Subject),
		}
	}
	return t.erase(record, e.trace.Reason)
}

// submitErasure submits the request that makes an erasure, and then reports it to Options.Erased.
func (s *Store) submitErasure(ctx context.Context, r *request, e *erasing) error {
	r.waitForResult = true // an erasure that goes through after its caller has left must be reported too
	if err := s.submit(ctx, r).err; err != nil || s.options.Erased == nil {
		return err
	}
	return s.options.Erased(ctx, e.record, e.trace)
}

// RepeatErasure erases a record again in a restored copy of the store that made the trace. As after
// the first erasure, the event cannot come back under another key, and the subject keeps its owner.
// The errors are those of EraseMirrored.
func (s *Store) RepeatErasure(ctx context.Context, record [32]byte, trace ErasureTrace) error {
	if len(trace.Event) > 0 { // first, because callers repeat only the erasures that are missing
		err := s.mirrorWork(ctx, len(trace.Reason), func(t *transaction) (refused, failed error) {
			if err := t.markErased(trace.Event, &ErasedError{At: s.options.Now(), Reason: trace.Reason}); err != nil {
				return nil, err
			}
			return nil, t.keepOwner(trace.Subject, trace.SubjectKey,
				arrival{Domain: trace.Domain, Seq: t.seq, Logged: trace.Logged})
		})
		if err != nil {
			return err
		}
	}
	return s.EraseMirrored(ctx, record, trace.Reason)
}
