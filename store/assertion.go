package store

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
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
	// HomePosition is the place of that entry.
	HomePosition LogPosition
	// LoggedAt is HomeIngestedAt, or a later time if the home is known to have backdated the entry.
	LoggedAt time.Time
	// BelievedAt is the time of logging that decides whether its key had ended; see Options.BelievedAt.
	BelievedAt time.Time
	Artifact   [32]byte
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
	// Revocation is nil while the assertion is active. Of several that Options.MayEnd accepts, the
	// first in the home's log counts. A direct revocation that counts comes before them all.
	Revocation *RevocationState
	// Reported is the first revocation of an assertion that is still active, because none counts.
	// The index lists such an assertion among the inactive ones.
	Reported *RevocationState
	// Undecided means that the assertion is active, but has a direct revocation that may be valid.
	Undecided bool
	// Revocations are all but the direct ones, in the order of the home's log.
	Revocations []RevocationState
	// SupersededBy is the hash in the ID of the assertion that supersedes this one. It has the same
	// artifact, and the same issuer unless that has moved. Nil: there is none.
	SupersededBy *[32]byte
	// Disowned means that the home logged the assertion after its issuer had moved away.
	Disowned bool

	direct, reportedDirect *RevocationState // see directs
}

// RevocationState is the revocation of an assertion.
type RevocationState struct {
	Raw        []byte    // the revocation record
	At         time.Time // the time of its entry in the log of the issuer's home: UTC, whole milliseconds
	Action     protocol.RevocationAction
	RecordHash [32]byte
	// KeyFingerprint names the key that signed it. It is usually a part of Raw.
	KeyFingerprint []byte
	// Direct means that it is a protocol.DirectRevocation. At is then the time that was signed.
	Direct bool
	// BelievedAt is the time of logging that decides whether its key had ended.
	BelievedAt time.Time
	DatedBy    string // see DirectVerdict

	order    envelope.Order
	counts   bool // Options.MayEnd accepts it
	disowned bool // the home logged it after the issuer had moved away
}

// Ending is a revocation of an assertion, or a successor.
type Ending struct {
	KeyFingerprint []byte    // of the key that signed it
	At             time.Time // when the home logged it, according to Options.BelievedAt
	Seen           time.Time // when this node received it
}

// chooseRevocation sets Revocation and Reported from Revocations.
func (a *AssertionState) chooseRevocation() {
	if a.Revocation, a.Reported = a.direct, nil; a.direct != nil {
		return
	}
	for i := range a.Revocations {
		if a.Revocations[i].counts {
			a.Revocation = &a.Revocations[i]
			return
		}
	}
	a.Reported = a.reportedDirect
	if len(a.Revocations) > 0 && !a.Revocations[0].disowned {
		a.Reported = &a.Revocations[0]
	}
}

// RevocationBy returns the revocation that a key has signed, whether or not it counts, or nil.
func (a *AssertionState) RevocationBy(fingerprint string) *RevocationState {
	for i := range a.Revocations {
		if string(a.Revocations[i].KeyFingerprint) == fingerprint {
			return &a.Revocations[i]
		}
	}
	return nil
}

// keep returns a copy that is good for longer than the transaction.
func (a *AssertionState) keep() AssertionState {
	kept := *a
	kept.Record = keep(&a.Record)
	for _, text := range []*[]byte{&kept.KeyFingerprint, &kept.Issuer, &kept.Type, &kept.Timestamp, &kept.Metadata} {
		*text = bytes.Clone(*text)
	}
	kept.Revocations = slices.Clone(a.Revocations)
	for i := range kept.Revocations {
		r := &kept.Revocations[i]
		r.Raw, r.KeyFingerprint = bytes.Clone(r.Raw), bytes.Clone(r.KeyFingerprint)
	}
	kept.chooseRevocation()
	if a.SupersededBy != nil {
		successor := *a.SupersededBy
		kept.SupersededBy = &successor
	}
	return kept
}

// Assertion returns the assertion whose ID has this hash. Errors: ErrNotFound, and a *CorruptError if it
// is damaged or may be a lost record.
func (s *Store) Assertion(ctx context.Context, id [32]byte) (state AssertionState, err error) {
	lost := s.lostAssertion() // first, because it may be mended too late for this reader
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
	return state, cmp.Or(lost, ErrNotFound)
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
	atHome := homePosition(&record.Record)
	r.state = AssertionState{
		Record: record.Record, HomeIngestedAt: record.HomeIngestedAt(), Artifact: r.facts.Artifact,
		KeyFingerprint: fingerprintIn(record.Raw),
		Issuer:         r.facts.Issuer, Type: r.facts.Type, Timestamp: r.facts.Timestamp, Metadata: r.facts.Metadata,
		HasTexts: record.HasTexts, Disowned: r.disowned(record),
		HomePosition: atHome, LoggedAt: r.store.loggedAt(atHome), BelievedAt: r.store.believedAt(atHome),
	}
	if record.Amended {
		if err := r.amendments(); err != nil {
			return false, err
		}
		err = r.edits()
	}
	r.noteUndecided()
	return true, err
}

