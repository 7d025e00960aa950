package issuers

import (
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"golang.org/x/time/rate"

	"mirnode/internal/base/recent"
)

// pace is the size of a token bucket.
type pace struct {
	perSecond rate.Limit
	burst     int
}

// Budgets of domain checks. If a thousand nodes read hostile logs that name one target, its servers
// get about 17 queries a second in total.
var (
	// The homes that the operator has named share namedPace with this node. All others share
	// strangersPace, and each of them also has strangerPace.
	namedPace     = pace{50, 100}
	strangersPace = pace{10, 50}
	strangerPace  = pace{1, 30}

	// targetPaces bound the checks at one target for the issuers of all homes, named or not. The first
	// two are what a flood can cause there together. Owners of confirmed domains published a token, so
	// what others log must not delay their checks.
	targetPaces = [...]pace{classSubdomain: {0.5 / 60, 12}, classDomain: {0.5 / 60, 8}, classConfirmed: {1.0 / 60, 20}}
	// pairPace bounds the checks of unconfirmed domains at one target for one home's issuers.
	pairPace = pace{0.1 / 60, 5}
)

const (
	// maxRunning bounds the checks that run at a time, and the others those of one home. Each may last
	// until checkTimeout, so one home, or a few strangers, must not be able to use all slots.
	maxRunning, maxRunningPerNamed, maxRunningPerStranger = 64, 24, 2
	// minWait is the shortest wait for a budget, so that rounding causes no busy loop.
	minWait = 10 * time.Millisecond

	// maxLimiters bounds the limiters of each kind. To evict a spent one takes so many others that
	// it would have refilled, or nearly.
	maxLimiters = 10_000
)

// bucket names one budget.
type bucket struct {
	pace
	home, target string // "" if the budget is for all
}

// kind returns the index of the cache that has the bucket. Each kind has its own, so that a flood
// of targets cannot evict the bucket of a home.
func (b bucket) kind() (index int) {
	if b.home != "" {
		index |= 1
	}
	if b.target != "" {
		index |= 2
	}
	return index
}

// budgets has the token buckets. Directory.mu guards them.
type budgets struct {
	isNamed  func(home string) bool
	limiters [4]recent.Cache[bucket, *rate.Limiter] // by kind; a bucket without one is full
	running  map[string]int                         // running checks by home; at most maxRunning
}

func newBudgets(isNamed func(home string) bool) (*budgets, error) {
	b := &budgets{isNamed: isNamed, running: make(map[string]int)}
	for kind := range b.limiters {
		var err error
		if b.limiters[kind], err = lru.New[bucket, *rate.Limiter](maxLimiters); err != nil {
			return nil, err
		}
	}
	return b, nil
}

// ofHome returns the budgets that all of a home's checks use.
func (b *budgets) ofHome(home string) []bucket {
	if b.isNamed(home) {
		return []bucket{{pace: namedPace}}
	}
	return []bucket{{pace: strangersPace}, {pace: strangerPace, home: home}}
}

// bucket returns the budget of the target for all homes.
func (k targetKey) bucket() bucket { return bucket{pace: targetPaces[k.class], target: k.target} }

// ofPair returns the budget of one home at a target. Confirmed domains need none.
func (k targetKey) ofPair(home string) []bucket {
	if k.class == classConfirmed {
		return nil
	}
	return []bucket{{pace: pairPace, home: home, target: k.target}}
}

// buckets returns both budgets that a home's check uses at the target.
func (k targetKey) buckets(home string) []bucket { return append(k.ofPair(home), k.bucket()) }

// homeWait returns how long a home can start no check, or 0 if it can. The wait of a home without a
// free slot ends early, when one of its checks does.
func (b *budgets) homeWait(home string, now time.Time) time.Duration {
	slots := maxRunningPerStranger
	if b.isNamed(home) {
		slots = maxRunningPerNamed
	}
	if b.running[home] >= slots {
		return checkTimeout
	}
	return b.wait(1, now, b.ofHome(home)...)
}

// wait returns how long it takes until each bucket has given so many tokens, or 0 if they have them.
func (b *budgets) wait(tokens int, now time.Time, buckets ...bucket) (longest time.Duration) {
	for _, one := range buckets {
		lacking := float64(tokens - one.burst)
		if limiter, used := b.limiters[one.kind()].Get(one); used {
			lacking = float64(tokens) - limiter.TokensAt(now)
		}
		if lacking > 0 {
			longest = max(longest, minWait, time.Duration(lacking/float64(one.perSecond)*float64(time.Second)))
		}
	}
	return longest
}

// take takes a slot, and one token from each budget of a queue. The caller has seen that they are there.
func (b *budgets) take(queue *homeQueue, now time.Time) {
	for _, one := range append(b.ofHome(queue.home.name), queue.target.buckets(queue.home.name)...) {
		limiter, used := b.limiters[one.kind()].Get(one)
		if !used {
			limiter = rate.NewLimiter(one.perSecond, one.burst)
			b.limiters[one.kind()].Add(one, limiter)
		}
		limiter.AllowN(now, 1)
	}
	b.running[queue.home.name]++
}

// release frees the slot of a home's check.
func (b *budgets) release(home string) {
	if b.running[home]--; b.running[home] == 0 {
		delete(b.running, home)
	}
}
