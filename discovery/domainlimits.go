package discovery

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"
	"golang.org/x/net/publicsuffix"

	"mirnode/internal/base/recent"
	"mirnode/protocol"
)

// The owner of one domain has any number of subdomains, and can make look-ups of them slow.
// Look-ups are therefore limited for each registrable domain, the name directly below a public
// suffix.
const (
	// domainLookupShare is the divisor of MaxLookups for the concurrent look-ups of one registrable
	// domain, and domainCallShare that of MaxLookups plus MaxWaiting for its running and waiting
	// ones.
	domainLookupShare, domainCallShare = 16, 4
	// slowShare is the divisor of MaxLookups for the look-ups of all slow domains together.
	slowShare = 64
	// slowLookup is the duration from which a look-up counts as slow: a resolver's time-out.
	slowLookup = 2 * time.Second
	// slowStrikes is the number of slow look-ups, each within slowFor of the one before, that make
	// a domain slow until slowFor after the last of them.
	slowStrikes = 3
	slowFor     = 15 * time.Second
	// maxSlowDomains bounds the domains whose slow look-ups are counted.
	maxSlowDomains = 4096
)

var (
	errDomainBusy = errors.New("this node has too many concurrent look-ups of names below the same domain")
	errDomainSlow = errors.New("names below the same domain took too long to answer, so only a few of them are " +
		"looked up at a time")
)

// registrableDomain limits the look-ups of names below one registrable domain.
type registrableDomain struct {
	name  string
	calls int           // running and waiting; owned by callGroup.mu
	slots chan struct{} // one token for each running look-up
}

// strikes counts the slow look-ups of a registrable domain.
type strikes struct {
	count int
	last  time.Time
}

// domainLimits has the registrable domains with look-ups, and the slow ones. It is owned by
// callGroup.mu, except for the channels.
type domainLimits struct {
	each, calls int // limits of a domain's running look-ups, and of running and waiting ones
	slowSlots   chan struct{}
	byName      map[string]*registrableDomain
	strikes     recent.Unlocked[string, strikes]
}

func newDomainLimits(lookups, calls int) (domainLimits, error) {
	struck, err := simplelru.NewLRU[string, strikes](maxSlowDomains, nil)
	return domainLimits{
		each: max(1, lookups/domainLookupShare), calls: max(1, calls/domainCallShare),
		slowSlots: make(chan struct{}, max(1, lookups/slowShare)),
		byName:    make(map[string]*registrableDomain), strikes: struck,
	}, err
}

func registrableDomainOf(domain string) string {
	if name, err := publicsuffix.EffectiveTLDPlusOne(domain); err == nil {
		return name
	}
	return domain // a public suffix itself
}

// enter counts a new look-up, or returns why there can be none now.
func (s *domainLimits) enter(domain string, now time.Time) (*registrableDomain, error) {
	name := registrableDomainOf(domain)
	if wait := s.slow(name, now); wait > 0 && len(s.slowSlots) == cap(s.slowSlots) {
		return nil, &protocol.UnreachableError{Domain: domain, RetryAfter: wait, Err: errDomainSlow}
	}
	at := s.byName[name]
	if at == nil {
		at = &registrableDomain{name: name, slots: make(chan struct{}, s.each)}
		s.byName[name] = at
	}
	if at.calls >= s.calls {
		return nil, &protocol.UnreachableError{Domain: domain, RetryAfter: busyRetry, Err: errDomainBusy}
	}
	at.calls++
	return at, nil
}

func (s *domainLimits) leave(at *registrableDomain) {
	if at.calls--; at.calls == 0 {
		delete(s.byName, at.name)
	}
}

// slow returns for how long the domain still counts as slow.
func (s *domainLimits) slow(name string, now time.Time) time.Duration {
	struck, ok := s.strikes.Peek(name)
	if !ok || struck.count < slowStrikes {
		return 0
	}
	return max(0, slowFor-now.Sub(struck.last))
}

// took records the duration of a look-up.
func (s *domainLimits) took(name string, took time.Duration, now time.Time) {
	if took < slowLookup {
		return // without resetting the count: the owner could mix in quick names
	}
	struck, ok := s.strikes.Peek(name)
	if ok && now.Sub(struck.last) >= slowFor {
		struck.count = 0
	}
	s.strikes.Add(name, strikes{count: struck.count + 1, last: now})
}

// acquire waits for the slots that a look-up needs, first for one of its registrable domain. The
// returned function releases them.
func (d *Discoverer) acquire(ctx context.Context, domain string, at *registrableDomain) (release func(), err error) {
	busy := &protocol.UnreachableError{Domain: domain, RetryAfter: busyRetry, Err: errBusy}
	select {
	case at.slots <- struct{}{}:
	case <-ctx.Done():
		busy.Err = errDomainBusy
		return nil, busy
	}
	d.calls.mu.Lock()
	wait := d.calls.domains.slow(at.name, d.cfg.Now())
	d.calls.mu.Unlock()
	slots := []chan struct{}{at.slots}
	release = func() {
		for _, slot := range slots {
			<-slot
		}
	}
	if wait > 0 {
		select {
		case d.calls.domains.slowSlots <- struct{}{}:
			slots = append(slots, d.calls.domains.slowSlots)
		default:
			release()
			return nil, &protocol.UnreachableError{Domain: domain, RetryAfter: wait, Err: errDomainSlow}
		}
	}
	select {
	case d.calls.slots <- struct{}{}:
		slots = append(slots, d.calls.slots)
		return release, nil
	case <-ctx.Done():
		release()
		return nil, busy
	}
}
