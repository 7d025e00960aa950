// Package protocol implements the formats of the MIR protocol: claims and their canonical forms,
// subjects, domain keys, assertions, the records that nodes log, and the error codes.
//
// # Claim
//
// A claim is a JSON object of at most 16 KiB that a domain signed with Ed25519:
//
//	{"mir":1,"type":"mir.transaction.completed","domain":"shop.example.com",
//	 "subject":"<64 hex>","timestamp":"2026-02-16T15:30:00Z","metadata":{"count":1},
//	 "keyFingerprint":"<64 hex>","sig":"<86 base64url>"}
//
// Every member except metadata is required, and no other member is allowed. The signature is over
// the canonical form: the claim without its top-level sig, as JSON without white space, keys sorted
// by code point, numbers without exponents. The reference SDK, in JavaScript, writes a few rare
// documents differently; [Claim.CanonicalSDK] returns that second form, so that a verifier can try
// both. Both forms preserve every value exactly, so two different claims never have the same signed
// bytes.
//
// # Keys
//
// A domain publishes its keys as TXT records at _mir-key.{domain}, each "mir-key=" and 43 base64url
// characters, and in the document https://{domain}/.well-known/mir.json. A claim names its key by
// fingerprint: the SHA-256 of the raw key in lower-case hex.
//
// # Logs and statements
//
// An [Origin] names a node's log. Each leaf is an [Entry], which commits to a [Record] by hash.
// Records are claims, what issuers sign, and what nodes sign themselves, each a [Statement]: an
// [Observation] of a domain's key, an [Erasure] notice, a [Descriptor] of the node. Entries and
// statements have exactly one encoding:
//
//	{"ingestedAt":"2026-11-22T07:00:00.000Z","kind":"claim","record":"<64 hex>"}
//
// # Issuers and assertions
//
// An [Issuer] is an organisation that signs statements about files, such as whether it published
// them. Its home node signs its record, which lists its keys. Such a statement is an [Assertion],
// and a [Revocation] withdraws it. Both contain, byte for byte, a payload that the issuer signed
// with Ed25519 or ES256. The SHA-256 of the canonical payload identifies an assertion, whatever its
// signature. A [MetadataEdit] changes its unsigned metadata.
//
// # API
//
// [ParseClaim] carries out steps 1 to 4 of verification and returns a [Claim]. [Draft.Sign] signs
// claims, and rejects those that a conformant signer must not sign. [ParseKeyRecord],
// [ParseKeyDocument] and [ParseKeyFile] parse published keys; [ParseIssuerKey] and [ParseSignature]
// accept the different encodings that clients send. Invalid input always gives an [*Error].
//
// The package does no I/O, reads no clock and keeps no state. All functions are safe for concurrent
// use.
package protocol

import "time"

// Limits of the format (docs/spec/protocol.md, A claim).
const (
	// MaxClaimBytes bounds a claim document as received, without the white space around it.
	MaxClaimBytes = 16 << 10
	// MaxMetadataBytes bounds a claim's metadata in canonical form.
	MaxMetadataBytes = 4096
	// MaxDepth bounds the nesting of objects and arrays; the claim itself is level 1.
	MaxDepth = 32
	// MaxKeyDocumentBytes bounds a key document (mir.json) or key file.
	MaxKeyDocumentBytes = 64 << 10
	// ClockSkew is the difference between two clocks that verification tolerates.
	ClockSkew = 5 * time.Minute
)
