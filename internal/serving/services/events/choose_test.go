package events_test

import (
	"context"
	"errors"
	"path/filepath"
	"testing"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/events"
)

// TestChooseFollowsWhatTheDomainPublishes takes a domain through its first key and a rotation.
func TestChooseFollowsWhatTheDomainPublishes(t *testing.T) {
	s, err := events.Open(events.Options{Store: state{}, KeyFile: filepath.Join(t.TempDir(), "master")})
	if err != nil {
		t.Fatal(err)
	}
	errSilent := errors.New("the domain does not answer")
	published := map[string]bool{} // a key that is missing here cannot be looked up
	publishes := func(_ context.Context, _, fingerprint string) (bool, error) {
		if on, known := published[fingerprint]; known {
			return on, nil
		}
		return false, errSilent
	}
	choose := func() (fingerprint string, err error) {
		signer, key, err := s.Choose(t.Context(), issuer, domain, publishes)
		if err != nil {
			return "", err
		}
		return signer.Keys[key].Fingerprint, nil
	}
	wantChosen := func(when, want string) {
		t.Helper()
		if got, err := choose(); got != want {
			t.Errorf("%s: chose %q, %v; want %q", when, got, err, want)
		}
	}

	if err := s.Begin(t.Context(), issuer, domain, events.Unchosen); err != nil {
		t.Fatal(err)
	}
	old := s.Keys(issuer, domain)[0].Fingerprint
	if _, err := choose(); !errors.Is(err, errSilent) {
		t.Errorf("while the domain is silent: %v", err)
	}
	published[old] = false
	if _, err = choose(); !errors.Is(err, events.ErrNotPublished) {
		t.Errorf("before the key is published: %v", err)
	}
	published[old] = true
	wantChosen("once the key is published", old)
	wantKind(t, "another secret after the first choice",
		s.ImportSecret(t.Context(), issuer, domain, "another secret of enough bytes"), refusal.Forbidden)

	if err := s.Rotate(t.Context(), issuer, domain); err != nil {
		t.Fatal(err)
	}
	fresh := s.Keys(issuer, domain)[1].Fingerprint
	wantChosen("while the new key cannot be looked up", old)
	published[fresh] = false
	wantChosen("while the new key is not published", old)
	delete(published, old)
	if _, err := choose(); !errors.Is(err, errSilent) {
		t.Errorf("while the old key cannot be looked up, Choose() = %v, want %v", err, errSilent)
	}
	published[old], published[fresh] = true, true
	wantChosen("once the new key is published", fresh)
	if key, found := s.VanishedKey(issuer, domain); found {
		t.Errorf("while the new key signs, VanishedKey() = %s, want none", key.Fingerprint)
	}

	published[old], published[fresh] = false, false
	wantChosen("once both keys have vanished", "")
	if key, _ := s.VanishedKey(issuer, domain); key.Fingerprint != fresh {
		t.Errorf("once both keys have vanished, VanishedKey() = %q, want %q", key.Fingerprint, fresh)
	}
}
