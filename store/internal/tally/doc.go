// Package tally counts the claims about a subject by domain and type, and decides which domain owns
// the subject. It does no I/O.
//
// Counts are not stored. They are added up from a subject's records ([Sum], [Groups]) when they are
// first asked for. From then on a [Cache] keeps them in memory, and each commit updates them before it
// is answered ([Update]). Appends pay nothing for subjects that nobody asks about (docs/design).
//
// # Format
//
// An erased claim still counts for the owner, but its record no longer has its subject. So the store
// keeps the [FirstClaims] of a subject's erased claims, in JSON:
//
//	{"arrived":{"domain":"shop.example","seq":7,"logged":1767225600000},"logged":{…}}
package tally
