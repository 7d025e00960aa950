package issuers

import (
	"fmt"
	"sync"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"golang.org/x/time/rate"
)

// Budgets of domain checks. If a thousand nodes read hostile logs that name one target, its servers
// get about 17 queries a second in total.
const (
	allPerSecond, allBurst = 10, 50
	// Checks that one home's issuers may cause.
	homePerSecond, homeBurst = 1, 30
	// Checks of unconfirmed domains at one target for one home's issuers.
	pairPerMinute, pairBurst = 0.1, 5

	// maxRunning bounds the checks that run at a time, and maxRunningPerHome those of one home.
	// Each may last until checkTimeout, so one home, or a few, must not be able to use all slots.
	maxRunning, maxRunningPerHome = 64, 2
	// busyRetry is the wait for a home that has no free slot.
	busyRetry = time.Second
	// minWait is the shortest wait for a budget, so that rounding causes no busy loop.
	minWait = 10 * time.Millisecond

	// maxLimiters bounds the limiters of each kind. To evict a spent one takes so many others that
	// it would have refilled, or nearly.
	maxLimiters = 10_000
)

// budgets has the token buckets. Directory.mu guards them; mu guards running.
type budgets struct {
	total                 *rate.Limiter
	homes, targets, pairs *lru.Cache[string, *rate.Limiter]

	mu      sync.Mutex
	running map[string]int // running checks by home; at most maxRunning
}

func newBudgets() (*budgets, error) {
	b := &budgets{total: rate.NewLimiter(allPerSecond, allBurst), running: make(map[string]int)}
	for _, cache := range []**lru.Cache[string, *rate.Limiter]{&b.homes, &b.targets, &b.pairs} {
		var err error
		if *cache, err = lru.New[string, *rate.Limiter](maxLimiters); err != nil {
			return nil, err
		}
	}
	return b, nil
}

// allWait, homeWait, targetWait and pairWait return how long a budget has no token, or 0 where it
// has one.
func (b *budgets) allWait(now time.Time) time.Duration { return waitFor(b.total, now) }

func (b *budgets) homeWait(home string, now time.Time) time.Duration {
	b.mu.Lock()
	busy := b.running[home] >= maxRunningPerHome
	b.mu.Unlock()
	if busy {
		return busyRetry
	}
	return waitFor(b.homeLimiter(home), now)
}

func (b *budgets) targetWait(l *targetQueue, now time.Time) time.Duration {
	return waitFor(b.targetLimiter(l), now)
}

func (b *budgets) pairWait(l *homeQueue, now time.Time) time.Duration {
	if l.target.class == classConfirmed {
		return 0
	}
	return waitFor(b.pairLimiter(l), now)
}

func (b *budgets) homeLimiter(home string) *rate.Limiter {
	return limiterOf(b.homes, home, homePerSecond, homeBurst)
}

// targetBudgets bound the checks at one target for the issuers of all homes. The first two are what
// a flood can cause there together. Owners of confirmed domains published a token, so what others
// log must not delay their checks.
var targetBudgets = [...]struct {
	perMinute rate.Limit
	burst     int
}{classSubdomain: {0.5, 12}, classDomain: {0.5, 8}, classConfirmed: {1, 20}}

func (b *budgets) targetLimiter(l *targetQueue) *rate.Limiter {
	budget := targetBudgets[l.class]
	return limiterOf(b.targets, fmt.Sprint(l.class, l.target), budget.perMinute/60, budget.burst)
}

func (b *budgets) pairLimiter(l *homeQueue) *rate.Limiter {
	return limiterOf(b.pairs, l.home.name+"\n"+l.target.target, pairPerMinute/60.0, pairBurst)
}

// take takes one token from each budget of a queue; the caller has seen that there is one. The
// returned function must be called when the check ends, from any goroutine.
func (b *budgets) take(l *homeQueue, now time.Time) (done func()) {
	b.total.AllowN(now, 1)
	b.homeLimiter(l.home.name).AllowN(now, 1)
	b.targetLimiter(l.target).AllowN(now, 1)
	if l.target.class != classConfirmed {
		b.pairLimiter(l).AllowN(now, 1)
	}
	home := l.home.name
	b.mu.Lock()
	defer b.mu.Unlock()
	b.running[home]++
	return func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		if b.running[home]--; b.running[home] == 0 {
			delete(b.running, home)
		}
	}
}

// waitFor returns how long the limiter has no token.
func waitFor(limiter *rate.Limiter, now time.Time) time.Duration {
	tokens := limiter.TokensAt(now)
	if tokens >= 1 {
		return 0
	}
	return max(minWait, time.Duration((1-tokens)/float64(limiter.Limit())*float64(time.Second)))
}

// limiterOf returns the limiter of a key. A new one is full.
func limiterOf(cache *lru.Cache[string, *rate.Limiter], key string, perSecond rate.Limit, burst int) *rate.Limiter {
	limiter, ok := cache.Get(key)
	if !ok {
		limiter = rate.NewLimiter(perSecond, burst)
		cache.Add(key, limiter)
	}
	return limiter
}
