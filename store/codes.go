package store

import (
	"bytes"
	"cmp"
	"context"
	"strings"
	"time"

	"mirnode/iscc"
	"mirnode/protocol"
	"mirnode/store/internal/indexkey"
)

// SignedCode says who signed a content code for which artifact. It must not be changed.
type SignedCode struct {
	Seq                    uint64 // see Record.Seq
	Artifact               [32]byte
	Issuer, KeyFingerprint string
	Time                   time.Time // as signed
	Further                bool      // the record has further codes
	LoggedAt               time.Time // the time of its entry in the home's log
}

// NearCode is a record that has a code similar to an asked one.
type NearCode struct {
	*SignedCode
	Distance int  // in bits, of the nearest pair of codes
	ByWhole  bool // it is the code of a whole file, and similar to the query's Whole

	first uint32 // see indexedCode
	hits  uint64 // see nearCode
	shelf *shelf
}

// CodesOf returns all codes of a record that NearCodes has found. It reads them from the index.
func (s *Store) CodesOf(c *NearCode) []iscc.Code {
	s.codes.RLock()
	defer s.codes.RUnlock()
	return c.shelf.codesFrom(int(c.first))
}

// SimilarFrames returns the similar frames of a record that NearCodes has found by the frames of a
// query. It reads them from the index.
func (s *Store) SimilarFrames(c *NearCode) (frames []iscc.Code) {
	for i, frame := range s.CodesOf(c) {
		if c.hits>>i&1 == 1 {
			frames = append(frames, frame)
		}
	}
	return frames
}

// NearCodes returns all records that count and have a code similar to one of the query, in the order
// of SimilarCodes, so that the caller can rank them. The caller also decides whether enough frames
// agree. Damaged records are left out.
func (s *Store) NearCodes(ctx context.Context, q *iscc.Query) (near []NearCode, err error) {
	found, err := s.searchCodes(ctx, q)
	if err != nil || len(found) == 0 {
		return nil, err
	}
	r, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	defer r.end(&err)
	var unread []uint64
	for _, one := range found {
		if _, known := s.codes.signed.Load(one.seq); !known {
			unread = append(unread, one.seq)
		}
	}
	r.expect(unread)
	for _, one := range found {
		c, err := s.signedCode(r, one.seq)
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return nil, err
		}
		if c == nil {
			continue
		}
		if counts, err := s.codeCounts(r, c); err != nil {
			return nil, err
		} else if counts {
			near = append(near, NearCode{c, one.distance, one.byWhole, one.first, one.hits, one.shelf})
		}
	}
	return near, nil
}

// codeCounts reports whether a code is its issuer's latest for the artifact, or the latest one may
// not replace it. Otherwise a home could hide a denial from all copies by signing another code.
func (s *Store) codeCounts(r *reader, c *SignedCode) (bool, error) {
	like := &protocol.ContentCodePayload{Artifact: c.Artifact, IssuerID: c.Issuer}
	if c.Further {
		like.Further = new(protocol.FurtherCodes)
	}
	seq := s.latestCode(r, like)
	if seq == c.Seq || seq == 0 || s.options.MayEnd == nil {
		return seq == c.Seq, nil
	}
	latest, err := s.signedCode(r, seq)
	if latest == nil {
		return false, err
	}
	signed := AssertionState{
		Issuer: []byte(c.Issuer), KeyFingerprint: []byte(c.KeyFingerprint), HomeIngestedAt: c.LoggedAt,
	}
	return !s.options.MayEnd(&signed, Ending{KeyFingerprint: []byte(latest.KeyFingerprint), At: latest.LoggedAt}), nil
}

// ContentCodeOf returns the record of a code that NearCodes has found, or nil if it is gone.
func (s *Store) ContentCodeOf(ctx context.Context, c *SignedCode) (_ *protocol.ContentCode, err error) {
	r, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	defer r.end(&err)
	return s.codeAt(r, c.Seq)
}

// signedCode returns nil if the record is damaged or gone. It remembers the records that it has read.
func (s *Store) signedCode(r *reader, seq uint64) (*SignedCode, error) {
	cached, _ := s.codes.signed.Load(seq)
	if signed, known := cached.(*SignedCode); known {
		return signed, nil
	}
	c, err := s.codeAt(r, seq)
	if err != nil {
		return nil, s.db.PassOver(err)
	}
	if c == nil {
		return nil, nil
	}
	signed := &SignedCode{
		Seq: seq, Artifact: c.Artifact, Issuer: strings.Clone(c.IssuerID),
		KeyFingerprint: strings.Clone(c.KeyFingerprint), Time: c.Time, Further: c.Further != nil,
		LoggedAt: r.record.HomeIngestedAt(),
	}
	if s.codes.signedAdded.Add(1)%maxSignedCodes == 0 {
		s.codes.signed.Clear()
	}
	s.codes.signed.Store(seq, signed)
	return signed, nil
}

// SimilarCodes returns the content codes that count and are similar to one. It reads at most limit, and reports
// whether there are more. Homes take turns, and so do their issuers, each with its nearest first. Damaged records are
// left out.
func (s *Store) SimilarCodes(
	ctx context.Context, code iscc.Code, limit int,
) (similar []*protocol.ContentCode, more bool, err error) {
	found, err := s.searchCodes(ctx, &iscc.Query{Whole: code})
	if err != nil {
		return nil, false, err
	}
	r, err := s.read(ctx)
	if err != nil {
		return nil, false, err
	}
	defer r.end(&err)
	for _, near := range found[:min(limit, len(found))] {
		c, err := s.codeAt(r, near.seq)
		if c != nil && s.latestCode(r, &c.ContentCodePayload) == near.seq && code.Similar(c.Code) {
			similar = append(similar, c)
		} else if err != nil && s.db.PassOver(err) != nil {
			return nil, false, err
		}
	}
	return similar, len(found) > limit, nil
}

// LatestCodes returns the latest record with the same kind, artifact and issuer as a payload, or nil.
func (s *Store) LatestCodes(
	ctx context.Context, like *protocol.ContentCodePayload,
) (_ *protocol.ContentCode, err error) {
	r, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	defer r.end(&err)
	seq := s.latestCode(r, like)
	if seq == 0 {
		return nil, nil
	}
	c, err := s.codeAt(r, seq)
	if c == nil || c.Artifact != like.Artifact || c.IssuerID != like.IssuerID {
		return nil, err
	}
	return c, nil
}

// latestCode returns the sequence of the latest record with the same kind, artifact and issuer, or 0.
func (s *Store) latestCode(r *reader, p *protocol.ContentCodePayload) uint64 {
	r.indexKeys.Start(indexkey.Key{IndexKey: s.indexKeys.OfCode(p).IndexKeys[0]}, false)
	if e, found := r.indexKeys.Next(); found {
		return e.At.Seq()
	}
	return 0
}

func (s *Store) codeAt(r *reader, seq uint64) (*protocol.ContentCode, error) {
	if err := r.at(seq, &r.record); err != nil || r.record.Erased || !hasCodes(r.record.Kind) {
		return nil, err
	}
	return parseCodes(r.record.Kind, bytes.Clone(r.record.Raw))
}
