package events_test

import (
	"errors"
	"maps"
	"path/filepath"
	"testing"

	"mirnode/internal/serving/moderation/restore/restoretest"
	"mirnode/internal/serving/services/events"
)

// The copy knows nothing of the new key, so only the restore itself shows that there may have been one.
func TestAfterARestoreAnEventMayHaveAnotherKeysClaim(t *testing.T) {
	dir := t.TempDir()
	start := func(kept state) *events.Service {
		journal := restoretest.Open(t, filepath.Join(dir, "file"))
		s, err := events.Open(events.Options{Store: kept, KeyFile: filepath.Join(dir, "master"), Revocations: journal})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	searches := func(s *events.Service) bool {
		signer, err := s.Signer(issuer, domain)
		if err != nil {
			t.Fatal(err)
		}
		return signer.Replaced
	}
	kept := state{}
	s := start(kept)
	if err := errors.Join(s.Begin(t.Context(), issuer, domain, events.Unchosen), s.Use(t.Context(), issuer,
		domain)); err != nil {
		t.Fatal(err)
	}
	if searches(s) {
		t.Error("a domain's only key searches for earlier claims")
	}
	if !searches(start(maps.Clone(kept))) {
		t.Error("after a restore, events are signed without a search for their earlier claims")
	}
}
