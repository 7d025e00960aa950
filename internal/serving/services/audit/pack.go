package audit

import (
	"encoding/binary"
	"fmt"

	"github.com/klauspost/compress/zstd"

	"mirnode/store/kv"
)

// Rows repeat most of their text, so those of a full segment are compressed in packs. A row comes out of
// its pack byte for byte, and so keeps its proof. The rows of the open segment stay loose, because they
// are written and read often. A pack is the Zstandard frame of its rows, each in this form:
//
//	place in the pack (1 byte) ‖ length (uvarint) ‖ stored

const (
	// packSize is how many sequences a pack covers. Larger packs save little, and take longer to read.
	packSize = 32
	// maxPackBytes bounds what a damaged pack can make the node allocate.
	maxPackBytes = 16 << 20
)

// codec compresses the packs of one Log. It is safe for concurrent use, and needs no closing.
type codec struct {
	encoder *zstd.Encoder
	decoder *zstd.Decoder
}

func newCodec() codec {
	// The constructors fail only for invalid options.
	encoder, _ := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1),
		zstd.WithWindowSize(1<<16))
	decoder, _ := zstd.NewReader(nil, zstd.WithDecoderMaxMemory(maxPackBytes))
	return codec{encoder, decoder}
}

// rowTx is a transaction that can read and write packs.
type rowTx struct {
	kv.Tx
	codec
}

func (l *Log) in(tx kv.Tx) rowTx { return rowTx{tx, l.codec} }

// numbered is a row with its sequence.
type numbered struct {
	stored
	sequence uint64
	packed   bool
}

// indexedAt returns the sequence under which the index has the row's terms.
func (n numbered) indexedAt() uint64 {
	if n.packed {
		return packOf(n.sequence)
	}
	return n.sequence
}

// packOf returns the first sequence of the pack that covers a sequence.
func packOf(sequence uint64) uint64 { return sequence - sequence%packSize }

// packKey returns the key of the pack that covers a sequence: its last sequence and one more byte. A
// cursor that seeks any of the pack's rows therefore finds the pack.
func packKey(sequence uint64) []byte { return append(number(packOf(sequence)+packSize-1), 'z') }

func isPackKey(key []byte) bool { return len(key) > 8 }

// eachRow passes the rows from one sequence up to another to visit, until that returns false. If a pack is
// damaged, it goes on with the others, and returns the error at the end.
func (tx rowTx) eachRow(from, to uint64, visit func(numbered) bool) (damaged error) {
	c := tx.Bucket(rowsBucket).Cursor()
	for k, v := c.Seek(number(from)); k != nil; k, v = c.Next() {
		sequence := binary.BigEndian.Uint64(k)
		if !isPackKey(k) {
			if sequence >= to || !visit(numbered{stored: v, sequence: sequence}) {
				return damaged
			}
			continue
		}
		if packOf(sequence) >= to {
			return damaged
		}
		rows, err := tx.unpack(packOf(sequence), v)
		if err != nil {
			damaged = err
		}
		for _, row := range rows {
			if row.sequence >= from && (row.sequence >= to || !visit(row)) {
				return damaged
			}
		}
	}
	return damaged
}

// readRows returns the rows that eachRow visits, and its error.
func (tx rowTx) readRows(from, to uint64) (rows []numbered, damaged error) {
	damaged = tx.eachRow(from, to, func(row numbered) bool {
		rows = append(rows, row)
		return true
	})
	return rows, damaged
}

func (c codec) unpack(first uint64, pack []byte) (rows []numbered, _ error) {
	plain, err := c.decoder.DecodeAll(pack, nil)
	if err != nil {
		return nil, fmt.Errorf("the rows %d to %d are damaged: %w", first, first+packSize-1, err)
	}
	for len(plain) > 0 {
		length, n := binary.Uvarint(plain[1:])
		if n <= 0 || length < uint64(saltOffset+saltBytes) || length > uint64(len(plain)-1-n) {
			return nil, fmt.Errorf("the rows %d to %d are damaged", first, first+packSize-1)
		}
		start := 1 + n
		end := start + int(length)
		rows = append(rows, numbered{stored: plain[start:end], sequence: first + uint64(plain[0]), packed: true})
		plain = plain[end:]
	}
	return rows, nil
}

// putPack writes the rows of the pack that covers a sequence, or deletes the pack if there are none.
func (c codec) putPack(bucket kv.Bucket, sequence uint64, rows []numbered) error {
	if len(rows) == 0 {
		return bucket.Delete(packKey(sequence))
	}
	plain := make([]byte, 0, 640*len(rows))
	for _, row := range rows {
		plain = binary.AppendUvarint(append(plain, byte(row.sequence%packSize)), uint64(len(row.stored)))
		plain = append(plain, row.stored...)
	}
	return bucket.Put(packKey(sequence), c.encoder.EncodeAll(plain, nil))
}

// packRows replaces loose rows, which are in order, by their packs.
func (tx rowTx) packRows(rows []numbered) error {
	bucket := tx.Bucket(rowsBucket)
	kv.Ascending(bucket)
	start := 0
	for i, row := range rows {
		if next := i + 1; next == len(rows) || packOf(rows[next].sequence) != packOf(row.sequence) {
			if err := tx.putPack(bucket, row.sequence, rows[start:next]); err != nil {
				return err
			}
			start = next
		}
	}
	for _, row := range rows {
		if err := bucket.Delete(number(row.sequence)); err != nil {
			return err
		}
	}
	return nil
}
