package audit

import (
	"bytes"
	"context"
	"slices"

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
		s := search{Query: &Query{Of: []string{account}}}
		l.noteDamage(s.each(l.in(tx), func(row numbered) bool {
			sequences = append(sequences, row.sequence)
			return true
		}))
		return l.in(tx).remove(sequences)
	})
}

// expire deletes rows that are older than Options.Keep, and reports whether there may be more.
func (l *Log) expire() (more bool, err error) {
	var sequences []uint64
	oldest := l.o.Now().Add(-l.o.Keep)
	err = l.db.View(func(tx kv.Tx) error {
		l.noteDamage(l.in(tx).eachRow(0, tx.Bucket(rowsBucket).Sequence(), func(row numbered) bool {
			if !row.time().Before(oldest) {
				return false
			}
			sequences = append(sequences, row.sequence)
			more = len(sequences) == maxExpired
			return !more
		}))
		return nil
	})
	if err != nil || len(sequences) == 0 {
		return false, err
	}
	last := sequences[len(sequences)-1]
	l.spans.forget(last)
	return more, l.db.Update(func(tx kv.Tx) error {
		if err := l.in(tx).remove(sequences); err != nil {
			return err
		}
		if err := deleteBelow(tx.Bucket(rowsBucket), number(last)); err != nil { // only damaged packs are left there
			return err
		}
		// Proofs of later rows need the tiles above these, and not the leaves.
		return deleteBelow(tx.Bucket(tilesBucket), tileKey(translog.Tile{Index: last / translog.TileWidth}))
	})
}

func deleteBelow(bucket kv.Bucket, kept []byte) error {
	for {
		first, _ := bucket.Cursor().First()
		if first == nil || bytes.Compare(first, kept) >= 0 {
			return nil
		}
		if err := bucket.Delete(first); err != nil {
			return err
		}
	}
}

// remove deletes the rows with these sequences, which are in order.
func (tx rowTx) remove(sequences []uint64) error {
	for len(sequences) > 0 {
		count, _ := slices.BinarySearch(sequences, packOf(sequences[0])+packSize)
		if err := tx.removeFromPack(sequences[:count]); err != nil {
			return err
		}
		sequences = sequences[count:]
	}
	return nil
}

// removeFromPack deletes rows that one pack covers, whether they are packed or loose, and the index keys
// that no other row needs.
func (tx rowTx) removeFromPack(sequences []uint64) error {
	bucket, first := tx.Bucket(rowsBucket), packOf(sequences[0])
	rows, _ := tx.readRows(first, first+packSize) // a damaged pack has no rows that could be named
	var kept []numbered
	var needed, unneeded []termKey
	for _, row := range rows {
		if !slices.Contains(sequences, row.sequence) {
			kept = append(kept, row)
			needed = appendTermKeys(needed, row.terms(), row.indexedAt())
			continue
		}
		unneeded = appendTermKeys(unneeded, row.terms(), row.indexedAt())
	}
	for i, key := range unneeded {
		if slices.Contains(needed, key) || slices.Contains(unneeded[:i], key) {
			continue
		}
		if err := tx.Bucket(termsBucket).Delete(key[:]); err != nil {
			return err
		}
	}
	if len(rows) > 0 && rows[0].packed {
		return tx.putPack(bucket, first, kept)
	}
	for _, sequence := range sequences {
		if err := bucket.Delete(number(sequence)); err != nil {
			return err
		}
	}
	return nil
}
