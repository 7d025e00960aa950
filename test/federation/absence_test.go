package federation_test

import (
	"strings"
	"testing"
	"time"

	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/node"
)

// TestANodeIsAwayAndCatchesUp runs three nodes with the timers of a real installation. It takes an
// hour, so it never runs in real time.
func TestANodeIsAwayAndCatchesUp(t *testing.T) {
	bubble.Run(t, bubble.Seeded(t), func(t *testing.T, _ *bubble.Network) {
		w := startWorld(t, cluster.Options{Nodes: 3, Flags: defaultTimers})
		first := w.claims(1)
		w.submit(0, first...)
		w.awaitClaims([]int{1, 2}, first...)

		w.Must(w.Stop(2))
		const batches = 12
		all := first
		for n := range batches {
			missed := w.claims(10)
			w.submit(n%2, missed...)
			all = append(all, missed...)
			time.Sleep(time.Hour / batches)
		}
		w.restart(2)
		w.awaitClaims([]int{2}, all...)

		last := w.claims(1)
		w.submit(2, last...)
		w.awaitClaims([]int{0, 1}, last...)
		w.awaitAgreement()
		w.wantNoForks()
	})
}

// defaultTimers returns the flags that undo the quick timers and the lifted limits of a cluster.
func defaultTimers(int) (flags []string) {
	defaults := node.Default()
	for _, s := range defaults.Settings() {
		isTimer := strings.HasSuffix(s.Key, "_ttl") || strings.HasPrefix(s.Key, "discovery.refetch_") ||
			s.Key == "peers.poll_every"
		if isTimer || strings.HasPrefix(s.Key, "limits.") {
			flags = append(flags, "--"+s.Flag()+"="+s.Value())
		}
	}
	return flags
}
