package peerapi

import (
	"sync"
	"time"

	"mirnode/internal/serving/peers"
)

// peerListAge is how long the list of peers is kept. To build it takes locks, and checks of
// cosignatures.
const peerListAge = time.Second

// PeerList caches the list of peers. It is safe for concurrent use.
type PeerList struct {
	Federation interface{ Peers() []peers.Status } // nil for a node without peers
	Now        func() time.Time

	mu   sync.Mutex // guards the fields below; held while the list is built, which one request does for all
	made time.Time
	list []peers.Status
}

// List returns the list of peers, at most peerListAge old; empty for a node without peers. It must
// not be changed.
func (p *PeerList) List() []peers.Status {
	if p.Federation == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	now := p.Now()
	if age := now.Sub(p.made); p.made.IsZero() || age < 0 || age >= peerListAge {
		p.list, p.made = p.Federation.Peers(), now
	}
	return p.list
}

// Forget makes the next call of List build a new list.
func (p *PeerList) Forget() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.made = time.Time{}
}
