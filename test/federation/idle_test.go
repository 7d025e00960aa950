package federation_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"testing"
	"time"

	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/protocol"
)

var idleNodes = flag.Int("idle-nodes", 3, "the number of nodes in TestAnIdleFederationStaysSmall")

// TestAnIdleFederationStaysSmall gives each node one issuer, and lets days pass on which nothing changes.
// Once the first looks are logged, a day must cost one record for each node, however many domains there are.
func TestAnIdleFederationStaysSmall(t *testing.T) { bubble.Test(t, testAnIdleFederationStaysSmall) }

func testAnIdleFederationStaysSmall(t *testing.T) {
	const days = 4
	s := &story{offset: -days * longDay}
	for i := range *idleNodes {
		s.nodes, s.epochs = append(s.nodes, i), append(s.epochs, 1)
	}
	s.world = startWorld(t, cluster.Options{Nodes: len(s.nodes), Flags: s.flags})
	s.awaitOwnKeys()
	began := s.now()
	for _, i := range s.nodes {
		domain := fmt.Sprintf("newsroom%d.test", i+1)
		s.issuers = append(s.issuers, s.newPublisher(i, domain, domain, newIssuerKey(domain)).id)
	}
	s.awaitDomainChecks(began)

	var logged map[protocol.Kind]int
	for day := 1; day <= days; day++ {
		began = s.nextDay()
		s.awaitDomainChecks(began)
		s.awaitConfirmations(began)
		logged = s.loggedSince(began)
		t.Logf("on day %d, %d nodes logged %v", day, len(s.nodes), logged)
	}
	delete(logged, protocol.KindAuditRoot) // each node logs one for the set-up, whenever its timer fires
	if want := map[protocol.Kind]int{protocol.KindConfirmation: len(s.nodes)}; !maps.Equal(logged, want) {
		t.Errorf("on the last idle day, the nodes logged %v, want %v", logged, want)
	}
}

// awaitOwnKeys waits until each node has logged its own key, which can take longer than a day of the test.
func (s *story) awaitOwnKeys() {
	s.t.Helper()
	for _, i := range s.nodes {
		s.Await(s.Node(i).Name+" logs its own key", func(ctx context.Context) error {
			report, err := s.Client(i).DomainKeys(ctx, s.Node(i).Domain, "")
			if err == nil && len(report.History) == 0 {
				err = errors.New("the key has no history")
			}
			return err
		})
	}
}

// awaitDomainChecks waits until each node has checked the domain of each issuer since a time.
func (s *story) awaitDomainChecks(since time.Time) {
	s.t.Helper()
	for _, i := range s.nodes {
		for _, id := range s.issuers {
			s.Await(s.Node(i).Name+" checks the domain of "+id, func(ctx context.Context) error {
				record, err := s.Client(i).Issuer(ctx, id)
				if err == nil && record.DomainSeenAt.Before(since.Truncate(time.Second)) {
					err = fmt.Errorf("it last saw the domain at %v", record.DomainSeenAt)
				}
				return err
			})
		}
	}
}

// loggedSince counts the entries that all nodes have added to their own logs since a time.
func (s *story) loggedSince(since time.Time) map[protocol.Kind]int {
	s.t.Helper()
	counts := make(map[protocol.Kind]int)
	for _, i := range s.nodes {
		all, err := entries(s.t.Context(), s.Client(i).Log())
		s.Must(err)
		for _, e := range all {
			if e.IngestedAt.After(since) {
				counts[e.Kind]++
			}
		}
	}
	return counts
}
