package logdb

import (
	"bytes"
	"encoding/binary"
	"errors"
	"maps"

	"mirnode/internal/format/damage"
	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/kv"
)

// damagedBucket lists the damaged records: sequence → its Gap, in one byte.
// An index that was built without a record leads no reader to it, so a restart would otherwise forget
// that the record is missing. The bucket is created for the first damaged record.
var damagedBucket = []byte("damaged")

// Class is what a damaged record is known to have been.
type Class struct {
	// Kind is "" if nothing is left that names it. The record was then not a declaration.
	Kind protocol.Kind
	// Home is the domain of the first log that has the record, or "" if that is not known.
	Home string
}

// summary is what every answer and every write needs to know about the damage. It never changes.
type summary struct {
	mark         damage.Mark
	classes      map[Class]uint64 // with the sequence of one record of each
	unclassified bool
}

// summarised returns the summary. Whoever changes what it is made of discards it while holding mu.
func (d *Damage) summarised() *summary {
	if s := d.summary.Load(); s != nil {
		return s
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	s := &summary{classes: make(map[Class]uint64)}
	s.mark = damage.Mark{Found: d.findings, Others: d.terms || d.first.Load() != nil}
	for seq := range d.records {
		class, classified := d.classes[seq]
		if classified {
			s.classes[class] = seq
		}
		s.unclassified = s.unclassified || !classified
		s.mark.Claims = s.mark.Claims || class.Kind == protocol.KindClaim
		s.mark.Others = s.mark.Others || class.Kind != protocol.KindClaim
	}
	d.summary.Store(s)
	return s
}

// Mark returns what answers need to know about the damage.
func (d *Damage) Mark() damage.Mark { return d.summarised().mark }

// Classes returns the classes of the damaged records, each with the sequence of one of them. It also
// reports whether all records have been classified. The caller must not change the map.
func (d *Damage) Classes() (_ map[Class]uint64, all bool) {
	s := d.summarised()
	return s.classes, !s.unclassified
}

// Classify notes what a damaged record was.
func (d *Damage) Classify(seq uint64, class Class) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if _, damaged := d.records[seq]; damaged {
		d.classes[seq] = class
		d.summary.Store(nil)
	}
}

// Class returns what Classify has noted about a record.
func (d *Damage) Class(seq uint64) Class {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.classes[seq]
}

// DeclaredKind returns the kind of the declaration with this sequence without reading the record, or
// "" if the record is not a declaration.
func DeclaredKind(tx kv.Tx, seq uint64) protocol.Kind {
	for _, kind := range protocol.DeclaredKinds() {
		if Has(tx.Bucket(DeclarationsBucket), append(TermPrefix(kind, ""), dbfile.Number(seq)...)) {
			return kind
		}
	}
	return ""
}

// Has reports whether a bucket has a key, even if its value is empty.
func Has(bucket kv.Bucket, key []byte) bool {
	found, _ := bucket.Cursor().Seek(key)
	return bytes.Equal(found, key)
}

// SaveDamaged brings the file's list of damaged records up to date. It writes only if the list has
// changed, and must not be called within a transaction.
func (l *File) SaveDamaged() error {
	d := &l.Damage
	d.saving.Lock()
	defer d.saving.Unlock()
	now := make(map[uint64]Gap)
	d.mu.RLock()
	for seq := range d.records {
		now[seq] = d.gaps[seq]
	}
	d.mu.RUnlock()
	if maps.Equal(now, d.saved) {
		return nil
	}
	err := l.Write(func(tx kv.Tx) error {
		bucket, err := tx.CreateBucket(damagedBucket)
		if err != nil {
			return err
		}
		for seq := range d.saved {
			err = errors.Join(err, bucket.Delete(dbfile.Number(seq)))
		}
		for seq, gap := range now {
			err = errors.Join(err, bucket.Put(dbfile.Number(seq), []byte{byte(gap)}))
		}
		return err
	})
	if err == nil {
		d.saved = now
	}
	return err
}

// loadDamaged notes the records that SaveDamaged has listed, if they are still damaged.
func (l *File) loadDamaged() error {
	return l.Read(func(tx kv.Tx) error {
		bucket := tx.Bucket(damagedBucket)
		if bucket == nil {
			return nil
		}
		end, err := l.ExtentIn(tx)
		if err != nil {
			return err
		}
		return kv.Each(bucket, func(key, value []byte) error {
			if len(key) != 8 || len(value) != 1 || binary.BigEndian.Uint64(key) > end.Seq {
				return nil // the next scrub finds the record again
			}
			seq := binary.BigEndian.Uint64(key)
			l.Damage.saved[seq] = Gap(value[0])
			l.Damage.NoteGap(seq, Gap(value[0]))
			err := l.StillDamaged(tx, seq)
			if err == nil {
				l.Damage.Whole(seq)
			}
			return l.PassOver(err)
		})
	})
}
