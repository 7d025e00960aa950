package store

import (
	"context"
	"errors"
	"slices"
	"time"

	"mirnode/protocol"
)

// reenterPage is how many entries of an earlier log are read at once.
const reenterPage = 1_000

// reentered are the kinds of records that count in any log, and at any time after they were signed.
var reentered = []protocol.Kind{
	protocol.KindClaim, protocol.KindErasure, protocol.KindErasureRequest, protocol.KindKeyRevocation,
	protocol.KindKeyCompromise, protocol.KindKeySuccession, protocol.KindEndorsement,
	protocol.KindDirectRevocation, protocol.KindIssuerKeyRevocation, protocol.KindPredecessor,
	protocol.KindDomainChange,
}

// Reenter appends claims, erasures and declarations about keys to the local log if an earlier log of
// this node has them at a time which is still in the future, because peers take them from there only
// when that time has come. It also appends those just before them that no peer has cosigned, and returns
// their number. It leaves out records that the local log has already, and those whose own time is in the
// future. Assertions and their amendments stay: peers take them only at the time at which they were
// signed. Errors: those of AppendClaims.
func (s *Store) Reenter(ctx context.Context) (count int, err error) {
	local := s.logs.local.Load()
	if local == nil {
		return 0, nil
	}
	now := s.options.Now()
	s.logs.RLock()
	all := slices.Clone(s.logs.all)
	s.logs.RUnlock()
	for _, log := range all {
		if !sameNode(log.origin, local.origin) || log.origin.Epoch >= local.origin.Epoch {
			continue
		}
		from, end, err := s.firstAfter(ctx, log, now)
		if cosigned := s.logs.snapshot(log).cosigned; from < end && cosigned.Note != nil {
			from = min(from, cosigned.Size) // peers may have no later checkpoint, with which to pass entries on
		}
		for ; err == nil && from < end; from += reenterPage {
			var n int
			n, err = s.reenter(ctx, log, from, min(from+reenterPage, end), now.Add(protocol.ClockSkew))
			count += n
		}
		if err != nil {
			return count, err
		}
	}
	return count, nil
}

// firstAfter finds the first entry after a time, from the log's end: usually there is none.
func (s *Store) firstAfter(ctx context.Context, log *originLog, now time.Time) (from, end uint64, err error) {
	end = s.logs.snapshot(log).size
	for from = end; from > 0; {
		start := from - min(from, reenterPage)
		entries, err := s.Entries(ctx, log.name, start, from)
		if err != nil {
			return 0, 0, err
		}
		for len(entries) > 0 && entries[len(entries)-1].IngestedAt.After(now) {
			entries = entries[:len(entries)-1]
		}
		if from = start + uint64(len(entries)); from > start {
			break
		}
	}
	return from, end, nil
}

// reenter appends the records of one page of a log, but for those with a time after latest.
func (s *Store) reenter(ctx context.Context, log *originLog, from, to uint64, latest time.Time) (count int, err error) {
	entries, err := s.Entries(ctx, log.name, from, to)
	if err != nil {
		return 0, err
	}
	var claims []ClaimToAppend
	for _, e := range entries {
		if !slices.Contains(reentered, e.Kind) {
			continue
		}
		record, err := s.Record(ctx, e.Record)
		_, erased := errors.AsType[*ErasedError](err)
		if erased || errors.Is(err, ErrNotFound) || err == nil && record.Own {
			continue
		}
		if err != nil {
			return count, err
		}
		parsed, err := protocol.ParseRecord(e.Kind, record.Raw)
		if err != nil {
			return count, s.db.Corrupt(record.Seq, err)
		}
		switch r := parsed.(type) {
		case *protocol.Claim:
			if !record.ClaimedAt.After(latest) {
				claims = append(claims, ClaimToAppend{Claim: r})
			}
		case protocol.Statement:
			if r.IssuedAt().After(latest) {
				continue
			}
			if _, err := s.AppendStatement(ctx, r); err != nil {
				return count, err
			}
			count++
		default:
			if _, err := s.AppendRecords(ctx, []RecordToAppend{{Record: r}}); err != nil {
				return count, err
			}
			count++
		}
	}
	appended, err := s.AppendClaims(ctx, claims)
	return count + len(appended), err
}
