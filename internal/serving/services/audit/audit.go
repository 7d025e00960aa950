// Package audit is a node's access log: who sent which request, and what came of it.
//
// # Rows and their tree
//
// A row is one line of JSON in the Elastic Common Schema (row.go). Rows are numbered from 0, and each
// is a leaf of a Merkle tree (RFC 6962):
//
//	leaf = SHA-256(0x00 ‖ salt ‖ row)      salt: 16 random bytes
//
// Within a day of a row, the tree's root goes into the node's public log, which peers mirror. From
// then on a changed row has no proof under that root (proof.go). A proof shows nothing of other rows:
// their hashes cannot be guessed without their salts, and a salt is deleted with its row.
//
// # Writing
//
// [Log.Add] queues a row, and one goroutine writes all that wait in one transaction, four times a
// second. [Log.Write] has that happen at once, and returns when the row is on disk.
//
// Once 8,192 rows are complete, they are indexed (file.go) and compressed (pack.go).
//
// A [Log] is safe for concurrent use. file.go and pack.go have the format of its file.
package audit

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/translog"
)

// Defaults of Options.
const (
	DefaultKeep      = 400 * 24 * time.Hour
	DefaultRootEvery = 24 * time.Hour
)

const (
	syncEvery = 250 * time.Millisecond
	// maxWaiting bounds the rows in memory while the disk takes none, of some 400 bytes each.
	maxWaiting = 100_000
	// Rows without a known sender are limited, or anybody could fill the disk.
	strangersPerSecond, strangersBurst = 1, 1_000
	// omittedEvery is the shortest time between two rows that count omitted ones.
	omittedEvery = time.Minute
)

// ErrNotWritten is wrapped by errors for rows that are not on disk.
var ErrNotWritten = errors.New("the access log cannot be written")

// PublicLog is the node's own log: a *store.Store.
type PublicLog interface {
	AppendAuditRoot(ctx context.Context, root translog.Hash) (store.AuditRoot, error)
	LastAuditRoot() (store.AuditRoot, error)
}

// Options are the settings of a Log. Path is required.
type Options struct {
	Path      string           // of audit.db, which is created if it is missing
	DB        kv.DB            // used in place of that file; may be nil
	Node      string           // the node's domain
	Public    PublicLog        // nil: the node has no log, and rows get no proofs
	Keep      time.Duration    // how long rows are kept; default DefaultKeep
	RootEvery time.Duration    // how long a row waits for a public root; default DefaultRootEvery
	Logger    *slog.Logger     // default: none
	Now       func() time.Time // default time.Now
	// Clock returns an error while Now may be wrong. No root is due then, and no row expires. It may be nil.
	Clock func() error
}

// Log is an access log.
type Log struct {
	o         Options
	db        kv.DB
	codec     codec
	strangers *rate.Limiter
	wake      chan struct{} // has the writer write at once
	stop      context.CancelFunc
	stopped   chan struct{}

	openedAt    uint64         // the sequence of the first row after Open
	damageNotes rate.Sometimes // logs a damaged pack the first time that one is met
	spans       knownSpans

	mu        sync.Mutex
	waiting   *group
	omitted   uint64        // rows that are neither written nor counted by one
	grown     chan struct{} // see Grown
	fault     error         // of the last write
	unwritten int           // the rows that the last failed write left waiting
	backlogAt int           // how many waiting rows are a backlog

	// writing is held for each change of the tree or its roots, and guards the rest.
	writing   sync.Mutex
	tree      translog.PartialTiles
	frontier  translog.Frontier
	root      root      // the last public one
	rootKept  bool      // it is in the file
	unrooted  time.Time // of the first row behind root; zero: there is none
	counted   time.Time // when omitted rows were last counted
	addresses addressHasher
}

// group is the rows of one transaction.
type group struct {
	rows []Row
	done chan struct{}
	err  error // set before done is closed
}

