package store_test

import (
	"errors"
	"testing"
	"time"

	"mirnode/internal/testkit/pgtest"
	"mirnode/store"
)

func TestDeletedRowsAreDamage(t *testing.T) {
	t.Parallel()
	pg := pgtest.StartSingle(t)
	// Records and log entries have their numbers as keys.
	const numbered = ".keys WHERE length(k) = 8 AND k < '\\x01'"

	t.Run("the damage that a reader found stays", func(t *testing.T) {
		s := openProcess(t, pg.URL("read"), t.TempDir(), false, withLog(store.Options{ProbeInterval: time.Hour}))
		claims := claimsFrom(t, 0, 3)
		mustAppend(t, s.Store, claims...)
		pg.Exec("DELETE FROM read" + numbered)
		if _, err := s.Claim(t.Context(), claims[0].SigHash()); err == nil {
			t.Fatal("Claim() found a deleted claim, want an error")
		}
		_, _ = s.Scrub(t.Context()) // which tries to mend the record
		if got := s.Stats().Damaged; got == 0 {
			t.Error("Stats().Damaged = 0 while the records are gone, want at least 1")
		}
	})

	t.Run("the store notices without a reader", func(t *testing.T) {
		s := openProcess(t, pg.URL("unread"), t.TempDir(), false, withLog(store.Options{ProbeInterval: time.Millisecond}))
		claims := claimsFrom(t, 0, 4)
		mustAppend(t, s.Store, claims[:3]...)
		pg.Exec("DELETE FROM unread" + numbered)
		until(t, "the store is read-only", func() bool { return s.Ready() != nil })
		_, err := s.AppendClaim(t.Context(), claims[3], store.Provenance{})
		if _, damaged := errors.AsType[*store.CorruptError](err); !damaged {
			t.Errorf("AppendClaim() = %v, want a refusal because of damage", err)
		}
	})
}
