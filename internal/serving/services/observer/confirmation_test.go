package observer_test

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/discovery"
	"mirnode/internal/serving/services/observer"
	"mirnode/internal/serving/trust/confirmation"
	"mirnode/internal/serving/view"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

const oneDay = 24 * time.Hour

// idleNode is an observer with a real store and its confirmations, and the domains that it sees.
type idleNode struct {
	t        *testing.T
	origin   protocol.Origin
	store    *store.Store
	observer *observer.Observer
	stop     func()
	refuse   atomic.Bool // the log refuses the observer's next record

	mu      sync.Mutex
	answers map[string]func(*discovery.Report) error // owned by mu; they change a domain's usual answer
}

func startIdleNode(t *testing.T) *idleNode {
	n := &idleNode{
		t: t, origin: protocol.Origin{Domain: node, Network: protocol.Development, Epoch: 1},
		answers: make(map[string]func(*discovery.Report) error),
	}
	signer, err := translog.NewSigner(n.origin.String(), newKey(1))
	n.must(err)
	n.store, err = store.Open(t.TempDir(), store.Options{Log: &store.LogOptions{Origin: n.origin, Signer: signer}})
	n.must(err)
	n.start()
	t.Cleanup(func() {
		n.stop()
		n.must(n.store.Close())
	})
	return n
}

func (n *idleNode) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

func (n *idleNode) start() {
	log, err := confirmation.Open(confirmation.Options{
		Store: n.store, Origin: n.origin, Key: newKey(1), LookUp: n.Keys, Now: time.Now,
	})
	n.must(err)
	n.observer, err = observer.New(observer.Options{
		Node: node, Network: protocol.Development, Key: newKey(1), Log: refusingLog{log, &n.refuse}, Keys: n,
	})
	n.must(err)
	ctx, cancel := context.WithCancel(n.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		view.Run(ctx, slog.New(slog.DiscardHandler), log.Job(), view.Job{Step: view.Once(n.observer.Run)})
	})
	n.stop = func() { cancel(); running.Wait() }
}

type refusingLog struct {
	*confirmation.Log
	refuse *atomic.Bool
}

func (l refusingLog) AppendStatement(ctx context.Context, s protocol.Statement) (store.Appended, error) {
	if l.refuse.Swap(false) {
		return store.Appended{}, store.ErrNotConfirmed
	}
	return l.Log.AppendStatement(ctx, s)
}

func (n *idleNode) restart() {
	n.stop()
	n.start()
}

func domainKey(seed byte) protocol.DomainKey {
	public := newKey(seed).Public().(ed25519.PublicKey)
	return protocol.DomainKey{
		Public: public, Fingerprint: protocol.Fingerprint(public), Channels: []protocol.Channel{protocol.DNS},
	}
}

// Keys looks a domain up, and passes the report to the observer as discovery does.
func (n *idleNode) Keys(_ context.Context, domain string) (*discovery.Report, error) {
	keys := []protocol.DomainKey{domainKey(2)}
	r := &discovery.Report{
		Domain: domain, Keys: keys, FetchedAt: time.Now(),
		DNS:       discovery.ChannelReport{Status: discovery.StatusOK, Keys: keys, FetchedAt: time.Now()},
		WellKnown: discovery.ChannelReport{Status: discovery.StatusAbsent},
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if change := n.answers[domain]; change != nil {
		if err := change(r); err != nil {
			return nil, err
		}
	}
	n.observer.Observe(r)
	return r, nil
}

func (n *idleNode) answer(domain string, change func(*discovery.Report) error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.answers[domain] = change
}

// use has claims of the domains accepted.
func (n *idleNode) use(domains ...string) {
	for _, domain := range domains {
		n.observer.Accepted(accepted(domain))
		_, err := n.Keys(n.t.Context(), domain)
		n.must(err)
		synctest.Wait()
	}
}

// pass lets time pass, and returns how many entries the log has gained.
func (n *idleNode) pass(d time.Duration) uint64 {
	before := n.size()
	time.Sleep(d)
	synctest.Wait()
	return n.size() - before
}

func (n *idleNode) size() uint64 {
	status, _ := n.store.LogStatus(n.origin.String())
	return status.Size
}

// latest returns the newest that a mirror learns from the log about a domain's key, and the newest
// that an older mirror learns, which skips confirmations.
func (n *idleNode) latest(domain string) (current, older *protocol.Observation) {
	n.must(n.store.Observed(n.t.Context(), domain, domainKey(2).Fingerprint, []string{node},
		func(o *protocol.Observation) bool {
			if current == nil {
				current = o
			}
			if o.Raw() != nil {
				older = o
			}
			return older == nil
		}))
	return current, older
}

func (n *idleNode) wantLastSeen(domain string, want time.Time) {
	n.t.Helper()
	if o, _ := n.latest(domain); o == nil || !o.LastSeen.Equal(want) {
		n.t.Errorf("the log says %+v about %s, want it last seen at %v", o, domain, want)
	}
}

func shops(count int) (domains []string) {
	for i := range count {
		domains = append(domains, fmt.Sprintf("shop%d.test", i))
	}
	return domains
}

// settle uses the domains on two days, and waits until an hour after all of them are confirmed. It
// returns the time of that confirmation.
func (n *idleNode) settle(domains ...string) time.Time {
	n.use(domains...)
	n.pass(oneDay)
	n.use(domains...)
	n.pass(oneDay + time.Hour)
	return time.Now().Add(-time.Hour)
}

func TestUnchangedKeysCostOneRecordADay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, domains := startIdleNode(t), shops(40)
		confirmed := n.settle(domains...)
		for day := 1; day <= 5; day++ {
			if day%2 == 0 {
				n.restart()
			}
			before := n.size()
			n.use(domains...)
			if n.pass(oneDay); n.size() != before+1 {
				t.Errorf("on day %d the log gained %d entries, want one", day, n.size()-before)
			}
		}
		for _, domain := range domains {
			n.wantLastSeen(domain, confirmed.Add(5*oneDay))
		}
	})
}

