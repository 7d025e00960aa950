package postgres

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"mirnode/internal/base/seam"
	"mirnode/internal/base/wait"
	"mirnode/store/kv"
)

// db is a kv.Shared.
type db struct {
	*Server
	name    string
	epoch   int64
	writing sync.Mutex // one writer of a process waits in the database
	bulk    []byte     // its buffer
	opening place      // what its last transaction got first; the next reads that with the lock
	exists  sync.Map   // paths of buckets that were seen committed
	written atomic.Int64
	size    atomic.Int64
	unsized atomic.Int64 // when the last query for the size failed, in Unix milliseconds
	closed  atomic.Bool
}

// place is a key in the bucket with a path.
type place struct{ path, key string }

// DB returns one of "log", "index", "accounts", "audit", "feed" and "copy". With an epoch other than 0, its writes fail
// with ErrDeposed when that has ended.
func (s *Server) DB(name string, epoch int64) kv.Shared {
	return &db{Server: s, name: name, epoch: epoch}
}

// run calls a function, and returns its panics as errors.
func (d *db) run(t *tx, use func(kv.Tx) error) (err error) {
	if d.closed.Load() {
		return kv.ErrClosed
	}
	defer func() {
		if t.fault != nil {
			_, err = recover(), t.fault
		}
	}()
	return kv.Guard(d.name, func() error { return use(t) })
}

func (d *db) Glance(use func(kv.Tx) error) error { return d.run(&tx{db: d}, use) }

// View begins its snapshot with the first read, in the same round trip.
func (d *db) View(read func(kv.Tx) error) error {
	seam.Reading(d.name)
	t := &tx{db: d, snapshot: true}
	defer d.End(t)
	return d.run(t, read)
}

func (d *db) Begin(use func(kv.Tx) error) error {
	t := &tx{db: d, snapshot: true}
	return d.run(t, func(kv.Tx) error {
		t.read(nil)
		return use(t)
	})
}

func (d *db) End(view kv.Tx) {
	if t, _ := view.(*tx); t != nil && t.conn != nil {
		d.release(t.conn)
		t.conn = nil
	}
}

// lock begins a transaction that holds the DB's row. That has a random token of each of the last commits, newest first.
func (d *db) lock(t *tx) (epoch int64, commits []byte, err error) {
	if t.conn, err = d.acquire(d.writes); err != nil {
		return 0, nil, err
	}
	var batch pgx.Batch
	batch.Queue("BEGIN")
	batch.Queue(`SELECT epoch, commits, set_config('idle_in_transaction_session_timeout', '10s', true)
		FROM locks WHERE name = $1 FOR UPDATE`, d.name).QueryRow(func(row pgx.Row) error {
		return row.Scan(&epoch, &commits, nil)
	})
	b, key := t.bucket(d.opening.path), []byte(d.opening.key)
	first := b.spanOf(key)
	queueRead(&batch, []*span{first}) // a statement of its own, which sees what the lock waited for
	err = d.send(t.conn, &batch)
	b.learn(first)
	return epoch, commits, err
}

const tokenBytes, keptTokens = 8, 64

func (d *db) Update(write func(kv.Tx) error) error {
	if d.stalled() {
		return unavailable(errNoStandby)
	}
	d.writing.Lock()
	defer d.writing.Unlock()
	if d.closed.Load() {
		return kv.ErrClosed
	}
	t := &tx{db: d, writable: true}
	defer d.End(t)
	epoch, before, err := d.lock(t)
	if err != nil {
		return err
	}
	if epoch == retired {
		return unavailable(ErrRetired)
	}
	if d.epoch != 0 && (d.epoch != epoch || d.doubted.Load() == epoch) {
		return ErrDeposed
	}
	if err := d.run(t, write); err != nil {
		return err
	}
	d.opening = t.opening
	if err := d.Unsafe(); err != nil && d.name == "log" {
		return unavailable(err)
	}
	if err := t.copyBulk(); err != nil {
		return err
	}
	return seam.Write(d.name, func() error { return d.conclude(t, before) })
}

