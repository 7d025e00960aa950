package store

import (
	"bytes"

	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/logdb"
)

// maxDescriptors bounds the domains whose newest descriptor is remembered.
const maxDescriptors = 10_000

// takeEffect handles what follows from a record that is no claim: its amendments, the newest descriptor
// of each domain, the terms of a declaration, and Options.Learned.
func (t *transaction) takeEffect(i *item, first envelope.Position) error {
	switch of := i.parsed.(type) {
	case *protocol.Descriptor:
		return t.noteDescriptor(of, i.record.Seq)
	case *protocol.ContentCode:
		return t.putCode(of, i.record.Seq, first.Log)
	case *protocol.Issuer, *protocol.Observation:
		t.learned = append(t.learned, of)
	case protocol.Declaration:
		if err := t.putDeclaration(of, i.record.Seq); err != nil {
			return err
		}
	}
	if i.relation != nil {
		return t.amend(i)
	}
	return nil
}

func (t *transaction) noteDescriptor(descriptor *protocol.Descriptor, seq uint64) error {
	bucket, domain := t.tx.Bucket(logdb.DescriptorsBucket), []byte(descriptor.Domain)
	value := bucket.Get(domain)
	if len(value) == 16 && beUint64(value) >= descriptor.Sequence {
		return nil
	}
	if value == nil {
		if bucket.Sequence() >= maxDescriptors {
			return nil
		}
	}
	return t.putCounted(bucket, domain, append(dbfile.Number(descriptor.Sequence), dbfile.Number(seq)...))
}

// notifyLearned passes issuer records, observations and declarations that are safe on disk to
// Options.Learned.
func (s *Store) notifyLearned(learned []protocol.Record) {
	if s.options.Learned == nil {
		return
	}
	for _, r := range learned {
		s.options.Learned(r)
	}
}

// appendLearned appends a record that was read from the log, if Options.Learned is called for its kind.
func appendLearned(learned []protocol.Record, r *envelope.Decoded) ([]protocol.Record, error) {
	wanted := r.Kind == protocol.KindIssuer || r.Kind == protocol.KindObservation || r.Kind.Declared()
	if !wanted || r.Erased || r.Damaged {
		return learned, nil
	}
	record, err := protocol.ParseRecord(r.Kind, bytes.Clone(r.Raw))
	if err != nil {
		return learned, err
	}
	return append(learned, record), nil
}