func TestAKeyThatWasNotSeenIsNotConfirmed(t *testing.T) {
	for name, c := range map[string]struct {
		answer func(r *discovery.Report, confirmed time.Time) error
		gone   bool
	}{
		"the look-up fails": {answer: func(*discovery.Report, time.Time) error { return errors.New("busy") }},
		"DNS does not answer": {answer: func(r *discovery.Report, _ time.Time) error {
			r.Keys, r.DNS = nil, discovery.ChannelReport{Status: discovery.StatusUnreachable}
			return nil
		}},
		"the key comes from the cache": {answer: func(r *discovery.Report, confirmed time.Time) error {
			r.DNS.Status, r.DNS.FetchedAt = discovery.StatusUnreachable, confirmed
			return nil
		}},
		"the key is withdrawn": {gone: true, answer: func(r *discovery.Report, _ time.Time) error {
			r.Keys, r.DNS = nil, discovery.ChannelReport{Status: discovery.StatusAbsent}
			return nil
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := startIdleNode(t)
				confirmed := n.settle("steady.test", shop).Add(5 * oneDay)
				n.pass(5 * oneDay)
				n.restart()
				n.answer(shop, func(r *discovery.Report) error { return c.answer(r, confirmed) })
				if gained := n.pass(3 * oneDay); gained != 4 {
					t.Errorf("the log gained %d entries, want three confirmations and one observation", gained)
				}
				n.wantLastSeen("steady.test", confirmed.Add(3*oneDay))
				n.wantLastSeen(shop, confirmed)
				if _, o := n.latest(shop); !o.LastSeen.Equal(confirmed) || o.Gone != c.gone {
					t.Errorf("older nodes read %+v, want the last sight at %v", o, confirmed)
				}

				n.answer(shop, nil)
				n.use(shop)
				n.pass(oneDay)
				n.use(shop)
				n.pass(oneDay)
				n.wantLastSeen(shop, confirmed.Add(5*oneDay))
			})
		})
	}
}

func TestASightAfterALongPauseIsLoggedAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startIdleNode(t)
		n.use(shop)
		n.pass(3 * oneDay)
		seen := time.Now()
		n.refuse.Store(true) // as just after a start
		n.use(shop)
		n.pass(time.Minute)
		if _, o := n.latest(shop); !o.LastSeen.Equal(seen) {
			t.Errorf("the last observation is %+v, want one of %v", o, seen)
		}
		n.pass(3 * oneDay)
		if o, _ := n.latest(shop); time.Since(o.LastSeen) > oneDay {
			t.Errorf("the key was last confirmed at %v, want it to be confirmed daily from then on", o.LastSeen)
		}
	})
}

func TestALongExpiredKeyCostsOnlyItsChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startIdleNode(t)
		expireAt := func(expires time.Time) {
			n.answer(shop, func(r *discovery.Report) error {
				r.Keys[0].Expires = expires
				return nil
			})
		}
		expireAt(time.Now())
		n.settle(shop)
		n.pass(26 * oneDay)
		if got := n.pass(oneDay); got != 1 {
			t.Errorf("on day 29 the log gained %d entries, want one confirmation", got)
		}
		n.pass(3 * oneDay)
		before := n.size()
		n.settle(shop)
		if got := n.size() - before; got != 0 {
			t.Errorf("after day 32 the log gained %d entries, want none", got)
		}
		expireAt(time.Time{})
		n.use(shop)
		if _, o := n.latest(shop); !o.Key.Expires.IsZero() {
			t.Errorf("the last observation has the expiry %v, want none", o.Key.Expires)
		}
	})
}

func TestOneLostAnswerCostsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startIdleNode(t)
		confirmed, lost := n.settle(shop), errors.New("lost")
		n.answer(shop, func(*discovery.Report) (err error) {
			err, lost = lost, nil
			return err
		})
		if gained := n.pass(oneDay); gained != 1 {
			t.Errorf("the log gained %d entries, want one confirmation", gained)
		}
		n.wantLastSeen(shop, confirmed.Add(oneDay))
	})
}

