package envelope

import (
	"bytes"
	"slices"
	"time"

	"mirnode/protocol"
)

// Remains reads what is left of a damaged envelope. Nothing of it is certain.
func Remains(seq uint64, envelope []byte) (r Decoded) {
	r.Seq, r.Damaged = seq, true
	if len(envelope) < FixedBytes || !r.decodeKind(envelope) {
		return r
	}
	r.RecordHash = [32]byte(envelope[12:])
	r.IngestedAt = IngestedIn(envelope)
	first := PositionIn(envelope)
	r.First = Position{Log: first.Log, Index: first.Index}
	// If the document is whole, the damage may be in the stored ID, which no log proves.
	switch whole := wholeDocument(seq, envelope).(type) {
	case *protocol.Claim:
		r.IDHash = whole.SigHash()
	case interface{ IDHash() [32]byte }:
		r.IDHash = whole.IDHash()
	}
	return r
}

// wholeDocument returns the record in a damaged envelope if it still has its hash, and otherwise nil.
func wholeDocument(seq uint64, envelope []byte) protocol.Record {
	resealed := bytes.Clone(envelope)
	Seal(seq, resealed)
	r, err := Decode(seq, resealed, false)
	if err != nil {
		return nil
	}
	record, err := protocol.ParseRecord(r.Kind, r.Raw)
	if err != nil || record.RecordHash() != r.RecordHash {
		return nil
	}
	return record
}

// Blank returns the stub of a dropped claim that names no record. It takes the place of a lost record,
// which was taken in at about this time in Unix milliseconds.
func Blank(ingested int64, at time.Time) []byte {
	fixed := make([]byte, FixedBytes)
	fixed[0] = envelopeVersion
	fixed[1] = byte(slices.Index(Kinds, protocol.KindClaim) + 1)
	SetIngested(fixed, ingested)
	return Stub(fixed, at, "")
}

// IsBlank reports whether the envelope is a stub that [Blank] has made for a lost record.
func (r *Decoded) IsBlank() bool { return r.Erased && r.RecordHash == [32]byte{} }
