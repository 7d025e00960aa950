package hosted_test

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

// pair is an issuer's key pair.
type pair struct {
	public string
	sign   func(message []byte) string
}

func ed25519Pair(n int) pair {
	seed := binary.BigEndian.AppendUint64(bytes.Repeat([]byte{1}, 24), uint64(n))
	private := ed25519.NewKeyFromSeed(seed)
	return pair{
		public: base64.StdEncoding.EncodeToString(private.Public().(ed25519.PublicKey)),
		sign:   func(m []byte) string { return base64.StdEncoding.EncodeToString(ed25519.Sign(private, m)) },
	}
}

func es256Pair(t *testing.T) pair {
	t.Helper()
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	point, err := private.PublicKey.Bytes()
	if err != nil {
		t.Fatal(err)
	}
	return pair{
		public: base64.RawURLEncoding.EncodeToString(point),
		sign: func(m []byte) string {
			digest := sha256.Sum256(m)
			sig, err := ecdsa.SignASN1(rand.Reader, private, digest[:]) // DER, as OpenSSL encodes it
			if err != nil {
				t.Fatal(err)
			}
			return base64.StdEncoding.EncodeToString(sig)
		},
	}
}

func challenge(t *testing.T, h *hosted.Issuers, id string) string {
	t.Helper()
	text, expires, err := h.Challenge(t.Context(), id)
	if err != nil || len(text) != 64 || !expires.After(time.Now()) {
		t.Fatalf("%q until %v, %v", text, expires, err)
	}
	return text
}

// addKey adds a pair's key to an issuer, as its owner does.
func addKey(t *testing.T, h *hosted.Issuers, id string, p pair) (protocol.IssuerKey, error) {
	t.Helper()
	text := challenge(t, h, id)
	return h.AddKey(t.Context(), id, "", p.public, text, p.sign(protocol.PossessionText(id, text)))
}

// TestKeys adds and revokes keys of both algorithms.
func TestKeys(t *testing.T) {
	f := newFakes(t)
	h := f.open(t)
	id, _ := create(t, h, "News")
	first, err := addKey(t, h, id, ed25519Pair(1))
	if err != nil || first.Algorithm != protocol.Ed25519 {
		t.Fatalf("adding the key gives %+v, %v, want an Ed25519 key", first, err)
	}
	second, err := addKey(t, h, id, es256Pair(t))
	if err != nil || second.Algorithm != protocol.ES256 {
		t.Fatalf("adding the key gives %+v, %v, want an ES256 key", second, err)
	}
	record := issuerOf(t, h, id).Record
	if len(record.Keys) != 2 || record.Keys[0].Fingerprint != first.Fingerprint ||
		!record.Keys[1].ValidAt(time.Now()) || record.Sequence != 3 {
		t.Errorf("the record has %+v", record.Keys)
	}
	_, err = addKey(t, h, id, ed25519Pair(1))
	wantKind(t, "the same key again", err, refusal.Invalid)

	_, err = h.RevokeKey(t.Context(), id, first.Fingerprint, now().Add(time.Hour))
	wantKind(t, "compromised tomorrow", err, refusal.Invalid)
	_, err = h.RevokeKey(t.Context(), id, strings.Repeat("0", 64), time.Time{})
	wantKind(t, "no such key", err, refusal.NotFound)
	since := now().Add(-48 * time.Hour)
	revoked, err := h.RevokeKey(t.Context(), id, first.Fingerprint, since)
	if err != nil || revoked.RevokedAt.IsZero() || !revoked.CompromisedAt.Equal(since.Truncate(time.Millisecond)) ||
		revoked.ValidAt(revoked.RevokedAt) {
		t.Errorf("RevokeKey() = %+v, %v, want a key that is no longer valid, with the time of its theft", revoked, err)
	}
	records := len(f.log)
	if restarted, err := h.RevokeKey(t.Context(), id, first.Fingerprint, time.Time{}); err != nil ||
		!restarted.RevokedAt.Equal(revoked.RevokedAt) || len(f.log) != records {
		t.Errorf("a second revocation: %+v, %v, %d records", restarted, err, len(f.log)-records)
	}
	_, err = addKey(t, h, id, ed25519Pair(1))
	wantKind(t, "a revoked key again", err, refusal.Invalid)
	if _, err := addKey(t, h, mustOther(t, h), ed25519Pair(1)); err != nil {
		t.Errorf("another issuer with the same key: %v", err)
	}
}

