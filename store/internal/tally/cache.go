package tally

import (
	"context"
	"strings"
	"sync"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"mirnode/internal/base/recent"
	"mirnode/protocol"
	"mirnode/store/internal/envelope"
)

// subjectCounts are the kept counts of a subject. Cache.mu guards them.
type subjectCounts struct {
	subject string
	read    chan struct{} // closed when the records were read, or that failed
	ready   bool          // they were read
	waiting []Claim       // committed while the records were read
	Sum
}

// Cache has the counts of the subjects that were asked about lately, by their index keys. It
// is safe for concurrent use.
type Cache struct {
	mu       sync.Mutex
	subjects recent.Unlocked[uint64, *subjectCounts]
	size     int // see maxKeptCounts
}

// NewCache returns an empty cache.
func NewCache() *Cache {
	k := new(Cache)
	k.subjects, _ = simplelru.NewLRU(maxKeptCounts, func(_ uint64, c *subjectCounts) { // fails for sizes below 1
		k.size -= 1 + c.size()
	})
	return k
}

// grown notes further counts, and makes room for them.
func (k *Cache) grown(by int) {
	for k.size += by; k.size > maxKeptCounts; {
		k.subjects.RemoveOldest()
	}
}

// Counts returns the counts of a subject. If they are not kept, it calls sum, which adds up the
// subject's records. Other callers wait for that, or for the end of their context.
func (k *Cache) Counts(
	ctx context.Context, indexKey uint64, subject string, sum func() (Sum, error),
) (Counts, error) {
	for {
		k.mu.Lock()
		c, kept := k.subjects.Get(indexKey)
		if !kept || c.subject != subject {
			c = &subjectCounts{subject: strings.Clone(subject), read: make(chan struct{})}
			k.subjects.Remove(indexKey)
			k.subjects.Add(indexKey, c)
			k.grown(1)
			k.mu.Unlock()
			return k.fill(indexKey, c, sum)
		}
		if c.ready {
			counts := c.Counts()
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

// fill fills new counts from the records, and from what is committed meanwhile.
func (k *Cache) fill(indexKey uint64, c *subjectCounts, sum func() (Sum, error)) (Counts, error) {
	defer close(c.read)
	read, err := sum()
	k.mu.Lock()
	defer k.mu.Unlock()
	switch kept, _ := k.subjects.Peek(indexKey); {
	case kept != c:
	case err != nil:
		k.subjects.Remove(indexKey)
	default:
		for _, claim := range c.waiting {
			if claim.Seq > read.UpTo {
				read.Add(claim)
			}
		}
		c.ready, c.waiting, c.Sum = true, nil, read
		k.grown(c.size())
	}
	return read.Counts(), err
}

// Update applies one commit to the cache, after readers can see it. The cache is locked until End.
type Update struct{ cache *Cache }

// Begin begins an update.
func (k *Cache) Begin() Update {
	k.mu.Lock()
	return Update{k}
}

// End ends the update.
func (u Update) End() { u.cache.mu.Unlock() }

// Forget has the records of the subject with this index key read again when it is next asked about.
func (u Update) Forget(indexKey uint64) { u.cache.subjects.Remove(indexKey) }

// Add counts a new claim, if the counts of its subject are kept. first is its first log position.
func (u Update) Add(indexKey, seq uint64, added *protocol.Claim, first envelope.LogPosition) {
	c, kept := u.cache.subjects.Peek(indexKey)
	if !kept {
		return
	}
	if added.Subject != c.subject {
		u.Forget(indexKey)
		return
	}
	claim := Claim{ // the texts are parts of the whole document
		Seq: seq, Domain: strings.Clone(added.Host()), Type: strings.Clone(added.Type), At: added.Time().UTC(),
		Logged: first.IngestedAt.UnixMilli(), Fingerprint: added.KeyFingerprint, Position: first,
	}
	if !c.ready {
		c.waiting = append(c.waiting, claim)
	} else if before := c.size(); seq > c.UpTo {
		c.Add(claim)
		u.cache.grown(c.size() - before)
	}
}
