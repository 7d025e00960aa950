package assertions

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"

	"mirnode/iscc"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// MaxSimilar bounds the matches in an answer, and maxCandidates those that they are chosen from.
	MaxSimilar    = 10
	maxCandidates = 200

	similarGuidance = "Similar is not the same: an altered or an unrelated file can have a similar code. Each code is " +
		"its issuer's word, which nobody can check without the file. Finding none is not evidence of anything."
)

// match is a content code whose key is not known to be stolen.
type match struct {
	*protocol.ContentCode
	unverified, distance int
}

// AppendSimilar appends the files that look like one with this code: those of verified issuers first, each issuer's
// nearest before its others. A match has only the active assertions of who signed its code; else anybody could tie
// a fake to what others say of a genuine file. Errors are those of AppendLookup.
func (s *Service) AppendSimilar(ctx context.Context, dst []byte, code iscc.Code) ([]byte, error) {
	return s.appendSimilar(ctx, dst, code, maxEntryBytes)
}

// AppendSimilarBatch appends the answers about up to MaxBatch codes, by their canonical forms.
func (s *Service) AppendSimilarBatch(ctx context.Context, b []byte, codes []iscc.Code) (_ []byte, err error) {
	b = append(b, `{"results":{`...)
	for i, code := range codes {
		if slices.Contains(codes[:i], code) {
			continue
		}
		if b, err = s.appendSimilar(ctx, fmt.Appendf(b, `"%s":`, code), code, maxBatchBytes/2/len(codes)); err != nil {
			return b, err
		}
		b = append(b, ',')
	}
	return append(bytes.TrimSuffix(b, []byte(",")), "}}"...), nil
}

func (s *Service) appendSimilar(ctx context.Context, b []byte, code iscc.Code, room int) ([]byte, error) {
	matches, truncated, err := s.matches(ctx, code)
	if err != nil {
		return b, err
	}
	b = fmt.Appendf(b, `{"similarTo":"%s","bits":%d,"threshold":%d,"similar":[`, code, code.Bits, code.Threshold())
	end, shown := len(b)+room, 0
	for _, m := range matches {
		before := len(b)
		if shown == MaxSimilar || before >= end {
			truncated = true
			break
		}
		if b, err = s.appendMatch(ctx, b, m, end-before); err != nil {
			return b, err
		}
		if len(b) > before {
			b, shown = append(b, ','), shown+1
		}
	}
	return fmt.Appendf(bytes.TrimSuffix(b, []byte(",")), `],"truncated":%t,"guidance":"%s"}`,
		truncated || len(b) >= end, similarGuidance), nil
}

func (s *Service) matches(ctx context.Context, code iscc.Code) (all []match, more bool, err error) {
	found, more, err := s.store.SimilarCodes(ctx, code, maxCandidates)
	for _, c := range found {
		issuer, err := s.issuerState(ctx, c.IssuerID)
		if err != nil && !store.RecordDamaged(err) {
			return nil, false, err
		}
		// A thief can date a code back as far as the home allows.
		latest := c.Time.Add(protocol.AssertionSkew + protocol.AssertionSlack)
		if key := revokedKey(issuer, []byte(c.KeyFingerprint)); key != nil && compromised(key, latest) {
			continue
		}
		m := match{ContentCode: c, distance: code.Distance(c.Code)}
		if issuer == nil || issuer.Status != protocol.IssuerVerified {
			m.unverified = 1
		}
		all = append(all, m)
	}
	slices.SortStableFunc(all, func(a, b match) int { return cmp.Compare(a.unverified, b.unverified) })
	return all, more, err
}

// appendMatch appends nothing if the issuer has no active assertion about the artifact.
func (s *Service) appendMatch(ctx context.Context, b []byte, m match, room int) ([]byte, error) {
	p := s.openPage()
	defer s.closePage(p)
	err := s.findMatch(ctx, p, m, room)
	if err != nil || len(p.pieces) == 0 {
		return b, err
	}
	b = fmt.Appendf(b, `{"artifactHash":"%x","distance":%d,"code":"%s",`, m.Artifact, m.distance, m.Code)
	code, err := s.proved(ctx, m.Raw(), m.RecordHash())
	if err != nil {
		return b, err
	}
	b = appendProved(b, code.Record, code.Receipt)
	b, err = s.appendPieces(ctx, append(b, `,"assertions":[`...), p, p.pieces)
	return append(b, "]}"...), err
}

// findMatch fills a page with the active assertions of who signed a code, up to room bytes.
func (s *Service) findMatch(ctx context.Context, p *page, m match, room int) error {
	p.prepare(m.Artifact)
	p.begin(0, room)
	q := store.ArtifactQuery{Issuer: m.IssuerID, Limit: len(protocol.AssertionTypes()), Scan: maxScanned,
		Damaged: p.damaged}
	_, err := s.store.VisitArtifact(ctx, m.Artifact, q, func(a *store.AssertionState) {
		if a.Revocation == nil {
			p.add(a)
		}
	})
	return err
}
