package store

import (
	"context"
	"encoding/binary"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/internal/base/mapped"
	"mirnode/iscc"
	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

// maxSignedCodes bounds the memory of codeIndex.signed to about 20 MB.
const maxSignedCodes = 1 << 16

// codeIndex finds similar codes. Each search first adds those that came since the last.
type codeIndex struct {
	sync.RWMutex
	// Frames have a shelf of their own, because the frames of a copy are compared with nothing else.
	files, frames shelf
	upTo          uint64 // the sequence up to which it is complete
	fromRecords   bool   // logdb.CodesBucket is damaged
	// size counts the codes on both shelves. Reading it never waits for the lock.
	size atomic.Int64
	// signed has a *SignedCode, by sequence, for the records that NearCodes has found. It is emptied
	// after every maxSignedCodes additions.
	signed      sync.Map
	signedAdded atomic.Uint64

	keypoints, sound wordIndex // have their own locks
}

// open says where the index keeps its files.
func (x *codeIndex) open(folder *mapped.Folder) {
	x.files.index.Folder, x.frames.index.Folder = folder, folder
	x.openWords(folder)
}

// close frees the files. Searches find nothing from then on.
func (x *codeIndex) close() {
	x.Lock()
	defer x.Unlock()
	x.files.clear()
	x.frames.clear()
	x.keypoints.close()
	x.sound.close()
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

func (t *transaction) putCode(c *protocol.ContentCode, seq uint64, log uint32) error {
	key := dbfile.Number(seq)
	bucket := t.tx.Bucket(logdb.CodesBucket)
	kv.Ascending(bucket)
	return bucket.Put(key, logdb.Seal(logdb.CodesBucket, key, t.store.encodeCodes(c, log)))
}

func (s *Store) encodeCodes(c *protocol.ContentCode, log uint32) []byte {
	return logdb.EncodeCodes(c, log, uint32(s.indexKeys.Issuer(c.IssuerID)))
}

// add adds a value that encodeCodes has made.
func (x *codeIndex) add(seq uint64, value []byte) {
	of, to := value[logdb.CodesHeaderBytes-1], &x.files
	if of == logdb.OfFrames {
		to = &x.frames
	}
	record := indexedCode{
		seq: seq, home: binary.BigEndian.Uint32(value), issuer: binary.BigEndian.Uint32(value[4:]),
		medium: iscc.Medium(of), further: of == logdb.OfCrops || of == logdb.OfFrames,
	}
	if record.further {
		record.medium = iscc.Image
	}
	bodies := value[logdb.CodesHeaderBytes:]
	to.add(record, bodies)
	x.size.Add(int64(len(bodies) / logdb.CodeBodyBytes))
}

// IndexedCodes returns how many codes of files, crops and frames a search has to consider. It never
// waits, so it leaves out the codes that have come since the last search.
func (s *Store) IndexedCodes() int { return int(s.codes.size.Load()) }

// PreloadCodes begins to build the index of content codes in the background, which the first
// search would otherwise have to do. A search that arrives earlier still waits for all codes. Close
// stops the reading, and must not run at the same time as this call.
func (s *Store) PreloadCodes() {
	s.routines.Go(func() {
		began := time.Now()
		err := errors.Join(s.catchUpCodes(noContext), s.catchUpWords(noContext, &s.codes.keypoints),
			s.catchUpWords(noContext, &s.codes.sound))
		switch {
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
	whole := !x.fromRecords
	err := s.view(ctx, func(tx kv.Tx) error {
		if x.fromRecords {
			return s.addCodesOfRecords(tx, min(last, x.upTo+uint64(s.options.ScanKeys)))
		}
		x.fromRecords = kv.Guard(s.db.Path, func() error { return s.addListedCodes(tx, last) }) != nil
		return nil
	})
	if whole && x.fromRecords {
		s.logger.Error("the list of content codes is damaged, so they are read from their records; check the disk")
		s.deriveAtNextStart()
	}
	if x.upTo >= last { // only now, so that a start sorts all codes once
		x.files.index.Arrange()
		x.frames.index.Arrange()
	}
	return err
}

// addListedCodes is addCodes from logdb.CodesBucket. It stops with an error at the first damaged value.
func (s *Store) addListedCodes(tx kv.Tx, last uint64) error {
	x := &s.codes
	cursor := tx.Bucket(logdb.CodesBucket).Cursor()
	added := 0
	for k, v := cursor.Seek(dbfile.Number(x.upTo + 1)); k != nil; k, v = cursor.Next() {
		value := logdb.UnsealCodes(k, v)
		if value == nil || beUint64(k) <= x.upTo {
			return errors.New("a content code is damaged")
		}
		if beUint64(k) > last {
			break
		}
		x.upTo = beUint64(k)
		x.add(x.upTo, value)
		if added++; added == s.options.ScanKeys {
			return nil
		}
	}
	x.upTo = max(x.upTo, last)
	return nil
}

// addCodesOfRecords is addCodes from the records themselves, which is slower.
func (s *Store) addCodesOfRecords(tx kv.Tx, last uint64) error {
	return s.db.EachRecord(tx, s.codes.upTo+1, last, func(r *envelope.Decoded) error {
		s.codes.upTo = r.Seq
		if r.Damaged || r.Erased || !hasCodes(r.Kind) {
			return nil
		}
		c, err := parseCodes(r.Kind, r.Raw)
		if err != nil {
			return s.db.Corrupt(r.Seq, err)
		}
		s.codes.add(r.Seq, s.encodeCodes(c, r.First.Log))
		return nil
	})
}

// addMended adds the codes of a record that is being mended, if the index has gone past it without them.
func (x *codeIndex) addMended(seq uint64, value []byte) {
	x.Lock()
	defer x.Unlock()
	bodies := value[logdb.CodesHeaderBytes:]
	if seq <= x.upTo && !x.files.has(seq, bodies) && !x.frames.has(seq, bodies) {
		x.add(seq, value)
	}
}
