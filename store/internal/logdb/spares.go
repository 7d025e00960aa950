package logdb

import (
	"bytes"
	"encoding/binary"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
	"mirnode/store/kv"
)

// Most entries can be made again from their records. sparesBucket has a second copy of those that have
// no record, and of those whose own page is damaged. It is created for the first one. The values need no
// checksum, because the log's tree proves them.
var sparesBucket = []byte("spare entries")

func spareKey(log uint32, index uint64) []byte {
	return binary.BigEndian.AppendUint64(LogKey(log), index)
}

// PutSpareEntry keeps a second copy of an entry's value.
func PutSpareEntry(tx kv.Tx, log uint32, index uint64, value []byte) error {
	bucket, err := tx.CreateBucket(sparesBucket)
	if err != nil {
		return err
	}
	return bucket.Put(spareKey(log, index), value)
}

// SpareEntry returns a copy of the value that PutSpareEntry has kept, or nil. It may be damaged.
func SpareEntry(tx kv.Tx, log uint32, index uint64) (value []byte) {
	_ = kv.Guard(Name, func() error {
		if bucket := tx.Bucket(sparesBucket); bucket != nil {
			stored := bucket.Get(spareKey(log, index))
			value = bytes.Clone(stored[:min(len(stored), protocol.MaxEntryBytes)])
		}
		return nil
	})
	return value
}

// EntriesOfRecords makes the values of a log's entries from start to end, exclusive, out of the records'
// log positions. It reads all records. A value is nil if no readable record has that position.
func EntriesOfRecords(tx kv.Tx, log uint32, start, end uint64) [][]byte {
	values := make([][]byte, end-start)
	var r envelope.Decoded
	derive := func(positions ...envelope.Position) {
		for _, p := range positions {
			if p.Log == log && start <= p.Index && p.Index < end {
				entry := protocol.Entry{IngestedAt: time.UnixMilli(p.Ingested), Kind: r.Kind, Record: r.RecordHash}
				values[p.Index-start] = EncodeEntry(entry)
			}
		}
	}
	_ = kv.Guard(Name, func() error { // further damage only leaves more values nil
		file, err := Viewing(Name, tx)
		if err != nil {
			return err
		}
		extent, err := file.ExtentIn(tx)
		cursor := file.Records(tx)
		for seq := uint64(1); seq <= extent.Seq; seq++ {
			if cursor.Read(&r, seq, false) != nil {
				continue
			}
			derive(r.First)
			if r.Further {
				further, _ := file.FurtherPositions(tx, seq)
				derive(further...)
			}
		}
		return err
	})
	return values
}

// SparesWhole reports whether all pages of the spare entries can be read.
func SparesWhole(tx kv.Tx) bool {
	return kv.Guard(Name, func() error {
		if bucket := tx.Bucket(sparesBucket); bucket != nil {
			return kv.Each(bucket, func(_, _ []byte) error { return nil })
		}
		return nil
	}) == nil
}
