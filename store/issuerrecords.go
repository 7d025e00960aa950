package store

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/indexkey"
	"mirnode/store/kv"
)

// maxIssuerScan bounds the entries under an issuer's ID that are read. Only its home can sign such
// records, so that one is usually enough.
const maxIssuerScan = 8

// Issuer returns the issuer record with the highest sequence number that is held of the issuer with
// this ID, and how it is kept. Errors: ErrNotFound, or instead the damage of a record that may be the
// issuer's.
func (s *Store) Issuer(ctx context.Context, id string) (issuer *protocol.Issuer, record Record, err error) {
	if len(id) > maxIssuerID {
		return nil, Record{}, ErrNotFound
	}
	r, err := s.read(ctx)
	if err != nil {
		return nil, Record{}, err
	}
	defer r.end(&err)
	r.indexKeys.Start(indexkey.Key{IndexKey: s.indexKeys.IssuerRecord(id)}, false)
	for range maxIssuerScan {
		e, found := r.indexKeys.Next()
		if !found {
			break
		}
		if err := r.at(e.At.Seq(), &r.record); err != nil {
			return nil, Record{}, err
		}
		if r.record.Erased || r.record.Kind != protocol.KindIssuer {
			continue
		}
		kept := keep(&r.record.Record)
		if issuer, err = protocol.ParseIssuer(kept.Raw); err != nil {
			return nil, Record{}, s.db.Corrupt(r.record.Seq, err)
		}
		if issuer.ID != id {
			continue
		}
		if err := s.complete(&r.record, r.db); err != nil {
			return nil, Record{}, err
		}
		kept.IngestedAt, kept.Own, kept.Positions = r.record.IngestedAt, r.record.Own, slices.Clone(r.record.Positions)
		return issuer, kept, nil
	}
	return nil, Record{}, cmp.Or(s.damagedIssuerRecord(""), ErrNotFound)
}

// IssuerBefore returns the issuer record that is in force at a position in the log of the issuer's
// home: that with the highest sequence number of those before it. A home's records are held in the
// order of its log, so that sequence numbers grow with log positions. Errors: ErrNotFound.
func (s *Store) IssuerBefore(ctx context.Context, id string, before LogPosition) (issuer *protocol.Issuer, err error) {
	log, known := s.logs.find(before.Origin)
	if err := ctx.Err(); err != nil || !known || len(id) > maxIssuerID {
		return nil, errors.Join(err, ErrNotFound)
	}
	if err := s.damagedIssuerRecord(log.origin.Domain); err != nil {
		return nil, err
	}
	limit := envelope.Position{Log: log.number, Index: before.Index}
	r, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	defer r.end(&err)
	// All records with sequence numbers up to low are before the position, and none above high is.
	for low, high := uint64(0), uint64(1<<53-1); low < high; {
		middle := low + (high-low+1)/2
		found, at, err := r.issuerUpTo(id, middle)
		switch {
		case err != nil:
			return nil, err
		case found == nil || found.Sequence <= low:
			low = middle
		case s.logs.earlier(at, limit):
			low, issuer = middle, found
		default:
			high = found.Sequence - 1
		}
	}
	if issuer == nil {
		return nil, ErrNotFound
	}
	return issuer, nil
}

// issuerUpTo reads the record of an issuer with the highest sequence number up to this one, and its
// first log position. Nil: there is none.
func (r *reader) issuerUpTo(id string, sequence uint64) (*protocol.Issuer, envelope.Position, error) {
	s := r.store
	from := indexkey.At(indexkey.BySequence(sequence), indexkey.MaxSequence)
	r.indexKeys.Start(indexkey.Key{IndexKey: s.indexKeys.IssuerRecord(id), At: from}, false)
	for range maxIssuerScan {
		e, found := r.indexKeys.Next()
		if !found {
			break
		}
		if err := r.records.Read(&r.record, e.At.Seq(), true); err != nil {
			return nil, envelope.Position{}, err
		}
		if r.record.Erased || r.record.Kind != protocol.KindIssuer {
			continue
		}
		issuer, err := protocol.ParseIssuer(r.record.Raw)
		if err != nil {
			return nil, envelope.Position{}, s.db.Corrupt(r.record.Seq, err)
		}
		if issuer.ID != id {
			continue
		}
		first := r.record.First
		if r.record.Further {
			further, err := s.db.FurtherPositions(r.db, r.record.Seq)
			if err != nil {
				return nil, envelope.Position{}, err
			}
			for _, p := range further {
				if s.logs.earlier(p, first) {
					first = p
				}
			}
		}
		return issuer, first, nil
	}
	return nil, envelope.Position{}, nil
}

// VisitIssuerRecords passes an issuer's records to visit, from the highest sequence number down,
// each with its Seq in the store. It reads at most limit of them, leaves out damaged ones, and
// reports whether there are more. visit must neither wait nor call the store.
func (s *Store) VisitIssuerRecords(
	ctx context.Context, id string, limit int, visit func(issuer *protocol.Issuer, seq uint64),
) (more bool, err error) {
	if len(id) > maxIssuerID {
		return false, nil
	}
	r, err := s.read(ctx)
	if err != nil {
		return false, err
	}
	defer r.end(&err)
	r.indexKeys.Start(indexkey.Key{IndexKey: s.indexKeys.IssuerRecord(id)}, false)
	for read := 0; ; read++ {
		e, found := r.indexKeys.Next()
		if !found || read == limit {
			return found, nil
		}
		if err := r.at(e.At.Seq(), &r.record); err != nil {
			if err := s.db.PassOver(err); err != nil {
				return false, err
			}
			continue
		}
		if r.record.Erased || r.record.Kind != protocol.KindIssuer {
			continue
		}
		if issuer, err := protocol.ParseIssuer(slices.Clone(r.record.Raw)); err == nil && issuer.ID == id {
			kv.Call(func() { visit(issuer, r.record.Seq) })
		}
	}
}
