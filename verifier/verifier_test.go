package verifier_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirnode/protocol"
	"mirnode/verifier"
)

const shop = "shop.example.com"

func newKey(seed byte) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize))
}

func published(private ed25519.PrivateKey) protocol.DomainKey {
	public := private.Public().(ed25519.PublicKey)
	return protocol.DomainKey{Public: public, Fingerprint: protocol.Fingerprint(public), Channels: []protocol.Channel{protocol.DNS}}
}

func at(hour int) time.Time { return clock().Add(time.Duration(hour) * time.Hour) }

// document returns a claim with the given fields and an invalid signature.
func document(private ed25519.PrivateKey, domain string, timestamp time.Time, metadata string) string {
	return fmt.Sprintf(`{"mir":1,"type":"mir.account.created","domain":%q,"subject":%q,"timestamp":%q,"metadata":%s,"keyFingerprint":%q,"sig":%q}`,
		domain, strings.Repeat("a", 64), timestamp.Format(time.RFC3339), metadata, published(private).Fingerprint, strings.Repeat("A", 86))
}

// signed signs a document over the bytes that form returns, to make claims that Draft.Sign rejects.
func signed(t testing.TB, private ed25519.PrivateKey, unsigned string, form func(*protocol.Claim) []byte) *protocol.Claim {
	t.Helper()
	draft, err := protocol.ParseClaim([]byte(unsigned))
	if err != nil {
		t.Fatal(err)
	}
	sig := base64.RawURLEncoding.EncodeToString(ed25519.Sign(private, form(draft)))
	claim, err := protocol.ParseClaim([]byte(strings.Replace(unsigned, draft.Sig, sig, 1)))
	if err != nil {
		t.Fatal(err)
	}
	return claim
}

func claimOf(t testing.TB, private ed25519.PrivateKey, timestamp time.Time) *protocol.Claim {
	t.Helper()
	return signed(t, private, document(private, shop, timestamp, `{"count":1}`), (*protocol.Claim).Canonical)
}

// source returns a fixed key or error, and counts its calls.
type source struct {
	key   protocol.DomainKey
	found protocol.FoundKey
	err   error
	asked atomic.Int64
}

func (s *source) FindKey(context.Context, string, string) (protocol.FoundKey, error) {
	s.asked.Add(1)
	found := s.found
	found.Key = s.key
	return found, s.err
}

func TestPolicies(t *testing.T) {
	private := newKey(1)
	for _, c := range []struct {
		name             string
		claimed          int // hours from now
		created, expires int // hours from now; 0 for none
		policy           verifier.Policy
		want             protocol.Code
		flags            []string
	}{
		{name: "now"},
		{name: "old", claimed: -100_000},
		{name: "within the age", claimed: -23, policy: verifier.Policy{MaxAge: 24 * time.Hour}},
		{name: "too old", claimed: -25, policy: verifier.Policy{MaxAge: 24 * time.Hour}, want: protocol.ClaimExpired},
		{name: "future", claimed: 1, want: protocol.ClaimExpired},
		{name: "expected domain", policy: verifier.Policy{ExpectDomain: shop}},
		{name: "expected domain in capitals", policy: verifier.Policy{ExpectDomain: "Shop.Example.COM"}},
		{name: "its parent expected", policy: verifier.Policy{ExpectDomain: "example.com"}, want: protocol.DomainMismatch},
		{name: "its child expected", policy: verifier.Policy{ExpectDomain: "a." + shop}, want: protocol.DomainMismatch},
		{name: "key expired before", claimed: -1, expires: -2, want: protocol.KeyExpired},
		{name: "key expired since", claimed: -3, expires: -2, flags: []string{verifier.FlagKeyExpiredSince}},
		{name: "no expired keys", claimed: -3, expires: -2, policy: verifier.Policy{NoExpiredKeys: true}, want: protocol.KeyExpired},
		{name: "no expired keys, and it is not", claimed: -3, expires: 2, policy: verifier.Policy{NoExpiredKeys: true}},
		{name: "before the key was created", claimed: -3, created: -2, flags: []string{verifier.FlagBeforeKeyCreated}},
		{name: "after the key was created", claimed: -3, created: -4},
		{name: "expired key and too old", claimed: -25, expires: -26, policy: verifier.Policy{MaxAge: 24 * time.Hour}, want: protocol.KeyExpired},
		{name: "future and expired then", claimed: 3, expires: 2, want: protocol.KeyExpired},
	} {
		t.Run(c.name, func(t *testing.T) {
			key := published(private)
			if c.created != 0 {
				key.Created = at(c.created)
			}
			if c.expires != 0 {
				key.Expires = at(c.expires)
			}
			v := verifier.New(verifier.StaticKeys(key), verifier.Options{Now: clock})
			got, err := v.VerifyClaim(t.Context(), claimOf(t, private, at(c.claimed)), c.policy)
			if err != nil || got.Code != c.want || !slices.Equal(got.Flags, c.flags) {
				t.Errorf("code %q, flags %q, error %v; want %q, %q", got.Code, got.Flags, err, c.want, c.flags)
			}
			wellFormed(t, got)
		})
	}
}

