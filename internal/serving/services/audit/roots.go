package audit

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/translog"
)

// ErrNoRoot means that there is nothing to publish: the node has no log, or the access log no row.
var ErrNoRoot = errors.New("the node has no log, or its access log has no rows")

// root is a root that is in the public log.
type root struct {
	Size uint64 // of the tree
	store.AuditRoot
}

// maxShift bounds what later adds to a time: a root that a wrong clock dated must not date all rows.
const maxShift = 10 * time.Minute

// later returns the time of a row that is written after the root. It is later than the root's entry, so
// that a row which is not, and is missing under that root, was rewritten.
func (r *root) later(t time.Time) time.Time {
	if earliest := r.IngestedAt.Add(time.Millisecond); t.Before(earliest) && earliest.Sub(t) < maxShift {
		return earliest
	}
	return t
}

// load reads the right edge of the tree, and its last public root.
func (l *Log) load() error {
	err := l.db.View(func(tx kv.Tx) (err error) {
		rows := tx.Bucket(rowsBucket)
		if l.tree, err = translog.ReadPartialTiles(context.Background(), tiles{tx}, rows.Sequence()); err != nil {
			return &kv.CorruptError{File: l.o.Path, Reason: err.Error()}
		}
		l.frontier, l.rootKept = l.tree.Frontier(), true
		l.openedAt = rows.Sequence()
		if _, value := tx.Bucket(rootsBucket).Cursor().Last(); value != nil {
			if err := json.Unmarshal(value, &l.root); err != nil {
				return &kv.CorruptError{File: l.o.Path, Reason: "its last root: " + err.Error()}
			}
		}
		l.noteDamage(l.in(tx).eachRow(l.root.Size, rows.Sequence(), func(first numbered) bool {
			l.unrooted = first.time()
			return false
		}))
		return nil
	})
	if err != nil || l.o.Public == nil {
		return err
	}
	last, err := l.o.Public.LastAuditRoot()
	if err == nil && last.Root == l.frontier.Root() && last.Root != l.root.Root { // a crash within publish
		l.published(last)
	}
	return err
}

func (l *Log) rootDue() bool {
	l.writing.Lock()
	defer l.writing.Unlock()
	return l.o.Public != nil && !l.unrooted.IsZero() && l.o.Now().Sub(l.unrooted).Abs() >= l.o.RootEvery
}

// Publish puts the root of all rows so far into the public log now, unless it is there. Errors:
// ErrNoRoot, and those of writing either log.
func (l *Log) Publish(ctx context.Context) (store.AuditRoot, error) {
	if err := l.Sync(ctx); err != nil {
		return store.AuditRoot{}, err
	}
	return l.publish(ctx)
}

// publish lets no row be written between the root's entry and the note of it in the file. So after a
// crash the tree still has that root, and load recognises it.
func (l *Log) publish(ctx context.Context) (store.AuditRoot, error) {
	l.writing.Lock()
	defer l.writing.Unlock()
	if l.o.Public == nil || l.tree.Size() == 0 {
		return store.AuditRoot{}, ErrNoRoot
	}
	if l.tree.Size() > l.root.Size {
		logged, err := l.o.Public.AppendAuditRoot(ctx, l.frontier.Root())
		if err != nil {
			return logged, err
		}
		l.published(logged)
	}
	return l.root.AuditRoot, nil
}

// published notes a root of the whole tree. If the disk fails, it is written with the next rows.
func (l *Log) published(logged store.AuditRoot) {
	l.root, l.rootKept, l.unrooted = root{l.tree.Size(), logged}, false, time.Time{}
	l.rootKept = l.db.Update(l.keepRoot) == nil
}

func (l *Log) keepRoot(tx kv.Tx) error {
	if l.rootKept {
		return nil
	}
	value, err := json.Marshal(l.root)
	if err != nil {
		return err
	}
	return tx.Bucket(rootsBucket).Put(number(l.root.Size), value)
}
