package node

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"time"

	"mirnode/api"
	"mirnode/internal/base/wait"
	"mirnode/node/internal/lease"
	"mirnode/node/internal/server"
)

// A follower that cannot reach its leader cannot serve sessions or API keys. It therefore calls the
// leader regularly, and asks for no traffic while the fault is its own.

const (
	contactPath    = "/healthz" // which no process forwards for a client
	contactEvery   = time.Second
	contactTimeout = 3 * time.Second
	// contactPatience is how long the calls may fail while the leader renews its lease.
	contactPatience = 10 * time.Second
)

var errNoContact = errors.New("this process cannot reach the node's leader, although the leader is running: set " +
	"store.listen of each process to an address that the others can reach")

// contact tracks a follower's calls to the leader. The zero value has no failures. It is safe for
// concurrent use.
type contact struct {
	mu      sync.Mutex
	failing time.Time // since when the calls have failed; zero if the last one succeeded
	renewed time.Time // when the leader last renewed its lease
}

// hear notes a renewal of the lease. A leader that is starting or stopping need not answer.
func (c *contact) hear(news lease.News) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.renewed = time.Now()
	if news.Closed == lease.Starting {
		c.failing = time.Time{}
	}
}

// note records the result of a call.
func (c *contact) note(reached bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case reached, time.Since(c.renewed) > contactTimeout: // a dead leader is not this process's fault
		c.failing = time.Time{}
	case c.failing.IsZero():
		c.failing = time.Now()
	}
}

// fault returns errNoContact or nil.
func (c *contact) fault(context.Context) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.failing.IsZero() && c.renewed.Sub(c.failing) >= contactPatience {
		return errNoContact
	}
	return nil
}

func (c *contact) check() api.Check { return api.Check{Name: "relay", Ready: c.fault} }

// callLeader is the step of the contact loop. It logs its own failures, which are not the database's.
func (p *process) callLeader(ctx context.Context) error {
	address := p.lease.Leader().Address
	calling, cancel := context.WithTimeout(ctx, contactTimeout)
	defer cancel()
	path := contactPath
	if s, r := p.current(); s == following {
		path += "?" + r.parts.introduction().Encode()
	}
	p.contact.note(p.lease.Epoch() != 0 || p.relay.Visit(calling, address, path))
	fault := p.contact.fault(ctx)
	if fault != nil && !p.contactLost {
		p.logger.Error("this process asks for no traffic", "error", fault, "leader", address)
	}
	p.contactLost = fault != nil
	wait.For(ctx, contactEvery)
	return nil
}

// answerCall answers callLeader. The caller may have reached itself, if both have the same loopback address.
func (p *process) answerCall(w http.ResponseWriter, r *http.Request) {
	if p.lease.Epoch() == 0 {
		server.TryAgain(w, "this process does not lead the node")
		return
	}
	p.followers.hear(r.URL.Query())
	w.WriteHeader(http.StatusNoContent)
}

// stopsSlowly reports whether the listeners have been closed for so long that the followers must be told,
// before they take the fault for their own.
func (p *process) stopsSlowly() bool {
	began := p.stopBegan.Load()
	return began != nil && time.Since(*began) > contactPatience/2
}
