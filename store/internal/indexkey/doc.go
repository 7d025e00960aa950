// Package indexkey derives the keys under which the index finds records. It does no I/O.
//
// # Format
//
// A [Key] has 24 bytes, and all numbers are big-endian:
//
//	8  the index key: the start of a SHA-256 over the store's secret identity, a kind, and texts
//	5  the record's time in seconds, inverted; the first bit marks an inactive assertion
//	4  its nanoseconds, inverted
//	7  the record's sequence in log.db, inverted
//
// So all keys of one subject, domain or artifact lie together, newest first, and a span of time is a
// range of keys. The last 16 bytes are a [Sort]. A page's cursor is a Sort that the store has signed:
// see [Hasher.Cursor].
//
// A record has up to three keys, which are its [Set]. The first one may have an attribute of 8 bytes
// as its value, so that a query can skip records without reading them:
//
//	subject   32 bits of the domain's hash, 31 of the type's, a zero bit
//	artifact  32 bits of the hash of the home's domain, 24 of the issuer's, 7 for the type, a zero bit
//
// The time is the timestamp for a claim or a code, the last sight of the key for an observation,
// and the time in the home's log for an assertion or a revocation. Issuers' records and edits have
// their sequence number in its place: see [BySequence].
//
// Among the entries of an artifact the active assertions come first, newest first, and then the
// inactive ones. So however many are revoked or superseded, they come after all that are in force,
// and one index key finds both. The transaction with the revocation of an assertion moves its
// entry; so does the start of the store for records that the index lacks. An inactive assertion
// never becomes active again.
package indexkey
