package assertions_test

import (
	"context"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/assertions"
	"mirnode/protocol"
)

func TestLimitsAboutOneFile(t *testing.T) {
	h := newTestHome(t)
	one := h.issuer()
	one.logged(assertions.MaxOfIssuer-1, artifact(0))
	one.mustCreate(protocol.Method, artifact(0))
	_, err := one.create(one.payload(protocol.Intent, artifact(0)))
	wantRefusal(t, err, refusal.Invalid, "32", "revoked ones included")
	one.mustCreate(protocol.Intent, artifact(1))

	for range 15 { // 512 in total: the rest is reserved for issuers with few assertions
		h.issuer().logged(assertions.MaxOfIssuer, artifact(0))
	}
	last := h.issuer()
	for _, typ := range protocol.AssertionTypes() {
		last.mustCreate(typ, artifact(0))
	}
	ninth := last.payload(protocol.Method, artifact(0))
	ninth.Scope = "another"
	held := h.lookup(artifact(0)).Assertions
	var method [32]byte
	for _, a := range held {
		if a.Type == "METHOD" && a.Issuer.ID == last.id {
			method, err = protocol.ParseAssertionID(a.ID)
			must(t, err)
		}
	}
	_, err = last.supersede(method, ninth)
	wantRefusal(t, err, refusal.Invalid, "520", "reserved for issuers with fewer than 8")
	_, err = last.revoke(method)
	must(t, err)

	for range 3 {
		h.issuer().logged(assertions.MaxOfIssuer, artifact(0))
	}
	latest := h.issuer()
	_, err = latest.create(latest.payload(protocol.NotIssuedBy, artifact(0)))
	wantRefusal(t, err, refusal.Invalid, "616", "reserved for issuers that have verified a domain", "verify-domain")
	if a := h.lookup(artifact(0)); len(a.Assertions) != assertions.MaxShownOfHome || !a.Truncated {
		t.Errorf("%d shown", len(a.Assertions))
	}
}

// An issuer that supersedes its assertion many times does not push others out of the answer.
func TestOneIssuerDoesNotHideAnother(t *testing.T) {
	h := newTestHome(t)
	victim, attacker := h.issuer(), h.issuer()
	victim.mustCreate(protocol.NotIssuedBy, artifact(0))
	h.clock.advance(time.Second)
	attacker.mustCreate(protocol.IssuedBy, artifact(0))
	attacker.logged(30, artifact(0))
	for range 20 {
		h.issuer().logged(10, artifact(0))
	}
	a := h.lookup(artifact(0))
	if len(a.Assertions) != assertions.MaxShownOfHome || a.Assertions[0].Issuer.ID != victim.id ||
		a.Assertions[1].Issuer.ID != attacker.id || !a.Conflicts || !a.Truncated || a.Cursor == "" {
		t.Fatalf("%d shown, conflicts %t, cursor %q, first %+v", len(a.Assertions), a.Conflicts, a.Cursor,
			a.Assertions[:2])
	}
	seen, pages := map[string]bool{}, 0
	for ended := false; ; pages++ {
		for _, shown := range a.Assertions {
			if ended = ended || shown.Revoked; ended && !shown.Revoked {
				t.Errorf("%s is active, and comes after inactive ones", shown.ID)
			}
			seen[shown.ID] = true
		}
		if a.Cursor == "" {
			break
		}
		b, err := h.service.AppendLookup(context.Background(), nil, artifact(0), client.Filter{}, a.Cursor)
		must(t, err)
		if a = decode[answer](t, b); !a.Conflicts || a.Truncated != (a.Cursor != "") || len(a.Assertions) == 0 {
			t.Fatalf("page %d: %+v", pages, a)
		}
	}
	if len(seen) != 232 || pages > 2 {
		t.Errorf("%d are shown on %d pages after the first", len(seen), pages)
	}
	for _, cursor := range []string{"x", h.lookup(artifact(0)).Cursor} {
		_, err := h.service.AppendLookup(context.Background(), nil, artifact(1), client.Filter{}, cursor)
		wantRefusal(t, err, refusal.Invalid, "cursor")
	}
}

// A conflict is reported even if the conflicting assertion is not shown.
func TestManyIssuersDoNotHideAConflict(t *testing.T) {
	h := newTestHome(t)
	victim := h.issuer()
	victim.mustCreate(protocol.IssuedBy, artifact(0))
	for range 60 {
		h.clock.advance(time.Second)
		h.issuer().mustCreate(protocol.NotIssuedBy, artifact(0))
	}
	if a := h.lookup(artifact(0)); !a.Conflicts || !a.Truncated || len(a.Assertions) != assertions.MaxShownOfHome {
		t.Errorf("conflicts %t, %d shown", a.Conflicts, len(a.Assertions))
	}
	_, err := victim.revoke(mustID(t, h, victim, artifact(0)))
	must(t, err)
	if a := h.lookup(artifact(0)); a.Conflicts {
		t.Error("an assertion that is revoked conflicts")
	}
}

// mustID returns the ID of an issuer's only assertion about an artifact.
func mustID(t *testing.T, h *testHome, by *issuer, artifact [32]byte) [32]byte {
	t.Helper()
	for cursor := ""; ; {
		b, err := h.service.AppendLookup(context.Background(), nil, artifact, client.Filter{}, cursor)
		must(t, err)
		a := decode[answer](t, b)
		for _, shown := range a.Assertions {
			if shown.Issuer.ID == by.id {
				id, err := protocol.ParseAssertionID(shown.ID)
				must(t, err)
				return id
			}
		}
		if cursor = a.Cursor; cursor == "" {
			t.Fatal("the issuer has no assertion")
		}
	}
}
