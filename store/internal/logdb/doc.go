// Package logdb opens log.db, reads its records, and keeps track of those that are damaged. It knows
// the file's layout, but not the rules for what is written: those are in package store.
//
// # Format
//
// log.db is the truth of a store, and everything else can be derived from it. Its main buckets are:
//
//	records  sequence (8 bytes, from 1, without gaps) → the record in its envelope
//	places   sequence, number of a log (4) → a log position besides the one in the envelope
//	logs     number of a log, from 1 → its [Header] in JSON
//	entries  number of a log → a bucket of index (8) → the entry: see [EntryBytes]
//	tiles    number of a log → a bucket of [TileKey] → hashes of its Merkle tree
//	spare entries  number of a log, index → a second copy of the entry: see [PutSpareEntry]
//	mended   sequence → an envelope that replaces the one in records
//	damaged  sequence → 1 if the index lacks that damaged record too, else 0
//
// All numbers are big-endian. format.go lists the other buckets and the steps between versions.
// Package envelope describes the records, and package backlog the bodies that are not served yet.
//
// # Damage
//
// A record that cannot be read is a *kv.CorruptError with its sequence: see [DamagedSeq]. [Damage]
// remembers it until it is mended, and the rest of the file stays in use. Any other damage makes
// [File.Healthy] fail until the file is closed. Read and write through [File.Read] and [File.Write],
// or pass errors to [File.Noted], so that damage is noticed.
//
// A [File] is safe for concurrent use. A [Cursor] belongs to one transaction.
package logdb
