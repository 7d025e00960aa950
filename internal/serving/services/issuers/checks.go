package issuers

import (
	"cmp"
	"sync/atomic"
	"time"

	"mirnode/internal/format/lookalike"
	"mirnode/internal/serving/view"
)

// Bounds of the domain checks that are remembered, about 1 KiB each. Only confirmed ones are
// kept over a restart. A check that has no room is postponed; see postponed.go.
const (
	// MaxConfirmed bounds the issuers whose token was found. It is below the number of keys that
	// one space of the store's state holds.
	MaxConfirmed = 50_000
	// MaxConfirmedPerHome is the part of a home that the operator has not named.
	MaxConfirmedPerHome = 10_000
	// MaxUnconfirmed bounds the issuers whose token was not found, or not looked for yet.
	MaxUnconfirmed = 10_000
	// MaxUnconfirmedPerHome is the part of a home that the operator has not named.
	MaxUnconfirmedPerHome = 1_000
)

// domainCheck is the result of this node's checks of an issuer's domain, and when the next one is
// due. Directory.mu guards it.
type domainCheck struct {
	id, home, domain, nonce string
	former                  bool // the issuer has left the domain; see Directory.lookBack
	leftInGap               bool // it left while its token was awaited; see Directory.lookOnceMore
	dropped                 bool // the home has dropped the verification; see dropped.go

	// These come from the latest record that was seen, which has the sequence number latest.
	latest     uint64
	name       string
	verifiedAt time.Time
	keys       []string   // the fingerprints of all its keys
	renamed    time.Time  // when this node saw the name change, or zero
	usedNames  []usedName // earlier names that still count, oldest first

	// The token was first and last found at these times; both are zero while the domain is not
	// confirmed.
	firstSeen, lastSeen time.Time
	lastAsked           time.Time // when the domain was last asked for the token
	unreachable         bool      // it did not answer then
	resolverDown        bool      // the last failure was that of this node's own resolver
	hidden              bool      // the resolver may have hidden the domain at the last check; see hidden.go
	failures            int       // checks without the token, in a row
	misses              int       // answers without the token since it was found; no answer does not count
	everSeen            bool      // the token was found at some time
	anchors             []string  // fingerprints of the issuer's keys that the domain publishes
	sequence            uint64    // of the record whose keys were last checked
	keyCheck            uint64    // the number of that check; see Directory.Progress
	doubted             bool      // the token may have gone since it was last found
	overtaken           bool      // a record has arrived since the latest check began
	staleKeys           bool      // the cache may have a key that an observer has seen go
	keyExpiry           time.Time // of the first of the anchors to expire, or zero
	missingSince        time.Time // the first answer without the token while the domain is not confirmed
	absent              time.Time // see Sighting.Absent
	attested            time.Time // see Sighting.Attested
	claimLogged         time.Time // see Sighting.ClaimLogged
	returned            time.Time // when the token returned after a gap, until Directory.followKeys has decided
	inherited           age       // see Directory.inherit
	logged              bool      // this node has logged the sighting, or is about to
	attempted           bool      // attemptSpace has the check, or is about to

	// Since these times, the domain has not answered for its token and for its keys. An answer resets them.
	tokenSilent, keysSilent time.Time

	due       time.Time  // when the next check is due
	urgent    bool       // see Directory.CheckFirst
	number    uint64     // orders checks that are due at the same time
	homeQueue *homeQueue // where it waits for budget, or nil
	index     int        // in homeQueue, or else in scheduled; -1 while it is running or dropped
	group     *group     // the group that counts it, or nil
	zone      string     // its key in byZone; "" while it is not there
}

// key returns the check's key in byIssuer.
func (c *domainCheck) key() string {
	if c.former {
		return c.id + " " + c.domain
	}
	return c.id
}

func (c *domainCheck) isConfirmed() bool { return !c.firstSeen.IsZero() }

// rank is 0 for an urgent check, and 1 for any other.
func (c *domainCheck) rank() int {
	if c.urgent {
		return 0
	}
	return 1
}

