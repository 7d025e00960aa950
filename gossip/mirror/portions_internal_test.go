package mirror

import (
	"testing"
	"time"

	"mirnode/internal/serving/peers"
)

func TestASlowPeersPortionGrowsInSmallSteps(t *testing.T) {
	const domain = "node1.test"
	p := newPortions(32, 16, 512)
	p.measure(domain, 32, 32, 2*portionTime, &peers.UnreachableError{Err: peers.ErrSlow})
	for answers, want := range []int{8, 10, 12, 15, 18, 22, 27, 32, 512} {
		got := p.of(domain)
		if got != want {
			t.Fatalf("after %d quick answers, the portion is %d, want %d", answers, got, want)
		}
		p.measure(domain, got, got, time.Millisecond, nil)
	}
}
