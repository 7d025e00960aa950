package federation_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/protocol"
)

// longDay is a little more than the time between two confirmations.
const longDay = 25 * time.Hour

// TestAQuorumOfConfirmations lets a key stay unchanged until its only observations are too old for a
// quorum. Its domain then stops answering, and a new node has to rely on the confirmations.
func TestAQuorumOfConfirmations(t *testing.T) { bubble.Test(t, testAQuorumOfConfirmations) }

func testAQuorumOfConfirmations(t *testing.T) {
	const late = 2
	s := &story{offset: -10 * longDay, epochs: []int{1, 1, 1}, nodes: []int{0, 1}}
	s.world = startWorld(t, cluster.Options{Nodes: late + 1, Idle: []int{late}, Flags: s.flags})
	shop := s.signers[0]
	s.awaitHeld(s.claimAt(0, shop, s.now()))
	s.awaitObserved(shop, false, s.now)
	var claim *protocol.Claim
	for range 3 {
		began := s.nextDay()
		claim = s.claimAt(0, shop, s.now())
		s.awaitHeld(claim)
		s.awaitConfirmations(began)
	}
	report, err := s.Client(0).DomainKeys(t.Context(), shop.domain, "")
	s.Must(err)
	recent := func(o client.KeyObservation) bool { return s.now().Sub(o.LastSeen) < 2*longDay }
	if slices.ContainsFunc(report.History, recent) {
		t.Errorf("an unchanged key was observed again: %s", asJSON(report.History))
	}

	s.Must(cluster.UpdatePublished(s.State().Dir, func(p *cluster.Published) error {
		p.Domain(shop.domain).Rcode = "SERVFAIL"
		return nil
	}))
	s.startNodes(late)
	s.Await("the new node accepts the latest claim", func(ctx context.Context) error {
		return s.missingClaims(ctx, late, []*protocol.Claim{claim}, "quorum")
	})
}

// nextDay restarts the nodes with their clocks a day ahead, and returns the time at which that day began.
func (s *story) nextDay() time.Time {
	s.t.Helper()
	s.together(s.nodes, s.Stop)
	s.offset += longDay
	began := s.now()
	s.startNodes(s.nodes...)
	return began
}

// awaitConfirmations waits until each running node has logged a confirmation since a time.
func (s *story) awaitConfirmations(since time.Time) {
	s.t.Helper()
	for _, i := range s.Running() {
		s.Await(s.Node(i).Name+" confirms its keys", func(ctx context.Context) error {
			all, err := entries(ctx, s.Client(i).Log())
			if err == nil && !slices.ContainsFunc(all, func(e protocol.Entry) bool {
				return e.Kind == protocol.KindConfirmation && e.IngestedAt.After(since)
			}) {
				err = fmt.Errorf("none of its %d entries is a new confirmation", len(all))
			}
			return err
		})
	}
}