// tokenFound records that the token is there.
func (c *domainCheck) tokenFound(at time.Time) {
	if c.firstSeen.IsZero() {
		c.firstSeen = at
	}
	c.lastSeen, c.lastAsked, c.unreachable, c.failures, c.misses, c.everSeen = at, at, false, 0, 0, true
	c.doubted, c.missingSince = false, time.Time{}
	c.tokenSilent = time.Time{}
}

// group has the checks that are confirmed, or those that are not, by home.
type group struct {
	limit, homeLimit int
	total            int
	homes            map[string]map[*domainCheck]struct{}
}

func newGroup(limit, homeLimit int) *group {
	return &group{limit: limit, homeLimit: homeLimit, homes: make(map[string]map[*domainCheck]struct{})}
}

func (g *group) add(c *domainCheck) {
	of := g.homes[c.home]
	if of == nil {
		of = make(map[*domainCheck]struct{})
		g.homes[c.home] = of
	}
	of[c] = struct{}{}
	g.total++
}

func (g *group) remove(c *domainCheck) {
	of := g.homes[c.home]
	if delete(of, c); len(of) == 0 {
		delete(g.homes, c.home)
	}
	g.total--
}

// How many entries are sampled to find one to evict. A log can bring thousands of issuers a second,
// so the cost of each is bounded. Maps are iterated in random order.
const (
	sampledHomes  = 64
	sampledChecks = 8
)

// evictFrom returns the home that has to lose a check before one more of the given home fits, or ""
// if it fits. Only the total bounds a home that is named, and this node's own issuers never lose a check.
func (d *domainChecks) evictFrom(g *group, home string) string {
	if !d.isNamed(home) && len(g.homes[home]) >= g.homeLimit {
		return home
	}
	if g.total < g.limit {
		return ""
	}
	biggest, looked := "", 0
	if home != d.own && len(g.homes[home]) > 0 {
		biggest = home
	}
	for other, of := range g.homes {
		if other != d.own && len(of) > len(g.homes[biggest]) {
			biggest = other
		}
		if looked++; looked == sampledHomes {
			break
		}
	}
	return biggest
}

// evictee returns one of the home's checks that matters little: in a sample, one of the zone with
// most confirmed domains, since subdomains are free, and then the one that failed most often or was
// confirmed longest ago. Among unconfirmed checks, it is the one that could run last. An urgent check goes last.
func (d *domainChecks) evictee(g *group, home string) *domainCheck {
	var worst *domainCheck
	now, looked := d.now(), 0
	for c := range g.homes[home] {
		if worst == nil || d.compareWorth(c, worst, now) < 0 {
			worst = c
		}
		if looked++; looked == sampledChecks {
			break
		}
	}
	return worst
}

// compareWorth orders two checks of one group, so that the one which matters less comes first.
func (d *domainChecks) compareWorth(a, b *domainCheck, now time.Time) int {
	if !a.isConfirmed() {
		return cmp.Or(cmp.Compare(b.rank(), a.rank()), b.readyAt(now).Compare(a.readyAt(now)), cmp.Compare(b.number, a.number))
	}
	return cmp.Or(
		cmp.Compare(len(d.byZone[b.zone]), len(d.byZone[a.zone])),
		cmp.Compare(b.failures, a.failures),
		a.lastSeen.Compare(b.lastSeen),
	)
}

// domainChecks has all checks, and the order in which they run.
type domainChecks struct {
	own        string                 // this node's domain
	named      func(home string) bool // see Options.Named
	now        func() time.Time
	byIssuer   map[string]*domainCheck
	scheduled  ranked[*domainCheck] // not due yet, or not moved to the scheduler yet
	lastNumber uint64
	scheduler  // due

	confirmed, unconfirmed *group
	postponed              postponedChecks
	recovery               recovery

	// The confirmed checks are also indexed by zone and domain, and by what they look like.
	byZone     map[string]map[string][]*domainCheck
	lookalikes lookalike.Index
	usedNames  lookalike.Index // the earlier names of the same issuers
	// generation grows with each change that may show in the states of other issuers.
	generation atomic.Uint64

	unsaved *view.Pending[string] // issuers whose state on disk differs from byIssuer
	// unsavedAttempts is the same for attemptSpace.
	unsavedAttempts *view.Pending[string]
}

