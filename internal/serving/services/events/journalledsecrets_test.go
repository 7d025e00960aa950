package events_test

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/serving/moderation/restore/restoretest"
	"mirnode/internal/serving/services/events"
)

// machine is a master key and a file of revocations, which outlast a restore.
type machine struct {
	*testing.T
	key, journal string
}

func newMachine(t *testing.T) machine {
	dir := t.TempDir()
	return machine{t, filepath.Join(dir, "master"), filepath.Join(dir, "journal")}
}

func (m machine) must(err error) {
	m.Helper()
	if err != nil {
		m.Fatal(err)
	}
}

func (m machine) start(kept state) *events.Service {
	m.Helper()
	s, err := events.Open(events.Options{Store: kept, KeyFile: m.key, Revocations: restoretest.Open(m.T, m.journal)})
	m.must(err)
	_, err = s.ReapplyRevocations(m.Context())
	m.must(err)
	return s
}

// use gives the domain a used secret, and returns it.
func (m machine) use(s *events.Service) string {
	m.Helper()
	m.must(s.Begin(m.Context(), issuer, domain, events.Unchosen))
	m.must(s.Use(m.Context(), issuer, domain))
	secret, err := s.ExportSecret(issuer, domain)
	m.must(err)
	return secret
}

func (m machine) wantUsed(s *events.Service, want string) {
	m.Helper()
	got, err := s.ExportSecret(issuer, domain)
	secretState, _ := s.SecretState(m.Context(), issuer, domain) // there is no past that could fail
	if got != want || secretState != client.SecretUsed {
		m.Errorf("the secret is %q (%s), %v, want %q (used)", got, secretState, err, want)
	}
}

func TestTheJournalsSecretsFollowTheMasterKey(t *testing.T) {
	m, kept := newMachine(t), state{}
	secret := m.use(m.start(kept))
	var before struct {
		Domains map[string]struct{ Secret []byte }
	}
	m.must(json.Unmarshal(kept[issuer], &before))
	backup := maps.Clone(kept)
	former, err := os.ReadFile(m.key)
	m.must(err)

	next := strings.Repeat("5a", 32) + "\n"
	m.must(os.WriteFile(m.key, append([]byte(next), former...), 0o600))
	m.start(kept)
	file, err := os.ReadFile(m.journal)
	m.must(err)
	for _, trace := range []string{secret, base64.StdEncoding.EncodeToString(before.Domains[domain].Secret)} {
		if bytes.Contains(file, []byte(trace)) {
			t.Errorf("the file of revocations has %s, want the secret only under the new master key", trace)
		}
	}
	m.must(os.WriteFile(m.key, []byte(next), 0o600))
	m.wantUsed(m.start(state{}), secret)

	// A backup that is restored with its own master key needs no other.
	m.must(os.WriteFile(m.key, former, 0o600))
	m.wantUsed(m.start(backup), secret)
}

func TestTheJournalGainsTheSecretsOfEarlierReleases(t *testing.T) {
	m, kept := newMachine(t), state{}
	earlier, err := events.Open(events.Options{Store: kept, KeyFile: m.key})
	m.must(err)
	secret := m.use(earlier)
	m.start(kept)
	m.wantUsed(m.start(state{}), secret)
}

func TestARestoreBringsBackNoWithdrawnSecret(t *testing.T) {
	m, kept := newMachine(t), state{}
	s := m.start(kept)
	m.must(s.ImportSecret(t.Context(), issuer, domain, strings.Repeat("our secret ", 3)))
	backup := maps.Clone(kept)
	m.must(s.Withdraw(t.Context(), issuer))
	if secret, err := m.start(backup).ExportSecret(issuer, domain); err == nil {
		t.Errorf("ExportSecret after the restore = %q, want a refusal", secret)
	}
}
