package walk_test

import (
	"context"
	"io"
	"math/rand/v2"
	"net"
	"net/netip"
	"sync"

	"mirnode/internal/base/seam"
	"mirnode/internal/stage/testnet"
	"mirnode/internal/testkit/testtier"
)

// balancer stands at a node's public address, and passes each connection to one of two machines.
type balancer struct {
	first, second *member

	mu      sync.Mutex
	random  *rand.Rand
	percent int             // of the connections go to the second machine
	current context.Context // ends the open connections when percent changes
	end     context.CancelFunc
}

// balance points the node's domain at a balancer, which at first sends everything to the node.
func (m *member) balance(second *member) *balancer {
	address := second.address.Next()
	listener, err := seam.Listen(m.t.Context(), address.String()+":443")
	m.must(err)
	m.t.Cleanup(func() { _ = listener.Close() })
	b := &balancer{first: m, second: second, random: rand.New(rand.NewPCG(testtier.Seed(m.t), 0)), end: func() {}}
	b.giveSecond(0)
	go func() {
		for {
			from, err := listener.Accept()
			if err != nil {
				return
			}
			go b.pass(from)
		}
	}()
	m.change(m.domain, func(d *testnet.Domain) { d.Addresses = []netip.Addr{address} })
	return b
}

// giveSecond sets the second machine's share of the traffic.
func (b *balancer) giveSecond(percent int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.end()
	b.percent = percent
	b.current, b.end = context.WithCancel(b.first.t.Context())
}

func (b *balancer) choose() (context.Context, *member) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.random.IntN(100) < b.percent {
		return b.current, b.second
	}
	return b.current, b.first
}

func (b *balancer) pass(from net.Conn) {
	defer from.Close()
	ctx, machine := b.choose()
	to, err := seam.DialContext(ctx, "tcp", machine.address.String()+":443")
	if err != nil {
		return
	}
	defer to.Close()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	carry := func(to, from net.Conn) {
		_, _ = io.Copy(to, from)
		cancel()
	}
	go carry(to, from)
	go carry(from, to)
	<-ctx.Done()
}
