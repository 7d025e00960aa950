package recall_test

import (
	"context"
	"crypto/ed25519"
	"slices"
	"testing"
	"time"

	"mirnode/discovery"
	"mirnode/internal/serving/trust/keymemory"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/internal/serving/trust/recall"
	"mirnode/protocol"
)

var now = time.Date(2030, 3, 1, 12, 0, 0, 0, time.UTC)

type log []*protocol.Observation

func (l log) Observed(_ context.Context, _, _ string, _ []string, visit func(*protocol.Observation) bool) error {
	for _, o := range l {
		visit(o)
	}
	return nil
}

func newKey(t *testing.T) (protocol.DomainKey, ed25519.PrivateKey) {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	channels := []protocol.Channel{protocol.DNS}
	return protocol.DomainKey{Public: public, Fingerprint: protocol.Fingerprint(public), Channels: channels}, private
}

func TestAMirrorTakesAHiddenKeyOnlyFromAQuorum(t *testing.T) {
	key, signer := newKey(t)
	other, _ := newKey(t)
	observe := func(observer string, age time.Duration, gone bool) *protocol.Observation {
		at := now.Add(-age)
		o, err := protocol.ObservationDraft{
			Observer: observer, Network: "development", Domain: "news.test", Key: key,
			FirstSeen: at, LastSeen: at, Gone: gone,
		}.Sign(signer)
		if err != nil {
			t.Fatal(err)
		}
		return o
	}
	look := func(found protocol.DomainKey, age time.Duration) *discovery.Report {
		return &discovery.Report{Domain: "news.test", Keys: []protocol.DomainKey{found}, FetchedAt: now.Add(-age)}
	}
	const week = 7 * 24 * time.Hour
	named := []string{"a.test", "b.test", "c.test", "www.a.test"}
	a, b := observe("a.test", time.Hour, false), observe("b.test", time.Hour, false)
	for name, c := range map[string]struct {
		logged log
		inSync []string
		own    *discovery.Report // the mirror's last look without the filter
		want   string
	}{
		"two nodes see it":             {log{a, b}, named, nil, "found"},
		"one node sees it":             {log{a}, named, nil, "undecided"},
		"two nodes have one owner":     {log{a, observe("www.a.test", 0, false)}, named, nil, "undecided"},
		"one log has not all arrived":  {log{a, b}, named[:1], nil, "undecided"},
		"one sight is old":             {log{a, observe("b.test", week, false)}, named, nil, "undecided"},
		"a third node has missed it":   {log{a, b, observe("c.test", 0, true)}, named, look(key, 0), "gone"},
		"the mirror missed it later":   {log{a, b}, named, look(other, time.Minute), "gone"},
		"the mirror missed it earlier": {log{a, b}, named, look(other, 2*time.Hour), "found"},
		"only the mirror saw it, once": {nil, named, look(key, week), "gone"},
		"the mirror has just woken up": {nil, nil, look(key, week), "undecided"},
	} {
		memory := keymemory.New(nil, func() time.Time { return now })
		memory.Part(nil)
		if c.own != nil {
			memory.LookedUp(c.own)
		}
		keys, undecided, err := recall.Sources{
			Network: "development", Logs: []recall.Observations{c.logged}, Now: now,
			Observers: quorum.New(2, quorum.ByRegistrableDomain, named...),
			Memory:    memory, InSync: func() []string { return c.inSync },
		}.SeenByOthers(t.Context(), "news.test")
		got := "gone"
		if len(keys) > 0 {
			got = "found"
		} else if slices.Contains(undecided, key.Fingerprint) {
			got = "undecided"
		}
		if got != c.want || err != nil {
			t.Errorf("if %s, the key is %s (%v), want %s", name, got, err, c.want)
		}
	}
}
