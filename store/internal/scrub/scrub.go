// Package scrub reads all of one state of log.db, and finds what is damaged in it. It writes nothing,
// needs no index, and reads the format of every release.
//
// It is the one check behind backups, restores, `mir store check` and the daily scrub, so that they
// cannot disagree. Damage with which a node can run is a finding, and all other damage is an error.
package scrub

import (
	"bytes"
	"context"
	"fmt"

	"mirnode/internal/base/progress"
	"mirnode/internal/format/damage"
	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/logdb"
	"mirnode/store/internal/logtree"
	"mirnode/store/internal/privatedb"
	"mirnode/store/kv"
)

// maxHarmless bounds the descriptions in a report.
const maxHarmless = 16

// Findings are the result of a scrub.
type Findings struct {
	damage.Report
	Damaged []uint64       // the sequences of the damaged records
	Logs    []Log          // in the order of their numbers
	Lost    []logtree.Span // the entries that only a peer can return
	// Unplaced has the sequences of the records whose further log positions are damaged, by their hashes.
	Unplaced map[[32]byte]uint64
	// Terms and Codes say that the bucket of declarations, or that of codes, has to be derived again.
	Terms, Codes bool
}

type scrub struct {
	Findings
	file *logdb.File
	tx   kv.Tx
	lost error // about one of the lost entries
}

// Run scrubs a view of the log.db with this path. It verifies no signatures. Errors: *kv.CorruptError,
// logtree.ErrLost, logdb.ErrState, dbfile.ErrNewerFormat, and the context's.
func Run(ctx context.Context, path string, tx kv.Tx) (Findings, error) {
	s := &scrub{tx: tx}
	s.Unplaced = make(map[[32]byte]uint64)
	err := kv.Guard(path, func() (err error) {
		if s.file, err = logdb.Viewing(path, tx); err != nil {
			return err
		}
		for _, step := range []func(context.Context) error{s.pages, s.logs, s.records, s.state} {
			if err := step(ctx); err != nil {
				return err
			}
		}
		return nil
	})
	return s.Findings, logdb.Advised(path, err)
}

func (s *scrub) harmless(format string, args ...any) {
	if len(s.Harmless) < maxHarmless {
		s.Harmless = append(s.Harmless, fmt.Sprintf(format, args...))
	}
}

func (s *scrub) corrupt(format string, args ...any) error {
	return &kv.CorruptError{File: s.file.Path, Reason: fmt.Sprintf(format, args...)}
}

func (s *scrub) pages(ctx context.Context) error {
	faults, err := s.file.DamagedPages(ctx, s.tx)
	for _, fault := range faults {
		s.harmless("%s", fault)
	}
	return err
}

func (s *scrub) state(context.Context) error {
	spaces, err := s.file.DamagedSpaces(s.tx)
	for _, space := range spaces {
		if err := space.Err(); err != nil {
			return err
		}
		if space.IsTeams() && space.Lacking {
			s.harmless("a row of the issuers' %s is damaged, and the next start deletes it", space.Name)
			continue
		}
		s.harmless("the state %q has damage that the next start repairs", space.Name)
	}
	return err
}

func (s *scrub) records(ctx context.Context) error {
	end, err := s.file.ExtentIn(s.tx)
	if err != nil {
		return err
	}
	cursor := s.file.Records(s.tx)
	var r envelope.Decoded
	stage := progress.Begin(ctx, "checking the records", int64(end.Seq))
	for seq := uint64(1); seq <= end.Seq && ctx.Err() == nil; seq++ {
		stage.Add(1)
		if len(s.Harmless) > 0 { // a damaged page can mislead a search, so find each record as a look-up does
			cursor = s.file.Records(s.tx)
		}
		if cursor.Read(&r, seq, false) != nil {
			s.Damaged = append(s.Damaged, seq)
		} else if err := s.record(&r); err != nil {
			return err
		}
	}
	s.Records = len(s.Damaged)
	if private, exists := privatedb.Open(s.tx); exists {
		progress.Begin(ctx, "checking the private events", 0)
		s.PrivateClaims = private.CountDamaged()
	}
	if s.Terms = s.Terms || !logdb.TermsWhole(s.tx); s.Terms {
		s.harmless("the list of declarations has damage that the next start repairs")
	}
	if s.Codes {
		s.harmless("the list of content codes has damage that the next start repairs")
	}
	return ctx.Err()
}

// record compares a record that has the right checksum with its log, and with what is derived from it.
func (s *scrub) record(r *envelope.Decoded) error {
	if r.Erased {
		return nil
	}
	parsed, err := protocol.ParseRecord(r.Kind, r.Raw)
	if err != nil || parsed.RecordHash() != s.loggedHash(r) {
		return s.corrupt("record %d is not the one that its log names", r.Seq)
	}
	if r.Further {
		if _, err := s.file.FurtherPositions(s.tx, r.Seq); err != nil {
			s.Unplaced[r.RecordHash] = r.Seq
			s.harmless("a log position of record %d has damage that the node repairs", r.Seq)
		}
	}
	switch record := parsed.(type) {
	case *protocol.ContentCode:
		s.Codes = s.Codes || !s.hasCodes(record, r.Seq)
	case protocol.Declaration:
		s.Terms = s.Terms || !s.hasTerms(record, r.Seq)
	}
	return nil
}

func (s *scrub) hasCodes(c *protocol.ContentCode, seq uint64) (has bool) {
	const compared = logdb.CodesHeaderBytes - 1 // the bytes before it only affect the order of results
	key := dbfile.Number(seq)
	_ = kv.Guard(s.file.Path, func() error {
		held := logdb.UnsealCodes(key, s.tx.Bucket(logdb.CodesBucket).Get(key))
		has = held != nil && bytes.Equal(held[compared:], logdb.EncodeCodes(c, 0, 0)[compared:])
		return nil
	})
	return has
}

func (s *scrub) hasTerms(d protocol.Declaration, seq uint64) (has bool) {
	_ = kv.Guard(s.file.Path, func() error {
		for _, key := range logdb.TermKeys(d, seq) {
			if !logdb.Has(s.tx.Bucket(logdb.DeclarationsBucket), key) {
				return nil
			}
		}
		has = true
		return nil
	})
	return has
}
