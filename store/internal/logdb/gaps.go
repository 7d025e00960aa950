package logdb

import (
	"errors"

	"mirnode/store/internal/envelope"
	"mirnode/store/kv"
)

// Gap is what the index lacks of a record that was damaged when the index was built. Zero means that
// it lacks nothing. The numbers are stored in damagedBucket.
type Gap byte

const (
	// LacksName means that the record is lost: not even a look-up by its ID or its hash finds it.
	LacksName Gap = 1
	// LacksKeys means that such a look-up finds the record, but no list has it.
	LacksKeys Gap = 2
)

// ErrLost is the reason for a record of which nothing is left.
var ErrLost = errors.New("none of it can be read")

// errGap is the reason for a record that can be read again, but has not been mended yet.
var errGap = errors.New("the index was built without it")

// NoteGap notes what the index lacks of a damaged record. A lost record stays lost until it is mended.
func (d *Damage) NoteGap(seq uint64, gap Gap) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.gaps[seq] == LacksName {
		return
	}
	d.gaps[seq] = gap
	if gap == LacksName {
		d.lost++
	}
}

// LostAs reports whether a record that the index lacks is held, but damaged.
func (d *Damage) LostAs(hash [32]byte) (seq uint64, lost bool) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	seq, lost = d.hashes[hash]
	return seq, lost && d.gaps[seq] == LacksName
}

// StillDamaged returns the error of a record that was found damaged, or nil if it needs no mending any
// more. It searches for the record as a look-up does.
//
// A record with a gap needs mending even if it has become readable, for example through Salvage, because
// only mending adds it to the index. In a database, it becomes readable when another process mends it.
func (l *File) StillDamaged(tx kv.Tx, seq uint64) error {
	if err := l.Records(tx).Read(new(envelope.Decoded), seq, false); err != nil {
		return err
	}
	l.Damage.mu.RLock()
	gap := l.Damage.gaps[seq]
	l.Damage.mu.RUnlock()
	if gap == 0 || l.shared || l.mendedEnvelope(tx, seq) != nil {
		return nil
	}
	return l.Corrupt(seq, errGap)
}
