package api_test

import (
	"fmt"
	"slices"
	"sync"
	"testing"
)

// refusing is a webhook with a backlog, whose receiver answers by a rule.
type refusing struct {
	*hooked
	backlog []string // IDs

	mu       sync.Mutex
	accepted []int // positions in the backlog
}

// newRefusing builds a backlog of eight events during an outage. The rule gets an event's position in it,
// and the number of events that were accepted before. Events after the backlog get 503.
func newRefusing(t *testing.T, rule func(position, accepted int) int) *refusing {
	r := &refusing{hooked: newHooked(t, newFixture(t, audited, unlimited))}
	r.f.receiver.down.Store(true)
	for range 8 {
		r.backlog = append(r.backlog, r.test())
	}
	r.answerBy(rule)
	return r
}

func (r *refusing) answerBy(rule func(position, accepted int) int) {
	r.f.receiver.choose.Store(new(func(id string) int {
		r.mu.Lock()
		defer r.mu.Unlock()
		position := slices.Index(r.backlog, id)
		if position < 0 {
			return 503
		}
		status := rule(position, len(r.accepted))
		if status == 200 {
			r.accepted = append(r.accepted, position)
		}
		return status
	}))
}

// retry has the node make at least six attempts.
func (r *refusing) retry() {
	for range 6 {
		before := r.state()
		r.test()
		until(r.t, func() bool {
			now := r.state()
			return now.Failures != before.Failures || now.Cursor != before.Cursor
		})
	}
}

func (r *refusing) want(accepted, passedOver []int) {
	r.t.Helper()
	var listed []int
	type list struct {
		Webhooks []struct{ PassedOver []struct{ ID string } }
	}
	for _, event := range decoded[list](r.t, r.send(r.t, "GET", "/webhooks", "")).Webhooks[0].PassedOver {
		listed = append(listed, slices.Index(r.backlog, event.ID))
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.Equal(r.accepted, accepted) || !slices.Equal(listed, passedOver) {
		r.t.Errorf("the events %v were accepted and %v passed over, want %v and %v",
			r.accepted, listed, accepted, passedOver)
	}
}

func TestRefusedEventsHoldNothingBack(t *testing.T) {
	t.Parallel()
	r := newRefusing(t, func(position, accepted int) int {
		if position >= 6 || (position == 2 && accepted > 0) {
			return 200
		}
		return 400
	})
	r.retry()
	r.restart()
	r.want([]int{6, 2, 7}, []int{0, 1, 3, 4, 5})
}

func TestOutagesAndWrongSecretsLoseNoEvent(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ first, later int }{{401, 200}, {408, 200}, {429, 200}, {500, 200}, {400, 400}} {
		t.Run(fmt.Sprint(c.first), func(t *testing.T) {
			t.Parallel()
			r := newRefusing(t, func(position, _ int) int {
				if position == 0 {
					return c.first
				}
				return c.later
			})
			r.retry()
			r.want(nil, nil)
			r.answerBy(func(int, int) int { return 200 })
			r.retry()
			r.mu.Lock()
			slices.Sort(r.accepted) // the receiver may have recovered in the middle of an attempt
			r.mu.Unlock()
			r.want([]int{0, 1, 2, 3, 4, 5, 6, 7}, nil)
		})
	}
}
