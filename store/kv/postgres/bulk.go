package postgres

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/jackc/pgx/v5/pgconn"
)

// bulkKeys is the number of a bucket's writes from which COPY is worth a round trip.
const bulkKeys = 256

const copyHeader = "PGCOPY\n\xff\r\n\x00" + "\x00\x00\x00\x00" + "\x00\x00\x00\x00"

// copyBulk sends large sets of keys by COPY, which costs the server far less than INSERT … ON CONFLICT. They are nearly
// always new. If one is not, all stay unsent.
func (t *tx) copyBulk() error {
	rows, size := t.db.bulk[:0], 0
	rows = append(rows, copyHeader...)
	left := map[*bucket][]string{} // keys that are deleted, or known to be there
	for _, b := range t.buckets {
		if len(b.unsent) < bulkKeys {
			continue
		}
		slices.Sort(b.unsent)
		b.unsent, left[b] = slices.Compact(b.unsent), nil
		for _, key := range b.unsent {
			if value := b.known[key]; value != nil && !b.held[key] {
				rows, size = appendRow(rows, b.id, key, value), size+rowBytes+len(key)+len(value)
			} else {
				left[b] = append(left[b], key)
			}
		}
	}
	if size == 0 {
		return nil
	}
	t.db.bulk = rows
	ctx, cancel := context.WithTimeout(t.db.ctx, timeout)
	defer cancel()
	_, err := t.conn.Conn().PgConn().CopyFrom(ctx, bytes.NewReader(append(rows, 0xff, 0xff)),
		"SAVEPOINT bulk; COPY keys FROM STDIN (FORMAT binary); RELEASE bulk")
	if refusal, ok := errors.AsType[*pgconn.PgError](err); ok && refusal.Code == "23505" { // unique_violation
		_, err = t.conn.Exec(ctx, "ROLLBACK TO bulk; RELEASE bulk")
		return unavailable(err)
	}
	for b, keys := range left {
		b.unsent = keys
	}
	t.db.written.Add(int64(size))
	return unavailable(err)
}

// appendRow appends three fields, each after its length.
func appendRow(rows []byte, bucket int64, key string, value []byte) []byte {
	rows = binary.BigEndian.AppendUint64(append(rows, 0, 3, 0, 0, 0, 8), uint64(bucket))
	rows = append(binary.BigEndian.AppendUint32(rows, uint32(len(key))), key...)
	return append(binary.BigEndian.AppendUint32(rows, uint32(len(value))), value...)
}
