package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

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

// damage is what was found damaged in log.db while in use. A single record that cannot be read is
// left out of answers, and mended when somebody has it. Any other damage, of a log's tree or a list
// of missing bodies, say, ends all writes: only a backup has what is lost, and the backup would
// lack what is appended from then on.
type damage struct {
	logger *slog.Logger
	first  atomic.Pointer[CorruptError] // the first damage that is more than a record
	times  atomic.Uint64                // how often a damaged record or page was read
	found  chan struct{}                // wakes the mender

	identifying sync.Mutex // held while damaged records are identified

	mu      sync.RWMutex
	records map[uint64]*identity // the damaged ones, by sequence; nil: not identified yet
	mended  map[uint64]bool      // those in mendedBucket; true: the one among the records is damaged
	// lost are damaged records that the index lacks too, so that a look-up by ID does not find
	// them. hashes has those of them that a log identifies.
	lost   map[uint64]bool
	hashes map[[32]byte]uint64
	logged int
	any    atomic.Bool // there are mended records
}

func newDamage(logger *slog.Logger) damage {
	return damage{
		logger: logger, found: make(chan struct{}, 1),
		records: make(map[uint64]*identity), mended: make(map[uint64]bool),
		lost: make(map[uint64]bool), hashes: make(map[[32]byte]uint64),
	}
}

// damagedRecord returns the sequence of the record that an error is about, if only that record is
// damaged.
func damagedRecord(err error) (seq uint64, yes bool) {
	corrupt, ok := errors.AsType[*CorruptError](err)
	if !ok || corrupt.Record == 0 || errors.Is(err, ErrIndexing) {
		return 0, false
	}
	return corrupt.Record, true
}

// RecordDamaged reports whether an error means that one record is damaged here, and no more.
func RecordDamaged(err error) bool {
	_, yes := damagedRecord(err)
	return yes
}

// noted returns the outcome of a read or write, and remembers damage of this file.
func (l *recordFile) noted(err error) error {
	if err == nil {
		return nil
	}
	corrupt, ok := errors.AsType[*CorruptError](err)
	if !ok || corrupt.File != l.path {
		return err
	}
	l.damage.times.Add(1)
	if corrupt.Record != 0 {
		l.damage.meet(corrupt)
	} else if l.damage.first.CompareAndSwap(nil, corrupt) {
		l.damage.logger.Error("read-only: log.db is damaged; restore it from a backup", "why", corrupt.Reason)
	}
	return err
}

// passOver notes damage of a single record, so that a list can go on without it. It returns other
// errors.
func (l *recordFile) passOver(err error) error {
	if _, yes := damagedRecord(err); yes {
		_ = l.noted(err)
		return nil
	}
	return err
}

// healthy is nil, or wraps ErrReadOnly and the first *CorruptError that was not a single record's.
func (l *recordFile) healthy() error {
	if first := l.damage.first.Load(); first != nil {
		return fmt.Errorf("%w: %w", ErrReadOnly, first)
	}
	return nil
}

func (d *damage) meet(e *CorruptError) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if _, known := d.records[e.Record]; known || len(d.records) >= maxDamaged {
		return
	}
	d.records[e.Record] = nil
	notify(d.found)
	if d.logged++; d.logged <= loggedDamage {
		d.logger.Error("a record is damaged; answers leave it out until it is mended", "why", e.Reason)
	}
	if d.logged == loggedDamage {
		d.logger.Error("more records may be damaged; from now on they are only counted")
	}
}

// whole removes a record that can be read again.
func (d *damage) whole(seq uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if one := d.records[seq]; one != nil {
		delete(d.hashes, one.Hash)
	}
	delete(d.records, seq)
	delete(d.lost, seq)
}

var errLost = errors.New("none of it can be read")

// lose notes a record that neither log.db nor the index identifies.
func (d *damage) lose(seq uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.lost[seq] = true
}

// lostAs reports whether a record that the index lacks is held, but damaged.
func (d *damage) lostAs(hash [32]byte) (seq uint64, lost bool) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	seq, lost = d.hashes[hash]
	return seq, lost
}

