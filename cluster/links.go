package cluster

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// maxDelay bounds the delay of a link, one way.
const maxDelay = 10 * time.Second

// Break says what happens to connections over a link that is cut.
type Break int

const (
	// Silent leaves them hanging, as when a network fails: nothing passes, no end is notified, and
	// pending data passes after the heal.
	Silent Break = iota
	// Reset resets them at once, and each new one too, as a rejecting firewall does.
	Reset
)

// Link is a link between two nodes that is cut or delayed.
type Link struct {
	Between [2]string `json:"between"` // the nodes' names
	Cut     bool      `json:"cut"`
	DelayMs float64   `json:"delayMs"` // one way
}

// condition is the state of a link. It is immutable.
type condition struct {
	cut   bool
	how   Break
	delay time.Duration // one way
	shape Shape
	// unreachable has the nodes that accept no connections over the link.
	unreachable []int
	changed     chan struct{} // closed when another condition replaces this one
}

// heal ends all faults.
func (c *condition) heal() { *c = condition{changed: c.changed} }

// link is the connection between two nodes, in both directions. Safe for concurrent use; reading
// its condition is one atomic load.
type link struct {
	mu  sync.Mutex // held while now is replaced
	now atomic.Pointer[condition]

	lanes [2]lane // towards the node with the lower number, and towards the other
}

func newLink() *link {
	l := new(link)
	l.now.Store(&condition{changed: make(chan struct{})})
	return l
}

func (l *link) change(to func(*condition)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	before := l.now.Load()
	after := new(*before)
	after.changed = make(chan struct{})
	to(after)
	l.now.Store(after)
	close(before.changed)
}

// awaitWhole waits while the link is cut, and returns its condition after that; nil if done was
// closed, or if the cut resets connections.
func (l *link) awaitWhole(done <-chan struct{}) *condition {
	for {
		now := l.now.Load()
		switch {
		case !now.cut:
			return now
		case now.how == Reset:
			return nil
		}
		select {
		case <-now.changed:
		case <-done:
			return nil
		}
	}
}

// links are the links between n nodes.
type links struct {
	n       int
	pairs   []*link // n × n; [a*n+b] and [b*n+a] are the same one
	outside *link   // of clients that are no nodes; never cut

	traffic atomic.Int64 // see Cluster.Traffic
}

func newLinks(n int) *links {
	l := &links{n: n, pairs: make([]*link, n*n), outside: newLink()}
	for a := range n {
		for b := range a + 1 {
			pair := newLink()
			l.pairs[a*n+b], l.pairs[b*n+a] = pair, pair
		}
	}
	return l
}

// between returns the link of the nodes a and b; a is negative for a client that is no node.
func (l *links) between(a, b int) *link {
	if a < 0 {
		return l.outside
	}
	return l.pairs[a*l.n+b]
}

// each visits every pair once.
func (l *links) each(visit func(a, b int, pair *link)) {
	for b := range l.n {
		for a := range b {
			visit(a, b, l.pairs[a*l.n+b])
		}
	}
}

// partition cuts every link between nodes of different groups, and heals those within one. Nodes in
// no group form one more together.
func (l *links) partition(groups [][]int, how Break) error {
	rest := len(groups)
	of := slices.Repeat([]int{rest}, l.n)
	for g, group := range groups {
		if len(group) == 0 {
			return errors.New("a group has no nodes")
		}
		for _, node := range group {
			if node < 0 || node >= l.n {
				return fmt.Errorf("there is no node%d", node+1)
			}
			if of[node] != rest {
				return fmt.Errorf("node%d is named twice", node+1)
			}
			of[node] = g
		}
	}
	l.each(func(a, b int, pair *link) {
		pair.change(func(c *condition) { c.cut, c.how = of[a] != of[b], how })
	})
	return nil
}

// pair returns the link between two different nodes.
func (l *links) pair(a, b int) (*link, error) {
	if min(a, b) < 0 || max(a, b) >= l.n || a == b {
		return nil, fmt.Errorf("there is no link between node%d and node%d", a+1, b+1)
	}
	return l.between(a, b), nil
}

// faulty lists the links that are cut or delayed.
func (l *links) faulty() []Link {
	var list []Link
	l.each(func(a, b int, pair *link) {
		if now := pair.now.Load(); now.cut || now.delay > 0 {
			list = append(list, Link{
				Between: [2]string{nodeName(a), nodeName(b)}, Cut: now.cut, DelayMs: milliseconds(now.delay),
			})
		}
	})
	return list
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// sourceOf is the address from which the i-th node connects to the others: 127.0.1.1 and up. Linux
// has all of 127.0.0.0/8 on its loopback interface, so this needs no privileges; a Mac has
// 127.0.0.1 alone.
func sourceOf(i int) netip.Addr { return netip.AddrFrom4([4]byte{127, 0, 1, byte(i + 1)}) }

// nodeAt returns which of n nodes connects from the address, or -1.
func nodeAt(address netip.Addr, n int) int {
	for i := range n {
		if sourceOf(i) == address.Unmap() {
			return i
		}
	}
	return -1
}