// TestSkew tries times within and beyond the clock skew of five minutes.
func TestSkew(t *testing.T) {
	private := newKey(1)
	for _, c := range []struct {
		name             string
		claimed          time.Duration // from now
		created, expires time.Duration // relative to now; 0 for none
		want             protocol.Code
		flag             bool
	}{
		{name: "future within", claimed: 5 * time.Minute},
		{name: "future beyond", claimed: 5*time.Minute + time.Second, want: protocol.ClaimExpired},
		{name: "expiry within", claimed: -time.Hour, expires: -65 * time.Minute, flag: true},
		{name: "expiry beyond", claimed: -time.Hour, expires: -65*time.Minute - time.Second, want: protocol.KeyExpired},
		{name: "creation within", claimed: -time.Hour, created: -55 * time.Minute},
		{name: "creation beyond", claimed: -time.Hour, created: -55*time.Minute + time.Second, flag: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			key := published(private)
			if c.created != 0 {
				key.Created = clock().Add(c.created)
			}
			if c.expires != 0 {
				key.Expires = clock().Add(c.expires)
			}
			v := verifier.New(verifier.StaticKeys(key), verifier.Options{Now: clock})
			got, err := v.VerifyClaim(t.Context(), claimOf(t, private, clock().Add(c.claimed)), verifier.Policy{})
			if err != nil || got.Code != c.want || (len(got.Flags) > 0) != c.flag {
				t.Errorf("code %q, flags %q, error %v; want %q, flags %v", got.Code, got.Flags, err, c.want, c.flag)
			}
		})
	}
}

// TestWrongClock: while the clock is wrong, no claim is rejected for its time.
func TestWrongClock(t *testing.T) {
	private, wrong := newKey(1), errors.New("the clock is an hour behind")
	key := published(private)
	key.Expires = clock().Add(-24 * time.Hour)
	v := verifier.New(verifier.StaticKeys(key), verifier.Options{Now: clock, Clock: func() error { return wrong }})
	for _, c := range []struct {
		name    string
		claimed time.Duration // from now
		policy  verifier.Policy
		code    protocol.Code
		err     error
	}{
		{name: "good at any time", claimed: -48 * time.Hour},
		{name: "expired then", claimed: -time.Hour, code: protocol.KeyExpired},
		{name: "too old", claimed: -48 * time.Hour, policy: verifier.Policy{MaxAge: time.Hour}, err: wrong},
		{name: "expired now", claimed: -48 * time.Hour, policy: verifier.Policy{NoExpiredKeys: true}, err: wrong},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, err := v.VerifyClaim(t.Context(), claimOf(t, private, clock().Add(c.claimed)), c.policy)
			if !errors.Is(err, c.err) || got.Code != c.code {
				t.Errorf("code %q, error %v; want %q, %v", got.Code, err, c.code, c.err)
			}
		})
	}
}

func TestUnreachable(t *testing.T) {
	private := newKey(1)
	claim := claimOf(t, private, clock())
	silent := &protocol.UnreachableError{Domain: shop, RetryAfter: time.Second, Err: errors.New("SERVFAIL")}
	v := verifier.New(&source{err: silent}, verifier.Options{Now: clock})
	verdict, err := v.VerifyClaim(t.Context(), claim, verifier.Policy{})
	if !errors.Is(err, silent) || verdict.Code != "" {
		t.Errorf("verdict %+v, error %v", verdict, err)
	}
	for _, outcome := range v.VerifyBatch(t.Context(), []*protocol.Claim{claim, claim}, verifier.Policy{}) {
		if !errors.Is(outcome.Err, silent) {
			t.Errorf("in a batch: %+v", outcome)
		}
	}

	absent := &protocol.Error{Code: protocol.KeyNotFound, Message: "no such key", Hint: "publish it"}
	verdict, err = verifier.New(&source{err: absent}, verifier.Options{Now: clock}).VerifyClaim(t.Context(), claim, verifier.Policy{})
	if err != nil || verdict.Code != protocol.KeyNotFound || verdict.Reason != "no such key" {
		t.Errorf("verdict %+v, error %v", verdict, err)
	}
	wellFormed(t, verdict)
}

