package peers

import (
	"context"
	"errors"
	"io"
	"sync"
	"sync/atomic"
	"time"
)

// The minimum pace of a peer. A slow answer takes a slot that others wait for, so a peer on a slower
// link has to be asked for so little at a time that its answers fit into the grace.
const (
	// LeastRate is the minimum rate of all the answers of one peer together, in bytes a second.
	LeastRate = 16 << 10
	// RateGrace is how long the peer may be slower during one answer; faster stretches make up for it.
	RateGrace = 3 * time.Second
)

// ErrSlow means that a peer was slower than LeastRate. It is wrapped in an *UnreachableError.
var ErrSlow = errors.New("it answered too slowly")

// pace reads a body, and stops if its peer is too slow. Answers that arrive at the same time share a
// link, so each is credited with the bytes of all of them. Read is for one goroutine.
type pace struct {
	body     io.Reader
	received *atomic.Int64 // bytes of all the peer's answers
	cancel   context.CancelFunc

	mu       sync.Mutex
	credited int64       // owned by mu: how much of received has moved the deadline
	deadline time.Time   // owned by mu
	timer    *time.Timer // owned by mu; nil once the body is read
	slow     bool        // owned by mu
}

// readPaced reads a body to its end. After an error, which is ErrSlow if the peer was too slow, it
// still returns what has arrived. cancel must end a read that hangs.
func readPaced(body io.Reader, received *atomic.Int64, cancel context.CancelFunc) ([]byte, error) {
	p := &pace{
		body: body, received: received, cancel: cancel, credited: received.Load(), deadline: time.Now().Add(RateGrace),
	}
	p.mu.Lock()
	p.timer = time.AfterFunc(RateGrace, p.check)
	p.mu.Unlock()

	data, err := io.ReadAll(p)

	p.mu.Lock()
	defer p.mu.Unlock()
	p.timer.Stop()
	p.timer = nil
	if p.slow { // also without an error, because a cancelled answer may simply end
		return data, ErrSlow
	}
	return data, err
}

// Read implements io.Reader.
func (p *pace) Read(b []byte) (int, error) {
	n, err := p.body.Read(b)
	p.received.Add(int64(n))
	if err == nil {
		p.check()
	}
	return n, err
}

// check moves the deadline by what the peer has sent since the last call, and cancels the answer if
// the deadline has passed all the same.
func (p *pace) check() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.timer == nil || p.slow {
		return
	}
	received := p.received.Load()
	earned := time.Duration(received-p.credited) * (time.Second / LeastRate)
	left := min(time.Until(p.deadline)+earned, RateGrace)
	if left <= 0 {
		p.slow = true
		p.cancel()
		return
	}
	p.credited = received
	p.deadline = time.Now().Add(left)
	p.timer.Reset(left)
}

// receivedFrom returns the counter of the bytes in a peer's answers.
func (c *Client) receivedFrom(domain string) *atomic.Int64 {
	fresh := new(atomic.Int64)
	if counter, known, _ := c.received.PeekOrAdd(domain, fresh); known {
		return counter
	}
	return fresh
}
