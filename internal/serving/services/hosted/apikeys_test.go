package hosted_test

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
	"mirnode/store"
)

// TestFormats makes a key of each network, and tries it at the nodes of the other networks.
func TestFormats(t *testing.T) {
	forms := map[protocol.Network]*regexp.Regexp{
		protocol.Production:  regexp.MustCompile(`^mir_[0-9A-Za-z]{49}$`),
		protocol.Staging:     regexp.MustCompile(`^mir_staging_[0-9A-Za-z]{49}$`),
		protocol.Development: regexp.MustCompile(`^mir_dev_[0-9A-Za-z]{49}$`),
	}
	nodes, keys := map[protocol.Network]*hosted.Issuers{}, map[protocol.Network]string{}
	for network, form := range forms {
		nodes[network] = newFakes(t).open(t, func(o *hosted.Options) { o.Network = network })
		_, keys[network] = create(t, nodes[network], "News")
		if !form.MatchString(keys[network]) {
			t.Errorf("a key of %s is no %s", network, form)
		}
	}
	for at, h := range nodes {
		for of, key := range keys {
			caller, err := h.Authenticate(key)
			if at == of {
				if err != nil || !caller.Has(hosted.ScopeManage) || caller.Need(hosted.ScopeWrite) != nil {
					t.Errorf("%s: Authenticate() = %+v, %v, want a caller who may manage and write", at, caller, err)
				}
				continue
			}
			wantKind(t, "another network's key", err, refusal.Unauthenticated)
			if !strings.Contains(err.Error(), string(of)) {
				t.Errorf("%s's key at %s: %v", of, at, err)
			}
		}
	}
}

// TestSecrets expects that keys are neither stored nor logged, and that a revocation takes effect
// at once.
func TestSecrets(t *testing.T) {
	f := newFakes(t)
	h := f.open(t)
	id, first := create(t, h, "News")
	second, key, err := h.NewAPIKey(t.Context(), id, "", "build server",
		[]hosted.Scope{hosted.ScopeWrite, hosted.ScopeLookup, hosted.ScopeWrite}, time.Time{})
	if err != nil || !slices.Equal(key.Scopes, []hosted.Scope{hosted.ScopeLookup, hosted.ScopeWrite}) {
		t.Fatalf("the new key is %+v, %v, want its two scopes once each, in order", key, err)
	}
	caller, err := h.Authenticate(second)
	if err != nil || caller.Issuer != id || caller.KeyID != key.ID {
		t.Errorf("Authenticate() = %+v, %v, want the issuer with that key", caller, err)
	}
	wantKind(t, "managing with a key for writing", caller.Need(hosted.ScopeManage), refusal.Forbidden)

	third, rotated, err := h.RotateAPIKey(t.Context(), id, key.ID, 0)
	if err != nil || rotated.Label != "build server" || !slices.Equal(rotated.Scopes, key.Scopes) || third == second {
		t.Errorf("RotateAPIKey() = %+v, %v, want a new secret with the same label and scopes", rotated, err)
	}
	_, err = h.Authenticate(second)
	wantKind(t, "the key before the rotation", err, refusal.Unauthenticated)

	f.failPut = store.ErrReadOnly // a full disk must not keep a stolen key valid
	if err := h.RevokeAPIKey(t.Context(), id, rotated.ID); !errors.Is(err, store.ErrReadOnly) {
		t.Error(err)
	}
	_, err = h.Authenticate(third)
	wantKind(t, "a revoked key", err, refusal.Unauthenticated)
	f.failPut = nil
	if err := h.RevokeAPIKey(t.Context(), id, rotated.ID); err != nil {
		t.Error(err)
	}
	wantKind(t, "revoking twice", h.RevokeAPIKey(t.Context(), id, rotated.ID), refusal.NotFound)
	_, _, err = h.RotateAPIKey(t.Context(), id, "key_unknown", 0)
	wantKind(t, "rotating an unknown key", err, refusal.NotFound)

	restarted := f.open(t)
	if _, err := restarted.Authenticate(first); err != nil {
		t.Errorf("a restart lost a key: %v", err)
	}
	_, err = restarted.Authenticate(third)
	wantKind(t, "a revoked key after a restart", err, refusal.Unauthenticated)
	for _, secret := range []string{first, second, third} {
		random := secret[len(secret)-49 : len(secret)-6]
		if strings.Contains(f.logged.String(), random) || strings.Contains(string(f.state[id]), random) ||
			err != nil && strings.Contains(err.Error(), random) {
			t.Error("a key is stored, logged or in an error")
		}
	}
}

