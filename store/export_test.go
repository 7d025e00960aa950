package store

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/backlog"
	"mirnode/store/internal/index"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

// Page is the answer to a query.
type Page struct {
	Records []Record
	// Cursor asks for the next page; empty if this is the last. A page with a cursor may be short,
	// or empty: the work of one call is bounded.
	Cursor string
}

// Find answers a query. It reads at most Options.ScanKeys index keys. It finds everything that was
// appended before the call. Errors wrap ErrInvalid if the query is invalid, and ErrCursor if its
// cursor is.
func (s *Store) Find(ctx context.Context, q Query) (Page, error) {
	var page Page
	cursor, err := s.Visit(ctx, q, func(r *Record) {
		page.Records = append(page.Records, keep(r))
	})
	if err != nil {
		return Page{}, err
	}
	page.Cursor = cursor
	return page, nil
}

// Own returns the status of the local log.
func (s *Store) Own() (LogStatus, bool) {
	s.logs.RLock()
	defer s.logs.RUnlock()
	return s.logs.status(s.logs.local.Load())
}

// Descriptors returns the newest node descriptor of each domain in any log that is held, by domain:
// at most 10,000. The caller checks whether they are in force.
func (s *Store) Descriptors(ctx context.Context) (found []*protocol.Descriptor, err error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	err = s.db.Read(func(tx kv.Tx) error {
		records := s.db.Records(tx)
		return kv.Each(tx.Bucket(logdb.DescriptorsBucket), func(domain, value []byte) error {
			if len(value) != 16 {
				return &CorruptError{File: s.db.Path, Reason: "a note on a node descriptor is invalid"}
			}
			r, err := records.Record(beUint64(value[8:]))
			if err != nil {
				return s.db.PassOver(err)
			}
			descriptor, err := protocol.ParseDescriptor(r.Raw)
			if err != nil || !bytes.Equal(domain, []byte(descriptor.Domain)) {
				return &CorruptError{
					File: s.db.Path, Reason: fmt.Sprintf("record %d is not the node descriptor of %s", r.Seq, domain),
				}
			}
			found = append(found, descriptor)
			return nil
		})
	})
	return found, err
}

// Filtered reports whether the filter of IDs is in use.
func (s *Store) Filtered() bool { return s.ids.Filled() }

// KeysFiltered reports whether the filter of index keys is in use.
func (s *Store) KeysFiltered() bool { return s.keys.Load().Filled() }

// LoadedCodes returns how many codes of whole files and of crops are in the index.
func (s *Store) LoadedCodes() int {
	s.codes.RLock()
	defer s.codes.RUnlock()
	return s.codes.files.owners.Len()
}

// CodesLoadedUpTo returns the sequence up to which the codes have been read, also after Close.
func (s *Store) CodesLoadedUpTo() uint64 {
	s.codes.RLock()
	defer s.codes.RUnlock()
	return s.codes.upTo
}

// HoldCodesUntilClose keeps codes from being loaded until Close has been called.
func (s *Store) HoldCodesUntilClose() {
	s.codes.Lock()
	go func() {
		<-s.quit
		s.codes.Unlock()
	}()
}

// PausedLookUp reports whether the index has a claim. It calls pause after the look-up has begun.
func (s *Store) PausedLookUp(ctx context.Context, sigHash [32]byte, pause func()) (found bool, err error) {
	r, err := s.read(ctx)
	if err != nil {
		return false, err
	}
	defer r.end(&err)
	pause()
	return len(r.candidates(&index.Lookup{By: index.ByIDHash, Kind: protocol.KindClaim, Hash: sigHash})) > 0, nil
}

// PostponeUnsorted postpones a missing body as release 0.7 did.
func (s *Store) PostponeUnsorted(ctx context.Context, origin string, index uint64, until time.Time) error {
	log, _ := s.logs.find(origin)
	return s.mirrorWork(ctx, 0, func(t *transaction) (refused, failed error) {
		m, _ := t.backlog().Missing(log.number, index)
		if err := t.removeMissing(t.change(log), m); err != nil {
			return nil, err
		}
		return nil, t.postpone(t.change(log), index, backlog.Failed, until)
	})
}

// ResolveMissing is ResolveAll for one body. The error is ErrNotFound if that is not missing.
func (s *Store) ResolveMissing(
	ctx context.Context, origin string, index uint64, outcome Outcome, nextTry time.Time,
) error {
	outcome.Index = index
	count, err := s.ResolveAll(ctx, origin, []Outcome{outcome}, []time.Time{nextTry})
	if err == nil && count == 0 {
		return fmt.Errorf("%w: entry %d of %s is not missing", ErrNotFound, index, origin)
	}
	return err
}