// identified keeps what damaged records were.
func (d *damage) identified(known map[uint64]*identity) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for seq, one := range known {
		if _, damaged := d.records[seq]; !damaged {
			continue
		}
		d.records[seq] = one
		if d.lost[seq] {
			d.hashes[one.Hash] = seq
		}
	}
}

// count returns the number of damaged records, as far as known, and of the lost ones among them.
func (d *damage) count() (damaged, lost int) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return len(d.records), len(d.lost)
}

// isMended reports whether a record's envelope is in mendedBucket.
func (d *damage) isMended(seq uint64) bool {
	if !d.any.Load() {
		return false
	}
	d.mu.RLock()
	defer d.mu.RUnlock()
	_, yes := d.mended[seq]
	return yes
}

// near reports whether a record may be in the page of a damaged one.
func (d *damage) near(seq uint64) bool {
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
func (d *damage) put(seq uint64, damaged bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	_, known := d.records[seq]
	d.mended[seq] = damaged || known || d.mended[seq]
	d.any.Store(true)
}

// loadMended reads at the start which records were mended, before any is read.
func (l *recordFile) loadMended() error {
	return l.view(func(tx kv.Tx) error {
		bucket := tx.Bucket(mendedBucket)
		if bucket == nil {
			return nil
		}
		var mended []uint64
		err := kv.Each(bucket, func(k, _ []byte) error {
			if len(k) != 8 {
				return &CorruptError{File: l.path, Reason: "a mended record is invalid"}
			}
			mended = append(mended, beUint64(k))
			return nil
		})
		c, r := l.records(tx), logRecord{}
		damaged := make([]bool, len(mended))
		for i, seq := range mended {
			damaged[i] = c.read(&r, seq, false) != nil
		}
		for i, seq := range mended {
			l.damage.put(seq, damaged[i])
		}
		return err
	})
}

// mendedEnvelope returns the envelope of a record that was mended, nil if the transaction has none.
func (l *recordFile) mendedEnvelope(tx kv.Tx, seq uint64) []byte {
	if !l.damage.isMended(seq) {
		return nil
	}
	bucket := tx.Bucket(mendedBucket)
	if bucket == nil {
		return nil
	}
	return bucket.Get(beBytes(seq))
}

// remains reads what is left of a damaged record's envelope: nothing of it is certain.
func (l *recordFile) remains(tx kv.Tx, seq uint64) (r logRecord) {
	r.Seq, r.damaged = seq, true
	envelope := l.rawEnvelope(tx, seq)
	if len(envelope) < fixedBytes || envelope[1] == 0 || int(envelope[1]) > len(recordKinds) {
		return r
	}
	r.Kind, r.RecordHash, r.IDHash = recordKinds[envelope[1]-1], [32]byte(envelope[12:]), [32]byte(envelope[44:])
	r.IngestedAt = time.UnixMilli(int64(beUint64(envelope[ingestedOffset:]))).UTC()
	r.first = logPosition{
		log: binary.BigEndian.Uint32(envelope[positionOffset:]), index: beUint64(envelope[positionOffset+4:]),
	}
	return r
}

// rawEnvelope returns a copy of a damaged record's bytes; nil if they cannot be read.
func (l *recordFile) rawEnvelope(tx kv.Tx, seq uint64) (envelope []byte) {
	defer func() {
		if reason := recover(); reason != nil {
			kv.PassOutage(reason)
			envelope = nil
		}
	}()
	if v := tx.Bucket(recordsBucket).Get(beBytes(seq)); len(v) <= maxEnvelopeBytes {
		return bytes.Clone(v)
	}
	return nil
}

// ingestedUpTo returns the time of the newest readable record up to this one; 0 if none of its
// neighbours is readable.
func (l *recordFile) ingestedUpTo(tx kv.Tx, seq uint64) int64 {
	c, r := l.records(tx), logRecord{}
	for back := range uint64(pageNeighbours) {
		if back >= seq {
			break
		}
		if l.passOver(c.read(&r, seq-back, false)) == nil && r.Seq != 0 {
			return r.IngestedAt.UnixMilli()
		}
	}
	return 0
}
