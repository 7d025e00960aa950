package discovery_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/miekg/dns"

	"mirnode/discovery"
	"mirnode/internal/testkit/dnstest"
)

// stalling starts a resolver that delays the answers for TXT records of names below stall.example.
// next releases one. It uses TCP, over which no question is repeated.
func (w *fixture) stalling(t *testing.T) (cfg discovery.Config, asked chan string, next func()) {
	gate, end := make(chan struct{}), make(chan struct{})
	asked = make(chan string, 1024)
	cfg = w.config()
	cfg.DNSTryTimeout, cfg.DNSTimeout, cfg.Timeout = time.Minute, time.Minute, time.Minute
	cfg.Resolvers = []string{"tcp://" + dnstest.Serve(t, func(q *dns.Msg, network string) []byte {
		if name := q.Question[0].Name; q.Question[0].Qtype == dns.TypeTXT {
			asked <- name
			if strings.HasSuffix(name, ".stall.example.") {
				select {
				case <-gate:
				case <-end:
				}
			}
		}
		return w.Answer(q, network)
	})}
	t.Cleanup(func() { close(end) }) // before the server stops, which waits for its handlers
	return cfg, asked, func() { gate <- struct{}{} }
}

// TestOneDomainDoesNotBlockOthers: look-ups of many names of one domain do not block those of
// others.
func TestOneDomainDoesNotBlockOthers(t *testing.T) {
	w := newFixture(t)
	cfg, asked, _ := w.stalling(t)
	cfg.MaxLookups, cfg.MaxWaiting = 32, 32
	d := w.discoverer(t, func(c *discovery.Config) { *c = cfg })
	const share, calls = 32 / 16, (32 + 32) / 4
	var done sync.WaitGroup
	for i := range calls {
		done.Go(func() { _, _ = d.Keys(t.Context(), fmt.Sprintf("n%d.stall.example", i)) })
	}
	for range share {
		<-asked
	}
	for d.Stats().BusyRefusals == 0 { // until all have started
		_, _ = d.Keys(expired(t), "more.stall.example")
	}
	if _, err := d.Keys(t.Context(), "another.stall.example"); outcome(err) != "unreachable" {
		t.Errorf("beyond the domain's limit: %v", err)
	}
	if _, err := d.Keys(t.Context(), "shop.example"); err != nil {
		t.Errorf("another domain: %v", err)
	}
	if name := <-asked; name != "_mir-key.shop.example." {
		t.Errorf("looked up %s, beyond the domain's share", name)
	}
	if err := d.Close(); err != nil {
		t.Error(err)
	}
	done.Wait()
}

// TestSlowDomains: a domain with slow look-ups gets only few of them for a while.
func TestSlowDomains(t *testing.T) {
	w := newFixture(t)
	cfg, asked, next := w.stalling(t)
	d := w.discoverer(t, func(c *discovery.Config) { *c = cfg })
	var done sync.WaitGroup
	look := func(domain string) {
		done.Go(func() { _, _ = d.Keys(t.Context(), domain) })
		<-asked
	}
	for i := range 3 {
		look(fmt.Sprintf("slow%d.stall.example", i))
	}
	w.clock.Advance(2 * time.Second)
	for range 3 {
		next()
	}
	done.Wait()
	for i := range 4 {
		look(fmt.Sprintf("again%d.stall.example", i))
	}
	if _, err := d.Keys(t.Context(), "fifth.stall.example"); outcome(err) != "unreachable" || !strings.Contains(err.Error(), "took too long") {
		t.Errorf("a fifth one: %v", err)
	}
	if _, err := d.Keys(t.Context(), "shop.example"); err != nil {
		t.Errorf("another domain: %v", err)
	}
	<-asked
	w.clock.Advance(20 * time.Second)
	look("later.stall.example") // the penalty is over, although the four are still running
	for range 5 {
		next()
	}
	done.Wait()
}

// expired returns a context that has ended, for a caller that does not wait.
func expired(t *testing.T) context.Context {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	return ctx
}