func newDomainChecks(own string, named func(home string) bool, now func() time.Time) domainChecks {
	return domainChecks{
		own: own, named: named, now: now, byIssuer: make(map[string]*domainCheck),
		confirmed:   newGroup(MaxConfirmed, MaxConfirmedPerHome),
		unconfirmed: newGroup(MaxUnconfirmed, MaxUnconfirmedPerHome),
		scheduled:   ranked[*domainCheck]{before: (*domainCheck).dueBefore},
		postponed:   postponedChecks{byKey: make(map[string]*postponedCheck), homes: make(map[string]*postponedHome)},
		scheduler:   newScheduler(),
		byZone:      make(map[string]map[string][]*domainCheck),
	}
}

// isNamed reports whether a home is this node, or one that its operator has named.
func (d *domainChecks) isNamed(home string) bool {
	return home == d.own || (d.named != nil && d.named(home))
}

// add adds a check, which replaces an earlier one of the same issuer.
func (d *domainChecks) add(c *domainCheck) {
	if earlier := d.byIssuer[c.key()]; earlier != nil {
		d.drop(earlier)
	}
	d.postponed.remove(c.key())
	d.byIssuer[c.key()] = c
	d.schedule(c)
	d.regroup(c)
}

// regroup counts the check in the group where it belongs, and postpones another if that is full.
func (d *domainChecks) regroup(c *domainCheck) {
	in := d.unconfirmed
	if c.isConfirmed() {
		in = d.confirmed
	}
	if c.group == in {
		return
	}
	d.ungroup(c)
	if home := d.evictFrom(in, c.home); home != "" {
		d.postpone(d.evictee(in, home), c.isConfirmed())
	}
	in.add(c)
	if c.group = in; c.isConfirmed() {
		d.list(c)
	}
}

func (d *domainChecks) ungroup(c *domainCheck) {
	if c.group != nil {
		c.group.remove(c)
		c.group = nil
	}
	d.unlist(c)
}

// drop removes a check.
func (d *domainChecks) drop(c *domainCheck) {
	switch {
	case c.homeQueue != nil:
		d.dequeue(c)
	case c.index >= 0:
		d.unschedule(c)
	}
	if c.isConfirmed() {
		d.unsaved.Add(c.id)
	}
	if c.attempted {
		d.unsavedAttempts.Add(c.id)
	}
	d.ungroup(c)
	delete(d.byIssuer, c.key())
	d.postponed.remove(c.key())
}

func (d *domainChecks) schedule(c *domainCheck) {
	d.lastNumber++
	c.number = d.lastNumber
	d.scheduled.add(c)
}

// unschedule takes a check out of scheduled, and reschedule puts one back after it ran.
func (d *domainChecks) unschedule(c *domainCheck) { d.scheduled.remove(c) }

func (d *domainChecks) reschedule(c *domainCheck) {
	if c.index < 0 {
		d.schedule(c)
	}
}

// reorder restores the order after a check's due time or class changed.
func (d *domainChecks) reorder(c *domainCheck) {
	switch {
	case c.homeQueue != nil:
		d.dequeue(c)
		d.schedule(c)
	case c.index >= 0:
		d.scheduled.fix(c)
	}
}

func (c *domainCheck) place() *int { return &c.index }

// dueBefore orders checks by due time, and then by number.
func (c *domainCheck) dueBefore(other *domainCheck) bool {
	return cmp.Or(c.due.Compare(other.due), cmp.Compare(c.number, other.number)) < 0
}

// servedBefore orders checks that are all due. The urgent ones come first.
func (c *domainCheck) servedBefore(other *domainCheck) bool {
	if c.urgent != other.urgent {
		return c.urgent
	}
	return c.dueBefore(other)
}