// homePosition returns the position of an issuer's record in its home's log. In a store without logs, it
// has only the time of arrival.
func homePosition(r *Record) LogPosition {
	if len(r.Positions) == 0 {
		return LogPosition{IngestedAt: r.IngestedAt}
	}
	return r.Positions[0]
}

func (s *Store) loggedAt(p LogPosition) time.Time {
	if s.options.LoggedAt == nil {
		return p.IngestedAt
	}
	return s.options.LoggedAt(p)
}

func (s *Store) believedAt(p LogPosition) time.Time {
	if s.options.BelievedAt == nil {
		return p.IngestedAt
	}
	return s.options.BelievedAt(p)
}

// endedAt returns when the home is believed to have logged a revocation or a successor.
func (r *reader) endedAt(other *envelope.Decoded) time.Time {
	if other.First.Log == 0 {
		return other.IngestedAt
	}
	return r.store.believedAt(r.store.logs.exportedPosition(other.First))
}

// fingerprintIn returns the key fingerprint of an assertion or a revocation, which is its first member.
func fingerprintIn(raw []byte) []byte {
	const prefix, digits = `{"keyFingerprint":"`, 64
	if len(raw) < len(prefix)+digits || !bytes.HasPrefix(raw, []byte(prefix)) {
		return nil
	}
	return raw[len(prefix) : len(prefix)+digits : len(prefix)+digits]
}

// maxEndings bounds what is read of the revocations and successors of one assertion. It exceeds what
// mirrors accept from a home, so that a home cannot bury the revocation that counts under others.
const maxEndings = MaxOfHome + 4*protocol.MaxIssuerKeys

// mayEnd reports whether a revocation or a successor ends the assertion that is loaded.
func (r *reader) mayEnd(other *envelope.Decoded) bool {
	judge := r.store.options.MayEnd
	ending := Ending{KeyFingerprint: fingerprintIn(other.Raw), At: r.endedAt(other), Seen: other.IngestedAt}
	return !r.disowned(other) && (judge == nil || judge(&r.state, ending))
}

// disowned reports whether the home of the assertion that is loaded logged a record after the issuer
// had moved away.
func (r *reader) disowned(record *envelope.Decoded) bool {
	if r.store.options.Left == nil {
		return false
	}
	move := r.store.options.Left(r.facts.Issuer)
	if move == nil {
		return false
	}
	log := r.store.logs.numbered(record.First.Log)
	return log == nil || !move.Covers(log.origin.String(), record.First.Index)
}

// amendments finds the revocations and the successor of the assertion that is loaded.
func (r *reader) amendments() error {
	var succeeded envelope.Order
	var direct directs
	r.revocations = r.revocations[:0]
	r.indexKeys.Start(indexkey.Key{IndexKey: r.store.indexKeys.AmendedBy(&r.record.IDHash, r.facts.Issuer)}, false)
	for range maxEndings {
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
			if f.Target != r.record.IDHash || !bytes.Equal(f.Issuer, r.facts.Issuer) {
				continue
			}
			r.addRevocation(RevocationState{
				Raw: other.Raw, At: other.HomeIngestedAt(), Action: f.Action(), RecordHash: other.RecordHash,
				KeyFingerprint: fingerprintIn(other.Raw), order: other.Order(), counts: r.mayEnd(other),
				disowned: r.disowned(other), BelievedAt: r.endedAt(other),
			})
		case protocol.KindDirectRevocation:
			if err := r.addDirect(&direct, other); err != nil {
				return err
			}
		case protocol.KindAssertion:
			var f envelope.AssertionFacts
			if err := f.Read(other); err != nil {
				return r.store.db.Corrupt(other.Seq, err)
			}
			if !f.Successor || f.Supersedes != r.record.IDHash || !bytes.Equal(f.Issuer, r.facts.Issuer) ||
				f.Artifact != r.facts.Artifact ||
				r.state.SupersededBy != nil && !other.Order().Before(succeeded) || !r.mayEnd(other) {
				continue
			}
			succeeded = other.Order()
			r.successor = other.IDHash
			r.state.SupersededBy = &r.successor
		}
	}
	if err := r.applyDirects(direct); err != nil {
		return err
	}
	r.state.Revocations = r.revocations
	if r.state.chooseRevocation(); r.state.Reported != nil {
		r.state.SupersededBy = nil
	}
	return nil
}

// addRevocation inserts a revocation in the order of the home's log.
func (r *reader) addRevocation(revocation RevocationState) {
	i := len(r.revocations)
	for i > 0 && revocation.order.Before(r.revocations[i-1].order) {
		i--
	}
	r.revocations = slices.Insert(r.revocations, i, revocation)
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
		if other.Erased || other.Kind != protocol.KindMetadata || r.disowned(other) {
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
