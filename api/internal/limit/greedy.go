package limit

import (
	"context"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"mirnode/internal/base/wait"
)

// Budgets count requests, which differ a thousandfold in their work, and a refusal costs nearly as much
// as an answer. So they do not keep one client from slowing all others. A greedy client is one with more
// than paceBurst requests under way, or one that goes on although it is refused. While the node is
// crowded, its requests queue up, and begin as fast as the work of those before allows.

const (
	// The node is crowded while requests come from another client than the one before so often a second.
	crowdedChanges = 100
	// A client may be refused so often a second, and paceBurst times at once.
	toleratedRefusals = 10
	// greedyFor is how long a client counts as greedy.
	greedyFor = 2 * time.Second
	// A greedy client gets one in greedyShare of the pace, and every greedyBytes of its requests and answers
	// count as a request.
	greedyShare, greedyBytes = 5, 2 << 10
	// greedyPatience is how long its request waits before it is refused.
	greedyPatience = 10 * time.Second
)

var errGreedy = &Exceeded{
	RetryAfter: greedyFor, Message: "this client is sending too many requests while others are waiting",
	Hint: "send at most 50 requests at a time, and after a refusal wait for as long as Retry-After says",
}

// crowd notices whether several clients keep the node busy.
type crowd struct {
	mu      sync.Mutex
	last    netip.Addr
	since   time.Time
	changes int
	until   atomic.Int64 // it is crowded until then, in Unix nanoseconds
}

func (c *crowd) note(client netip.Addr, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if client == c.last {
		return
	}
	if now.Sub(c.since) > time.Second {
		c.since, c.changes = now, 0
	}
	if c.last, c.changes = client, c.changes+1; c.changes >= crowdedChanges {
		c.until.Store(now.Add(greedyFor).UnixNano())
	}
}

// pacedClient is what the pacer knows of a client.
type pacedClient struct {
	bucket, refusals *rate.Limiter
	running          atomic.Int64  // requests
	greedyUntil      atomic.Int64  // Unix nanoseconds
	next             atomic.Int64  // when the next request of its queue begins, likewise
	first            chan struct{} // held by the first of the queue
}

func (c *pacedClient) markGreedy() { c.greedyUntil.Store(time.Now().Add(greedyFor).UnixNano()) }

// queues reports whether a client's requests have to queue up.
func (p *Pacer) queues(c *pacedClient) bool {
	if c.running.Load() > paceBurst {
		c.markGreedy()
	}
	return time.Now().UnixNano() < min(c.greedyUntil.Load(), p.crowd.until.Load())
}

// queue waits for the turn of a greedy client's request, or until it has no more reason to.
func (p *Pacer) queue(ctx context.Context, c *pacedClient) error {
	ctx, cancel := context.WithTimeout(ctx, greedyPatience)
	defer cancel()
	select {
	case c.first <- struct{}{}:
		defer func() { <-c.first }()
	case <-ctx.Done():
		return errGreedy
	}
	for p.queues(c) {
		left := time.Until(time.Unix(0, c.next.Load())) // requests that end meanwhile move it
		if left <= 0 {
			break
		}
		if !wait.For(ctx, min(left, maxPause)) {
			return errGreedy
		}
	}
	p.delay(c, 1)
	return nil
}

// delay has a greedy client's queue wait as if it had sent so many more requests.
func (p *Pacer) delay(c *pacedClient, requests int64) {
	for p.queues(c) {
		before, now := c.next.Load(), time.Now().UnixNano()
		cost := int64(float64(requests*greedyShare) / p.rate * float64(time.Second))
		if c.next.CompareAndSwap(before, min(max(before, now)+cost, now+int64(greedyPatience))) {
			return
		}
	}
}
