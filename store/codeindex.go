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

func (t *transaction) putCode(c *protocol.ContentCode, seq uint64, log uint32) error {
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
	return bucket.Put(dbfile.Number(seq), value)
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