// TestKeyBounds checks the limits of new keys.
func TestKeyBounds(t *testing.T) {
	f := newFakes(t)
	h := f.open(t)
	id, _ := create(t, h, "News")
	scopes := []hosted.Scope{hosted.ScopeLookup}
	for name, c := range map[string]struct {
		label   string
		scopes  []hosted.Scope
		expires time.Time
	}{
		"no scope":      {"", nil, time.Time{}},
		"unknown scope": {"", []hosted.Scope{"root"}, time.Time{}},
		"long label":    {strings.Repeat("x", 101), scopes, time.Time{}},
		"key as label":  {"mir_" + strings.Repeat("a", 43), scopes, time.Time{}},
		"bidi label":    {"a\u202eb", scopes, time.Time{}},
		"past":          {"", scopes, now().Add(-time.Hour)},
	} {
		_, _, err := h.NewAPIKey(t.Context(), id, "", c.label, c.scopes, c.expires)
		wantKind(t, name, err, refusal.Invalid)
	}
	for i := range hosted.DefaultMaxAPIKeys - 1 {
		if _, _, err := h.GiveAPIKey(t.Context(), id, strings.Repeat("<", 100), scopes, time.Time{}); err != nil {
			t.Fatalf("key %d: %v", i+2, err)
		}
	}
	_, _, err := h.NewAPIKey(t.Context(), id, "", "", scopes, time.Time{})
	wantKind(t, "a 33rd key", err, refusal.Invalid)
	if list, err := h.APIKeys(t.Context(), id); err != nil || len(list) != 32 {
		t.Errorf("%d keys, %v", len(list), err)
	}
}

// TestKeysADay checks the daily limit, which revocations and restarts do not reset, and which does
// not apply to the operator or to rotations.
func TestKeysADay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes(t)
		h := f.open(t)
		id, _ := create(t, h, "News")
		scopes := []hosted.Scope{hosted.ScopeLookup}
		for i := range hosted.MaxKeysADay {
			_, key, err := h.NewAPIKey(t.Context(), id, "", "", scopes, time.Time{})
			if err != nil {
				t.Fatalf("key %d: %v", i+1, err)
			}
			if err := h.RevokeAPIKey(t.Context(), id, key.ID); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Minute)
		}
		h = f.open(t) // a restart
		_, _, err := h.NewAPIKey(t.Context(), id, "", "", scopes, time.Time{})
		wantKind(t, "one key too many", err, refusal.TooMany)
		var refused *refusal.Error
		if !errors.As(err, &refused) || refused.RetryAfter != 24*time.Hour-hosted.MaxKeysADay*time.Minute {
			t.Errorf("it may be tried again in %v", refused.RetryAfter)
		}
		_, key, err := h.GiveAPIKey(t.Context(), id, "", scopes, time.Time{})
		if err != nil {
			t.Errorf("the operator: %v", err)
		}
		if _, _, err := h.RotateAPIKey(t.Context(), id, key.ID, 0); err != nil {
			t.Errorf("rotating: %v", err)
		}
		time.Sleep(refused.RetryAfter)
		if _, _, err := h.NewAPIKey(t.Context(), id, "", "", scopes, time.Time{}); err != nil {
			t.Errorf("a day later: %v", err)
		}
		_, _, err = h.NewAPIKey(t.Context(), id, "", "", scopes, time.Time{})
		wantKind(t, "a second one then", err, refusal.TooMany)
	})
}

// TestExpiryAndUse follows a key until it expires. Its last use is saved at most once an hour.
func TestExpiryAndUse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes(t)
		h := f.open(t)
		run(t, h)
		id, _ := create(t, h, "News")
		secret, key, err := h.NewAPIKey(t.Context(), id, "", "", []hosted.Scope{hosted.ScopeLookup},
			time.Now().Add(3*time.Hour))
		if err != nil {
			t.Fatal(err)
		}
		f.set(func() { f.puts = 0 })
		for range 170 {
			time.Sleep(time.Minute)
			if _, err := h.Authenticate(secret); err != nil {
				t.Fatal(err)
			}
		}
		if f.set(func() {}); f.puts < 2 || f.puts > 3 {
			t.Errorf("the last use was written %d times in three hours", f.puts)
		}
		used := func(h *hosted.Issuers) time.Time {
			for _, k := range issuerOf(t, h, id).APIKeys {
				if k.ID == key.ID {
					return k.LastUsed
				}
			}
			t.Fatal("no such key")
			return time.Time{}
		}
		if got := used(h); time.Since(got) > time.Second {
			t.Errorf("last used %v", got)
		}
		if got := used(f.open(t)); got.IsZero() || time.Since(got) > time.Hour+2*time.Minute {
			t.Errorf("after a restart: last used %v", got)
		}
		time.Sleep(time.Hour)
		_, err = h.Authenticate(secret)
		wantKind(t, "an expired key", err, refusal.Unauthenticated)
		if !strings.Contains(err.Error(), "expired") {
			t.Error(err)
		}
	})
}

