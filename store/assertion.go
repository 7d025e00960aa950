package store

import (
	"bytes"
	"context"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/index"
	"mirnode/store/internal/indexkey"
)

// AssertionState is an assertion with what became of it: what the issuer signed, and its
// amendments.
type AssertionState struct {
	// Record is the assertion's own. Raw is its document, IDHash the hash in its ID, ClaimedAt the
	// time in its payload.
	Record
	// HomeIngestedAt is the time of its entry in the log of the issuer's home: UTC, whole
	// milliseconds.
	HomeIngestedAt time.Time
	Artifact       [32]byte
	// KeyFingerprint (64 lower-case hex digits), Issuer (its ID), Type and Timestamp (as the
	// payload has it) are usually parts of Raw. They must not be changed.
	KeyFingerprint, Issuer, Type, Timestamp []byte
	// Metadata are the unsigned metadata in force, as canonical JSON: those of the newest edit if
	// there is one, else those of the record. Nil: none.
	Metadata []byte
	// MetadataSequence and MetadataRecord are the sequence number and the record hash of that edit;
	// 0: there is none.
	MetadataSequence uint64
	MetadataRecord   [32]byte
	// HasTexts: the payload has more members than the five that all have: scope, context, disputes,
	// supersedes, media type or size.
	HasTexts bool
	// Revocation is nil while the assertion is active. Of several the first in the home's log
	// counts.
	Revocation *RevocationState
	// SupersededBy is the hash in the ID of the assertion that supersedes this one. It has the same
	// issuer and artifact. Nil: there is none.
	SupersededBy *[32]byte
}

// RevocationState is the revocation of an assertion.
type RevocationState struct {
	Raw        []byte    // the revocation record
	At         time.Time // the time of its entry in the log of the issuer's home: UTC, whole milliseconds
	Action     protocol.RevocationAction
	RecordHash [32]byte
}

// keep returns a copy that is good for longer than the transaction.
func (a *AssertionState) keep() AssertionState {
	kept := *a
	kept.Record = keep(&a.Record)
	for _, text := range []*[]byte{&kept.KeyFingerprint, &kept.Issuer, &kept.Type, &kept.Timestamp, &kept.Metadata} {
		*text = bytes.Clone(*text)
	}
	if a.Revocation != nil {
		revocation := *a.Revocation
		revocation.Raw = bytes.Clone(revocation.Raw)
		kept.Revocation = &revocation
	}
	if a.SupersededBy != nil {
		successor := *a.SupersededBy
		kept.SupersededBy = &successor
	}
	return kept
}

// Assertion returns the assertion whose ID has this hash. Errors: ErrNotFound.
func (s *Store) Assertion(ctx context.Context, id [32]byte) (state AssertionState, err error) {
	r, err := s.read(ctx)
	if err != nil {
		return state, err
	}
	defer r.end(&err)
	l := targeting(id)
	for _, seq := range r.candidates(&l) {
		held, err := r.load(seq)
		if err != nil {
			return state, err
		}
		if held && r.record.IDHash == id {
			return r.state.keep(), nil
		}
	}
	return state, ErrNotFound
}

// maxEdits bounds what is read of the edits of one assertion.
const maxEdits = 32

// load reads the assertion with this sequence, and its amendments, into the reader's state. False:
// the record is no assertion.
func (r *reader) load(seq uint64) (held bool, err error) {
	if err := r.at(seq, &r.record); err != nil {
		return false, err
	}
	record := &r.record
	if record.Erased || record.Kind != protocol.KindAssertion {
		return false, nil
	}
	if err := r.facts.Read(record); err != nil {
		return false, r.store.db.Corrupt(seq, err)
	}
	if err := r.store.complete(record, r.db); err != nil {
		return false, err
	}
	r.state = AssertionState{
		Record: record.Record, HomeIngestedAt: record.HomeIngestedAt(), Artifact: r.facts.Artifact,
		KeyFingerprint: fingerprintIn(record.Raw),
		Issuer:         r.facts.Issuer, Type: r.facts.Type, Timestamp: r.facts.Timestamp, Metadata: r.facts.Metadata,
		HasTexts: record.HasTexts,
	}
	if !record.Amended {
		return true, nil
	}
	if err := r.amendments(); err != nil {
		return false, err
	}
	return true, r.edits()
}

