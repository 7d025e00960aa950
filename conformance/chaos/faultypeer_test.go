package chaos_test

import (
	"errors"
	"net/http"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/conformance/chaos"
	"mirnode/conformance/peer"
)

// deaf simulates nodes that are all down.
type deaf struct{}

func (deaf) Do(*http.Request) (*http.Response, error) { return nil, errors.New("connection refused") }

// TestFaultyPeers runs each misbehaviour of the run's faulty peers, and then ends it.
func TestFaultyPeers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		plans := chaos.PeerPlans("chaos.test")
		peers, err := peer.Start(noNames{}, plans, peer.Options{})
		if err != nil {
			t.Fatal(err)
		}
		nodes := []chaos.Node{{URL: "http://node1.test"}, {URL: "http://node2.test"}}
		players, err := chaos.PlayFaultyPeers(peers, "1", "chaos.test", chaos.Audience{Client: deaf{}, Nodes: nodes, Now: time.Now})
		if err != nil {
			t.Fatal(err)
		}
		var invented []string
		for _, faulty := range chaos.FaultyPeers() {
			for range 2 {
				for _, name := range faulty.Misbehaviours {
					ids, err := players[faulty.Name].Misbehave(t.Context(), name)
					if err != nil {
						t.Errorf("%s does not misbehave as %s: %v", faulty.Name, name, err)
					}
					invented = append(invented, ids...)
				}
			}
			if err := players[faulty.Name].Behave(); err != nil {
				t.Errorf("%s: Behave() = %v, want no error", faulty.Name, err)
			}
		}
		slices.Sort(invented)
		if len(slices.Compact(invented)) != len(invented) || len(invented) < 20 || len(plans) != len(players) {
			t.Errorf("%d faulty peers of %d invented %d claims: %q", len(players), len(plans), len(invented), invented)
		}
		for _, p := range plans {
			reader := peers.Get(p.Domain)
			if reader.Size() == 0 {
				t.Errorf("the log of %s is empty", p.Domain)
			}
		}
	})
}

func TestPlayFaultyPeersNeedsPeers(t *testing.T) {
	peers, err := peer.Start(noNames{}, nil, peer.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := chaos.PlayFaultyPeers(peers, "1", "chaos.test", chaos.Audience{Now: time.Now}); err == nil {
		t.Error("faulty peers that nobody plays were found")
	}
}