func mustOther(t *testing.T, h *hosted.Issuers) string {
	t.Helper()
	id, _ := create(t, h, "Other")
	return id
}

// TestPossession refuses keys without a valid proof of possession.
func TestPossession(t *testing.T) {
	f := newFakes(t)
	h := f.open(t)
	id, _ := create(t, h, "News")
	other := mustOther(t, h)
	p, thief := ed25519Pair(1), ed25519Pair(2)
	mine, others := challenge(t, h, id), challenge(t, h, other)
	text := func(c string) []byte { return protocol.PossessionText(id, c) }
	for _, c := range []struct{ name, algorithm, public, challenge, signature string }{
		{"no challenge", "", p.public, "", p.sign(text(""))},
		{"made up", "", p.public, strings.Repeat("0", 64), p.sign(text(strings.Repeat("0", 64)))},
		{"another issuer's challenge", "", p.public, others, p.sign(text(others))},
		{"another key's signature", "", p.public, challenge(t, h, id), thief.sign(text(mine))},
		{"the challenge alone is signed", "", p.public, challenge(t, h, id), ""},
		{"another algorithm", "ES256", p.public, mine, p.sign(text(mine))},
		{"no key", "", "AAAA", mine, p.sign(text(mine))},
		{"a private key", "", "-----BEGIN PRIVATE KEY-----\nMC4CAQAwBQYDK2VwBCIEIA==\n-----END PRIVATE KEY-----",
			mine, p.sign(text(mine))},
	} {
		if c.signature == "" {
			c.signature = p.sign([]byte(c.challenge))
		}
		_, err := h.AddKey(t.Context(), id, c.algorithm, c.public, c.challenge, c.signature)
		wantKind(t, c.name, err, refusal.Invalid)
	}
	// No signature was checked so far, so the challenge is still valid, once.
	if _, err := h.AddKey(t.Context(), id, "Ed25519", p.public, mine, p.sign(text(mine))); err != nil {
		t.Error(err)
	}
	_, err := h.AddKey(t.Context(), id, "", thief.public, mine, thief.sign(text(mine)))
	wantKind(t, "a challenge used twice", err, refusal.Invalid)
	if keys := issuerOf(t, h, id).Record.Keys; len(keys) != 1 {
		t.Errorf("%d keys", len(keys))
	}
}

// TestChallenges ends challenges by time, by number, and by the issuer's status.
func TestChallenges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes(t)
		h := f.open(t)
		id, _ := create(t, h, "News")
		p := ed25519Pair(1)
		try := func(c string) error {
			_, err := h.AddKey(t.Context(), id, "", p.public, c, p.sign(protocol.PossessionText(id, c)))
			return err
		}
		old := challenge(t, h, id)
		time.Sleep(10 * time.Minute)
		wantKind(t, "after ten minutes", try(old), refusal.Invalid)
		first := challenge(t, h, id)
		for range hosted.MaxChallenges {
			challenge(t, h, id)
		}
		wantKind(t, "with eight later ones", try(first), refusal.Invalid)
		last := challenge(t, h, id)
		if _, err := h.SetStatus(t.Context(), id, protocol.IssuerRestricted, ""); err != nil {
			t.Fatal(err)
		}
		wantKind(t, "under review", try(last), refusal.Forbidden)
		_, _, err := h.Challenge(t.Context(), id)
		wantKind(t, "a challenge under review", err, refusal.Forbidden)
	})
}

// TestMostKeys fills an issuer's record with keys.
func TestMostKeys(t *testing.T) {
	h := newFakes(t).open(t)
	id, _ := create(t, h, strings.Repeat("\U0001f4f0", 200))
	for i := range protocol.MaxIssuerKeys {
		key, err := addKey(t, h, id, es256Pair(t))
		if err != nil {
			t.Fatalf("key %d: %v", i+1, err)
		}
		if _, err := h.RevokeKey(t.Context(), id, key.Fingerprint, now().Add(-time.Hour)); err != nil {
			t.Fatalf("revoking key %d: %v", i+1, err)
		}
	}
	_, err := addKey(t, h, id, ed25519Pair(1))
	wantKind(t, "a 33rd key", err, refusal.Invalid)
}
