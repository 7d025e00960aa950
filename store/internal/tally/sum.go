package tally

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"mirnode/store/internal/envelope"
)

const (
	// MaxCounts bounds the pairs of domain and type that a subject's claims are counted by. Further
	// types of a domain are counted as Other; from twice as many on, further domains too.
	MaxCounts = 1_000
	// Other is no type and no domain: see MaxCounts.
	Other = "other"

	// maxKeptCounts bounds the counts and signers in memory, of some 250 bytes each. A subject takes
	// one more.
	maxKeptCounts = 250_000
)

// Count is the number of a subject's claims of one domain and type.
type Count struct {
	Domain, Type string // the domain in lower case
	Claims       uint64
	First, Last  time.Time // the earliest and the latest of the claims' own timestamps
}

// add counts further claims, whose timestamps lie between first and last.
func (n *Count) add(claims uint64, first, last time.Time) {
	if n.Claims == 0 || first.Before(n.First) {
		n.First = first
	}
	if n.Claims == 0 || last.After(n.Last) {
		n.Last = last
	}
	n.Claims += claims
}

// Counts are those of a subject, without erased claims.
type Counts struct {
	Counts []Count // sorted by domain and type
	// Owner is the domain that derived the subject. Any domain can sign claims about a subject once it
	// is public, so it is the domain of the first claim, both by arrival here and by the times in the
	// logs. It is "" if the two differ, or there never was a claim. Erased claims count here, so an
	// erasure does not hand the subject to another domain.
	Owner string
	// Signers has the keys and logs of the claims, and MoreSigners is set if some found no room.
	Signers     []Signer
	MoreSigners bool
}

// Claim is what counts need of a claim.
type Claim struct {
	Seq          uint64
	Domain, Type string
	At           time.Time
	Logged       int64 // the time of its first log position, Unix milliseconds
	Fingerprint  string
	Position     envelope.LogPosition // the one with the earliest time
}

// Sum adds up the claims of one subject. The zero value has none.
type Sum struct {
	UpTo   uint64 // the last record that reading saw
	First  FirstClaims
	counts []Count

	signers     []Signer
	moreSigners bool
}

// Add counts a claim.
func (c *Sum) Add(claim Claim) {
	g := groupOf(&claim)
	c.addGroup(&g)
}

// size returns the number of counts and signers, each of which takes about the same memory.
func (c *Sum) size() int { return len(c.counts) + len(c.signers) }

// of returns the count that a claim belongs to.
func (c *Sum) of(domain, typ string) *Count {
	i, found := slices.BinarySearchFunc(c.counts, Count{Domain: domain, Type: typ}, func(a, b Count) int {
		return cmp.Or(strings.Compare(a.Domain, b.Domain), strings.Compare(a.Type, b.Type))
	})
	switch {
	case found:
	case len(c.counts) >= MaxCounts && typ != Other:
		return c.of(domain, Other)
	case len(c.counts) >= 2*MaxCounts && domain != Other:
		return c.of(Other, Other)
	default:
		c.counts = slices.Insert(c.counts, i, Count{Domain: domain, Type: typ})
	}
	return &c.counts[i]
}

// Counts returns a copy of the result.
func (c *Sum) Counts() Counts {
	return Counts{
		Counts: slices.Clone(c.counts), Owner: c.First.owner(),
		Signers: slices.Clone(c.signers), MoreSigners: c.moreSigners,
	}
}
