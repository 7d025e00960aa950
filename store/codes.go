package store

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/internal/base/mapped"
	"mirnode/iscc"
	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

// A value in logdb.CodesBucket has a header, whose last byte says what the codes were made of, and
// then the bits of each code. That byte is the iscc.Medium for a whole file.
const (
	codesHeaderBytes = 4 + 4 + 1
	codeBodyBytes    = iscc.MaxBits / 8

	ofCrops  = 0x80
	ofFrames = 0x81
)

// maxSignedCodes bounds the memory of codeIndex.signed to about 20 MB.
const maxSignedCodes = 1 << 16

// codeIndex finds similar codes. Each search first adds those that came since the last.
type codeIndex struct {
	sync.RWMutex
	// Frames have a shelf of their own, because the frames of a copy are compared with nothing else.
	files, frames shelf
	upTo          uint64 // the sequence up to which it is complete
	// signed has a *SignedCode, by sequence, for the records that NearCodes has found. It is emptied
	// after every maxSignedCodes additions.
	signed      sync.Map
	signedAdded atomic.Uint64
}

// open says where the index keeps its files.
func (x *codeIndex) open(folder *mapped.Folder) {
	x.files.index.Folder, x.frames.index.Folder = folder, folder
}

// close frees the files. Searches find nothing from then on.
func (x *codeIndex) close() {
	x.Lock()
	defer x.Unlock()
	x.files.clear()
	x.frames.clear()
}

// hasCodes reports whether the records of a kind are a [protocol.ContentCode].
func hasCodes(kind protocol.Kind) bool {
	return kind == protocol.KindContentCode || kind == protocol.KindFurtherCodes
}

// parseCodes parses a record of a kind that hasCodes.
func parseCodes(kind protocol.Kind, raw []byte) (*protocol.ContentCode, error) {
	if kind == protocol.KindFurtherCodes {
		return protocol.ParseFurtherCodes(raw)
	}
	return protocol.ParseContentCode(raw)
}

func (t *transaction) putCode(c *protocol.ContentCode, log uint32) error {
	codes := c.Codes()
	value := binary.BigEndian.AppendUint32(make([]byte, 0, codesHeaderBytes+len(codes)*codeBodyBytes), log)
	value = binary.BigEndian.AppendUint32(value, uint32(t.store.indexKeys.Issuer(c.IssuerID)))
	switch {
	case c.Further == nil:
		value = append(value, byte(c.Code.Medium))
	case len(c.Further.Frames) > 0:
		value = append(value, ofFrames)
	default:
		value = append(value, ofCrops)
	}
	for _, code := range codes {
		for _, word := range code.Body {
			value = binary.BigEndian.AppendUint64(value, word)
		}
	}
	bucket := t.tx.Bucket(logdb.CodesBucket)
	kv.Ascending(bucket)
	return bucket.Put(dbfile.Number(t.seq), value)
}

// add adds a value that putCode has written, and reports whether it is valid.
func (x *codeIndex) add(seq uint64, value []byte) bool {
	count := (len(value) - codesHeaderBytes) / codeBodyBytes
	if count < 1 || count > protocol.MaxFrames || len(value) != codesHeaderBytes+count*codeBodyBytes {
		return false
	}
	of, to := value[codesHeaderBytes-1], &x.files
	if of == ofFrames {
		to = &x.frames
	}
	record := indexedCode{
		seq: seq, home: binary.BigEndian.Uint32(value), issuer: binary.BigEndian.Uint32(value[4:]),
		medium: iscc.Medium(of), further: of == ofCrops || of == ofFrames,
	}
	if record.further {
		record.medium = iscc.Image
	}
	to.add(record, value[codesHeaderBytes:])
	return true
}

// PreloadCodes begins to build the index of content codes in the background, which the first
// search would otherwise have to do. A search that arrives earlier still waits for all codes. Close
// stops the reading, and must not run at the same time as this call.
func (s *Store) PreloadCodes() {
	s.routines.Go(func() {
		began := time.Now()
		switch err := s.catchUpCodes(noContext); {
		case errors.Is(err, ErrClosed):
		case err != nil:
			s.logger.Warn("the content codes could not be loaded, so the next search will try again", "error", err)
		case time.Since(began) >= time.Second:
			s.logger.Info("content codes loaded", "took", time.Since(began).Round(time.Millisecond))
		}
	})
}

