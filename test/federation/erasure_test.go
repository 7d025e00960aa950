package federation_test

import (
	"context"
	"fmt"
	"net/http"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/protocol"
)

// TestAnErasureRequestTravels has a node that erases at once, one that waits a day although it trusts
// the first one's notices, and one that joins later and could get the claim from the second.
func TestAnErasureRequestTravels(t *testing.T) { bubble.Test(t, testAnErasureRequestTravels) }

func testAnErasureRequestTravels(t *testing.T) {
	w := startWorld(t, cluster.Options{Nodes: 3, Idle: []int{2}, Flags: func(i int) []string {
		if i == 1 {
			return []string{"--erasure-delay", "24h", "--peers-trust-erasures", "node1.test"}
		}
		return nil
	}})
	shop := w.signers[0]
	claim, other := w.claimOf(shop), w.claimOf(shop)
	w.submit(1, claim, other)
	w.awaitClaims([]int{0}, claim, other)
	request, err := protocol.ErasureRequestDraft{
		Domain: shop.domain, Network: w.origin(0).Network, Subject: claim.Subject, Issued: time.Now(),
	}.Sign(shop.key)
	w.Must(err)
	before, err := w.Operator(0).Status(t.Context())
	w.Must(err)
	_, err = w.Client(0).Declare(t.Context(), request)
	w.Must(err)
	w.Await("the formula for memory counts the request", func(ctx context.Context) error {
		after, err := w.Operator(0).Status(ctx)
		if err == nil && after.Machine.MemoryNeeded != before.Machine.MemoryNeeded+1200 {
			err = fmt.Errorf("the node needs %d bytes, want 1,200 more than %d", after.Machine.MemoryNeeded, before.Machine.MemoryNeeded)
		}
		return err
	})
	states := func(want string) {
		t.Helper()
		w.Await("the nodes report "+want, func(ctx context.Context) error {
			s, err := w.Client(0).Erasure(ctx, request.ID(), true)
			if err != nil {
				return err
			}
			got := s.State
			for _, peer := range s.Peers {
				got += " " + peer.State
			}
			if got != want {
				return fmt.Errorf("the request is %+v, want %v", s, want)
			}
			return nil
		})
	}
	states("applied waiting unreachable")
	w.Must(w.Start(t.Context(), 2))
	states("applied waiting applied")

	// Whoever has this claim has also processed the notice before it in the first node's log.
	last := w.claimOf(shop)
	w.submit(0, last)
	w.awaitClaims([]int{1, 2}, other, last)
	w.awaitClaims([]int{1}, claim)
	for _, i := range []int{0, 2} {
		page, err := w.Client(i).Claims(t.Context(), client.ClaimQuery{Subject: claim.Subject})
		if err != nil || len(page.Claims) > 0 {
			t.Errorf("%s lists %+v, %v", w.Node(i).Name, page, err)
		}
		if _, err := w.Client(i).SubmitClaim(t.Context(), claim.Raw()); status(err) != http.StatusGone {
			t.Errorf("%s answered the erased claim with %v", w.Node(i).Name, err)
		}
	}

	revocation, err := protocol.NewKeyRevocation(shop.domain, w.origin(0).Network, shop.key)
	w.Must(err)
	_, err = w.Client(0).Declare(t.Context(), revocation)
	w.Must(err)
	states("applied cancelled applied")
}
