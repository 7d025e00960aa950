package resume_test

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/discovery"
	"mirnode/internal/serving/rules/resume"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/serving/services/observer"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
)

// test/restart stops whole nodes. These tests add the long outages that its story does not have.

const self = "node.test"

var key = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))

// node is a store with one claim of each of some domains, and the DNS in which they publish their key.
type node struct {
	*store.Store
	t                       *testing.T
	resolverDown, logClosed atomic.Bool
	lookUps, logged         atomic.Int64
}

func newNode(t *testing.T, domains int) *node {
	s, err := store.Open(t.TempDir(), store.Options{})
	n := &node{Store: s, t: t}
	n.must(err)
	t.Cleanup(func() { n.must(s.Close()) })
	claims := make([]store.ClaimToAppend, domains)
	for i := range claims {
		domain := fmt.Sprintf("shop%d.test", i)
		draft := protocol.Draft{
			Type: "mir.transaction.completed", Domain: domain, Subject: protocol.Subject(domain, "alice"),
			Timestamp: time.Now().UTC().Format(time.RFC3339),
		}
		claims[i].Claim, err = draft.Sign(key)
		n.must(err)
	}
	_, err = s.AppendClaims(t.Context(), claims)
	n.must(err)
	return n
}

func (n *node) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

func (n *node) Keys(_ context.Context, domain string) (*discovery.Report, error) {
	n.lookUps.Add(1)
	if n.resolverDown.Load() {
		return nil, errors.New("the resolver does not answer")
	}
	public := key.Public().(ed25519.PublicKey)
	return &discovery.Report{
		Domain: domain, FetchedAt: time.Now(),
		DNS: discovery.ChannelReport{Status: discovery.StatusOK, FetchedAt: time.Now()},
		Keys: []protocol.DomainKey{
			{Public: public, Fingerprint: protocol.Fingerprint(public), Channels: []protocol.Channel{protocol.DNS}},
		},
	}, nil
}

func (n *node) AppendStatement(context.Context, protocol.Statement) (store.Appended, error) {
	if n.logClosed.Load() {
		return store.Appended{}, store.ErrNotConfirmed
	}
	n.logged.Add(1)
	return store.Appended{}, nil
}

// run starts the node, and stops it after a time.
func (n *node) run(d time.Duration) {
	watching, err := observer.New(observer.Options{Node: self, Network: protocol.Development, Key: key, Log: n, Keys: n})
	n.must(err)
	var unused struct { // the store has no issuers
		issuers.DNS
		issuers.Keys
	}
	directory, err := issuers.New(issuers.Options{Store: n, DNS: unused, Keys: unused, Home: self})
	n.must(err)
	part, err := resume.Open(resume.Options{
		Store: n.Store, Node: self, Keys: n, Observer: watching, Issuers: directory, Save: directory.Save,
	})
	n.must(err)
	ctx, cancel := context.WithTimeout(n.t.Context(), d)
	defer cancel()
	view.Run(ctx, slog.New(slog.DiscardHandler), append(part.Jobs, view.Job{Step: view.Once(watching.Run)})...)
}

// wantDone checks the number of observations, and that a further start has nothing to do.
func (n *node) wantDone(observations int64) {
	n.t.Helper()
	if got := n.logged.Load(); got != observations {
		n.t.Errorf("the node has logged %d observations, want %d", got, observations)
	}
	n.lookUps.Store(0)
	n.run(time.Minute)
	if got := n.lookUps.Load(); got != 0 {
		n.t.Errorf("the next start made %d look-ups, want none", got)
	}
}

func TestWorkOutlastsAnOutageAndARestart(t *testing.T) {
	for name, switchOf := range map[string]func(*node) *atomic.Bool{
		"the resolver is down": func(n *node) *atomic.Bool { return &n.resolverDown },
		"the log is closed":    func(n *node) *atomic.Bool { return &n.logClosed },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newNode(t, 3)
				switchOf(n).Store(true)
				n.run(10 * time.Minute)
				time.AfterFunc(10*time.Minute, func() { switchOf(n).Store(false) })
				n.run(30 * time.Minute)
				n.wantDone(3)
			})
		})
	}
}

func TestADeadDomainIsGivenUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, 1)
		n.resolverDown.Store(true)
		n.run(3 * time.Hour)
		if got := n.lookUps.Load(); got > 15 {
			t.Errorf("the domain was asked %d times, want at most 15", got)
		}
		n.wantDone(0)
	})
}

func TestWhatTheObserverDropsIsDoneLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const domains = 1_200 // more than can wait for a retry
		n := newNode(t, domains)
		n.logClosed.Store(true)
		time.AfterFunc(7*time.Second, func() { n.logClosed.Store(false) })
		n.run(2 * time.Minute)
		n.wantDone(domains)
	})
}

func (*node) Defer(context.Context, *protocol.ObservationDraft, bool) (bool, error) {
	return false, nil
}
