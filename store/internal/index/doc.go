// Package index leads from a record's hashes and properties to its sequence in log.db. All of it is
// derived from log.db, so a damaged index, or one of an earlier format, is thrown away and built again.
//
// # Format
//
// index.db has four buckets. The first three are sets of entries, whose bytes package runs specifies:
//
//	ids     the first 8 bytes of the hash in a record's ID, and its sequence
//	hashes  the first 8 bytes of a record hash, and its sequence
//	terms   a key of package indexkey, and its attribute
//	meta    the fingerprint of log.db, and how far the index goes
//
// Keys hold only parts of hashes, so the caller must compare the record that it finds.
//
// # Use
//
// The keys are random, which a B+tree of whole pages writes slowly. So they gather in a [Memtable]
// first. [File.Flush] writes a full one as a new run of each set, and [File.Merge] keeps the runs few.
// One goroutine calls both. An [Index] is the file with up to two memtables. A [Lookup] finds a record
// by a hash, and a [Reader] merges the entries of an index key from all three. After a crash, the
// caller adds the records after [File.HighWater] to a memtable again.
//
// A Memtable has no lock of its own: the caller guards it, and lends that lock to its Readers.
package index
