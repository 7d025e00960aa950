package store

import (
	"context"
	"fmt"

	"mirnode/protocol"
	"mirnode/store/internal/indexkey"
)

// Survey is what the index alone has of the assertions about an artifact.
type Survey struct {
	// Active are the active assertions by type, with how many distinct issuers have them, up to
	// two. Issuers are distinguished by a part of a hash.
	Active map[protocol.AssertionType]DistinctIssuers
	// Cursor is where the page with the remaining assertions begins; empty if none remain.
	Cursor string
}

// DistinctIssuers are the issuers with the same type of assertion: one of them, by a part of a
// hash, and whether there are others.
type DistinctIssuers struct {
	One  uint64
	More bool
}

// SurveyArtifact sums up all active assertions about an artifact, up to scan index keys (0:
// Options.ScanKeys), and returns where those begin that a page left out. shown are the sequences
// (Record.Seq) that the page had, from the cursor on, which is empty for the first page. Some
// assertions after the returned cursor may have been on the page. Errors wrap ErrInvalid,
// ErrCursor.
func (s *Store) SurveyArtifact(
	ctx context.Context, artifact [32]byte, scan int, cursor string, shown []uint64,
) (survey Survey, err error) {
	setDefault(&scan, s.options.ScanKeys)
	if scan < 0 || len(shown) > MaxLimit {
		return survey, fmt.Errorf("%w: a survey of %d keys, %d of them shown", ErrInvalid, scan, len(shown))
	}
	from := indexkey.Key{IndexKey: s.indexKeys.Artifact(&artifact)}
	if cursor != "" {
		if from.At, err = s.openCursor(cursor, digestOf(from.IndexKey)); err != nil {
			return survey, err
		}
	}
	seen := make(map[uint64]struct{}, len(shown))
	for _, seq := range shown {
		seen[seq] = struct{}{}
	}
	r, err := s.read(ctx)
	if err != nil {
		return survey, err
	}
	defer r.end(&err)
	survey.Active = r.active(from.IndexKey, scan)
	r.indexKeys.Start(from, cursor != "")
	for last := from.At; ; {
		e, found := r.indexKeys.Next()
		if !found {
			return survey, nil
		}
		if _, was := seen[e.At.Seq()]; !was {
			survey.Cursor = s.indexKeys.Cursor(last, digestOf(from.IndexKey))
			return survey, nil
		}
		last = e.At
	}
}

// active sums up the active assertions of an artifact.
func (r *reader) active(indexKey uint64, scan int) map[protocol.AssertionType]DistinctIssuers {
	seen := make(map[protocol.AssertionType]DistinctIssuers)
	r.indexKeys.Start(indexkey.Key{IndexKey: indexKey}, false)
	for range scan {
		e, found := r.indexKeys.Next()
		if !found || e.At.IsInactive() {
			break
		}
		typ, issuer := e.Type(), e.Issuer()|1
		issuers := seen[typ]
		issuers.More = issuers.More || issuers.One != 0 && issuers.One != issuer
		issuers.One = issuer
		seen[typ] = issuers
	}
	return seen
}