// Open opens or creates an access log. Errors: kv.ErrLocked, *kv.CorruptError, kv.ErrFormat, and those
// of the file.
func Open(o Options) (*Log, error) {
	o.Keep, o.RootEvery = cmp.Or(o.Keep, DefaultKeep), cmp.Or(o.RootEvery, DefaultRootEvery)
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	if o.Now == nil {
		o.Now = time.Now
	}
	db, err := kv.OpenFormats(o.DB, o.Path, formats, rowsBucket, termsBucket, tilesBucket, rootsBucket)
	if err != nil {
		return nil, err
	}
	l := &Log{
		o: o, db: db, strangers: rate.NewLimiter(strangersPerSecond, strangersBurst), wake: make(chan struct{}, 1),
		stopped: make(chan struct{}), waiting: &group{done: make(chan struct{})}, grown: make(chan struct{}),
		codec: newCodec(), backlogAt: maxWaiting / 2,
	}
	if err := l.load(); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	var ctx context.Context
	ctx, l.stop = context.WithCancel(context.Background())
	go l.run(ctx)
	return l, nil
}

// Close writes the rows that wait, and closes the file.
func (l *Log) Close() error {
	l.stop()
	<-l.stopped
	return l.db.Close()
}

// Add queues a row, which is on disk within a second. It never blocks. Rows beyond a limit are only
// counted, in a row of their own: those of strangers, and those for which the disk has no room.
func (l *Log) Add(r Row) { l.add(&r) }

// Omit counts a request for whose row there is no room. The count is written in a row of its own, at most
// once a minute.
func (l *Log) Omit() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.omitted++
}

func (l *Log) add(r *Row) *group {
	r.time = l.o.Now()
	allowed := !r.ofStranger() || l.strangers.AllowN(r.time, 1)
	l.mu.Lock()
	defer l.mu.Unlock()
	if !allowed || len(l.waiting.rows) >= maxWaiting {
		l.omitted++
		return nil
	}
	l.waiting.rows = append(l.waiting.rows, *r)
	return l.waiting
}

// Write is Add, and returns when the row is on disk. After an error it may be written later.
func (l *Log) Write(ctx context.Context, r Row) error {
	g := l.add(&r)
	if g == nil {
		return ErrNotWritten
	}
	return l.await(ctx, g)
}

// Sync returns when all rows that were added before are on disk.
func (l *Log) Sync(ctx context.Context) error {
	l.mu.Lock()
	g := l.waiting
	l.mu.Unlock()
	return l.await(ctx, g)
}

func (l *Log) await(ctx context.Context, g *group) error {
	select {
	case l.wake <- struct{}{}:
	default:
	}
	select {
	case <-g.done:
		return g.err
	case <-l.stopped:
		return kv.ErrClosed
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Grown returns a channel that is closed when further rows are on disk.
func (l *Log) Grown() <-chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.grown
}

// Fault returns why the last rows could not be written, or nil.
func (l *Log) Fault() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.fault
}

// Backlogged reports whether so many rows are waiting for the disk that the rest of the queue should be
// kept for requests that cannot be refused.
func (l *Log) Backlogged() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.fault != nil && max(l.unwritten, len(l.waiting.rows)) >= l.backlogAt
}

func (l *Log) run(ctx context.Context) {
	defer close(l.stopped)
	tick := time.NewTicker(syncEvery)
	defer tick.Stop()
	var upkeep time.Time
	for ctx.Err() == nil {
		wake := l.wake
		if l.Fault() != nil {
			wake = nil // a disk that fails is not tried for each request
		}
		select {
		case <-ctx.Done():
		case <-wake:
		case <-tick.C:
		}
		l.flush(false)
		if now := l.o.Now(); now.Sub(upkeep).Abs() >= min(time.Minute, l.o.RootEvery) && !l.upkeep(ctx) {
			upkeep = now
		}
	}
	l.flush(true)
}

