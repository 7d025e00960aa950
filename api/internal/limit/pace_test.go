package limit

import (
	"context"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// TestPace: a client that sends many requests at once waits, and others do not.
func TestPace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		greedy, calm := netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("192.0.2.2")
		pace := NewPacer(DefaultLimits())
		// took sends requests one after the other.
		took := func(client netip.Addr, requests int) time.Duration {
			began := time.Now()
			for range requests {
				pace.Await(t.Context(), client)
			}
			return time.Since(began).Round(time.Millisecond)
		}
		if got := took(greedy, 50); got != 0 {
			t.Errorf("the first requests waited for %v", got)
		}
		if got := took(greedy, 1000); got != time.Second {
			t.Errorf("1,000 more took %v", got)
		}
		if got := took(calm, 50); got != 0 {
			t.Errorf("another client waited for %v", got)
		}
		time.Sleep(time.Second)
		if got := took(greedy, 50); got != 0 {
			t.Errorf("after a pause, the client waited for %v", got)
		}
		pace.count(greedy, 500)
		if got := took(greedy, 1); got != 501*time.Millisecond {
			t.Errorf("after what counts as 500 requests, the next request waited for %v", got)
		}
		for range 100 {
			pace.count(greedy, 1000)
		}
		if got := took(greedy, 1); got != time.Second {
			t.Errorf("whatever the client did before, the next request waited for %v", got)
		}
		time.Sleep(2 * time.Second)
		if got := took(greedy, 1); got != 0 {
			t.Errorf("when nothing is owed any more, a request waited for %v", got)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
		defer cancel()
		pace.count(greedy, 1000)
		began := time.Now()
		pace.Await(ctx, greedy)
		if got := time.Since(began); got != 10*time.Millisecond {
			t.Errorf("the request of a client that left waited for %v", got)
		}
	})
}

// TestPaceFollowsLimits: an operator who raises a limit gets what it says.
func TestPaceFollowsLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, limits := netip.MustParseAddr("192.0.2.1"), DefaultLimits()
		for perSecond, want := range map[float64]time.Duration{1: time.Second, 5000: 200 * time.Millisecond, 0: 0} {
			limits.Submit.PerSecond = perSecond
			pace, began := NewPacer(limits), time.Now()
			for range 1050 {
				pace.Await(t.Context(), client)
			}
			if got := time.Since(began).Round(time.Millisecond); got != want {
				t.Errorf("with %v submissions a second, 1,050 requests took %v, want %v", perSecond, got, want)
			}
		}
	})
}

// TestGreedyClient counts what one client gets in five seconds. Each request takes 10 ms.
func TestGreedyClient(t *testing.T) {
	for _, c := range []struct {
		name                       string
		others, connections, bytes int
		refused                    bool
		least, most                int64
	}{
		{"many at once, alone", 0, 200, 0, false, 4900, 5300},
		{"few at once, beside others", 10, 20, 0, false, 4900, 5300},
		{"many at once, beside others", 10, 200, 0, false, 950, 1100},
		{"large answers", 10, 200, 18 << 10, false, 50, 160},
		{"few at once that are refused", 10, 4, 18 << 10, true, 100, 170},
	} {
		synctest.Test(t, func(t *testing.T) {
			pace := NewPacer(DefaultLimits())
			ctx, cancel := context.WithTimeout(t.Context(), 6*time.Second)
			defer cancel()
			var all sync.WaitGroup
			var got, calm atomic.Int64
			send := func(host int, count *atomic.Int64) {
				for client := netip.AddrFrom4([4]byte{192, 0, 2, byte(host)}); ctx.Err() == nil; {
					end, err := pace.Begin(ctx, client)
					if time.Sleep(10 * time.Millisecond); err == nil && ctx.Err() == nil {
						count.Add(1)
					}
					if end(0, c.bytes); c.refused && host == 0 {
						pace.Refused(client, RefusalCost)
					}
				}
			}
			for i := range c.others {
				all.Go(func() { send(1+i, &calm) })
			}
			time.Sleep(time.Second)
			for range c.connections {
				all.Go(func() { send(0, &got) })
			}
			if all.Wait(); got.Load() < c.least || got.Load() > c.most || calm.Load() < int64(599*c.others) {
				t.Errorf("%s: %d requests, the others %d", c.name, got.Load(), calm.Load())
			}
		})
	}
}
