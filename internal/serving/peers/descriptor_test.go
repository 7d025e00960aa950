package peers_test

import (
	"bytes"
	"testing"
	"time"
)

// A node that has lost data no longer knows its last sequence number, and may use it again. Its peers
// must settle on the descriptor that it issued afterwards, even if the forgotten one is replayed.
func TestAPeerThatForgotItsSequenceIsFollowed(t *testing.T) {
	const year = 365 * 24 * time.Hour
	for _, test := range []struct {
		name     string
		ahead    time.Duration // of the forgotten number, read as Unix time
		lower    uint64        // how far the new number is below the forgotten one
		epoch    int
		followed bool
	}{
		{"the same future number for the next log", year, 0, 2, true},
		{"the same future number for the same log", year, 0, 1, true},
		{"a lower future number for the next log", year, 1, 2, true},
		{"the same number for the next log", time.Minute, 0, 2, true},
		{"a lower number for the next log", time.Minute, 1, 2, true},
		{"the same number for the same log", time.Minute, 0, 1, false},
		{"a lower number for the same log", time.Minute, 1, 1, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			w := newWorld()
			w.publish("node2.test")
			registry := w.registry(t, open)
			sequence := uint64(w.Now().Add(test.ahead).Unix())
			forgotten := w.descriptor(t, "node2.test", sequence)
			w.advance(time.Second)
			draft := w.draft("node2.test", sequence-test.lower)
			draft.Origin.Epoch = test.epoch
			later := sign(t, draft, w.key("node2.test"))

			if err := registry.Observe(t.Context(), forgotten, "test"); err != nil {
				t.Fatal(err)
			}
			if err := registry.Observe(t.Context(), later, "test"); (err == nil) != test.followed {
				t.Errorf("the later descriptor gave the error %v", err)
			}
			if err := registry.Observe(t.Context(), forgotten, "test"); (err != nil) != test.followed {
				t.Errorf("a replay of the forgotten descriptor gave the error %v", err)
			}
			if p, _ := registry.Peer("node2.test"); bytes.Equal(p.Descriptor.Raw(), later) != test.followed {
				t.Errorf("the registry holds %s", p.Descriptor.Raw())
			}
			if s := status(t, registry, "node2.test"); test.followed && s.LastError != "" {
				t.Errorf("the peer is blamed: %s", s.LastError)
			}
		})
	}
}
