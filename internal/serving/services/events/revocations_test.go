package events_test

import (
	"maps"
	"path/filepath"
	"testing"

	"mirnode/internal/serving/moderation/restore/restoretest"
	"mirnode/internal/serving/services/events"
)

func TestARestoreBringsBackNoSigningKey(t *testing.T) {
	dir := t.TempDir()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	start := func(kept state) *events.Service {
		s, err := events.Open(events.Options{
			Store: kept, KeyFile: filepath.Join(dir, "master"), Revocations: restoretest.Open(t, filepath.Join(dir, "file")),
		})
		check(err)
		_, err = s.ReapplyRevocations(t.Context())
		check(err)
		return s
	}
	kept := state{}
	s := start(kept)
	check(s.Begin(t.Context(), issuer, domain, events.Unchosen))
	check(s.Begin(t.Context(), "issuer_2", domain, events.Unchosen))
	check(s.Begin(t.Context(), "issuer_3", domain, events.Unchosen))
	old := s.Keys("issuer_3", domain)[0].Fingerprint
	check(s.Noted(t.Context(), "issuer_3", domain, map[string]bool{old: true}))
	copied := maps.Clone(kept)
	check(s.Rotate(t.Context(), "issuer_3", domain))
	check(s.Noted(t.Context(), "issuer_3", domain, map[string]bool{old: false, s.Keys("issuer_3", domain)[1].Fingerprint: true}))
	check(s.Withdraw(t.Context(), issuer))
	s = start(copied)
	withdrawn, untouched, replaced := s.Keys(issuer, domain), s.Keys("issuer_2", domain), s.Keys("issuer_3", domain)
	if len(withdrawn) != 0 || len(untouched) != 1 || len(replaced) != 0 {
		t.Errorf("withdrawn: %v; left alone: %v; replaced: %v", withdrawn, untouched, replaced)
	}
}