func TestAChangeIsLoggedAtOnceAndEndsTheOldConfirmation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startIdleNode(t)
		confirmed, expires := n.settle(shop), time.Now().Add(400*oneDay)
		n.answer(shop, func(r *discovery.Report) error {
			r.Keys[0].Expires = expires
			return nil
		})
		n.use(shop)
		if _, o := n.latest(shop); !o.Key.Expires.Equal(expires) {
			t.Errorf("the last observation is %+v, want the new expiry", o)
		}
		n.pass(3 * oneDay)
		n.wantLastSeen(shop, confirmed.Add(3*oneDay))
		n.must(n.store.Observed(t.Context(), shop, "", []string{node}, func(o *protocol.Observation) bool {
			if o.Key.Expires.IsZero() && o.LastSeen.After(confirmed) {
				t.Errorf("the key is still confirmed without its expiry: %+v", o)
			}
			return true
		}))
	})
}

// mirror gives the node the log of another one, which has observed its own domain and some others.
func (n *idleNode) mirror(other string, domains ...string) {
	origin := protocol.Origin{Domain: other, Network: protocol.Development, Epoch: 1}
	var tree translog.Frontier
	var entries []protocol.Entry
	var outcomes []store.Outcome
	for i, domain := range append([]string{other}, domains...) {
		o, err := protocol.ObservationDraft{
			Observer: other, Network: origin.Network, Domain: domain, Key: domainKey(2),
			FirstSeen: time.Now(), LastSeen: time.Now(),
		}.Sign(newKey(9))
		n.must(err)
		entries = append(entries, protocol.NewEntry(o, time.Now()))
		outcomes = append(outcomes, store.Outcome{Index: uint64(i), State: store.Held, Record: o})
		tree.Append(translog.LeafHash(entries[i].Canonical()))
	}
	n.must(n.store.OpenMirror(n.t.Context(), origin))
	n.must(n.store.AppendEntries(n.t.Context(), origin.String(), 0, entries, tree.Root(), nil))
	n.must(n.store.Process(n.t.Context(), origin.String(), 0, outcomes))
}

func TestFirstLooksInALargeFederation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, domains := startIdleNode(t), shops(70)
		shared, onlyHere := domains[:60], domains[60:]
		n.mirror("speaker.test", shared...)
		for i := range 39 {
			n.mirror(fmt.Sprintf("peer%d.test", i))
		}
		first := time.Now()
		n.use(domains...)
		n.restart()
		n.pass(oneDay + time.Hour)

		alone := 0
		for _, domain := range shared {
			current, older := n.latest(domain)
			if current == nil || !current.FirstSeen.Equal(first) {
				t.Errorf("the log says %+v about %s, want it first seen at %v", current, domain, first)
			}
			if older != nil {
				alone++
			}
		}
		if alone == 0 || alone > len(shared)/3 {
			t.Errorf("%d of %d domains have an observation of their own, want about a fifth", alone, len(shared))
		}
		for _, domain := range onlyHere {
			if _, older := n.latest(domain); older == nil {
				t.Errorf("no log has an observation of %s, so its monitor would not see the key", domain)
			}
		}
	})
}

// The test sees a count by its effect: a node that knows of many observers defers most of its first looks.
func TestManyIdleLogsAreCountedOnlyOnceAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, domains := startIdleNode(t), shops(41)
		for i := range 40 {
			idle := protocol.Origin{Domain: fmt.Sprintf("idle%d.test", i), Network: protocol.Development, Epoch: 1}
			n.must(n.store.OpenMirror(t.Context(), idle))
		}
		n.use(domains[0])
		for i := range 40 {
			n.mirror(fmt.Sprintf("peer%d.test", i))
		}
		n.use(domains[1:21]...)
		if logged := n.size(); logged != 21 {
			t.Errorf("within the minute, %d of 21 first looks are logged at once, want all", logged)
		}
		n.pass(time.Minute)
		before := n.size()
		n.use(domains[21:]...)
		if logged := n.size() - before; logged > 10 {
			t.Errorf("after the minute, %d of 20 first looks are logged at once, want about a fifth", logged)
		}
	})
}

func TestSubdomainsCannotFillTheRoster(t *testing.T) {
	testtier.Long(t)
	synctest.Test(t, func(t *testing.T) {
		n := startIdleNode(t)
		domains := []string{"www.zoo.test"}
		for i := range 260 {
			domains = append(domains, fmt.Sprintf("n%d.flood.test", i))
		}
		confirmed, listed := n.settle(domains...), 0
		n.must(n.store.EachDeclaration(t.Context(), protocol.KindConfirmation, func(d store.LoggedDeclaration) error {
			listed += len(d.Declaration.(*protocol.Confirmation).Keys)
			return nil
		}))
		if listed != 257 {
			t.Errorf("%d keys are listed, want 256 of the flood and one other", listed)
		}
		n.wantLastSeen("www.zoo.test", confirmed)
	})
}
