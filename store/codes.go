package store

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"slices"
	"strings"
	"sync"
	"time"

	"mirnode/iscc"
	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

const codeBytes = 4 + 4 + 1 + iscc.MaxBits/8

// codeIndex finds similar codes. Each search first adds those that came since the last.
type codeIndex struct {
	sync.RWMutex
	index iscc.Index
	codes []indexedCode // by their numbers in index
	upTo  uint64        // the sequence up to which it is complete
	// signed has a *SignedCode, by sequence, for each code that NearCodes has found.
	signed sync.Map
}

type indexedCode struct {
	seq          uint64
	home, issuer uint32
}

func (t *transaction) putCode(c *protocol.ContentCode, log uint32) error {
	value := binary.BigEndian.AppendUint32(make([]byte, 0, codeBytes), log)
	value = binary.BigEndian.AppendUint32(value, uint32(t.store.indexKeys.Issuer(c.IssuerID)))
	value = append(value, byte(c.Code.Medium))
	for _, word := range c.Code.Body {
		value = binary.BigEndian.AppendUint64(value, word)
	}
	bucket := t.tx.Bucket(logdb.CodesBucket)
	kv.Ascending(bucket)
	return bucket.Put(dbfile.Number(t.seq), value)
}

func (s *Store) catchUpCodes(ctx context.Context) error {
	x, last := &s.codes, s.counts.lastSeq.Load()
	x.RLock()
	complete := x.upTo >= last
	x.RUnlock()
	if complete {
		return nil
	}
	x.Lock()
	defer x.Unlock()
	return s.view(ctx, func(tx kv.Tx) error {
		cursor := tx.Bucket(logdb.CodesBucket).Cursor()
		for k, v := cursor.Seek(dbfile.Number(x.upTo + 1)); len(k) == 8 && beUint64(k) <= last; k, v = cursor.Next() {
			if len(v) != codeBytes {
				return &CorruptError{File: s.db.Path, Reason: "what it holds of a content code is invalid"}
			}
			code := iscc.Code{Medium: iscc.Medium(v[8]), Bits: iscc.MaxBits}
			for i := range code.Body {
				code.Body[i] = beUint64(v[9+8*i:])
			}
			x.index.Add(code)
			x.upTo = beUint64(k)
			x.codes = append(x.codes, indexedCode{x.upTo, binary.BigEndian.Uint32(v), binary.BigEndian.Uint32(v[4:])})
		}
		x.upTo = max(x.upTo, last)
		return nil
	})
}

// nearCode is a code that a search found.
type nearCode struct {
	indexedCode
	distance, turn int
}

// takeTurns puts the first of each group before the second of any.
func takeTurns(found []nearCode, group func(*nearCode) uint32) {
	turns := map[uint32]int{}
	for i := range found {
		found[i].turn = turns[group(&found[i])]
		turns[group(&found[i])]++
	}
	slices.SortStableFunc(found, func(a, b nearCode) int { return cmp.Compare(a.turn, b.turn) })
}

// searchCodes finds all codes that are similar to one. Homes take turns, and so do their issuers,
// each with its nearest first.
func (s *Store) searchCodes(ctx context.Context, code iscc.Code) ([]nearCode, error) {
	if err := s.catchUpCodes(ctx); err != nil {
		return nil, err
	}
	var found []nearCode
	s.codes.RLock()
	s.codes.index.Search(code, func(n, distance int) { found = append(found, nearCode{s.codes.codes[n], distance, 0}) })
	s.codes.RUnlock()
	slices.SortFunc(found, func(a, b nearCode) int { return cmp.Or(a.distance-b.distance, cmp.Compare(b.seq, a.seq)) })
	takeTurns(found, func(c *nearCode) uint32 { return c.issuer })
	takeTurns(found, func(c *nearCode) uint32 { return c.home })
	return found, nil
}

// SignedCode says who signed a content code for which artifact. It must not be changed.
type SignedCode struct {
	Seq                    uint64 // see Record.Seq
	Artifact               [32]byte
	Issuer, KeyFingerprint string
	Time                   time.Time // as signed
}

// NearCode is a content code that is similar to another.
type NearCode struct {
	*SignedCode
	Distance int // in bits
}

// NearCodes returns all content codes that count and are similar to one, in the order of
// SimilarCodes, so that the caller can rank them. Damaged records are left out.
func (s *Store) NearCodes(ctx context.Context, code iscc.Code) (near []NearCode, err error) {
	found, err := s.searchCodes(ctx, code)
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
			near = append(near, NearCode{c, one.distance})
		}
	}
	return near, nil
}

// codeCounts reports whether a code is its issuer's latest for the artifact, or the latest one may
// not replace it. Otherwise a home could hide a denial from all copies by signing another code.
func (s *Store) codeCounts(r *reader, c *SignedCode) (bool, error) {
	seq := s.latestCode(r, &protocol.ContentCodePayload{Artifact: c.Artifact, IssuerID: c.Issuer})
	if seq == c.Seq || seq == 0 || s.options.MayEnd == nil {
		return seq == c.Seq, nil
	}
	latest, err := s.signedCode(r, seq)
	if latest == nil {
		return false, err
	}
	signed := AssertionState{Issuer: []byte(c.Issuer), KeyFingerprint: []byte(c.KeyFingerprint), HomeIngestedAt: c.Time}
	return !s.options.MayEnd(&signed, Ending{KeyFingerprint: []byte(latest.KeyFingerprint), At: latest.Time}), nil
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

// signedCode returns nil if the record is damaged or gone. It reads each record once.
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
		KeyFingerprint: strings.Clone(c.KeyFingerprint), Time: c.Time,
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
	found, err := s.searchCodes(ctx, code)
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

// ContentCode returns an issuer's code for an artifact that counts, or nil.
func (s *Store) ContentCode(
	ctx context.Context, artifact [32]byte, issuer string,
) (_ *protocol.ContentCode, err error) {
	r, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	defer r.end(&err)
	seq := s.latestCode(r, &protocol.ContentCodePayload{Artifact: artifact, IssuerID: issuer})
	if seq == 0 {
		return nil, nil
	}
	c, err := s.codeAt(r, seq)
	if c == nil || c.Artifact != artifact || c.IssuerID != issuer {
		return nil, err
	}
	return c, nil
}

// latestCode returns the sequence of the latest code with the same artifact and issuer, or 0.
func (s *Store) latestCode(r *reader, p *protocol.ContentCodePayload) uint64 {
	r.indexKeys.Start(indexkey.Key{IndexKey: s.indexKeys.OfCode(p).IndexKeys[0]}, false)
	if e, found := r.indexKeys.Next(); found {
		return e.At.Seq()
	}
	return 0
}

func (s *Store) codeAt(r *reader, seq uint64) (*protocol.ContentCode, error) {
	if err := r.at(seq, &r.record); err != nil || r.record.Erased || r.record.Kind != protocol.KindContentCode {
		return nil, err
	}
	return protocol.ParseContentCode(bytes.Clone(r.record.Raw))
}