// TestOtherDomainCostsNoLookUp checks that a claim by another domain than the expected one costs no
// look-up.
func TestOtherDomainCostsNoLookUp(t *testing.T) {
	keys := &source{}
	claim := claimOf(t, newKey(1), clock())
	verdict, err := verifier.New(keys, verifier.Options{Now: clock}).VerifyClaim(t.Context(), claim, verifier.Policy{ExpectDomain: "example.org"})
	if err != nil || verdict.Code != protocol.DomainMismatch || keys.asked.Load() != 0 {
		t.Errorf("verdict %+v, error %v, %d look-ups", verdict, err, keys.asked.Load())
	}
}

func TestForms(t *testing.T) {
	private := newKey(1)
	sdk := func(c *protocol.Claim) []byte {
		form, err := c.CanonicalSDK()
		if err != nil {
			t.Fatal(err)
		}
		return form
	}
	other := func(*protocol.Claim) []byte { return []byte("something else") }
	for _, c := range []struct {
		name, metadata string
		sign           func(*protocol.Claim) []byte
		form           verifier.Form
		want           protocol.Code
	}{
		{"one form for both", `{"count":1}`, sdk, verifier.FormText, ""},
		{"the text's form", `{"10":1,"9":2}`, (*protocol.Claim).Canonical, verifier.FormText, ""},
		{"the SDK's form", `{"10":1,"9":2}`, sdk, verifier.FormSDK, ""},
		{"neither", `{"10":1,"9":2}`, other, "", protocol.InvalidSignature},
		{"neither, and they are one", `{"count":1}`, other, "", protocol.InvalidSignature},
		{"no SDK's form, and the text's was signed", `{"n":9007199254740993}`, (*protocol.Claim).Canonical, verifier.FormText, ""},
		{"no SDK's form, and another was signed", `{"n":9007199254740993}`, other, "", protocol.CanonicalizationError},
	} {
		t.Run(c.name, func(t *testing.T) {
			claim := signed(t, private, document(private, shop, clock(), c.metadata), c.sign)
			v := verifier.New(verifier.StaticKeys(published(private)), verifier.Options{Now: clock})
			got, err := v.VerifyClaim(t.Context(), claim, verifier.Policy{})
			if err != nil || got.Code != c.want || got.Form != c.form || slices.Contains(got.Flags, verifier.FlagSDKForm) != (c.form == verifier.FormSDK) {
				t.Errorf("code %q, form %q, flags %q, error %v; want %q, %q", got.Code, got.Form, got.Flags, err, c.want, c.form)
			}
			wellFormed(t, got)
		})
	}
}

// TestFlags tests the flags that are not in the tables above.
func TestFlags(t *testing.T) {
	private := newKey(1)
	for _, c := range []struct {
		name, claimType string
		channels        []protocol.Channel
		warnings        []string
		want            []string
	}{
		{"unlisted core type", "mir.account.renamed", []protocol.Channel{protocol.DNS}, nil, []string{verifier.FlagUnlistedCoreType}},
		{"extension type", "shop.example.com:loyalty.earned", []protocol.Channel{protocol.DNS}, nil, nil},
		{"extension type of mir.com", "mir.com:loyalty.earned", []protocol.Channel{protocol.DNS}, nil, nil},
		{"in one channel of two", "mir.account.created", []protocol.Channel{protocol.DNS}, []string{"not in the other"}, []string{verifier.FlagOneChannelOnly}},
		{"in both channels", "mir.account.created", []protocol.Channel{protocol.DNS, protocol.WellKnown}, nil, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			unsigned := strings.Replace(document(private, shop, clock(), `{}`), "mir.account.created", c.claimType, 1)
			keys := &source{key: published(private), found: protocol.FoundKey{Domain: shop, Warnings: c.warnings}}
			keys.key.Channels = c.channels
			got, err := verifier.New(keys, verifier.Options{Now: clock}).
				VerifyClaim(t.Context(), signed(t, private, unsigned, (*protocol.Claim).Canonical), verifier.Policy{})
			if err != nil || !got.Accepted() || !slices.Equal(got.Flags, c.want) {
				t.Errorf("code %q, flags %q, error %v; want flags %q", got.Code, got.Flags, err, c.want)
			}
		})
	}
}
