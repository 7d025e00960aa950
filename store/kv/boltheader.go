package kv

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"log/slog"
)

// A bbolt file has two headers, in its first two pages. Transaction T writes that of page T%2 when
// everything else that it wrote is on disk, and returns when the header is too. If one header is
// bad, bbolt silently goes on from the other one: nothing is lost if the bad one was the older, and
// the last commit if it was the newer.
const (
	boltPageHeader = 16
	boltMetaBytes  = 64
	boltFixed      = 16 // bytes of it that are the same in each header of a file
	boltRoot       = 16 // where it has the number of the root page
	boltFreeList   = 32 // where it has that of the list of free pages
	boltPages      = 40 // where it has the number of pages
	boltTxid       = 48 // where it has the transaction's number
	boltSummed     = 56 // bytes of it that the checksum behind them is of
	boltMagic      = 0xED0CDAED
)

// header reads the header in this page, and reports whether it is good.
func (b *Bolt) header(page int64) (meta [boltMetaBytes]byte, good bool, err error) {
	_, err = b.file.ReadAt(meta[:], b.headerAt(page))
	return meta, err == nil && goodHeader(meta[:]), err
}

func (b *Bolt) headerAt(page int64) int64 { return page*b.page + boltPageHeader }

func goodHeader(meta []byte) bool {
	order := binary.NativeEndian
	return order.Uint32(meta) == boltMagic && order.Uint64(meta[boltSummed:]) == headerSum(meta)
}

func headerSum(meta []byte) uint64 {
	sum := fnv.New64a()
	_, _ = sum.Write(meta[:boltSummed]) // a hash never fails
	return sum.Sum64()
}

// newestHeader returns the header that bbolt would use, and its page. It returns nil if there is none
// for pages of the expected size.
func (b *Bolt) newestHeader() (newest []byte, at int64) {
	const pageSizeAt = 8
	order := binary.NativeEndian
	for page := range int64(2) {
		meta, good, _ := b.header(page)
		if !good || int64(order.Uint32(meta[pageSizeAt:])) != b.page {
			continue
		}
		if newest == nil || order.Uint64(meta[boltTxid:]) > order.Uint64(newest[boltTxid:]) {
			newest, at = meta[:], page
		}
	}
	return newest, at
}

// writeHeader completes a header by its checksum, and syncs it to this page.
func (b *Bolt) writeHeader(page int64, meta []byte) error {
	binary.NativeEndian.PutUint64(meta[boltSummed:], headerSum(meta))
	_, err := b.file.WriteAt(meta, b.headerAt(page))
	return errors.Join(err, b.file.Sync())
}

// ErrHeader means that one header is bad, and that it is not known whether it was the newer one.
var ErrHeader = errors.New("one of its two headers is destroyed")

// CheckHeaders returns ErrHeader unless both headers are good.
func (b *Bolt) CheckHeaders() error {
	for page := range int64(2) {
		if _, good, err := b.header(page); !good {
			return errors.Join(ErrHeader, err)
		}
	}
	return nil
}

// MendHeader repairs the headers of a file that was just opened, if no commit that was answered can
// be missing; else it returns ErrHeader. The file must be opened again if reopen is set.
func (b *Bolt) MendHeader(logger *slog.Logger) (reopen bool, err error) {
	for page := range int64(2) {
		bad, good, err := b.header(page)
		if good {
			continue
		}
		other, _, otherErr := b.header(1 - page)
		if err := errors.Join(err, otherErr); err != nil {
			return false, fmt.Errorf("reading the headers of %s: %w", b.path, err)
		}
		if MendByte(bad[:], func(int) bool { return goodHeader(bad[:]) }) {
			logger.Warn("a byte of the file's header had changed, and has been repaired", "file", b.path)
			return true, b.writeHeader(page, bad[:])
		}
		if !cutOff(bad[:], other[:]) {
			return false, ErrHeader
		}
		logger.Warn("the last write was interrupted before it was acknowledged; continuing from the previous write",
			"file", b.path)
		return false, b.RewriteHeader()
	}
	return false, nil
}

// cutOff reports whether a power cut left a bad header half written: it belongs to the transaction
// after that of the good one, or still to the one before. Its commit was not answered.
func cutOff(bad, good []byte) bool {
	was, is := binary.NativeEndian.Uint64(bad[boltTxid:]), binary.NativeEndian.Uint64(good[boltTxid:])
	return string(bad[:boltFixed]) == string(good[:boltFixed]) && (was == is+1 || was == is-1)
}

// RewriteHeader makes a bad header good, by a commit that changes nothing.
func (b *Bolt) RewriteHeader() error {
	return b.Update(func(Tx) error { return nil })
}
