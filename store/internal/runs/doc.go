// Package runs keeps a sorted set of index entries in one bucket, as a few sorted runs of
// checksummed blocks. New entries become a new run, and runs are merged later, so nearly all writes
// are sequential. A [Cursor] reads the union of the runs.
//
// # Format
//
// A run divides a range of keys into blocks, without gaps. A block has the rows from its lower fence
// up to, but excluding, its upper fence. A fence is the shortest key that separates two rows, and is
// stored without its trailing zeros. A block's key is the number of its run (4 bytes) and its upper
// fence. Its value has these parts:
//
//	1   the length of the lower fence, followed by the fence
//	…   the rows, which all have the same width
//	32  the base, which is the key and the attribute of the first row
//	5   the width of each column in bytes
//	1   the number of rows
//	4   a CRC-32C of the block's key and of all bytes before it
//
// The columns are the index key, seconds, nanoseconds, sequence and attribute. Each holds the value's
// exclusive or with the base, in little-endian order. All other numbers are big-endian.
//
// The key of four zeros lists the runs, oldest first. It has a version (8), which grows with each
// change; for each run its number (4), the number of the run that it is being merged into (4), its
// number of rows (8) and its range (2 × 24); and a CRC-32C.
//
// # Changes
//
// Every transaction leaves a valid set, so a crash needs no recovery. A run that is being written
// simply has a shorter range. A step of a merge moves one range of keys: it extends the new run,
// deletes that range from the old runs, and notes both in the list. A merge therefore needs no room for
// a second copy, and continues after a restart. There are no tombstones, since [Set.Cut] rewrites the
// blocks. A fence can keep the leading bytes of a key that was cut, until its run is merged.
//
// # Readers without a snapshot
//
// On a database server, a reader's list may be out of date. The fences prove that a block is the one
// that was asked for, so the reader notices when a merge has moved a range, and reads the list again.
// If the list has not changed, the block is lost, and that is damage. As in package kv, a read
// reports damage with a panic.
package runs
