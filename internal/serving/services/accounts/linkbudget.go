package accounts

import (
	"sync"
	"time"

	lru "github.com/hashicorp/golang-lru/v2/simplelru"

	"mirnode/internal/base/recent"
	"mirnode/internal/base/refusal"
)

// Mail to an address is counted in separate pools, so that nobody can use up another kind of mail than
// the kind they may ask for. Within a pool each requester has a share, so that one cannot use it all.
const (
	linksPeriod       = 15 * time.Minute
	linksPerRequester = 5       // from one pool within linksPeriod
	linksPerPool      = 20      // within linksPeriod; this bounds how far an address can be flooded
	maxCounters       = 200_000 // the least recently used give way, which only ever allows more mail
)

// pool names one of an address's budgets, and the mails in it as a refusal calls them.
type pool struct{ name, mails string }

var (
	publicPool       = pool{"public", "log-in links"}             // requester: a network address
	reservePool      = pool{"reserve", "log-in links"}            // requester: a browser that logged in before
	confirmationPool = pool{"confirmation", "confirmation links"} // requester: a session
	invitationPool   = pool{"invitation", "invitations"}          // requester: an account
)

// mailBudgets counts requests for mail. It counts every address alike, whether it has an account or
// not, so a refusal reveals nothing about accounts. It is safe for concurrent use.
type mailBudgets struct {
	mu       sync.Mutex
	counters recent.Unlocked[counterKey, counter]
}

// counterKey names the counter of a requester's share, or of the whole pool.
type counterKey struct {
	address   string // keyed hash
	pool      string
	requester string
	whole     bool
}

type counter struct {
	ends  time.Time
	count int
}

func newMailBudgets() *mailBudgets {
	counters, err := lru.NewLRU[counterKey, counter](maxCounters, nil)
	if err != nil {
		panic(err) // for sizes below one
	}
	return &mailBudgets{counters: counters}
}

// spendMail counts one mail to an address, or returns a refusal of kind TooMany. A refused request is
// not counted, so a requester who keeps asking takes no more than their share.
func (a *Accounts) spendMail(email string, p pool, requester string) error {
	address, now, b := string(a.keys.addressKey(email)), a.o.Now(), a.mails
	shareKey := counterKey{address: address, pool: p.name, requester: requester}
	wholeKey := counterKey{address: address, pool: p.name, whole: true}

	b.mu.Lock()
	defer b.mu.Unlock()
	share, whole := b.current(shareKey, now), b.current(wholeKey, now)
	switch {
	case share.count >= linksPerRequester:
		return &refusal.Error{
			Kind: refusal.TooMany, RetryAfter: share.ends.Sub(now),
			Message: "you have asked for too many " + p.mails + " for this address",
			Hint:    "look in the inbox and the spam folder, or try again in 15 minutes",
		}
	case whole.count >= linksPerPool:
		refused := &refusal.Error{
			Kind: refusal.TooMany, RetryAfter: whole.ends.Sub(now),
			Message: "too many " + p.mails + " have been requested for this address",
			Hint:    "try again in 15 minutes",
		}
		if p == publicPool {
			refused.Hint = "use a passkey or a browser in which you have logged in before, or " + refused.Hint
		}
		return refused
	}
	share.count++
	whole.count++
	b.counters.Add(shareKey, share)
	b.counters.Add(wholeKey, whole)
	return nil
}

// current returns a counter, or a new one if its period has ended.
func (b *mailBudgets) current(key counterKey, now time.Time) counter {
	if c, ok := b.counters.Get(key); ok && now.Before(c.ends) {
		return c
	}
	return counter{ends: now.Add(linksPeriod)}
}
