package issuers_test

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
)

// newKey returns an issuer key made from a seed.
func newKey(t *testing.T, seed byte) protocol.IssuerKey {
	t.Helper()
	private := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize))
	key, err := protocol.NewIssuerKey(protocol.Ed25519, private.Public().(ed25519.PublicKey))
	if err != nil {
		t.Fatal(err)
	}
	key.Created = time.Now().UTC().Truncate(time.Millisecond)
	return key
}

func p256Key(t *testing.T) protocol.IssuerKey {
	t.Helper()
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	point, err := private.PublicKey.Bytes()
	if err != nil {
		t.Fatal(err)
	}
	key, err := protocol.NewIssuerKey(protocol.ES256, point)
	if err != nil {
		t.Fatal(err)
	}
	key.Created = time.Now().UTC().Truncate(time.Millisecond)
	return key
}

// TestAnchors checks which of an issuer's four keys are anchored while what its domain publishes
// changes.
func TestAnchors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes()
		d := f.directory(t)
		published, expired, unknown, p256 := newKey(t, 1), newKey(t, 2), newKey(t, 3), p256Key(t)
		draft := draft("home.test", 1, "news.example")
		draft.Keys = []protocol.IssuerKey{published, expired, unknown, p256}
		r := f.add(t, draft)
		f.keys["news.example"] = map[string]protocol.DomainKey{
			published.Fingerprint: {}, p256.Fingerprint: {}, expired.Fingerprint: {Expires: time.Now().Add(-time.Hour)},
		}
		s := stateAfterCheck(t, d, r.ID)
		if s.Anchored(published.Fingerprint) || f.sought != 0 {
			t.Error("a key is anchored by a domain that is not confirmed")
		}
		f.publish(r)
		time.Sleep(2 * time.Minute)
		s = stateOf(t, d, r.ID)
		for _, c := range []struct {
			name string
			key  protocol.IssuerKey
			want bool
		}{{"published", published, true}, {"expired", expired, false}, {"not published", unknown, false},
			{"ES256", p256, false}} {
			if s.Anchored(c.key.Fingerprint) != c.want {
				t.Errorf("%s: anchored is %v", c.name, !c.want)
			}
		}

		f.set(func() { f.keys["news.example"] = nil }) // no answer: earlier results stay
		time.Sleep(48 * time.Hour)
		if s := stateOf(t, d, r.ID); !s.Anchored(published.Fingerprint) {
			t.Error("a domain that does not answer lost its anchor")
		}
		f.set(func() { f.keys["news.example"] = map[string]protocol.DomainKey{unknown.Fingerprint: {}} })
		time.Sleep(2 * time.Hour)
		if s := stateOf(t, d, r.ID); s.Anchored(published.Fingerprint) || !s.Anchored(unknown.Fingerprint) ||
			!s.Verified {
			t.Error("the anchors are not those that the domain publishes now")
		}
	})
}

// TestNewKeyIsLookedFor checks a key as soon as a record has it, without a new query for the token.
// All anchors end with the token.
func TestNewKeyIsLookedFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes()
		d := f.directory(t)
		r := f.add(t, draft("home.test", 1, "news.example"))
		f.publish(r)
		stateAfterCheck(t, d, r.ID)
		key := newKey(t, 1)
		f.set(func() { f.keys["news.example"] = map[string]protocol.DomainKey{key.Fingerprint: {}} })
		next := r.Draft()
		next.Sequence, next.Keys = 2, []protocol.IssuerKey{key}
		d.Learned(f.add(t, next))
		synctest.Wait()
		if s := stateOf(t, d, r.ID); !s.Anchored(key.Fingerprint) {
			t.Error("the new key is not anchored")
		}
		if n := f.count("_mir-verify.news.example"); n != 1 {
			t.Errorf("the token was asked for %d times", n)
		}
		if s := stateOf(t, f.directory(t), r.ID); !s.Anchored(key.Fingerprint) {
			t.Error("a restart forgot the anchor")
		}
		f.set(func() { clear(f.txt) })
		time.Sleep(27 * time.Hour)
		if s := stateOf(t, d, r.ID); s.Anchored(key.Fingerprint) {
			t.Error("a lost domain still anchors keys")
		}
	})
}