// FuzzAuthenticate expects that only the key itself is accepted, and that no error repeats the
// input.
func FuzzAuthenticate(f *testing.F) {
	f.Add("mir_dev_" + strings.Repeat("a", 43))
	f.Add("mir_" + strings.Repeat("a", 43))
	f.Add("mir_staging_" + strings.Repeat("a", 43))
	f.Add("mir_YOUR_API_KEY")
	f.Add("")
	f.Fuzz(func(t *testing.T, key string) {
		h := newFakes(t).open(t)
		_, good := create(t, h, "News")
		for _, try := range []string{key, good + key, key + good, good[:len(good)-1] + key, strings.ToUpper(good)} {
			_, err := h.Authenticate(try)
			if (err == nil) != (try == good) {
				t.Errorf("Authenticate(%q) = %v, want only the real key accepted", try, err)
			}
			if err != nil && len(try) > 20 && strings.Contains(fmt.Sprint(err), try) {
				t.Errorf("the error repeats the key: %v", err)
			}
		}
	})
}

// TestChecksum tests the example of docs/reference/api.md, and mistypes a key.
func TestChecksum(t *testing.T) {
	const start, sum = "mir_0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefg", "1ZXHbi"
	page, err := os.ReadFile("../../../../docs/reference/api.md")
	if err != nil || !strings.Contains(string(page), start+sum) {
		t.Errorf("docs/reference/api.md does not have %s%s: %v", start, sum, err)
	}
	f := newFakes(t)
	production := f.open(t, func(o *hosted.Options) { o.Network = protocol.Production })
	for key, want := range map[string]string{
		start + sum:                         "not known", // the checksum is right
		start + "1ZXHbj":                    "a character is wrong or missing",
		start[:20] + "x" + start[21:] + sum: "a character is wrong or missing",
		start:                               "not known", // as keys were before
		start + sum[:3]:                     "not an API key",
	} {
		_, err := production.Authenticate(key)
		wantKind(t, key, err, refusal.Unauthenticated)
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v, want %s", key, err, want)
		}
	}
}

// TestOverlap replaces keys that stay good for a while, and then end by themselves.
func TestOverlap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes(t)
		h := f.open(t, func(o *hosted.Options) { o.Policy.MaxAPIKeys = 3 })
		id, _ := create(t, h, "News")
		wide := []hosted.Scope{hosted.ScopeEvents, hosted.ScopeLookup}
		old, key, err := h.NewAPIKey(t.Context(), id, "", "shop", wide, time.Time{})
		if err != nil {
			t.Fatal(err)
		}
		for _, odd := range []time.Duration{-1, hosted.MaxOverlap + 1} {
			_, _, err := h.RotateAPIKey(t.Context(), id, key.ID, odd)
			wantKind(t, odd.String(), err, refusal.Invalid)
		}
		fresh, next, err := h.RotateAPIKey(t.Context(), id, key.ID, day)
		if err != nil || !slices.Equal(next.Scopes, []hosted.Scope{hosted.ScopeLookup, hosted.ScopeEvents}) {
			t.Fatalf("RotateAPIKey() = %+v, %v, want the same scopes", next, err)
		}
		_, _, err = h.RotateAPIKey(t.Context(), id, key.ID, 0)
		wantKind(t, "the old one again", err, refusal.Invalid)
		_, _, err = h.RotateAPIKey(t.Context(), id, next.ID, day)
		wantKind(t, "a fourth key", err, refusal.Invalid)

		time.Sleep(day - time.Second)
		h = f.open(t, func(o *hosted.Options) { o.Policy.MaxAPIKeys = 3 }) // a restart
		for _, secret := range []string{old, fresh} {
			if c, err := h.Authenticate(secret); err != nil || !c.Has(hosted.ScopeEvents) || c.Has(hosted.ScopeClaims) {
				t.Errorf("Authenticate() = %+v, %v, want the scope events, and not claims", c, err)
			}
		}
		keys := issuerOf(t, h, id).APIKeys
		if len(keys) != 3 || keys[1].ReplacedBy != next.ID || time.Until(keys[1].Expires) != time.Second {
			t.Errorf("the keys are %+v, want three, of which the replaced one expires in a second", keys)
		}
		time.Sleep(time.Second)
		_, err = h.Authenticate(old)
		wantKind(t, "the old one after its end", err, refusal.Unauthenticated)
		if _, err := h.Authenticate(fresh); err != nil {
			t.Error(err)
		}
		if _, _, err := h.RotateAPIKey(t.Context(), id, next.ID, day); err != nil { // the ended one makes room
			t.Error(err)
		}
		if keys := issuerOf(t, h, id).APIKeys; len(keys) != 3 {
			t.Errorf("the keys are %+v, want three", keys)
		}
	})
}
