package cluster

import (
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"mirnode/internal/base/wait"
)

const (
	// segmentBytes is what one packet carries of a TCP connection.
	segmentBytes = 1400
	// resendTime is how long a lost segment holds up its connection, in addition to a round trip.
	resendTime = 200 * time.Millisecond
	// laneSlack is the idle time that a lane makes up for, so that late timers do not lower its rate.
	laneSlack = 20 * time.Millisecond
)

// Shape limits a link in each direction. The zero value has no limits.
type Shape struct {
	// Kbit is the rate that the link's TCP connections share, in kbit/s and including TLS; 0: unlimited.
	Kbit int
	// Loss is the share of packets that are lost, from 0 to 1. A datagram is dropped, and a segment of
	// a connection arrives late, as if it had been sent again.
	Loss float64
}

// loses decides at random whether a packet is lost.
func (s Shape) loses() bool { return rand.Float64() < s.Loss } //nolint:gosec // chance, not secrets

// ShapeLink limits the link between two nodes (from 0), until it is healed.
func (c *Cluster) ShapeLink(a, b int, shape Shape) error {
	if shape.Kbit < 0 || shape.Loss < 0 || shape.Loss > 1 {
		return errors.New("a link's rate must not be negative, and its loss must be between 0 and 1")
	}
	return c.changeLink(a, b, func(now *condition) { now.shape = shape })
}

// RefuseCalls resets the connections that one node opens to another (both from 0), and drops its
// datagrams, until the link is healed. The other node can still dial out, as if behind a firewall.
func (c *Cluster) RefuseCalls(from, to int) error {
	return c.changeLink(from, to, func(now *condition) { now.unreachable = append(slices.Clip(now.unreachable), to) })
}

// refuses reports whether a node accepts no connections over the link.
func (c *condition) refuses(node int) bool { return slices.Contains(c.unreachable, node) }

// lane is one direction of a link. It is safe for concurrent use.
type lane struct {
	mu   sync.Mutex
	free time.Time // when all that was reserved has passed; guarded by mu
}

// reserve queues some bytes, and returns how long it takes until they have passed.
func (l *lane) reserve(bytes, kbit int) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if earliest := time.Now().Add(-laneSlack); l.free.Before(earliest) {
		l.free = earliest
	}
	l.free = l.free.Add(time.Duration(8*bytes) * time.Millisecond / time.Duration(kbit))
	return time.Until(l.free)
}

// segment returns as much of the data as may cross the stream's link at once.
func (s *stream) segment(data []byte) []byte {
	if s.link.now.Load().shape == (Shape{}) {
		return data
	}
	return data[:min(len(data), segmentBytes)]
}

// cross waits until a segment has crossed the stream's link, or the stream has ended.
func (s *stream) cross(bytes int, toCaller bool) {
	now := s.link.now.Load()
	if now.shape.Kbit > 0 {
		direction := &s.link.lanes[1]
		if callerIsLower := s.caller < s.proxy.proxy.node; toCaller == callerIsLower {
			direction = &s.link.lanes[0]
		}
		wait.For(s.alive, direction.reserve(bytes, now.shape.Kbit))
	}
	if now.shape.loses() {
		wait.For(s.alive, resendTime+2*now.delay)
	}
}
