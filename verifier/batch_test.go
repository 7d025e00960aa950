package verifier_test

import (
	"context"
	"crypto/ed25519"
	"errors"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/base/contain"
	"mirnode/protocol"
	"mirnode/verifier"
)

// TestVerifyBatch mixes claims that end at each step, by keys that get their tables on the way. Every
// outcome must equal that of the claim alone, and only accepted claims may be reported.
func TestVerifyBatch(t *testing.T) {
	keys := []ed25519.PrivateKey{newKey(1), newKey(2), newKey(3)}
	sdk := func(c *protocol.Claim) []byte {
		form, _ := c.CanonicalSDK()
		return form
	}
	other := func(*protocol.Claim) []byte { return []byte("something else") }
	var claims []*protocol.Claim
	for i := range 300 {
		key, timestamp, metadata, form := keys[i%3], at(-i), `{"count":1}`, (*protocol.Claim).Canonical
		switch i % 11 {
		case 0:
			form = other
		case 1:
			metadata, form = `{"10":1,"9":2}`, sdk
		case 2:
			metadata, form = `{"n":9007199254740993}`, other
		case 3:
			timestamp = at(1)
		}
		claims = append(claims, signed(t, key, document(key, shop, timestamp, metadata), form))
	}
	for _, parallel := range []int{1, 3} {
		var reported atomic.Int64
		v := verifier.New(verifier.StaticKeys(published(keys[0]), published(keys[1])), verifier.Options{
			Now: clock, Parallel: parallel, Accepted: func(*protocol.FoundKey) { reported.Add(1) },
		})
		outcomes := v.VerifyBatch(t.Context(), claims, verifier.Policy{})
		inBatch := reported.Swap(0)
		for i, got := range outcomes {
			var want verifier.Outcome
			want.Verdict, want.Err = v.VerifyClaim(t.Context(), claims[i], verifier.Policy{})
			if !reflect.DeepEqual(got, want) {
				t.Errorf("%d workers, claim %d: %+v in the batch, but %+v alone", parallel, i, got, want)
			}
		}
		if alone := reported.Load(); inBatch != alone || alone == 0 {
			t.Errorf("%d workers reported %d accepted claims, want %d", parallel, inBatch, alone)
		}
	}
}

func TestVerifyBatchWithoutWork(t *testing.T) {
	private := newKey(1)
	v := verifier.New(verifier.StaticKeys(published(private)), verifier.Options{Now: clock})
	if len(v.VerifyBatch(t.Context(), nil, verifier.Policy{})) != 0 {
		t.Error("an empty batch has outcomes")
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	outcome := v.VerifyBatch(ended, []*protocol.Claim{claimOf(t, private, clock())}, verifier.Policy{})[0]
	if !errors.Is(outcome.Err, context.Canceled) {
		t.Errorf("after the context has ended, the outcome is %+v", outcome)
	}
}

// silentDomain is a source in which the domains that begin with "silent." never answer.
type silentDomain struct{ verifier.KeySource }

func (s silentDomain) FindKey(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, error) {
	if strings.HasPrefix(domain, "silent.") {
		<-ctx.Done()
		return protocol.FoundKey{}, ctx.Err()
	}
	return s.KeySource.FindKey(ctx, domain, fingerprint)
}

// TestSilentDomainHoldsUpNoOtherClaim checks that the claims before and after one whose look-up
// outlasts the batch still get their verdicts.
func TestSilentDomainHoldsUpNoOtherClaim(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const silent = many + 5
		private := newKey(1)
		claims := make([]*protocol.Claim, 3*many)
		for i := range claims {
			claims[i] = claimOf(t, private, at(-i))
		}
		claims[silent] = signed(t, private, document(private, "silent."+shop, clock(), `{}`), (*protocol.Claim).Canonical)
		v := verifier.New(silentDomain{verifier.StaticKeys(published(private))}, verifier.Options{Now: clock, Parallel: 2})
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		for i, got := range v.VerifyBatch(ctx, claims, verifier.Policy{}) {
			if accepted := got.Err == nil && got.Verdict.Form == verifier.FormText; accepted == (i == silent) {
				t.Errorf("claim %d has the outcome %+v; only claim %d should lack a verdict", i, got, silent)
			}
		}
	})
}

// panicking is a key source with a bug that one key sets off.
type panicking struct {
	verifier.KeySource
	fingerprint string
}

func (p panicking) FindKey(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, error) {
	if fingerprint == p.fingerprint {
		panic("a bug")
	}
	return p.KeySource.FindKey(ctx, domain, fingerprint)
}

// The good key gets its table on the way, so some of its claims are pending when the panic comes.
func TestAPanicCostsOneClaimOfABatch(t *testing.T) {
	good, bad := newKey(1), newKey(2)
	var claims []*protocol.Claim
	for i := range 300 {
		key, form := good, (*protocol.Claim).Canonical
		switch i % 7 {
		case 0:
			key = bad
		case 6:
			form = func(*protocol.Claim) []byte { return []byte("something else") }
		}
		claims = append(claims, signed(t, key, document(key, shop, at(-i), `{"count":1}`), form))
	}
	keys := panicking{verifier.StaticKeys(published(good)), claims[0].KeyFingerprint}
	v := verifier.New(keys, verifier.Options{Now: clock, Parallel: 1})
	for i, got := range v.VerifyBatch(t.Context(), claims, verifier.Policy{}) {
		wantBug, wantAccepted := i%7 == 0, i%7 != 0 && i%7 != 6
		if contain.IsBug(got.Err) != wantBug || (got.Err == nil && got.Verdict.Accepted()) != wantAccepted {
			t.Errorf("claim %d: got %+v, want a bug: %v, accepted: %v", i, got, wantBug, wantAccepted)
		}
	}
}
