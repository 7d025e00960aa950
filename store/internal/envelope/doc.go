// Package envelope encodes and decodes the records of log.db. It does no I/O.
//
// # Format
//
// An envelope is a small header around a document. All numbers are big-endian. The columns are the
// offset and the length, in bytes:
//
//	 0  1  envelope version (2)
//	 1  1  kind: 1 claim, 2 key observation, 3 erasure notice, 4 node descriptor,
//	       5 assertion, 6 revocation, 7 issuer record, 8 edit of metadata, 9 content code,
//	       255 a declaration
//	 2  1  state: bit 0 erased, bit 1 no locators, bit 2 further log positions; of an assertion
//	       bit 3 amended, bit 4 its payload has more than the required members; of a claim
//	       bit 5 packed
//	 3  1  provenance: bit 0 well-known, 1 dns, 2 file, 3 DNSSEC,
//	       bits 4-5 form (0 unknown, 1 text, 2 sdk), bit 6 a quorum vouched for the key
//	 4  8  ingestedAt, Unix milliseconds: when this node took the record in
//	12 32  record hash
//	44 32  the hash in its ID (Record.IDHash); of a statement zeros; of a declaration the
//	       name of its kind, padded with zeros
//	76  4  checksum: CRC-32C of the record's sequence (8 bytes) and of all other bytes
//	80  4  the log of the record's first log position, by its number here; 0: none
//	84  8  its index there
//	92  8  ingestedAt there, Unix milliseconds
//
// What is before the checksum never changes, except for the state. Further log positions are in a
// bucket of their own. Amended is set when a revocation, an edit or a successor of the assertion is
// held: most have none, and a look-up then skips the search for them. A record goes on with
//
//	100 1  number of flags; each follows as its length (1 byte) and its bytes
//	    1  if provenance bit 6 is set: number of observers, which follow in the same way
//	    8  seconds of the record's own time, Unix;  4  its nanoseconds
//	   10  of a claim: offset of the subject (2), offset and length of the domain (2+2), and
//	       of the type (2+2)
//	  1+n  of kinds 5 to 8: their facts, see below
//	       the document, byte for byte as it was received
//
// and an erased one with
//
//	100 8  when it was erased, Unix milliseconds
//	       the reason; none if a partial node has dropped the claim, which may come back
//
// The locators let an index be rebuilt without parsing JSON. They point at any occurrence of the
// text in the claim. A record that has such a text with escapes has no locators (state bit 1, no
// bytes), and is parsed instead. The checksum finds bit rot. It does not protect against people,
// who can compute another one.
//
// # Packed claims
//
// A packed claim has six pieces in place of its locators and its document, and then the rest of the
// document. Each piece ends with the value of one member, and they follow the document's order:
//
//	1  bits 0-2 the member: 0 type, 1 domain, 2 subject, 3 timestamp, 4 keyFingerprint, 5 sig;
//	   bits 3-6 the lead-in, a usual text before that member's value, such as ","sig":" (0: none);
//	   bit 7 other text comes before the lead-in
//	   that other text, if there is any, after its length (a varint)
//	   the value: a subject or a fingerprint as 32 bytes, a signature as 64, a core type as its
//	   number (1), another type as 0 and a text, and a domain or a timestamp as a text
//
// So white space, the order of the members and metadata are all kept, and a claim of 355 bytes
// takes 170. pack.go lists the lead-ins and the types. [Encode] unpacks what it has packed, and
// stores the claim as text unless the result is exactly the document. Claims that were written
// before version 7 of log.db are text too, until [Repack] converts them.
//
// # Facts
//
// The facts of a record are what indexes and look-ups need of it without parsing. Those of a claim
// are its locators. Those of other kinds are their length (1 byte), and then:
//
//	assertion   2 offset of the artifact (64 hex digits of either case)
//	            2+1 offset of the type and its length, 2+1 the issuer's ID, 2+1 the timestamp
//	            2+2 the unsigned metadata (a JSON object; length 0: none)
//	            32 the hash in the ID of what it supersedes, if anything
//	revocation  32 the hash in the assertion's ID, 1 action (1 REVOKE, 2 SUPERSEDE)
//	            2+1 the issuer's ID
//	issuer      8 sequence number, 2+1 the issuer's ID
//	edit        32 the hash in the assertion's ID, 8 sequence number, 2+1 the issuer's ID
//	            2+2 the metadata
//
// Offsets count from the document's first byte. An observation, an erasure notice, a node
// descriptor and a declaration have no facts.
//
// # Use
//
// [Encode] makes an envelope in the caller's goroutine. The committer completes it with [SetIngested]
// and [SetPosition]. Any change, also by [MarkAmended], [MarkFurther] or [Stub], must be followed by
// [Seal]. [Decoded.Decode] checks the checksum, and reads an envelope without copying its document.
// It unpacks a claim into memory that it uses again.
package envelope
