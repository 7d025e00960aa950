package federation_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
)

// With one named peer, nobody can tell whose clock is wrong, so the node goes on accepting claims.
func TestAClockThatRanAheadDoesNoLastingHarm(t *testing.T) {
	bubble.Test(t, testAClockThatRanAheadDoesNoLastingHarm)
}

func testAClockThatRanAheadDoesNoLastingHarm(t *testing.T) {
	const poll = "--peers-poll-every=250ms"
	w := startWorld(t, cluster.Options{Nodes: 2, Flags: func(int) []string { return []string{poll} }})
	claims := w.claims(3)
	restart := func(flags ...string) {
		w.Must(w.Stop(0), w.SetFlags(0, append(flags, poll)...))
		w.restart(0)
	}
	awaitLine := func(i int, text string) {
		w.Await(w.Node(i).Name+" logs "+text, func(context.Context) error {
			log, err := os.ReadFile(w.Node(i).LogFile)
			if err == nil && !strings.Contains(string(log), text) {
				err = fmt.Errorf("its log is:\n%s", log)
			}
			return err
		})
	}
	w.submit(0, claims[0])
	w.awaitClaims([]int{1}, claims[0])
	w.awaitAgreement()

	// The daily confirmation of keys is overdue at once. It waits, so correcting the clock is enough.
	restart("--clock-offset=240h")
	awaitLine(0, "so the node logs and deletes nothing by itself")
	restart()
	w.awaitCoverage(1, client.CoverageCurrent, 2)

	// A client's claim does get a time in the future, so the operator is told to begin the next log.
	restart("--clock-offset=240h")
	w.submit(0, claims[1])
	w.Await("the peer has seen that entry", func(ctx context.Context) error {
		p, err := w.peer(ctx, 1, w.origin(0).Domain)
		if err == nil && !strings.Contains(p.Complaint, "future") {
			err = fmt.Errorf("its complaint is %q", p.Complaint)
		}
		return err
	})
	restart("--origin-epoch=2")
	w.submit(0, claims[2])
	w.awaitClaims([]int{0, 1}, claims...)
	for range 2 { // also after the peer has restarted
		awaitLine(1, "ends with entries that are dated in the future")
		w.awaitCoverage(0, client.CoverageCurrent, 3)
		w.awaitCoverage(1, client.CoverageCurrent, 3)
		w.Must(w.Stop(1), os.Truncate(w.Node(1).LogFile, 0))
		w.restart(1)
	}
}
