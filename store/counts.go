package store

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"
)

// The counts of a subject are read from its records when they are first asked for. From then on they
// are kept in memory, and each commit updates them before it is answered. Appends pay nothing for
// subjects that nobody asks about (docs/decisions/0024).

const (
	// MaxCounts bounds the pairs of domain and type that a subject's claims are counted by. Further
	// types of a domain are counted as Other; from twice as many on, further domains too.
	MaxCounts = 1_000
	// Other is no type and no domain: see MaxCounts.
	Other = "other"

	// maxKeptCounts bounds the counts in memory, of some 250 bytes each. A subject takes one more.
	maxKeptCounts = 250_000
)

// Count is the number of a subject's claims of one domain and type.
type Count struct {
	Domain, Type string // the domain in lower case
	Claims       uint64
	First, Last  time.Time // the earliest and the latest of the claims' own timestamps
}

// Counts are those of a subject, without erased claims.
type Counts struct {
	Counts []Count // sorted by domain and type
	// Owner is the domain that derived the subject. Any domain can sign claims about a subject once it
	// is public, so it is the domain of the first claim, both by arrival here and by the times in the
	// logs. It is "" if the two differ, or there never was a claim. Erased claims count here, so an
	// erasure does not hand the subject to another domain.
	Owner string
}

// countedClaim is what counts need of a claim.
type countedClaim struct {
	seq         uint64
	domain, typ string
	at          time.Time
	logged      int64 // the time of its first log position, Unix milliseconds
}

// subjectCounts are the kept counts of a subject. keptCounts.mu guards them.
type subjectCounts struct {
	subject string
	read    chan struct{}  // closed when the records were read, or that failed
	ready   bool           // they were read
	upTo    uint64         // the last record that reading saw
	waiting []countedClaim // committed while the records were read

	counts []Count
	first  firstClaims
}

func (c *subjectCounts) add(claim countedClaim) {
	c.first.add(arrival{Domain: claim.domain, Seq: claim.seq, Logged: claim.logged})
	n := c.of(claim.domain, claim.typ)
	if n.Claims == 0 || claim.at.Before(n.First) {
		n.First = claim.at
	}
	if n.Claims == 0 || claim.at.After(n.Last) {
		n.Last = claim.at
	}
	n.Claims++
}

// of returns the count that a claim belongs to.
func (c *subjectCounts) of(domain, typ string) *Count {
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

func (c *subjectCounts) exported() Counts {
	return Counts{Counts: slices.Clone(c.counts), Owner: c.first.owner()}
}

// keptCounts has the counts of the subjects that were asked about lately, by their index keys.
type keptCounts struct {
	mu       sync.Mutex
	subjects *simplelru.LRU[uint64, *subjectCounts]
	size     int // see maxKeptCounts
}

func (k *keptCounts) init() {
	k.subjects, _ = simplelru.NewLRU(maxKeptCounts, func(_ uint64, c *subjectCounts) { // fails for sizes below 1
		k.size -= 1 + len(c.counts)
	})
}

// grown notes further counts, and makes room for them.
func (k *keptCounts) grown(by int) {
	for k.size += by; k.size > maxKeptCounts; {
		k.subjects.RemoveOldest()
	}
}

// apply updates the counts by a commit that readers see already. After an erasure or a mend the
// subject's records are read again, since its first or last claim may be another one. So are
// those of the subjects with the index keys in recount.
func (k *keptCounts) apply(effects []effect, recount []uint64) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, subject := range recount {
		k.subjects.Remove(subject)
	}
	for i := range effects {
		e := &effects[i]
		c, kept := k.subjects.Peek(e.indexKeys.indexKeys[0])
		if !kept || !e.claim {
			continue
		}
		if e.appended == nil || e.appended.Subject != c.subject {
			k.subjects.Remove(e.indexKeys.indexKeys[0])
			continue
		}
		claim := countedClaim{ // the texts are parts of the whole document
			e.seq, strings.Clone(e.appended.Host()), strings.Clone(e.appended.Type), e.appended.Time().UTC(), e.logged,
		}
		if !c.ready {
			c.waiting = append(c.waiting, claim)
		} else if before := len(c.counts); e.seq > c.upTo {
			c.add(claim)
			k.grown(len(c.counts) - before)
		}
	}
}

// Counts returns the counts of a subject (64 hex digits), with all that was answered before the call.
// Errors wrap ErrInvalid, or are those of reading.
func (s *Store) Counts(ctx context.Context, subject string) (Counts, error) {
	query, err := s.scan(Query{Subject: subject})
	if err != nil {
		return Counts{}, err
	}
	for k := &s.kept; ; {
		k.mu.Lock()
		c, kept := k.subjects.Get(query.from.indexKey)
		if !kept || c.subject != query.subject {
			c = &subjectCounts{subject: strings.Clone(query.subject), read: make(chan struct{})}
			k.subjects.Remove(query.from.indexKey)
			k.subjects.Add(query.from.indexKey, c)
			k.grown(1)
			k.mu.Unlock()
			return s.keepCounts(ctx, &query, c)
		}
		if c.ready {
			counts := c.exported()
			k.mu.Unlock()
			return counts, nil
		}
		k.mu.Unlock()
		select {
		case <-c.read:
		case <-ctx.Done():
			return Counts{}, ctx.Err()
		}
	}
}

// keepCounts fills new counts from the records, and from what is committed meanwhile.
func (s *Store) keepCounts(ctx context.Context, query *scan, c *subjectCounts) (Counts, error) {
	defer close(c.read)
	read, err := s.readCounts(ctx, query)
	if err == nil {
		err = s.addErased(ctx, query.subject, &read.first)
	}
	k := &s.kept
	k.mu.Lock()
	defer k.mu.Unlock()
	switch kept, _ := k.subjects.Peek(query.from.indexKey); {
	case kept != c:
	case err != nil:
		k.subjects.Remove(query.from.indexKey)
	default:
		for _, claim := range c.waiting {
			if claim.seq > read.upTo {
				read.add(claim)
			}
		}
		c.ready, c.waiting, c.upTo = true, nil, read.upTo
		c.counts, c.first = read.counts, read.first
		k.grown(len(c.counts))
	}
	return read.exported(), err
}

func (s *Store) readCounts(ctx context.Context, query *scan) (c subjectCounts, err error) {
	r, err := s.read(ctx)
	if err != nil {
		return c, err
	}
	defer r.end(&err)
	c.upTo = r.upTo
	r.indexKeys.start(query.from, false)
	for e, more := r.indexKeys.next(); more && ctx.Err() == nil; e, more = r.indexKeys.next() {
		held := &r.record
		if err := r.at(e.at.seq(), held); err != nil {
			if err := s.db.passOver(err); err != nil {
				return c, err
			}
		} else if !held.erased && held.Seq <= c.upTo && string(held.subject) == query.subject {
			domain := strings.ToLower(string(held.domain))
			c.add(countedClaim{held.Seq, domain, string(held.typ), held.ClaimedAt, held.first.ingested})
		}
	}
	return c, ctx.Err()
}