// catchUpCodes adds the codes that the index lacks. It works in steps, so that neither Close nor a
// search whose context has ended has to wait for all of them.
func (s *Store) catchUpCodes(ctx context.Context) error {
	for last := s.counts.lastSeq.Load(); !s.codes.reaches(last); {
		if err := s.addCodes(ctx, last); err != nil {
			return err
		}
	}
	return nil
}

func (x *codeIndex) reaches(seq uint64) bool {
	x.RLock()
	defer x.RUnlock()
	return x.upTo >= seq
}

// addCodes adds the codes of the next Options.ScanKeys records, but none beyond the sequence last.
func (s *Store) addCodes(ctx context.Context, last uint64) error {
	x := &s.codes
	x.Lock()
	defer x.Unlock()
	if s.stopping() {
		return ErrClosed
	}
	err := s.view(ctx, func(tx kv.Tx) error {
		cursor, added := tx.Bucket(logdb.CodesBucket).Cursor(), 0
		for k, v := cursor.Seek(dbfile.Number(x.upTo + 1)); len(k) == 8 && beUint64(k) <= last; k, v = cursor.Next() {
			if !x.add(beUint64(k), v) {
				return &CorruptError{File: s.db.Path, Reason: "what it holds of a content code is invalid"}
			}
			x.upTo = beUint64(k)
			if added++; added == s.options.ScanKeys {
				return nil
			}
		}
		x.upTo = max(x.upTo, last)
		return nil
	})
	if x.upTo >= last { // only now, so that a start sorts all codes once
		x.files.index.Arrange()
		x.frames.index.Arrange()
	}
	return err
}

// nearCode is a record that a search found.
type nearCode struct {
	indexedCode
	distance, turn int    // distance is that of its nearest code
	byWhole        bool   // see NearCode
	hits           uint64 // has a bit for each of its codes that is similar
	shelf          *shelf
}

// codeSearch collects the records on one shelf that have a code similar to an asked one. It keeps
// one entry for a record, however many of its codes are similar.
type codeSearch struct {
	*shelf
	lock  *sync.RWMutex
	found map[uint32]*nearCode // by position in shelf.records
}

func (x *codeIndex) search(of *shelf) codeSearch {
	return codeSearch{of, &x.RWMutex, map[uint32]*nearCode{}}
}

// ask searches for each code. It holds the lock for one code at a time, because a long search would
// otherwise make all others wait as soon as one of them has a new record to add.
func (c codeSearch) ask(ctx context.Context, wholeOnly bool, codes ...iscc.Code) error {
	for _, code := range codes {
		if err := ctx.Err(); err != nil {
			return err
		}
		if code.Blank() {
			continue
		}
		c.lock.RLock()
		c.index.Search(code.Body[0], func(number int) {
			other, owner := c.code(number)
			record := c.records.At(int(owner))
			if !code.Similar(other) || wholeOnly && record.further {
				return
			}
			near, distance := c.found[owner], code.Distance(other)
			if near == nil {
				near = &nearCode{indexedCode: record, distance: distance, shelf: c.shelf}
				c.found[owner] = near
			}
			near.distance, near.byWhole = min(near.distance, distance), near.byWhole || wholeOnly
			near.hits |= 1 << (uint32(number) - near.first)
		})
		c.lock.RUnlock()
	}
	return nil
}

func (c codeSearch) appendFound(found []nearCode) []nearCode {
	for _, near := range c.found {
		found = append(found, *near)
	}
	return found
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

// searchCodes finds all records that have a code similar to one of the query. Homes take turns, and
// so do their issuers, each with its nearest first.
func (s *Store) searchCodes(ctx context.Context, q *iscc.Query) ([]nearCode, error) {
	if err := s.catchUpCodes(ctx); err != nil {
		return nil, err
	}
	files, frames := s.codes.search(&s.codes.files), s.codes.search(&s.codes.frames)
	err := cmp.Or(files.ask(ctx, false, q.Views...), frames.ask(ctx, false, slices.Concat(q.Views, q.Frames)...))
	if err == nil && q.Whole.Bits > 0 {
		err = files.ask(ctx, true, q.Whole)
	}
	if s.stopping() { // Close may have emptied the index, and finding nothing would be a wrong answer
		err = ErrClosed
	}
	if err != nil {
		return nil, err
	}
	found := frames.appendFound(files.appendFound(nil))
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

// ContentCode returns an issuer's code for an artifact that counts, or nil.
func (s *Store) ContentCode(ctx context.Context, artifact [32]byte, issuer string) (*protocol.ContentCode, error) {
	return s.LatestCodes(ctx, &protocol.ContentCodePayload{Artifact: artifact, IssuerID: issuer})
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
