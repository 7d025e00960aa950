package issuers

import (
	"time"

	"mirnode/internal/format/lookalike"
)

// budgetClass tells apart the checks at one target that have separate budgets.
type budgetClass uint8

const (
	// classSubdomain is for names below the registrable domain whose token was never found. Anybody
	// can name thousands of them.
	classSubdomain budgetClass = iota
	// classDomain is for the registrable domain itself while its token was never found. Issuers
	// that name its subdomains do not delay it.
	classDomain
	// classConfirmed is for domains where the token was found at some time. Only who can write the
	// target's DNS gets there.
	classConfirmed
)

// targetQueue has the checks that wait for one budget of a target. Its homes are served in turn.
type targetQueue struct {
	targetKey
	queues map[string]*homeQueue // by home
	until  time.Time             // no budget before
}

// homeQueue has the checks of one home in a targetQueue, ordered by due time.
type homeQueue struct {
	target *targetQueue
	home   *waitingHome
	checks ranked[*domainCheck]
	since  time.Time // when the first check entered, or when the last one was served
	until  time.Time // no budget for this home at this target before

	in    *ranked[*homeQueue] // the heap of its home that has it
	index int                 // in that heap
	opens time.Time           // orders waitingHome.closed
}

func (queue *homeQueue) place() *int { return &queue.index }

// moveTo puts the queue into one of its home's heaps.
func (queue *homeQueue) moveTo(to *ranked[*homeQueue]) {
	if queue.in != nil {
		queue.in.remove(queue)
	}
	queue.in = to
	to.add(queue)
}

// before reports whether a queue is served before another: it has waited longer, or as long and
// came first.
func (queue *homeQueue) before(other *homeQueue) bool {
	if !queue.since.Equal(other.since) {
		return queue.since.Before(other.since)
	}
	return queue.checks.first().number < other.checks.first().number
}

// servedBefore is the order within a home, where queues with an urgent check come first.
func (queue *homeQueue) servedBefore(other *homeQueue) bool {
	if urgent := queue.checks.first().urgent; urgent != other.checks.first().urgent {
		return urgent
	}
	return queue.before(other)
}

// budgetAt returns the time before which there is no budget.
func (queue *homeQueue) budgetAt() time.Time {
	if queue.target.until.After(queue.until) {
		return queue.target.until
	}
	return queue.until
}

// waitingHome has all queues of a home.
type waitingHome struct {
	name   string
	open   ranked[*homeQueue] // those that may have budget
	closed ranked[*homeQueue] // those that were found to have none
	since  time.Time          // as in homeQueue
	until  time.Time          // nothing to do before; zero if unknown
}

func newWaitingHome(name string, since time.Time) *waitingHome {
	h := &waitingHome{name: name, since: since}
	h.open.before = (*homeQueue).servedBefore
	h.closed.before = func(a, b *homeQueue) bool { return a.opens.Before(b.opens) }
	return h
}

// first returns the queue that has waited longest among those that may have budget, and prefers those
// with an urgent check. If there is none, opens is when there may be one.
func (h *waitingHome) first(now time.Time) (first *homeQueue, opens time.Time) {
	for h.closed.Len() > 0 && !h.closed.first().opens.After(now) {
		h.closed.first().moveTo(&h.open)
	}
	for h.open.Len() > 0 {
		queue := h.open.first()
		if queue.opens = queue.budgetAt(); !queue.opens.After(now) {
			return queue, time.Time{}
		}
		queue.moveTo(&h.closed)
	}
	return nil, h.closed.first().opens
}

// scheduler has all checks that are due and wait for budget. Homes are served in turn, so that one
// home that names many targets delays no other; and the homes at one target are served in turn too.
// In both, the one that has waited longest goes first and then waits again. So nobody waits for
// more than one check of each of the others.
type scheduler struct {
	homes   map[string]*waitingHome
	targets map[targetKey]*targetQueue
}

type targetKey struct {
	target string
	class  budgetClass
}

func newScheduler() scheduler {
	return scheduler{homes: make(map[string]*waitingHome), targets: make(map[targetKey]*targetQueue)}
}

