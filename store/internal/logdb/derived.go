package logdb

import (
	"bytes"
	"encoding/binary"
	"slices"

	"mirnode/iscc"
	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/kv"
)

// CodesBucket and DeclarationsBucket follow from the records, so damage in them loses nothing.

// A value in CodesBucket has a header, whose last byte says what the codes were made of, and then the
// bits of each code. That byte is the iscc.Medium for a whole file.
const (
	CodesHeaderBytes = 4 + 4 + 1
	CodeBodyBytes    = iscc.MaxBits / 8

	OfCrops  = 0x80
	OfFrames = 0x81
)

// DeriveKey is in dbfile.MetaBucket from when damage is found in these buckets until they have been
// derived again.
var DeriveKey = []byte("derive")

// EncodeCodes returns a record's value in CodesBucket, without its checksum.
func EncodeCodes(c *protocol.ContentCode, log, issuer uint32) []byte {
	value := binary.BigEndian.AppendUint32(LogKey(log), issuer)
	switch {
	case c.Further == nil:
		value = append(value, byte(c.Code.Medium))
	case len(c.Further.Frames) > 0:
		value = append(value, OfFrames)
	default:
		value = append(value, OfCrops)
	}
	for _, code := range c.Codes() {
		for _, word := range code.Body {
			value = binary.BigEndian.AppendUint64(value, word)
		}
	}
	return value
}

// UnsealCodes returns a value of CodesBucket as EncodeCodes made it, or nil if it is damaged.
func UnsealCodes(key, stored []byte) []byte {
	count := (len(stored) - CodesHeaderBytes) / CodeBodyBytes
	if len(key) != 8 || count < 1 || count > protocol.MaxFrames {
		return nil
	}
	if len(stored) == CodesHeaderBytes+count*CodeBodyBytes { // it was written before version 8
		return stored
	}
	return Unseal(CodesBucket, key, stored)
}

// TermKeys returns a declaration's keys in DeclarationsBucket.
func TermKeys(d protocol.Declaration, seq uint64) (keys [][]byte) {
	for _, term := range append([]string{""}, d.Terms()...) {
		keys = append(keys, append(TermPrefix(d.Kind(), term), dbfile.Number(seq)...))
	}
	slices.SortFunc(keys, bytes.Compare)
	return slices.CompactFunc(keys, bytes.Equal)
}

// TermsWhole reports whether the keys of DeclarationsBucket are those that were written.
func TermsWhole(tx kv.Tx) (whole bool) {
	if !hasChecksums(tx) {
		return true
	}
	_ = kv.Guard(Name, func() error {
		bucket := tx.Bucket(DeclarationsBucket)
		whole = sumOfTerms(bucket) == bucket.Sequence()
		return nil
	})
	return whole
}

// NoteDamagedTerms makes answers incomplete until the file is closed.
func (d *Damage) NoteDamagedTerms() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.terms = true
	d.noteFinding()
}
