package budget_test

import (
	"crypto/ed25519"
	"crypto/sha256"
	"fmt"
	"testing"
	"time"

	"mirnode/internal/serving/moderation/budget"
	"mirnode/protocol"
)

func issuerOf(name string) string { return protocol.IssuerID("home.test", name) }

// verified has the domains of the issuers that have one.
var verified = map[string]string{
	issuerOf("herald"): "herald.test", issuerOf("first"): "a.cheap.test", issuerOf("second"): "b.cheap.test",
}

// mirror spends assertions of an issuer in a home's log until one is refused, and returns their cost.
func (w *world) mirror(home, issuer string) (cost int64) {
	w.t.Helper()
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	for range mostClaims {
		w.made++
		payload := (&protocol.AssertionPayload{
			Artifact: sha256.Sum256(fmt.Append(nil, w.made)), Type: protocol.NotIssuedBy, IssuerID: issuerOf(issuer),
			Timestamp: w.now.Format(time.RFC3339),
		}).Encode()
		a, err := protocol.NewAssertion(payload, protocol.Fingerprint(key.Public().(ed25519.PublicKey)), ed25519.Sign(key, payload), nil)
		if err != nil {
			w.t.Fatal(err)
		}
		charge, _ := budget.OfMirrored(a, home, w.now)
		if _, err := w.Spend(charge); err != nil {
			break
		}
		cost += budget.Cost(a)
	}
	return cost
}

// wantStored checks that what a payer stored is within one record of a limit.
func (w *world) wantStored(who string, got, limit int64) {
	w.t.Helper()
	if got > limit || got < limit-1_500 {
		w.t.Errorf("%s stored %d bytes, want almost %d", who, got, limit)
	}
}

func TestEachVerifiedDomainHasItsOwnShareAtAHome(t *testing.T) {
	w := newWorld(t, budget.Limits{Domain: 50_000})
	w.wantStored("a free issuer", w.mirror("home.test", "free"), 50_000)
	w.wantStored("a verified domain", w.mirror("home.test", "first"), 5_000)
	w.sync()
	w.open()
	w.wantStored("its sibling, after a restart", w.mirror("home.test", "second"), 0)
	if cost := w.mirror("hostile.test", "herald"); cost <= 50_000 {
		t.Errorf("a verified domain stored %d bytes at another home, want its share and the home's budget", cost)
	}
	w.wantStored("the newsroom", w.mirror("home.test", "herald"), 5_000)
}

func TestADomainThatSignsUpGetsALargerBudget(t *testing.T) {
	leader := newWorld(t, budget.Limits{Domain: 20_000, Strangers: 25_000})
	follower := &world{t: t, options: leader.options, made: 1e6, now: leader.now}
	follower.options.Follower, follower.options.Partners = true, nil
	follower.open()
	for _, w := range []*world{follower, leader} {
		fill := func(domain string) int64 {
			cost, _ := w.fill(domain, 0, 0)
			return cost
		}
		w.wantStored("a domain that signed up", fill("a.signup.test"), 80_000)
		w.wantStored("its sibling", fill("b.signup.test"), 0)
		if cost := fill("second.test"); cost == 0 || cost > 20_000 {
			t.Errorf("the next domain stored %d bytes, want a part of what is left of 100,000", cost)
		}
		w.wantStored("a stranger", fill("stranger.test"), 20_000)
		if _, refused := w.fill("partner.test", 0, 0); refused != nil {
			t.Errorf("a partner that the operator created is refused: %v", refused)
		}
	}
}

// Other declarations are free, because their rules bound them. An issuer can sign any number of these.
func TestADetailCodeCountsAgainstABudget(t *testing.T) {
	p := protocol.DetailCodePayload{
		AssertionID: protocol.AssertionID([32]byte{1}), IssuerID: fmt.Sprintf("issuer_%032x", 1), Time: time.Now(),
		Code: make([]byte, 1506),
	}
	record, err := protocol.NewDetailCode(p.Encode(), fmt.Sprintf("%064x", 1), make([]byte, ed25519.SignatureSize))
	if err != nil {
		t.Fatal(err)
	}
	if _, counts := budget.OfMirrored(record, "home.example", p.Time); !counts {
		t.Error("a detail code costs its issuer nothing")
	}
}
