package sole

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"time"

	"mirnode/client"
	"mirnode/discovery"
)

// The challenge also shows whether the public address leads to this process. Incoming requests cannot show
// that, because they may have come another way.

const (
	// checkEvery is the pause between the challenges of an active process that hears from no other.
	checkEvery = 15 * time.Second
	// certainAfter is how long challenges must have failed before that result outlasts an [ErrLimited].
	certainAfter = time.Minute
)

// ErrLimited is the error for a challenge that was refused with status 429. It proves nothing, because the node,
// its proxy and any other server can all answer in that way.
var ErrLimited = errors.New("it answers with status 429")

var (
	errNoSignature    = errors.New("something answers there, but it is not this node")
	errAnotherProcess = errors.New("another process with this node's key answers there")
)

// Fetch returns the bounded body at a URL, or an error in words for the operator. It must use a new connection
// each time.
type Fetch = func(ctx context.Context, url string) ([]byte, error)

// Through returns a Fetch that reaches the address as a peer would.
func Through(outside *discovery.PeerClient) Fetch {
	return func(ctx context.Context, url string) ([]byte, error) {
		defer outside.CloseIdleConnections() // an open one would still lead to the original after a move
		body, status, err := outside.Document(ctx, url)
		switch {
		case err != nil:
			return nil, errors.New(discovery.Explain(err))
		case status == http.StatusTooManyRequests:
			return nil, ErrLimited
		case status != http.StatusOK:
			return nil, fmt.Errorf("it answers with status %d", status)
		}
		return body, nil
	}
}

// Reach sends one challenge to an address from outside the node. It returns nil only if the process with that
// ID has answered, and has signed with the key. The error is in words for the operator, and may be [ErrLimited].
func Reach(ctx context.Context, fetch Fetch, address string, key ed25519.PublicKey, process string) error {
	nonce := rand.Text()
	answer, err := challenge(ctx, fetch, address+challengePath+nonce, nonce, key)
	if err == nil && answer.Process != process {
		return errAnotherProcess
	}
	return err
}

// reach is what a process's own challenges have shown about its address.
type reach struct {
	ever      bool      // the address has led here, in this run or in an earlier one
	fault     error     // of the last challenge that proved something; nil if the process itself answered
	since     time.Time // when the challenges began to fail
	isCertain bool      // they have failed for certainAfter
	isLimited bool      // the last challenge ended with ErrLimited
}

func (g *Guard) reachSoFar() reach {
	g.hearing.Lock()
	defer g.hearing.Unlock()
	return g.reach
}

// noteReach records the result of a challenge.
func (g *Guard) noteReach(fault error) {
	g.hearing.Lock()
	defer g.hearing.Unlock()
	switch r := &g.reach; {
	case fault == nil:
		*r = reach{ever: true}
		signal(g.unsavedReach)
	case errors.Is(fault, ErrLimited):
		r.isLimited = true
	case r.fault == nil:
		*r = reach{ever: r.ever, fault: fault, since: time.Now()}
	default:
		r.fault = fault
		r.isLimited = false
		r.isCertain = time.Since(r.since) >= certainAfter
	}
}

// Address returns what the process knows about its public address. It returns nil for a copy, whose address may
// rightly lead elsewhere, and for a process that never asks.
func (g *Guard) Address() *client.OwnAddress {
	if g.o.Store == nil || g.Held() != nil {
		return nil
	}
	r := g.reachSoFar()
	address := &client.OwnAddress{URL: g.o.Address, Process: g.id, Reached: r.ever, Limited: r.isLimited}
	if r.fault != nil && (r.isCertain || !r.isLimited) {
		address.Error = r.fault.Error()
	}
	return address
}

// recallReach reads what keepReach has saved. That says nothing about a new address, or about the machine on which
// a backup has been restored.
func (g *Guard) recallReach(saved []byte) {
	g.savedReach = string(saved)
	g.reach.ever = saved != nil && g.savedReach == g.o.Address && !g.o.Restored
	signal(g.unsavedReach)
}

// keepReach saves the address once it has led here, until ctx ends. Like keepHeard, it has its own goroutine.
func (g *Guard) keepReach(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-g.unsavedReach:
		}
		reached := ""
		if g.reachSoFar().ever {
			reached = g.o.Address
		}
		// The store logs its faults, and the next answer brings another attempt.
		if reached != g.savedReach && g.o.Store.PutState(ctx, space, reachedKey, []byte(reached)) == nil {
			g.savedReach = reached
		}
	}
}
