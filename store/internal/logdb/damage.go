package logdb

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"mirnode/internal/format/damage"
	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/kv"
)

// mendedBucket: sequence → envelope of a record whose place among the records is damaged. It is
// created for the first one that is mended. Nothing is written to a page that is known to be
// damaged.
var mendedBucket = []byte("mended")

const (
	// loggedDamage is how many damaged records are logged. Stats counts all of them.
	loggedDamage = 16
	// maxDamaged bounds the damaged records that are remembered. Further ones are found again.
	maxDamaged = 100_000
	// maxEnvelopeBytes is more than any envelope has.
	maxEnvelopeBytes = 32 << 10
	// pageNeighbours is how far from a damaged record another may be and yet lie in its page.
	pageNeighbours = 64
)

// Damage is what was found damaged in log.db while in use. A single record that cannot be read is
// left out of answers, and mended when somebody has it. Any other damage, of a log's tree or a list
// of missing bodies, say, ends all writes: only a backup has what is lost, and the backup would
// lack what is appended from then on.
type Damage struct {
	logger *slog.Logger
	first  atomic.Pointer[kv.CorruptError] // the first damage that is more than a record
	times  atomic.Uint64                   // how often a damaged record or page was read
	found  chan struct{}                   // wakes the mender

	mu      sync.RWMutex
	records map[uint64]*Identity // the damaged ones, by sequence; nil: not identified yet
	mended  map[uint64]bool      // those in mendedBucket; true: the one among the records is damaged
	gaps    map[uint64]Gap       // of the damaged records that the index was built without
	lost    int                  // how many of those have LacksName
	hashes  map[[32]byte]uint64  // of all damaged records that a log identifies
	logged  int
	any     atomic.Bool // there are mended records

	classes  map[uint64]Class        // of the damaged records that have been examined
	terms    bool                    // see NoteDamagedTerms
	findings uint64                  // see damage.Mark
	summary  atomic.Pointer[summary] // nil after a change

	saving sync.Mutex
	saved  map[uint64]Gap // what damagedBucket has; guarded by saving
}

func newDamage(logger *slog.Logger) Damage {
	return Damage{
		logger: logger, found: make(chan struct{}, 1),
		records: make(map[uint64]*Identity), mended: make(map[uint64]bool),
		gaps: make(map[uint64]Gap), hashes: make(map[[32]byte]uint64),
		classes: make(map[uint64]Class), saved: make(map[uint64]Gap),
	}
}

// DamagedSeq returns the sequence of the record that an error is about, if only that record is
// damaged.
func DamagedSeq(err error) (seq uint64, yes bool) {
	corrupt, ok := errors.AsType[*kv.CorruptError](err)
	if !ok || corrupt.Record == 0 || errors.Is(err, dbfile.ErrIndexing) {
		return 0, false
	}
	return corrupt.Record, true
}

// Noted returns the outcome of a read or write, and remembers damage of this file.
func (l *File) Noted(err error) error {
	if err == nil {
		return nil
	}
	corrupt, ok := errors.AsType[*kv.CorruptError](err)
	if !ok || corrupt.File != l.Path {
		return err
	}
	l.Damage.times.Add(1)
	if corrupt.Record != 0 {
		l.Damage.meet(corrupt)
	} else if l.Damage.first.CompareAndSwap(nil, corrupt) {
		l.Damage.mu.Lock()
		l.Damage.noteFinding()
		l.Damage.mu.Unlock()
		message := "read-only: log.db is damaged; stop the node and run `mir store compact`, " +
			"which repairs the file or says that you need a backup"
		if l.shared {
			message = "read-only: the log in the database is damaged; restore the database from a backup (" +
				damage.RestoreCost + ")"
		}
		l.Damage.logger.Error(message, "why", corrupt.Reason)
	}
	return err
}

