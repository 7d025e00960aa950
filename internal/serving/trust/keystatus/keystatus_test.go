package keystatus_test

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/internal/serving/trust/keyfacts"
	"mirnode/internal/serving/trust/keystatus"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
	"mirnode/verifier"
)

const (
	shop    = "shop.example"
	home    = "node.example"
	network = protocol.Development
)

func key(name string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(name))
	return ed25519.NewKeyFromSeed(seed[:])
}

func public(name string) ed25519.PublicKey { return key(name).Public().(ed25519.PublicKey) }
func fingerprint(name string) string       { return protocol.Fingerprint(public(name)) }

// node is a store with an index, whose clock moves a minute with each submission.
type node struct {
	*keystatus.Index
	t         *testing.T
	store     *store.Store
	service   *declaration.Service
	now       time.Time
	published []string
}

func newNode(t *testing.T, published ...string) *node {
	n := &node{t: t, now: time.Date(2026, 11, 22, 7, 0, 0, 0, time.UTC), published: published}
	now := func() time.Time { return n.now }
	n.Index = n.newIndex()
	n.service = &declaration.Service{
		Verifier: verifier.New(n, verifier.Options{Now: now, Revoked: n.Revoked}), Node: home, Network: network, Now: now,
	}
	origin := protocol.Origin{Domain: home, Network: network, Epoch: 1}
	signer, err := translog.NewSigner(origin.String(), key("node"))
	n.must(err)
	n.store, err = store.Open(t.TempDir(), store.Options{
		Log: &store.LogOptions{Origin: origin, Signer: signer}, Now: now, Learned: n.service.Learned,
	})
	n.must(err)
	t.Cleanup(func() { n.must(n.store.Close()) })
	n.service.Store = n.store
	for _, kind := range keystatus.Kinds() {
		n.service.Register(kind, n.Rule())
	}
	n.must(n.Load(t.Context(), n.store))
	return n
}

func (n *node) newIndex() *keystatus.Index {
	return keyfacts.New(keyfacts.Options{
		Keys: n, Observers: quorum.NewCurrent(quorum.New(2, quorum.ByRegistrableDomain, home)),
		Now:    func() time.Time { return n.now },
		Logger: slog.New(slog.DiscardHandler),
	}).Status
}

func (n *node) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

// FindKey stands in for DNS.
func (n *node) FindKey(ctx context.Context, domain, wanted string) (protocol.FoundKey, error) {
	var keys []protocol.DomainKey
	for _, name := range n.published {
		keys = append(keys, protocol.DomainKey{Public: public(name), Fingerprint: fingerprint(name)})
	}
	return verifier.StaticKeys(keys...).FindKey(ctx, domain, wanted)
}

func (n *node) observe(name string) {
	o, err := protocol.ObservationDraft{
		Observer: home, Network: network, Domain: shop, FirstSeen: n.now, LastSeen: n.now,
		Key: protocol.DomainKey{Public: public(name), Channels: []protocol.Channel{protocol.DNS}},
	}.Sign(key("node"))
	n.must(err)
	_, err = n.store.AppendStatement(n.t.Context(), o)
	n.must(err)
}

func (n *node) submit(d protocol.Declaration, err error) error {
	n.t.Helper()
	n.must(err)
	n.now = n.now.Add(time.Minute)
	_, err = n.service.Submit(n.t.Context(), d)
	return err
}

func (n *node) revoke(name string) error {
	return n.submit(protocol.NewKeyRevocation(shop, network, key(name)))
}

func (n *node) link(previous, next string) error {
	return n.submit(protocol.KeySuccessionDraft{Domain: shop, Network: network, Issued: n.now}.Sign(key(previous), key(next)))
}

func (n *node) report(stolen string, since time.Time, signer string) error {
	return n.submit(protocol.KeyCompromiseDraft{
		Domain: shop, Network: network, Compromised: fingerprint(stolen), Since: since, Issued: n.now,
	}.Sign(key(signer)))
}

func wantRefusal(t *testing.T, err error, words string) {
	t.Helper()
	if _, ok := errors.AsType[*protocol.Error](err); !ok || !strings.Contains(err.Error(), words) {
		t.Errorf("got %v, want a refusal with %q", err, words)
	}
}

