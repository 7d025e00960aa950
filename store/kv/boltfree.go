package kv

import (
	"encoding/binary"
	"errors"
	"math"
	"os"
	"time"

	"go.etcd.io/bbolt"

	"mirnode/internal/base/seam"
	"mirnode/store/internal/boltfile"
)

// bbolt rewrites its whole list of free pages with each commit. While a view is open, it cannot reuse
// the pages of the earlier lists, so they join the list too, and the file grows exponentially. The list
// also stays long afterwards, which makes every later commit slow.
//
// So a commit writes the list only while that is cheap, and Close writes it in any case. After a crash
// without a list, the next start finds the free pages by reading the file once.

const (
	// A list is cheap if it has at most cheapListBytes, or one part in cheapListShare of a usual commit.
	cheapListBytes, cheapListShare = pageBytes, 6
	// recentCommits is roughly how many commits decide what is usual.
	recentCommits = 8

	listEntryBytes = 8
	listPage       = 0x10           // the type of the list's page
	noList         = math.MaxUint64 // in a header, in place of that page's number
)

// FreeBytes returns the size of the file's unused pages, which Compact would remove.
func (b *Bolt) FreeBytes() int64 {
	stats := b.db.Stats()
	return int64(stats.FreePageN+stats.PendingPageN) * b.page
}

// commit commits a transaction, with the list of free pages if that is cheap. The caller holds writing.
func (b *Bolt) commit(tx *bbolt.Tx) error {
	listBytes := b.FreeBytes() / b.page * listEntryBytes
	b.db.NoFreelistSync = !b.closing && listBytes > max(cheapListBytes, b.usualCommit/cheapListShare)
	id := tx.ID()
	err := seam.Write(b.path, tx.Commit)
	if err == nil {
		b.txid = id
		b.noteSize()
	} else {
		_ = tx.Rollback() // in case the commit was not even tried
	}
	stats := tx.Stats()
	b.written.Add(stats.GetPageAlloc())
	b.usualCommit += (stats.GetPageAlloc() - b.usualCommit) / recentCommits
	return err
}

// noteSize reads how far the last commit has made the file grow. The caller holds writing.
func (b *Bolt) noteSize() {
	if view, err := b.db.Begin(false); err == nil {
		b.size.Store(view.Size())
		_ = view.Rollback() // of a view that is open it never fails
	}
}

// saveFreeList writes the list if the last commit has left it out.
func (b *Bolt) saveFreeList() {
	b.writing.Lock()
	b.closing = true
	unsaved := b.txid != 0 && b.db.NoFreelistSync
	b.writing.Unlock()
	if unsaved {
		_ = b.RewriteHeader() // a failure only makes the next start slower
	}
}

// prepareFreeList makes a file safe to open whose list of free pages is missing or damaged. bbolt
// searches for the free pages in a goroutine of its own, where a damaged page would end the process.
// A file with such a page gets an empty list instead, so its free pages stay unused until a compaction.
func prepareFreeList(path string, lockTimeout time.Duration) error {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil // bbolt creates the file, or reports the error
	}
	defer file.Close() //nolint:errcheck // what is written is synced
	b := &Bolt{path: path, file: file, page: pageBytes}
	if meta, _ := b.newestHeader(); meta == nil || b.hasFreeList(meta) {
		return nil
	}
	lock, err := bbolt.Open(path, 0, &bbolt.Options{ReadOnly: true, Timeout: lockTimeout})
	if err != nil {
		return err
	}
	return errors.Join(b.replaceFreeList(), lock.Close())
}

// hasFreeList reports whether a header names a list that looks whole.
func (b *Bolt) hasFreeList(meta []byte) bool {
	order := binary.NativeEndian
	number, pages := order.Uint64(meta[boltFreeList:]), order.Uint64(meta[boltPages:])
	if number >= pages {
		return false
	}
	head := make([]byte, boltPageHeader+listEntryBytes)
	if _, err := b.file.ReadAt(head, int64(number)*b.page); err != nil {
		return false
	}
	start, count := uint64(boltPageHeader), uint64(order.Uint16(head[10:]))
	if count == math.MaxUint16 { // the first entry has the real count
		start, count = start+listEntryBytes, order.Uint64(head[boltPageHeader:])
	}
	if order.Uint64(head) != number || order.Uint16(head[8:]) != listPage || count >= pages {
		return false
	}
	list := make([]byte, count*listEntryBytes)
	if _, err := b.file.ReadAt(list, int64(number)*b.page+int64(start)); err != nil {
		return false
	}
	for last := uint64(1); len(list) > 0; list = list[listEntryBytes:] {
		free := order.Uint64(list)
		if free <= last || free >= pages {
			return false
		}
		last = free
	}
	return number+uint64(order.Uint32(head[12:])) < pages
}

// replaceFreeList is the work of prepareFreeList, once no other process can write the file.
func (b *Bolt) replaceFreeList() error {
	order := binary.NativeEndian
	meta, at := b.newestHeader()
	info, err := b.file.Stat()
	if err != nil || meta == nil || b.hasFreeList(meta) {
		return err
	}
	tree := boltfile.Tree{
		File: b.file, PageBytes: pageBytes, Root: order.Uint64(meta[boltRoot:]), Pages: order.Uint64(meta[boltPages:]),
	}
	end := uint64(info.Size() / b.page)
	if end < tree.Pages {
		return b.truncated(info.Size(), int64(tree.Pages)*b.page)
	}
	if faults, _ := tree.Walk(nil); len(faults) == 0 {
		if order.Uint64(meta[boltFreeList:]) == noList {
			return nil
		}
		order.PutUint64(meta[boltFreeList:], noList)
		return b.writeHeader(at, meta)
	}
	empty := make([]byte, pageBytes)
	order.PutUint64(empty, end)
	order.PutUint16(empty[8:], listPage)
	_, err = b.file.WriteAt(empty, int64(end)*b.page)
	if err := errors.Join(err, b.file.Sync()); err != nil {
		return err
	}
	order.PutUint64(meta[boltFreeList:], end)
	order.PutUint64(meta[boltPages:], end+1)
	return b.writeHeader(at, meta)
}