// PassOver notes damage of a single record, so that a list can go on without it. It returns other
// errors.
func (l *File) PassOver(err error) error {
	if _, yes := DamagedSeq(err); yes {
		_ = l.Noted(err)
		return nil
	}
	return err
}

// Healthy is nil, or wraps ErrReadOnly and the first *kv.CorruptError that was not a single record's,
// or contain.Stopped after a bug in a write.
func (l *File) Healthy() error {
	if first := l.Damage.first.Load(); first != nil {
		return fmt.Errorf("%w: %w", dbfile.ErrReadOnly, first)
	}
	return l.stopped()
}

// noteFinding counts new damage. The caller holds mu.
func (d *Damage) noteFinding() {
	d.findings++
	d.summary.Store(nil)
}

func (d *Damage) meet(e *kv.CorruptError) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if _, known := d.records[e.Record]; known {
		return
	}
	d.noteFinding()
	if len(d.records) >= maxDamaged {
		return
	}
	d.records[e.Record] = nil
	select {
	case d.found <- struct{}{}:
	default:
	}
	if d.logged++; d.logged <= loggedDamage {
		d.logger.Error("a record is damaged; answers leave it out until it is repaired", "why", e.Reason)
	}
	if d.logged == loggedDamage {
		d.logger.Error("more records may be damaged; from now on they are only counted")
	}
}

// Found returns a channel that gets a value when a damaged record is found. It is for one reader.
func (d *Damage) Found() <-chan struct{} { return d.found }

// Times returns how often a damaged record or page was read.
func (d *Damage) Times() uint64 { return d.times.Load() }

// Identity returns what a damaged record was, or nil if it is not identified yet.
func (d *Damage) Identity(seq uint64) *Identity {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.records[seq]
}

// Whole removes a record that can be read again.
func (d *Damage) Whole(seq uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if one := d.records[seq]; one != nil {
		delete(d.hashes, one.Hash)
	}
	delete(d.records, seq)
	if d.gaps[seq] == LacksName {
		d.lost--
	}
	delete(d.gaps, seq)
	delete(d.classes, seq)
	d.summary.Store(nil)
}

// Is reports whether the record with this hash is known to be damaged.
func (d *Damage) Is(hash [32]byte) bool {
	d.mu.RLock()
	defer d.mu.RUnlock()
	_, damaged := d.hashes[hash]
	return damaged
}

// Identified keeps what damaged records were.
func (d *Damage) Identified(known map[uint64]*Identity) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for seq, one := range known {
		if _, damaged := d.records[seq]; !damaged {
			continue
		}
		d.records[seq] = one
		d.hashes[one.Hash] = seq
		d.classes[seq] = Class{one.Kind, one.Origin.Domain}
		d.summary.Store(nil)
	}
}

// Count returns the number of damaged records, as far as known, and of the lost ones among them.
func (d *Damage) Count() (damaged, lost int) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return len(d.records), d.lost
}

// isMended reports whether a record's envelope is in mendedBucket.
func (d *Damage) isMended(seq uint64) bool {
	if !d.any.Load() {
		return false
	}
	d.mu.RLock()
	defer d.mu.RUnlock()
	_, yes := d.mended[seq]
	return yes
}

// near reports whether a record may be in the page of a damaged one.
func (d *Damage) near(seq uint64) bool {
	d.mu.RLock()
	defer d.mu.RUnlock()
	if len(d.records)+len(d.mended) == 0 {
		return false
	}
	for other := seq - min(seq, pageNeighbours); other <= seq+pageNeighbours; other++ {
		if _, yes := d.records[other]; yes || d.mended[other] {
			return true
		}
	}
	return false
}

// put notes that a record's envelope is about to be in mendedBucket.
func (d *Damage) put(seq uint64, damaged bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	_, known := d.records[seq]
	d.mended[seq] = damaged || known || d.mended[seq]
	d.any.Store(true)
}

