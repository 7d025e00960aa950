package gossip_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/base/patience"
	"mirnode/protocol"
	"mirnode/store"
)

// poison is a domain whose look-up sets off a bug.
const poison = "poison.test"

func TestABugMakesAnswersPartialAtOnce(t *testing.T) {
	two := three[:2]
	w := newWorld(t, append(slices.Clone(two), "shop.test", poison)...)
	home, reader := w.fullNode(two[0], two, polling), w.fullNode(two[1], two, polling)
	for n, other := range map[*fullNode]*fullNode{home: reader, reader: home} {
		if err := n.f.Registry().Observe(t.Context(), other.f.Descriptor().Raw(), "test"); err != nil {
			t.Fatal(err)
		}
	}
	await(t, "the home may write", home.f.Confirmed())
	good := w.claim(1)
	draft := protocol.Draft{
		Type: good.Type, Domain: poison, Subject: fmt.Sprintf("%064x", 2), Timestamp: good.Timestamp,
	}
	bad, err := draft.Sign(w.keys[poison])
	if err == nil {
		_, err = home.store.AppendClaims(t.Context(), []store.ClaimToAppend{{Claim: good}, {Claim: bad}})
	}
	if err != nil {
		t.Fatal(err)
	}
	reader.holds(t, good)

	// A log that is merely behind is still catching up when it begins to make answers partial.
	isStuck := func(l client.CoveredLog) bool {
		return l.Domain == home.domain && l.Reason == client.ReasonBehind && l.Health == client.HealthIncomplete
	}
	logs := func() []client.CoveredLog { return reader.f.Coverage().Now().Details(time.Now()).Logs }
	look := time.NewTicker(10 * time.Millisecond)
	defer look.Stop()
	for limit := time.After(patience.Scale(30 * time.Second)); !slices.ContainsFunc(logs(), isStuck); {
		select {
		case <-look.C:
		case <-limit:
			t.Fatalf("the coverage is %+v, want the home's log to be incomplete", logs())
		}
	}
	if got := reader.f.Bugs(); len(got) != 1 || got[0].Log != origin(home.domain).String() {
		t.Errorf("Bugs() = %+v, want the home's log", got)
	}
}
