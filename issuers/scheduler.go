package issuers

import (
	"container/heap"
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
	checks checkHeap
	since  time.Time // when the first check entered, or when the last one was served
	until  time.Time // no budget for this home at this target before
}

// before reports whether a queue is served before another: it has waited longer, or as long and
// came first.
func (queue *homeQueue) before(other *homeQueue) bool {
	if !queue.since.Equal(other.since) {
		return queue.since.Before(other.since)
	}
	return queue.checks[0].number < other.checks[0].number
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
	queues map[*homeQueue]struct{}
	since  time.Time // as in homeQueue
	until  time.Time // nothing to do before; zero if unknown
}

// first returns the queue that has waited longest among those that may have budget, and prefers those
// with an urgent check. If there is none, opens is when there may be one.
func (h *waitingHome) first(now time.Time) (first *homeQueue, opens time.Time) {
	for queue := range h.queues {
		switch at := queue.budgetAt(); {
		case at.After(now):
			if opens.IsZero() || at.Before(opens) {
				opens = at
			}
		case first == nil:
			first = queue
		case queue.checks[0].urgent != first.checks[0].urgent:
			if queue.checks[0].urgent {
				first = queue
			}
		case queue.before(first):
			first = queue
		}
	}
	return first, opens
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
		home = &waitingHome{name: check.home, queues: make(map[*homeQueue]struct{}), since: check.due}
		s.homes[check.home] = home
	}
	queue := target.queues[check.home]
	if queue == nil {
		queue = &homeQueue{target: target, home: home, since: check.due}
		target.queues[check.home], home.queues[queue] = queue, struct{}{}
		home.until = time.Time{}
	}
	check.homeQueue = queue
	heap.Push(&queue.checks, check)
}

// dequeue takes a check out of its queue.
func (s *scheduler) dequeue(check *domainCheck) {
	queue := check.homeQueue
	heap.Remove(&queue.checks, check.index)
	check.homeQueue = nil
	if len(queue.checks) > 0 {
		return
	}
	if delete(queue.home.queues, queue); len(queue.home.queues) == 0 {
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
		check = queue.checks[0]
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