// conclude commits a transaction under a new token. before has the tokens of the earlier commits.
func (d *db) conclude(t *tx, before []byte) error {
	token := binary.BigEndian.AppendUint64(nil, rand.Uint64()) //nolint:gosec // unique, and no secret
	err := d.commit(t, slices.Concat(token, before[:min(len(before), tokenBytes*(keptTokens-1))]))
	if err == nil {
		return nil
	}
	d.End(t)
	return d.outcome(token, before[:min(len(before), tokenBytes)], err)
}

func (d *db) commit(t *tx, commits []byte) error {
	var batch pgx.Batch
	t.queueWrites(&batch)
	batch.Queue("UPDATE locks SET commits = $2 WHERE name = $1", d.name, commits)
	batch.Queue("COMMIT")
	notes := t.conn.Conn().PgConn().CustomData()
	delete(notes, warned)
	if err := d.send(t.conn, &batch); err != nil || notes[warned] == nil {
		return err
	}
	return unavailable(fmt.Errorf("%s", notes[warned]))
}

// outcome asks what became of a commit that gave an error, and returns nil if it is there. The lock waits for its end,
// and the question's own commit for the standby.
func (d *db) outcome(token, previous []byte, failure error) error {
	for end := time.Now().Add(timeout); time.Now().Before(end) && !d.closed.Load() &&
		wait.For(d.ctx, 50*time.Millisecond); {
		t := &tx{db: d}
		_, commits, err := d.lock(t)
		if err == nil {
			err = d.commit(t, commits)
		}
		if d.End(t); err != nil {
			continue
		}
		if bytes.Contains(commits, token) {
			return nil
		}
		if bytes.Contains(commits, previous) {
			return failure
		}
		break
	}
	d.doubted.Store(d.epoch)
	return failure
}

// clearRows is how many rows one transaction of Clear deletes from a large bucket.
const clearRows = 100_000

// Clear empties large buckets in several transactions, since one would not end within the timeout.
func (d *db) Clear() error {
	defer d.exists.Clear()
	reached := map[int64][]byte{} // for each bucket, so that no statement reads through the deleted rows
	for done := false; !done; {
		err := d.Update(func(all kv.Tx) (err error) {
			done, err = d.clearSome(all.(*tx), reached)
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// clearSome deletes the first rows of a large bucket, or all buckets if none is large.
func (d *db) clearSome(t *tx, reached map[int64][]byte) (done bool, _ error) {
	ids := []int64{t.bucket("").id}
	_ = kv.Each(t.bucket(""), func(path, _ []byte) error {
		ids = append(ids, t.bucket(string(path)).id)
		return nil
	})
	var rest pgx.Batch
	for _, id := range ids {
		from := append([]byte{}, reached[id]...)
		var until []byte
		err := d.row(t.conn, []any{&until},
			"SELECT (SELECT k FROM keys WHERE b = $1 AND k >= $2 ORDER BY k OFFSET $3 LIMIT 1)", id, from, clearRows)
		if err != nil {
			return false, err
		}
		if until != nil {
			reached[id] = until
			return false, d.row(t.conn, nil, "DELETE FROM keys WHERE b = $1 AND k >= $2 AND k < $3", id, from, until)
		}
		rest.Queue("DELETE FROM keys WHERE b = $1 AND k >= $2", id, from)
	}
	return true, d.send(t.conn, &rest)
}

// sizePause is how long Size asks nothing after a failure. One scrape of the metrics calls it many times.
const sizePause = 10 * time.Second

// Size is that of the whole table for the log, and 0 for the others. It does not wait for a database that is in
// trouble, since metrics matter most then, and returns the last known size.
func (d *db) Size() int64 {
	if d.name != "log" {
		return 0
	}
	paused := time.Since(time.UnixMilli(d.unsized.Load())).Abs() < sizePause
	if !paused && !d.stalled() && !d.silent.Load() {
		ctx, cancel := context.WithTimeout(d.ctx, time.Second)
		defer cancel()
		var size int64
		if d.views.QueryRow(ctx, "SELECT pg_total_relation_size('keys')").Scan(&size) == nil {
			d.size.Store(size)
		} else {
			d.unsized.Store(time.Now().UnixMilli())
		}
	}
	return d.size.Load()
}

func (d *db) Written() int64      { return d.written.Load() }
func (d *db) WaitsForViews() bool { return false }

func (d *db) Close() error {
	d.closed.Store(true)
	return nil
}