// targetKey returns the target whose budget the check uses.
func (c *domainCheck) targetKey() targetKey {
	key := targetKey{target: lookalike.Zone(c.domain), class: classSubdomain}
	switch {
	case c.everSeen:
		key.class = classConfirmed
	case key.target == c.domain:
		key.class = classDomain
	}
	return key
}

// enqueue adds a check that is due, and in no queue, to the queue of its home and target.
func (s *scheduler) enqueue(check *domainCheck) {
	key := check.targetKey()
	target := s.targets[key]
	if target == nil {
		target = &targetQueue{targetKey: key, queues: make(map[string]*homeQueue)}
		s.targets[key] = target
	}
	home := s.homes[check.home]
	if home == nil {
		home = newWaitingHome(check.home, check.due)
		s.homes[check.home] = home
	}
	queue := target.queues[check.home]
	if queue == nil {
		queue = &homeQueue{target: target, home: home, since: check.due}
		queue.checks.before = (*domainCheck).servedBefore
		target.queues[check.home] = queue
		home.until = time.Time{}
	}
	check.homeQueue = queue
	queue.checks.add(check)
	queue.moveTo(&home.open)
}

// hurry puts a check before the other checks of its home.
func (s *scheduler) hurry(check *domainCheck) {
	check.urgent = true
	if queue := check.homeQueue; queue != nil {
		queue.checks.fix(check)
		queue.in.fix(queue)
	}
}

// dequeue takes a check out of its queue.
func (s *scheduler) dequeue(check *domainCheck) {
	queue := check.homeQueue
	queue.checks.remove(check)
	check.homeQueue = nil
	if queue.checks.Len() > 0 {
		queue.in.fix(queue)
		return
	}
	queue.in.remove(queue)
	if queue.home.open.Len()+queue.home.closed.Len() == 0 {
		delete(s.homes, queue.home.name)
	}
	if delete(queue.target.queues, queue.home.name); len(queue.target.queues) == 0 {
		delete(s.targets, queue.target.targetKey)
	}
}

// nextDue returns the home that has waited longest among those that may have something to do. If
// there is none, opens is when there may be one, or zero for never.
func (s *scheduler) nextDue(now time.Time) (first *waitingHome, opens time.Time) {
	for _, h := range s.homes {
		switch {
		case h.until.After(now):
			if opens.IsZero() || h.until.Before(opens) {
				opens = h.until
			}
		case first == nil || h.since.Before(first.since) || h.since.Equal(first.since) && h.name < first.name:
			first = h
		}
	}
	return first, opens
}

// serve takes out the next check that has budget. If there is none, opens is when there may be one,
// or zero where nothing waits.
func (s *scheduler) serve(b *budgets, now time.Time) (check *domainCheck, opens time.Time) {
	for {
		home, opens := s.nextDue(now)
		if home == nil {
			return nil, opens
		}
		if wait := b.homeWait(home.name, now); wait > 0 {
			home.until = now.Add(wait)
			continue
		}
		queue, opens := home.first(now)
		if queue == nil {
			home.until = opens
			continue
		}
		if wait := b.wait(1, now, queue.target.bucket()); wait > 0 {
			queue.target.until = now.Add(wait)
			continue
		}
		if queue = queue.target.nextDue(b, now); queue == nil {
			continue // this queue has to wait too, which nextDue recorded
		}
		check = queue.checks.first()
		queue.since, queue.home.since = now, now
		s.dequeue(check)
		check.urgent = false
		b.take(queue, now)
		return check, time.Time{}
	}
}

// served frees the slot of a check that has ended.
func (s *scheduler) served(b *budgets, check *domainCheck) {
	b.release(check.home)
	if home := s.homes[check.home]; home != nil {
		home.until = time.Time{}
	}
}

// nextDue returns the queue that has waited longest among those that have budget, and records which
// have to wait.
func (queue *targetQueue) nextDue(b *budgets, now time.Time) (first *homeQueue) {
	for _, c := range queue.queues {
		if c.until.After(now) || first != nil && !c.before(first) {
			continue
		}
		if wait := b.wait(1, now, queue.ofPair(c.home.name)...); wait > 0 {
			c.until = now.Add(wait)
			continue
		}
		if b.homeWait(c.home.name, now) == 0 {
			first = c
		}
	}
	return first
}