// loadMended reads at the start which records were mended, before any is read.
func (l *File) loadMended(tx kv.Tx) error {
	bucket := tx.Bucket(mendedBucket)
	if bucket == nil {
		return nil
	}
	var mended []uint64
	err := kv.Each(bucket, func(k, _ []byte) error {
		if len(k) != 8 {
			return &kv.CorruptError{File: l.Path, Reason: "a repaired record is invalid"}
		}
		mended = append(mended, binary.BigEndian.Uint64(k))
		return nil
	})
	var r envelope.Decoded
	damaged := make([]bool, len(mended))
	for i, seq := range mended {
		damaged[i] = l.Records(tx).Read(&r, seq, false) != nil
	}
	for i, seq := range mended {
		l.Damage.put(seq, damaged[i])
	}
	return err
}

// mendedEnvelope returns the envelope of a record that was mended, nil if the transaction has none.
func (l *File) mendedEnvelope(tx kv.Tx, seq uint64) []byte {
	if !l.Damage.isMended(seq) {
		return nil
	}
	bucket := tx.Bucket(mendedBucket)
	if bucket == nil {
		return nil
	}
	return bucket.Get(dbfile.Number(seq))
}

// Remains reads what is left of a damaged record's envelope: nothing of it is certain.
func (l *File) Remains(tx kv.Tx, seq uint64) envelope.Decoded {
	return envelope.Remains(seq, l.RawEnvelope(tx, seq))
}

// RawEnvelope returns a copy of a damaged record's bytes; nil if they cannot be read.
func (l *File) RawEnvelope(tx kv.Tx, seq uint64) (envelope []byte) {
	defer func() {
		if reason := recover(); reason != nil {
			kv.PassOutage(reason)
			envelope = nil
		}
	}()
	key := dbfile.Number(seq)
	// Below a damaged branch, Get can miss a record that Cursor.Read finds.
	k, v := tx.Bucket(RecordsBucket).Cursor().Seek(key)
	if !bytes.Equal(k, key) || len(v) > maxEnvelopeBytes || isOfNeighbour(seq, v) {
		return nil
	}
	return bytes.Clone(v)
}

// isOfNeighbour reports whether an envelope is that of another record in the page, whose key is damaged.
func isOfNeighbour(seq uint64, encoded []byte) bool {
	if len(encoded) < envelope.FixedBytes {
		return false
	}
	for other := seq - min(seq, pageNeighbours); other <= seq+pageNeighbours; other++ {
		if other != seq && envelope.Sealed(other, encoded) {
			return true
		}
	}
	return false
}

// IngestedUpTo returns the time of the newest readable record up to this one; 0 if none of its
// neighbours is readable.
func (l *File) IngestedUpTo(tx kv.Tx, seq uint64) int64 {
	c, r := l.Records(tx), envelope.Decoded{}
	for back := range uint64(pageNeighbours) {
		if back >= seq {
			break
		}
		if l.PassOver(c.Read(&r, seq-back, false)) == nil && r.Seq != 0 {
			return r.IngestedAt.UnixMilli()
		}
	}
	return 0
}

// DamagedRecord is a record that cannot be read here.
type DamagedRecord struct {
	Seq  uint64 // see Record.Seq
	Hash [32]byte
	Kind protocol.Kind
	// Origin is the log of its first position.
	Origin protocol.Origin
}

// Identity is what a damaged record was, as the logs and the index have it.
type Identity struct {
	DamagedRecord
	Position envelope.Position
	Ingested int64 // when this node took it in, Unix milliseconds; 0: unknown
}

// List returns the damaged records.
func (d *Damage) List() []uint64 {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return slices.Collect(maps.Keys(d.records))
}

// MendedBefore returns the records before this one whose envelopes are in mendedBucket.
func (d *Damage) MendedBefore(before uint64) (list []uint64) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	for seq := range d.mended {
		if seq < before {
			list = append(list, seq)
		}
	}
	return list
}
