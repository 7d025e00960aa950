package discovery_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"mirnode/discovery"
	"mirnode/internal/testkit/dnstest"
	"mirnode/protocol"
)

// othersMemory is what other nodes say about every domain.
type othersMemory struct {
	keys      []protocol.FoundKey
	undecided []string
	err       error
}

func (othersMemory) Seen(context.Context, string) ([]protocol.FoundKey, error) { return nil, nil }

func (m othersMemory) SeenByOthers(context.Context, string) ([]protocol.FoundKey, []string, error) {
	return m.keys, m.undecided, m.err
}

// hiddenWith returns a Discoverer whose resolver says that shop.example does not exist.
func (w *fixture) hiddenWith(t *testing.T, memory discovery.Memory) *discovery.Discoverer {
	resolver := "tcp://" + dnstest.Serve(t, dnstest.Distorted(w.Answer, dnstest.Hiding("shop.example")))
	return w.discoverer(t, func(c *discovery.Config) {
		c.Resolvers = []string{resolver}
		c.Memory = memory
	})
}

func TestAHiddenDomainHasTheKeysThatOthersSee(t *testing.T) {
	w, key := newFixture(t), newKey(t)
	found := protocol.FoundKey{Key: protocol.DomainKey{Public: key, Fingerprint: protocol.Fingerprint(key)}}
	for name, c := range map[string]struct {
		memory othersMemory
		want   string
	}{
		"others see the key": {othersMemory{keys: []protocol.FoundKey{found}}, "found"},
		"too few see it":     {othersMemory{undecided: []string{found.Key.Fingerprint}}, "unreachable"},
		"the memory fails":   {othersMemory{err: errors.New("damaged")}, "unreachable"},
		"nobody sees it":     {othersMemory{}, "KEY_NOT_FOUND"},
	} {
		t.Run(name, func(t *testing.T) { wantOutcome(t, w.hiddenWith(t, c.memory), "shop.example", key, c.want) })
	}
}

// The report must not pass for a fresh sighting, or two filtered nodes could keep a removed key alive.
func TestRecalledKeysAreAsOldAsTheirOldestSighting(t *testing.T) {
	w := newFixture(t)
	var memory othersMemory
	for _, age := range []time.Duration{time.Hour, 3 * time.Hour, 2 * time.Hour} {
		key := newKey(t)
		memory.keys = append(memory.keys, protocol.FoundKey{
			Key: protocol.DomainKey{Public: key, Fingerprint: protocol.Fingerprint(key)}, FetchedAt: w.clock.Now().Add(-age),
		})
	}
	report, err := w.hiddenWith(t, memory).Keys(t.Context(), "shop.example")
	if err != nil {
		t.Fatal(err)
	}
	if !report.Hidden || len(report.Keys) != len(memory.keys) {
		t.Errorf("Keys() has %d keys (hidden: %t), want the %d of the memory", len(report.Keys), report.Hidden, len(memory.keys))
	}
	want := w.clock.Now().Add(-3 * time.Hour)
	if !report.DNS.FetchedAt.Equal(want) || !report.WellKnown.FetchedAt.Equal(want) {
		t.Errorf("the channels were read at %v and %v, want %v for both", report.DNS.FetchedAt, report.WellKnown.FetchedAt, want)
	}
}
