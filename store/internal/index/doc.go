// Package index leads from a record's hashes and properties to its sequence in log.db. All of it is
// derived from log.db, so a damaged index is thrown away and built again.
//
// # Format
//
// index.db has four buckets. All numbers are big-endian:
//
//	ids     first 8 bytes of the hash in a record's ID, sequence (8) → nothing
//	hashes  first 8 bytes of a record hash, sequence (8) → nothing
//	terms   a key of package indexkey → its attribute, or nothing
//	meta    the fingerprint of log.db, and how far the index goes
//
// Keys hold only parts of hashes, so the caller must compare the record that it finds.
//
// # Use
//
// The keys are random, which a B+tree of whole pages writes slowly. So they gather in a [Memtable]
// first, and [File.Flush] writes a full one in key order. An [Index] is the file with up to two
// memtables. A [Lookup] finds a record by a hash, and a [Reader] merges the entries of an index key
// from all three. After a crash, the caller reads the records after [File.HighWater] from log.db,
// and [Build] makes a memtable of them.
//
// A Memtable has no lock of its own: the caller guards it, and lends that lock to its Readers.
package index
