package events_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/internal/base/refusal"
	"mirnode/internal/format/eventtraits"
	"mirnode/internal/serving/services/events"
	"mirnode/protocol"
)

// state is a store's state in memory.
type state map[string][]byte

func (s state) PutState(_ context.Context, _, key string, value []byte) error {
	if s[key] = value; len(value) == 0 {
		delete(s, key)
	}
	return nil
}

func (s state) State(string) (map[string][]byte, error) { return maps.Clone(s), nil }

const issuer, domain = "issuer_1", "shop.example"

var event = events.Event{User: "4711", Type: "transaction.completed", At: "2026-12-18T15:30:00Z"}

func sign(t *testing.T, s *events.Service) *protocol.Claim {
	t.Helper()
	signer, err := s.Signer(issuer, domain)
	if err != nil {
		t.Fatal(err)
	}
	claimType, at, err := signer.Check(event)
	if err != nil {
		t.Fatal(err)
	}
	secrets, err := s.Secrets(t.Context(), issuer, domain)
	if err != nil {
		t.Fatal(err)
	}
	subjects, _ := secrets.Subjects(event.User) // Check has accepted the ID
	claim, err := signer.Sign(subjects[0].Hash, claimType, at, eventtraits.Traits{}, len(signer.Keys)-1)
	if err != nil {
		t.Fatal(err)
	}
	return claim
}

func wantKind(t *testing.T, what string, err error, kind refusal.Kind) {
	t.Helper()
	if refused, ok := errors.AsType[*refusal.Error](err); !ok || refused.Kind != kind || refused.Hint == "" {
		t.Errorf("%s: %v, want a refusal of kind %d", what, err, kind)
	}
}

// TestMasterKey loses the master key, puts it back, and begins with another one.
func TestMasterKey(t *testing.T) {
	kept, file, log := state{}, filepath.Join(t.TempDir(), "master"), &bytes.Buffer{}
	open := func() *events.Service {
		t.Helper()
		s, err := events.Open(events.Options{Store: kept, KeyFile: file, Logger: slog.New(slog.NewTextHandler(log, nil))})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	s := open()
	if _, err := os.Stat(file); err == nil {
		t.Error("a master key that nothing needs was made")
	}
	if err := errors.Join(s.Begin(t.Context(), issuer, domain, events.Unchosen), s.Use(t.Context(), issuer,
		domain)); err != nil {
		t.Fatal(err)
	}
	first := sign(t, s)
	secret, err := s.ExportSecret(issuer, domain)
	if err != nil {
		t.Fatal(err)
	}
	exported, err := s.Export(issuer, domain)
	if err != nil {
		t.Fatal(err)
	}
	block, _ := pem.Decode([]byte(exported[0]))
	private, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	seed := private.(ed25519.PrivateKey).Seed()
	for _, clear := range []string{
		secret, base64.StdEncoding.EncodeToString([]byte(secret)), string(seed), hex.EncodeToString(seed),
		base64.StdEncoding.EncodeToString(seed), base64.RawURLEncoding.EncodeToString(seed),
	} {
		if text := string(kept[issuer]); strings.Contains(text, clear) {
			t.Errorf("%q is stored in clear: %s", clear, text)
		}
	}
	if again := sign(t, open()); again.ID() != first.ID() {
		t.Error("after a restart the event is another claim")
	}

	key, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(file); err != nil {
		t.Fatal(err)
	}
	s = open()
	if !strings.Contains(log.String(), "events are not signed") || !strings.Contains(log.String(), file) {
		t.Errorf("the log does not say that the key is missing: %s", log)
	}
	_, err = s.Signer(issuer, domain)
	wantKind(t, "without the key", err, refusal.Unavailable)
	wantKind(t, "a try without the key", s.TryKey(), refusal.Unavailable)
	wantKind(t, "another domain without the key", s.Begin(t.Context(), issuer,
		"other.example", events.Unchosen), refusal.Unavailable)
	if _, err := os.Stat(file); err == nil {
		t.Fatal("a lost key was replaced")
	}
	if err := os.WriteFile(file, key, 0o600); err != nil {
		t.Fatal(err)
	}
	if again := sign(t, s); again.ID() != first.ID() {
		t.Error("with the key put back the event is another claim")
	}
	if err := s.TryKey(); err != nil {
		t.Error("a try with the key put back:", err)
	}

	// The key is replaced: a new one stands above it, and it goes after the next start.
	for _, lines := range []string{strings.Repeat("ab", 32) + "\n" + string(key), strings.Repeat("ab", 32) + "\n"} {
		if err := os.WriteFile(file, []byte(lines), 0o600); err != nil {
			t.Fatal(err)
		}
		if again := sign(t, open()); again.ID() != first.ID() {
			t.Error("under a new master key the event is another claim")
		}
	}

	if err := os.WriteFile(file, []byte(strings.Repeat("0f", 32)), 0o600); err != nil {
		t.Fatal(err)
	}
	log.Reset()
	s = open()
	_, err = s.Signer(issuer, domain)
	wantKind(t, "with another key", err, refusal.Unavailable)
	if !strings.Contains(log.String(), "a different master key") {
		t.Errorf("the log does not say that the key is another: %s", log)
	}
	// what the manual says for a key that is lost for good
	if err := s.Withdraw(t.Context(), issuer); err != nil {
		t.Fatal(err)
	}
	wantKind(t, "without the secret", s.Begin(t.Context(), issuer, domain, events.Unchosen), refusal.Unavailable)
	if err := errors.Join(s.ImportSecret(t.Context(), issuer, domain, secret), s.Begin(t.Context(), issuer, domain,
		events.Unchosen)); err != nil {
		t.Fatal(err)
	}
	if again := sign(t, s); again.Subject != first.Subject || again.KeyFingerprint == first.KeyFingerprint {
		t.Error("after a new beginning the subject is another, or the key the same")
	}
}

// A domain that was never used leaves nothing behind, and an issuer has so many at most.
func TestBounds(t *testing.T) {
	kept := state{}
	s, err := events.Open(events.Options{Store: kept, KeyFile: filepath.Join(t.TempDir(), "master")})
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; err == nil; i++ {
		if i > 100 {
			t.Fatal("no bound")
		}
		err = s.Begin(t.Context(), issuer, strings.Repeat("a", i+1)+".example", events.Unchosen)
	}
	wantKind(t, "too many domains", err, refusal.Forbidden)
	if err := s.Withdraw(t.Context(), issuer); err != nil || len(kept) != 0 {
		t.Errorf("after the withdrawal: %v, %d documents", err, len(kept))
	}
}

// Nothing is made beside other things that are sealed under a missing key.
func TestKeyOfOthers(t *testing.T) {
	s, err := events.Open(events.Options{Store: state{}, KeyFile: filepath.Join(t.TempDir(), "master"), MayCreate: func() bool { return false }})
	if err != nil {
		t.Fatal(err)
	}
	wantKind(t, "the beginning", s.Begin(t.Context(), issuer, domain, events.Unchosen), refusal.Unavailable)
}
