package events_test

import (
	"maps"
	"path/filepath"
	"testing"

	"mirnode/events"
	"mirnode/internal/revocation/revocationtest"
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
			Store: kept, KeyFile: filepath.Join(dir, "master"), Revocations: revocationtest.Open(t, filepath.Join(dir, "file")),
		})
		check(err)
		_, err = s.ReapplyRevocations(t.Context())
		check(err)
		return s
	}
	kept := state{}
	s := start(kept)
	check(s.Begin(t.Context(), issuer, domain))
	check(s.Begin(t.Context(), "issuer_2", domain))
	copied := maps.Clone(kept)
	check(s.Withdraw(t.Context(), issuer))
	if s = start(copied); len(s.Keys(issuer, domain)) != 0 || len(s.Keys("issuer_2", domain)) != 1 {
		t.Errorf("withdrawn: %v; left alone: %v", s.Keys(issuer, domain), s.Keys("issuer_2", domain))
	}
}
