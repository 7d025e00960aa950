package audit

import (
	"bytes"
	"context"
	"encoding/binary"

	"mirnode/store/kv"
	"mirnode/translog"
)

// maxExpired bounds the rows that one transaction deletes for their age.
const maxExpired = 10_000

// EachSubject passes the subject of every row that has one to visit, which must not call the Log.
func (l *Log) EachSubject(ctx context.Context, visit func(subject string)) error {
	for query := (Query{All: true, Limit: 1_000}); ; {
		page, err := l.Read(ctx, query)
		if err != nil {
			return err
		}
		for _, proven := range page.Rows {
			if row, err := proven.Parse(); err == nil && row.MIR.Subject != "" {
				visit(row.MIR.Subject)
			}
		}
		if query.From = page.Next; !page.More {
			return nil
		}
	}
}

// Forget deletes the rows of an account, or those about a subject, with their salts. The proofs of
// other rows stay valid.
func (l *Log) Forget(ctx context.Context, account string) error {
	if err := l.Sync(ctx); err != nil {
		return err
	}
	return l.db.Update(func(tx kv.Tx) error {
		var sequences []uint64
		(&Query{Of: []string{account}}).each(tx, func(sequence uint64) bool {
			sequences = append(sequences, sequence)
			return true
		})
		return remove(tx, sequences)
	})
}

// expire deletes rows that are older than Options.Keep, and reports whether there may be more.
func (l *Log) expire() (more bool, err error) {
	var sequences []uint64
	oldest := l.o.Now().Add(-l.o.Keep)
	err = l.db.View(func(tx kv.Tx) error {
		c := tx.Bucket(rowsBucket).Cursor()
		for k, v := c.First(); k != nil && stored(v).time().Before(oldest) && !more; k, v = c.Next() {
			sequences = append(sequences, binary.BigEndian.Uint64(k))
			more = len(sequences) == maxExpired
		}
		return nil
	})
	if err != nil || len(sequences) == 0 {
		return false, err
	}
	// Proofs of later rows need the tiles above these, and not the leaves.
	needed := tileKey(translog.Tile{Index: sequences[len(sequences)-1] / translog.TileWidth})
	return more, l.db.Update(func(tx kv.Tx) error {
		for bucket := tx.Bucket(tilesBucket); ; {
			first, _ := bucket.Cursor().First()
			if first == nil || bytes.Compare(first, needed) >= 0 {
				return remove(tx, sequences)
			}
			if err := bucket.Delete(first); err != nil {
				return err
			}
		}
	})
}

func remove(tx kv.Tx, sequences []uint64) error {
	rows, index := tx.Bucket(rowsBucket), tx.Bucket(termsBucket)
	for _, sequence := range sequences {
		value := stored(rows.Get(number(sequence)))
		if value == nil {
			continue
		}
		for _, key := range appendTermKeys(nil, value.terms(), sequence) {
			if err := index.Delete(key[:]); err != nil {
				return err
			}
		}
		if err := rows.Delete(number(sequence)); err != nil {
			return err
		}
	}
	return nil
}
