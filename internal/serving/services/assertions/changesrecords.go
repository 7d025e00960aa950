package assertions

import (
	"bytes"
	"context"
	"encoding/hex"
	"slices"

	"mirnode/internal/serving/logs/changelist"
	"mirnode/protocol"
	"mirnode/store"
)

// This file tells the list of changes which files the new records are about.

// One update reads records in steps, and ends after scannedForChanges of them. Claims are cheap to pass
// over, so a lower bound applies to the records that have to be parsed.
const (
	changesStep       = 512
	scannedForChanges = 128 * changesStep
	parsedForChanges  = 1_000
)

var kindsAboutFiles = []protocol.Kind{
	protocol.KindAssertion, protocol.KindRevocation, protocol.KindDirectRevocation,
	protocol.KindContentCode, protocol.KindFurtherCodes, protocol.KindDetailCode, protocol.KindAttachment,
}

// listSource is a service as its list of changes sees it.
type listSource struct{ *Service }

// Causes implements [changelist.Answers]. It adds up the news about issuers' domains and keys.
func (s listSource) Causes() uint64 { return s.news.Load() + s.issuers.Changes() }

// countNews counts a record that may change answers without naming their files. Nodes confirm what they see
// every day, which is no news.
func (s *Service) countNews(record protocol.Record) {
	seen, isObservation := record.(*protocol.Observation)
	routine := record.Kind() == protocol.KindConfirmation || (isObservation && !seen.Gone)
	if !routine && !slices.Contains(kindsAboutFiles, record.Kind()) {
		s.news.Add(1)
	}
}

// Touched implements [changelist.Answers].
func (s listSource) Touched(ctx context.Context, after uint64) (files []changelist.Touch, _ uint64, _ error) {
	wanted := func(kind protocol.Kind, _ []byte) bool { return slices.Contains(kindsAboutFiles, kind) }
	end := min(s.store.Stats().LastSeq, after+scannedForChanges)
	for after < end && len(files) < parsedForChanges {
		records, last, err := s.store.Follow(ctx, after, changesStep, wanted)
		if err != nil {
			return nil, 0, err
		}
		for i := range records {
			touch, err := s.touchOf(ctx, &records[i])
			if err != nil && !store.RecordDamaged(err) {
				return nil, 0, err
			}
			files = append(files, touch)
		}
		after = last
	}
	return files, after, nil
}

// touchOf returns the file that a record is about, or the zero value if its assertion is not held.
func (s listSource) touchOf(ctx context.Context, r *store.Record) (touch changelist.Touch, _ error) {
	if file, found := fileOfCodes(r); found {
		return changelist.Touch{File: file}, nil
	}
	record, err := protocol.ParseRecord(r.Kind, r.Raw)
	if err != nil {
		return touch, err
	}
	switch of := record.(type) {
	case *protocol.Assertion:
		touch.File = of.Payload.Artifact
		if slices.Contains(warningTypes, of.Payload.Type) {
			touch.Warns, err = s.mayHaveDomain(ctx, of.Payload.IssuerID, r)
		}
	case *protocol.ContentCode:
		touch.File = of.Artifact
	case interface{ AssertionHash() [32]byte }:
		var state *store.AssertionState
		if state, err = s.held(ctx, of.AssertionHash()); state != nil {
			touch.File = state.Artifact
		}
	}
	return touch, err
}

// fileOfCodes returns the file of a content code or of further codes, if their payload has the usual layout.
// They are most of an archive's records, and slow to parse.
func fileOfCodes(r *store.Record) (file [32]byte, found bool) {
	if r.Kind != protocol.KindContentCode && r.Kind != protocol.KindFurtherCodes {
		return file, false
	}
	_, rest, _ := bytes.Cut(r.Raw, []byte(`\"artifactHash\":\"`))
	decoded, _ := hex.Decode(file[:], rest[:min(len(rest), 2*len(file))]) // an error leaves it short
	return file, decoded == len(file)
}

// mayHaveDomain reports whether an issuer's assertion speaks for a domain, or may turn out to do so when
// this node has checked the domain or an interruption has ended.
func (s listSource) mayHaveDomain(ctx context.Context, issuerID string, r *store.Record) (bool, error) {
	issuer, err := s.knownIssuer(ctx, issuerID)
	if issuer == nil || issuer.Record.Domain != "" || len(issuer.Past) > 0 {
		return true, err
	}
	state, err := s.held(ctx, r.IDHash)
	if state == nil {
		return false, err
	}
	at := piece{seq: state.Seq, seenAt: state.IngestedAt, loggedAt: state.LoggedAt, entry: state.HomePosition}
	return issuer.HeldAt(at.logged()).Domain != "", nil
}
