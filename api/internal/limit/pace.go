package limit

import (
	"context"
	"net/netip"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"golang.org/x/time/rate"

	"mirnode/internal/base/recent"
	"mirnode/internal/base/wait"
)

const (
	// paceBurst is how many requests of one client begin at once.
	paceBurst = 50
	// RefusalCost is what a refused request counts for: a client that goes on although its budget is
	// used up is slowed down to some 100 requests a second.
	RefusalCost = 10
	// Every largeAnswer bytes of an answer count as a request. A node that catches up reads some 15 MB
	// and sends 450 requests a second.
	largeAnswer = 32 << 10
	// After every restItems claims of a batch a crowded node rests, and answers the requests of others.
	restItems, restTime, greedyRest = 8, time.Millisecond, 20 * time.Millisecond
	// maxPause is the longest time that a request waits.
	maxPause = time.Second
	// maxPaused bounds how many requests wait, since each may keep a connection; and
	// maxPausedOfClient those of one client. Further ones go on at once, or are refused if it is greedy.
	maxPaused, maxPausedOfClient = 1024, 256
)

// Pacer has a client's requests wait while it sends many at once, so that they don't take the
// processors from those of others. A client that sends its next request when the last was answered
// then sends few, over however many connections. It is safe for concurrent use. nil has nobody wait.
type Pacer struct {
	rate    float64 // requests of one client that begin in a second
	clients recent.Cache[netip.Addr, *pacedClient]
	paused  *Quota[netip.Addr]
	crowd   crowd
}

// NewPacer returns a pacer that lets clients send as many requests a second as the largest of their
// budgets allows: only what budgets allow at once is spread over some time. It returns nil where one of
// them has no limit.
func NewPacer(l Limits) *Pacer {
	p := &Pacer{paused: newQuota[netip.Addr](maxPaused, maxPausedOfClient, 0, 0)}
	for _, allowed := range []Rate{l.Read, l.Submit, l.Verify, l.Peer} {
		if allowed.PerSecond <= 0 {
			return nil
		}
		p.rate = max(p.rate, allowed.PerSecond)
	}
	var err error
	if p.clients, err = lru.New[netip.Addr, *pacedClient](max(1, l.Clients)); err != nil {
		panic(err) // only for a size below 1
	}
	return p
}

func (p *Pacer) of(client netip.Addr) *pacedClient {
	if known, ok := p.clients.Get(client); ok {
		return known
	}
	fresh := &pacedClient{
		bucket: rate.NewLimiter(rate.Limit(p.rate), paceBurst), refusals: rate.NewLimiter(toleratedRefusals, paceBurst),
		first: make(chan struct{}, 1),
	}
	if earlier, ok, _ := p.clients.PeekOrAdd(client, fresh); ok {
		return earlier
	}
	return fresh
}

// Begin waits until a request may begin. The caller calls end once, also after an error, with the
// bytes that were read and written.
func (p *Pacer) Begin(ctx context.Context, client netip.Addr) (end func(read, written int), err error) {
	c := p.of(client)
	c.running.Add(1)
	p.crowd.note(client, time.Now())
	return func(read, written int) {
		p.count(client, written/largeAnswer)
		p.delay(c, int64((read+written)/greedyBytes))
		c.running.Add(-1)
	}, p.Await(ctx, client)
}

// Await waits until the client's next request may begin, or its context ends. The error is
// errGreedy.
func (p *Pacer) Await(ctx context.Context, client netip.Addr) error {
	if p == nil {
		return nil
	}
	now, c := time.Now(), p.of(client)
	turn := c.bucket.ReserveN(now, 1)
	pause := turn.DelayFrom(now)
	if pause == 0 && !p.queues(c) {
		return nil
	}
	if pause > maxPause {
		turn.CancelAt(now)
		pause = maxPause
	}
	place := p.paused.TryAcquire(client, 1)
	if place != nil {
		defer place.Release()
		wait.For(ctx, pause)
	}
	switch {
	case !p.queues(c):
		return nil
	case place == nil:
		return errGreedy
	}
	return p.queue(ctx, c)
}

// Refused notes that a request was refused for a limit, or so many claims of it.
func (p *Pacer) Refused(client netip.Addr, cost int) {
	if p == nil || cost == 0 {
		return
	}
	if p.count(client, cost); !p.of(client).refusals.Allow() {
		p.of(client).markGreedy()
	}
}

// count has the client's next requests wait as if it had sent so many more. What would take longer than
// maxPause is not counted.
func (p *Pacer) count(client netip.Addr, requests int) {
	if requests <= 0 {
		return
	}
	now, bucket := time.Now(), p.of(client).bucket
	for requests > 0 && bucket.TokensAt(now) > -p.rate*maxPause.Seconds() {
		n := min(requests, paceBurst)
		bucket.ReserveN(now, n)
		requests -= n
	}
}

// Rest lets time pass after the item of a batch with an index, from time to time.
func (p *Pacer) Rest(ctx context.Context, client netip.Addr, index int) {
	switch {
	case p == nil || index%restItems != restItems-1:
	case p.queues(p.of(client)):
		wait.For(ctx, greedyRest)
	case time.Now().UnixNano() < p.crowd.until.Load():
		wait.For(ctx, restTime)
	}
}