// No look-up prompts a mirror, so it would not look for the key until the next day.
func TestAKeyThatArrivesDuringACheckIsLookedFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes()
		key := newKey(t, 1)
		f.keys["news.example"] = map[string]protocol.DomainKey{key.Fingerprint: {}}
		f.hanging = make(chan struct{})
		d := runDirectory(t, issuers.Options{Store: f, DNS: f, Keys: f, Home: ownDomain, Unprompted: true})
		r := f.add(t, draft("home.test", 1, "news.example"))
		f.publish(r)
		d.Learned(r)
		synctest.Wait()

		next := r.Draft()
		next.Sequence, next.Keys = 2, []protocol.IssuerKey{key}
		d.Learned(f.add(t, next))
		close(f.hanging)
		time.Sleep(time.Minute)
		if got := stateOf(t, d, r.ID).KeyAnchor(key.Fingerprint); !got.Anchored() {
			t.Errorf("the new key has the anchor %+v, want its domain", got)
		}
	})
}

func TestCheckKeysNoticesAReplacedRecordAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes()
		var reported []string
		d, err := issuers.New(issuers.Options{
			Store: f, DNS: f, Keys: f, Home: ownDomain,
			Unanchored: func(_, _ string, fingerprints []string) { reported = append(reported, fingerprints...) },
		})
		if err != nil {
			t.Fatal(err)
		}
		first, second := newKey(t, 1), newKey(t, 2)
		draft := draft(ownDomain, 1, "news.example")
		draft.Keys = []protocol.IssuerKey{first, second}
		r := f.add(t, draft)
		d.Confirmed(r.ID, r.Domain, r.DomainNonce, time.Now())

		for _, published := range []protocol.IssuerKey{first, second, second} {
			f.keys[r.Domain] = map[string]protocol.DomainKey{published.Fingerprint: {}}
			if err := d.CheckKeys(t.Context(), r.ID); err != nil {
				t.Fatal(err)
			}
			if !stateOf(t, d, r.ID).Anchored(published.Fingerprint) {
				t.Errorf("the published key %.8s is not anchored", published.Fingerprint)
			}
		}
		if !slices.Equal(reported, []string{first.Fingerprint}) {
			t.Errorf("the reported keys are %q, want only the first key, once", reported)
		}
	})
}

func TestAKeyThatFollowsAChangeOfDomainIsFoundSoon(t *testing.T) {
	const atOnce = 0 // because the home has seen the key
	waits := map[time.Duration]time.Duration{9 * time.Minute: time.Minute, 9 * time.Hour: time.Hour, 90 * time.Hour: atOnce}
	for late, within := range waits {
		synctest.Test(t, func(t *testing.T) {
			f := newFakes()
			key := newKey(t, 1)
			f.keys["news.example"] = map[string]protocol.DomainKey{key.Fingerprint: {}}
			f.keys["courier.example"] = map[string]protocol.DomainKey{}
			d := f.directory(t)
			next := draft("home.test", 1, "news.example")
			next.Keys = []protocol.IssuerKey{key}
			r := f.add(t, next)
			f.publish(r)
			stateAfterCheck(t, d, r.ID)
			next.Sequence++
			next.Domain = "courier.example"
			r = f.add(t, next)
			f.publish(r)
			d.Learned(r)
			time.Sleep(late)
			f.set(func() { f.keys["courier.example"] = f.keys["news.example"] })
			if within == atOnce {
				d.Learned(&protocol.Observation{Observer: r.Home, Domain: r.Domain, Key: protocol.DomainKey{Fingerprint: key.Fingerprint}})
			}
			time.Sleep(within + time.Second)
			if !stateOf(t, d, r.ID).Anchored(key.Fingerprint) {
				t.Errorf("a key that was published %v after the change is not anchored, want it within %v", late, within)
			}
		})
	}
}

func TestAnAnchorEndsWithItsKeysExpiryAndNotADayLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes()
		d := f.directory(t)
		key := newKey(t, 1)
		draft := draft("home.test", 1, "news.example")
		draft.Keys = []protocol.IssuerKey{key}
		r := f.add(t, draft)
		f.keys["news.example"] = map[string]protocol.DomainKey{key.Fingerprint: {Expires: time.Now().Add(time.Hour)}}
		f.publish(r)
		if !stateAfterCheck(t, d, r.ID).Anchored(key.Fingerprint) {
			t.Fatal("the key is not anchored before its expiry, want an anchor")
		}
		time.Sleep(time.Hour + time.Second)
		if stateOf(t, d, r.ID).Anchored(key.Fingerprint) {
			t.Error("the key is anchored a second after its expiry, want no anchor")
		}
	})
}
