// Package limit keeps one client or issuer from taking what the others need. It has token buckets
// ([Budget]), bounds on the work that is under way ([Semaphore], [Quota]), the pacing of clients
// that send too much at once ([Pacer]), and the counting of uses against an issuer's plan ([Plan]).
// A [Set] holds all of them for one node.
//
// The package knows nothing of routes or of gin. It refuses with an [*Exceeded] or with [ErrBusy],
// and describes budgets in the RateLimit headers of an [http.Header] that the caller passes.
package limit

// mailRate is for each client: enough for the people of an office, too few to bother strangers.
var mailRate = Rate{PerSecond: 1.0 / 60, Burst: 20}

// Rate is a token bucket that gains PerSecond tokens a second and holds at most Burst. PerSecond 0
// is no limit.
type Rate struct {
	PerSecond float64
	Burst     int
}

// Limits are the budgets of each client (an IPv4 address or an IPv6 /64), of each domain that signs
// claims, and of each issuer that uses its API keys.
type Limits struct {
	Read   Rate // requests that read
	Submit Rate // claims, alone or in a batch
	Verify Rate // claims to verify without storing them
	Lookup Rate // key look-ups of domains that are not in the cache
	Domain Rate // claims stored for one domain, by any client
	Peer   Rate // requests of other nodes; more than one for many entries or records at once

	LogIn Rate // requests about accounts of people

	AssertionLookup Rate // look-ups of many files, for each issuer, whichever keys it uses
	// AssertionWrite is for assertions, edits and changes of an issuer, for each issuer; and for
	// revocations, for each API key.
	AssertionWrite Rate

	// Clients bounds how many clients, domains and issuers have a bucket each. The least recently
	// used one is dropped first.
	Clients int
}

// ImportRate returns the rate at which a verified domain can write in batches. A domain costs money
// and its bytes have a budget too, so it gets a thousand times the rate of an issuer, which is free.
func ImportRate(l Limits) Rate {
	const factor = 1000
	return Rate{PerSecond: factor * l.AssertionWrite.PerSecond, Burst: factor * l.AssertionWrite.Burst}
}

// ErasureRate returns the rate at which an issuer with a verified domain can erase. Its burst holds a shop's
// list of customers. It refills only as fast as other writes, because no storage budget bounds erasures.
func ErasureRate(l Limits) Rate {
	const factor = 100
	return Rate{PerSecond: l.AssertionWrite.PerSecond, Burst: factor * l.AssertionWrite.Burst}
}

// DefaultLimits returns the limits of a node whose operator has set none. A platform's servers stay
// below them, and a flood does not.
func DefaultLimits() Limits {
	return Limits{
		Read:   Rate{PerSecond: 200, Burst: 2000},
		Submit: Rate{PerSecond: 500, Burst: 5000},
		Verify: Rate{PerSecond: 200, Burst: 2000},
		Lookup: Rate{PerSecond: 2, Burst: 60},
		Domain: Rate{PerSecond: 500, Burst: 10000},
		// a peer uses 450 a second while it catches up at 20,000 entries a second
		Peer: Rate{PerSecond: 1000, Burst: 10000},

		LogIn: Rate{PerSecond: 1, Burst: 100},

		AssertionLookup: Rate{PerSecond: 0.5, Burst: 30}, // 30 a minute
		AssertionWrite:  Rate{PerSecond: 1, Burst: 60},   // 60 a minute

		Clients: 65536,
	}
}