func TestNeitherAThiefNorALaterOwnerVoidsHistory(t *testing.T) {
	n := newNode(t, "old", "new", "buyer")
	longAgo, theft := n.now.AddDate(-5, 0, 0), n.now.Add(-time.Hour)
	since := func(want time.Time) {
		t.Helper()
		if got := n.Status(shop, fingerprint("old")).Stolen; !got.Equal(want) {
			t.Errorf("compromised since %v, want %v", got, want)
		}
	}
	n.must(n.report("old", longAgo, "old")) // the thief has the key but not the domain
	n.must(n.link("old", "thief"))
	wantRefusal(t, n.report("old", longAgo, "thief"), "KEY_NOT_FOUND")
	n.must(n.report("old", longAgo, "buyer")) // a later owner has the domain but not the key
	since(time.Time{})

	n.must(n.link("old", "new"))
	n.must(n.revoke("old"))
	n.must(n.report("old", longAgo, "new"))
	n.must(n.report("old", theft, "new")) // a correction
	since(theft)
	wantRefusal(t, n.link("old", "buyer"), "revoked")
	wantRefusal(t, n.report("new", longAgo, "old"), "revoked")

	facts, err := n.Facts(t.Context(), shop, []protocol.DomainKey{{Fingerprint: fingerprint("old")}})
	n.must(err)
	var listed []string
	for _, c := range facts[0].Compromises {
		listed = append(listed, fmt.Sprint(c.Linked, c.SignerRevoked))
	}
	if want := []string{"false true", "false false", "true false"}; !slices.Equal(listed, want) {
		t.Errorf("the notices are linked and revoked: %q, want %q", listed, want)
	}

	n.must(n.revoke("new")) // if that key was stolen too, its revocation takes its notice back
	since(time.Time{})
}

func TestALinkCountsOnlyFromAPublishedKeyBeforeItsRevocation(t *testing.T) {
	n := newNode(t, "first", "second", "third")
	began := n.now
	n.observe("first")
	n.must(n.link("first", "second"))
	n.observe("second")
	n.must(n.link("second", "third"))
	n.must(n.revoke("first"))
	revokedAt := n.now
	wantRefusal(t, n.link("invented", "third"), "never seen")
	for _, pair := range [][2]string{{"first", "thief"}, {"invented", "thief"}} { // as a dishonest log brings them
		n.now = n.now.Add(time.Minute)
		link, err := protocol.KeySuccessionDraft{Domain: shop, Network: network, Issued: began}.Sign(key(pair[0]), key(pair[1]))
		n.must(err)
		_, err = n.store.AppendRecords(t.Context(), []store.RecordToAppend{{Record: link}})
		n.must(err)
	}

	restarted := n.newIndex()
	n.must(restarted.Load(t.Context(), n.store))
	for _, index := range []*keystatus.Index{n.Index, restarted} {
		facts, err := index.Facts(t.Context(), shop,
			[]protocol.DomainKey{{Fingerprint: fingerprint("third")}, {Fingerprint: fingerprint("thief")}})
		n.must(err)
		if third := facts[0]; !slices.Equal(third.Continues, []string{fingerprint("second")}) || !third.LinkedSince.Equal(began) {
			t.Errorf("the third key: %+v", third)
		}
		if thief := facts[1]; len(thief.Continues) > 0 || !thief.LinkedSince.IsZero() {
			t.Errorf("the thief's key: %+v", thief)
		}
		if first := facts[2]; first.Fingerprint != fingerprint("first") || !first.RevokedAt.Equal(revokedAt) {
			t.Errorf("the revoked key: %+v", first)
		}
	}
}

func TestCheapRecordsDoNotKeepARevocationOut(t *testing.T) {
	n := newNode(t)
	n.observe("used")
	wantRefusal(t, n.revoke("fresh"), "never seen")
	wantRefusal(t, n.submit(protocol.NewKeyRevocation(shop, protocol.Production, key("used"))), "network")
	for i := range 16 {
		n.must(n.link("used", fmt.Sprint("thief", i)))
	}
	wantRefusal(t, n.link("used", "one more"), "16 such records")
	for i := range 65 {
		name := fmt.Sprint("unused", i)
		n.published = []string{name}
		if _, limited := errors.AsType[*refusal.Error](n.revoke(name)); limited != (i == 64) {
			t.Fatalf("revocation %d: limited is %t", i, limited)
		}
	}
	n.must(n.revoke("used")) // although the domain no longer publishes it
	n.must(n.revoke("used"))
	if _, err := n.Index.FindKey(t.Context(), shop, fingerprint("unused0")); err == nil || n.Revoked("other.example", fingerprint("used")) {
		t.Error("a revocation must end the key for its own domain, and for no other")
	}
	n.now = n.now.AddDate(0, 0, 1)
	n.must(n.revoke("unused64"))
}