// fingerprintIn returns the key fingerprint of an assertion's document, which is its first member.
func fingerprintIn(raw []byte) []byte {
	const prefix, digits = `{"keyFingerprint":"`, 64
	if len(raw) < len(prefix)+digits || !bytes.HasPrefix(raw, []byte(prefix)) {
		return nil
	}
	return raw[len(prefix) : len(prefix)+digits : len(prefix)+digits]
}

// amendments finds the revocation and the successor of the assertion that is loaded.
func (r *reader) amendments() error {
	var revoked, succeeded envelope.Order
	r.indexKeys.Start(indexkey.Key{IndexKey: r.store.indexKeys.AmendedBy(&r.record.IDHash, r.facts.Issuer)}, false)
	for range index.MaxAmendments {
		e, found := r.indexKeys.Next()
		if !found {
			break
		}
		if err := r.at(e.At.Seq(), &r.other); err != nil {
			return err
		}
		other := &r.other
		if other.Erased {
			continue
		}
		switch other.Kind {
		case protocol.KindRevocation:
			var f envelope.AmendmentFacts
			if err := f.Read(other); err != nil {
				return r.store.db.Corrupt(other.Seq, err)
			}
			if f.Target != r.record.IDHash || !bytes.Equal(f.Issuer, r.facts.Issuer) ||
				r.state.Revocation != nil && !other.Order().Before(revoked) {
				continue
			}
			revoked = other.Order()
			r.revocation = RevocationState{
				Raw: other.Raw, At: other.HomeIngestedAt(), Action: f.Action(), RecordHash: other.RecordHash,
			}
			r.state.Revocation = &r.revocation
		case protocol.KindAssertion:
			var f envelope.AssertionFacts
			if err := f.Read(other); err != nil {
				return r.store.db.Corrupt(other.Seq, err)
			}
			if !f.Successor || f.Supersedes != r.record.IDHash || !bytes.Equal(f.Issuer, r.facts.Issuer) ||
				f.Artifact != r.facts.Artifact ||
				r.state.SupersededBy != nil && !other.Order().Before(succeeded) {
				continue
			}
			succeeded = other.Order()
			r.successor = other.IDHash
			r.state.SupersededBy = &r.successor
		}
	}
	return nil
}

// edits finds the metadata in force: those of the edit with the highest sequence number. Of several
// with that number the first in the home's log counts.
func (r *reader) edits() error {
	var best indexkey.Entry
	var first envelope.Order
	r.indexKeys.Start(indexkey.Key{IndexKey: r.store.indexKeys.EditedBy(&r.record.IDHash, r.facts.Issuer)}, false)
	for range maxEdits {
		e, found := r.indexKeys.Next()
		if !found || r.state.MetadataSequence != 0 && !e.At.SameTime(best.At) {
			break
		}
		if err := r.at(e.At.Seq(), &r.other); err != nil {
			return err
		}
		other := &r.other
		if other.Erased || other.Kind != protocol.KindMetadata {
			continue
		}
		var f envelope.AmendmentFacts
		if err := f.Read(other); err != nil {
			return r.store.db.Corrupt(other.Seq, err)
		}
		if f.Target != r.record.IDHash || !bytes.Equal(f.Issuer, r.facts.Issuer) ||
			r.state.MetadataSequence != 0 && !other.Order().Before(first) {
			continue
		}
		best, first = e, other.Order()
		r.state.Metadata, r.state.MetadataSequence, r.state.MetadataRecord = f.Metadata, f.Sequence, other.RecordHash
	}
	return nil
}
