package store

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/indexkey"
	"mirnode/store/kv"
)

// VisitIssuer passes an issuer's assertions to visit, active and revoked, newest first, without
// damaged ones: up to limit (1 to MaxLimit; 0: DefaultLimit) from the cursor on, which is empty for
// the first page. It returns the cursor of the next page, empty if this is the last; a page with a
// cursor may be short. States and visit are bound as in VisitArtifact. Errors wrap ErrInvalid,
// ErrCursor.
func (s *Store) VisitIssuer(
	ctx context.Context, issuerID string, limit int, cursor string, visit func(*AssertionState),
) (next string, err error) {
	return s.VisitIssuers(ctx,
		IssuersQuery{Name: issuerID, Issuers: []ListedIssuer{{ID: issuerID}}, Limit: limit, Cursor: cursor}, visit)
}

// MaxListedIssuers bounds the issuers of one IssuersQuery.
const MaxListedIssuers = 64

// IssuersQuery asks for the assertions of several issuers as one list.
type IssuersQuery struct {
	// Name is any text that identifies the list. A cursor works only with the same name.
	Name    string
	Issuers []ListedIssuer // at most MaxListedIssuers, each once
	// SkipDenials leaves out the assertions of the type NOT_ISSUED_BY, and SkipOthers all others.
	// What is left out costs no time.
	SkipDenials, SkipOthers bool
	Limit                   int    // 1 to MaxLimit, or 0 for DefaultLimit
	Cursor                  string // from the previous page; empty for the first
}

// ListedIssuer is one issuer of an IssuersQuery.
type ListedIssuer struct {
	ID string
	// Before leaves out the assertions that the home logged at this time or later. Zero: none.
	Before time.Time
}

// VisitIssuers is VisitIssuer for the assertions that a query selects.
func (s *Store) VisitIssuers(
	ctx context.Context, q IssuersQuery, visit func(*AssertionState),
) (next string, err error) {
	setDefault(&q.Limit, DefaultLimit)
	if q.Limit < 0 || q.Limit > MaxLimit {
		return "", fmt.Errorf("%w: a page of %d assertions, must be 1 to %d", ErrInvalid, q.Limit, MaxLimit)
	}
	tooLong := func(i ListedIssuer) bool { return len(i.ID) > maxIssuerID }
	if len(q.Issuers) > MaxListedIssuers || slices.ContainsFunc(q.Issuers, tooLong) {
		return "", fmt.Errorf("%w: there are too many issuers, or an ID is too long", ErrInvalid)
	}
	var after indexkey.Sort // the zero value comes before all entries
	digest := (&scan{kind: protocol.KindAssertion, subject: q.Name}).digest()
	if q.Cursor != "" {
		if after, err = s.openCursor(q.Cursor, digest); err != nil {
			return "", err
		}
	}
	r, err := s.read(ctx)
	if err != nil {
		return "", err
	}
	defer r.end(&err)
	more := r.collectIssuers(&q, after)
	listed := func(i ListedIssuer) bool { return i.ID == string(r.state.Issuer) }
	for _, e := range r.found {
		if err := ctx.Err(); err != nil {
			return "", err
		}
		held, err := r.load(e.At.Seq())
		if err != nil {
			if err := s.db.PassOver(err); err != nil {
				return "", err
			}
			continue
		}
		if held && slices.ContainsFunc(q.Issuers, listed) {
			r.show(visit)
		}
	}
	if more {
		next = s.indexKeys.Cursor(r.found[q.Limit-1].At, digest)
	}
	return next, nil
}

// maxIssuerID bounds the ID of an issuer that is looked up: none is longer.
const maxIssuerID = 64

// collectIssuers finds the entries of one page, and reports whether there are more.
func (r *reader) collectIssuers(q *IssuersQuery, after indexkey.Sort) (more bool) {
	r.found = r.found[:0]
	for _, issuer := range q.Issuers {
		start := after
		if end := indexkey.At(issuer.Before, 0); !issuer.Before.IsZero() && end.Compare(start) > 0 {
			start = end
		}
		if !q.SkipDenials {
			r.collectAfter(indexkey.Key{IndexKey: r.store.indexKeys.Denials(issuer.ID), At: start}, q.Limit+1)
		}
		if !q.SkipOthers {
			r.collectAfter(indexkey.Key{IndexKey: r.store.indexKeys.Issuer(issuer.ID), At: start}, q.Limit+1)
		}
	}
	slices.SortFunc(r.found, func(a, b indexkey.Entry) int { return a.At.Compare(b.At) })
	more = len(r.found) > q.Limit
	r.found = r.found[:min(len(r.found), q.Limit)]
	return more
}

// collectAfter adds up to most of the entries that follow a key and have its index key.
func (r *reader) collectAfter(key indexkey.Key, most int) {
	r.indexKeys.Start(key, true)
	for range most {
		e, found := r.indexKeys.Next()
		if !found {
			return
		}
		r.found = append(r.found, e)
	}
}

// maxIssuerScan bounds the entries under an issuer's ID that are read. Only its home can sign such
// records, so that one is usually enough.
const maxIssuerScan = 8

// Issuer returns the issuer record with the highest sequence number that is held of the issuer with
// this ID, and how it is kept. Errors: ErrNotFound.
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
	return nil, Record{}, ErrNotFound
}

// IssuerBefore returns the issuer record that is in force at a position in the log of the issuer's
// home: that with the highest sequence number of those before it. A home's records are held in the
// order of its log, so that sequence numbers grow with log positions. Errors: ErrNotFound.
func (s *Store) IssuerBefore(ctx context.Context, id string, before LogPosition) (issuer *protocol.Issuer, err error) {
	log, known := s.logs.find(before.Origin)
	if err := ctx.Err(); err != nil || !known || len(id) > maxIssuerID {
		return nil, errors.Join(err, ErrNotFound)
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