// upkeep logs a root that is due, and deletes old rows. It reports whether work is left.
func (l *Log) upkeep(ctx context.Context) (more bool) {
	if l.o.Clock != nil && l.o.Clock() != nil {
		return true
	}
	if l.rootDue() {
		if _, err := l.publish(ctx); err != nil && ctx.Err() == nil {
			l.o.Logger.Warn("the root of the access log has not been added to the node's log yet", "error", err)
		}
	}
	more, err := l.expire()
	if err != nil {
		l.o.Logger.Warn("old rows of the access log could not be deleted yet", "error", err)
	}
	return more && err == nil
}

// flush writes the rows that wait. If that fails, they wait again.
func (l *Log) flush(last bool) {
	l.writing.Lock()
	defer l.writing.Unlock()
	now := l.o.Now()
	l.addresses.renew(now)
	l.mu.Lock()
	g := l.waiting
	l.waiting = &group{done: make(chan struct{}), rows: make([]Row, 0, len(g.rows))}
	if l.omitted > 0 && (last || now.Sub(l.counted).Abs() >= omittedEvery) {
		g.rows = append(g.rows, Row{time: now, omitted: l.omitted})
		l.omitted, l.counted = 0, now
	}
	l.mu.Unlock()
	defer close(g.done)
	if len(g.rows) == 0 {
		return
	}
	err := l.append(g.rows)
	l.mu.Lock()
	defer l.mu.Unlock()
	if err == nil {
		close(l.grown)
		l.grown, l.fault = make(chan struct{}), nil
		return
	}
	if l.fault == nil {
		l.o.Logger.Error("the access log cannot be written, so /history is refused until that is fixed", "error", err)
	}
	g.err = fmt.Errorf("%w: %w", ErrNotWritten, err)
	all := slices.Concat(g.rows, l.waiting.rows)
	kept := min(len(all), maxWaiting)
	for i := range all[kept:] {
		l.omitted += max(1, all[kept+i].omitted)
	}
	l.waiting.rows, l.fault = all[:kept], g.err
	l.unwritten = kept
}

// append writes rows, the tiles of the tree, and the index and the packs of full segments, in one transaction.
func (l *Log) append(rows []Row) error {
	first := l.tree.Size()
	values, leaves := make([][]byte, len(rows)), make([]translog.Hash, len(rows))
	salts := make([]byte, saltBytes*len(rows))
	_, _ = rand.Read(salts) // never fails
	buffer := make([]byte, 0, 768*len(rows))
	for i := range rows {
		r, sequence, start := &rows[i], first+uint64(i), len(buffer)
		r.time = l.root.later(r.time)
		buffer = appendHeader(buffer, r.time, r.terms(), salts[i*saltBytes:][:saltBytes])
		buffer = r.appendJSON(buffer, sequence, l.o.Node, l.addresses.hash(r.Client))
		values[i] = buffer[start:]
		leaves[i] = translog.LeafHash(stored(values[i]).leaf())
	}
	grown := translog.Grow(l.frontier, l.tree, leaves)
	err := l.db.Update(func(tx kv.Tx) (err error) {
		bucket := tx.Bucket(rowsBucket)
		kv.Ascending(bucket)
		for i, value := range values {
			if err := bucket.Put(number(first+uint64(i)), value); err != nil {
				return err
			}
		}
		if err := l.in(tx).closeSegments(indexed(first), indexed(grown.Size())); err != nil {
			return err
		}
		grown.Tiles(func(t translog.Tile, hashes []byte) {
			if err == nil {
				err = tx.Bucket(tilesBucket).Put(tileKey(t), hashes)
			}
		})
		if err != nil {
			return err
		}
		if err := bucket.SetSequence(grown.Size()); err != nil {
			return err
		}
		return l.keepRoot(tx)
	})
	if err != nil {
		return err
	}
	l.tree, l.frontier, l.rootKept = grown.PartialTiles(), grown.Frontier(), true
	if l.unrooted.IsZero() {
		l.unrooted = rows[0].time
	}
	return nil
}

// DB returns the file, for backups. It must only be read.
func (l *Log) DB() kv.DB { return l.db }
