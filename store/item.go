package store

import (
	"mirnode/protocol"
)

// item is a record that is ready to be written but for its log position and time, so that the
// committer has little left to do.
type item struct {
	envelope  []byte
	record    Record
	indexKeys recordIndexKeys
	known     lookup // finds the record if it is held
	parsed    protocol.Record
	relation  *relation // of assertions, revocations and edits; nil for others
}

// item prepares a verified record, in the caller's goroutine: all callers wait for the committer.
func (s *Store) item(of protocol.Record, p Provenance) (i item, err error) {
	record := Record{Kind: of.Kind(), RecordHash: of.RecordHash(), Raw: of.Raw(), Provenance: p}
	if statement, ok := of.(protocol.Statement); ok {
		record.ClaimedAt = statement.IssuedAt()
	}
	switch r := of.(type) {
	case *protocol.Claim:
		record.IDHash, record.ClaimedAt = r.SigHash(), r.Time()
		i.indexKeys = s.indexKeys.ofClaim(r)
	case *protocol.Assertion:
		record.IDHash, record.ClaimedAt = r.IDHash(), r.Payload.Time
		i.relation, i.indexKeys, err = s.ofAssertion(r)
	case *protocol.ContentCode:
		record.ClaimedAt, i.indexKeys = r.Time, s.indexKeys.ofCode(&r.ContentCodePayload)
	case *protocol.Revocation:
		record.IDHash, record.ClaimedAt = r.IDHash(), r.Time
		i.relation, i.indexKeys, err = s.ofRevocation(r)
	case *protocol.MetadataEdit:
		i.relation, i.indexKeys, err = s.ofEdit(r)
	case *protocol.Issuer:
		i.indexKeys = s.indexKeys.ofIssuer(r.ID, r.Sequence)
	case *protocol.Observation:
		i.indexKeys = s.indexKeys.ofObservation(r)
	}
	if err != nil {
		return item{}, err
	}
	i.parsed, i.record, i.known = of, record, lookup{by: byRecordHash, hash: record.RecordHash}
	if hasID(record.Kind) {
		i.known = lookup{by: byIDHash, kind: record.Kind, hash: record.IDHash}
	}
	i.envelope, err = encodeRecord(record, of)
	return i, err
}
