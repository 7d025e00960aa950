// Package backlog stores the bodies that mirrored logs commit to, but that this node cannot serve yet.
// A body is in quarantine if it is here but cannot be verified now, and missing if it could not be
// fetched. The package keeps the buckets and their indexes in step. Package store has the bounds, the
// counts and the rules.
//
// # Format
//
// All buckets are in log.db. Numbers are big-endian, and times are Unix milliseconds (8 bytes):
//
//	quarantine          record hash → a [Body] in JSON, a newline, and the document
//	quarantine due      time of the next attempt, record hash → number of the log that brought it (4)
//	quarantine wanted   8 bytes of the hash of what it waits for, record hash → nothing
//	quarantine offered  8 bytes of the hash of its own issuer's or assertion's ID, record hash → nothing
//	quarantine places   record hash, number of a log (4) → its index and its time in that log
//	missing             number of a log (4), index (8) → attempts (8), time of the next attempt
//	missing due         time of the next attempt, number of a log (4), index (8) → nothing
//
// In the last two, the first byte of a time names its [Queue]. Release 0.7 takes that for a time in
// the far future, which it corrects at its start. The queue [Unverified] has a [KeyTag] in place of the rest
// of the time. The first claim that cannot be verified creates one more bucket:
//
//	unverified names    mark of a domain or a subject, 8 bytes of the hash of the claim's key → nothing
package backlog
