package node

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/format/damage"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/view"
	"mirnode/internal/testkit/testtier"
	"mirnode/store"
)

func TestScrubsRunDailyAndSoonAfterDamage(t *testing.T) {
	testtier.Scenario(t)
	synctest.Test(t, func(t *testing.T) {
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		records, err := store.Open(t.TempDir(), store.Options{ProbeInterval: time.Hour})
		must(err)
		defer records.Close()
		path := filepath.Join(t.TempDir(), "audit.db")
		accesses, err := audit.Open(audit.Options{Path: path})
		must(err)
		defer accesses.Close()
		p := &parts{store: records, audit: accesses}
		p.logger = slog.New(slog.DiscardHandler)
		p.config.Config = new(Config)
		part, err := p.openScrub(t.Context())
		must(err)
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go view.Run(ctx, p.logger, part.Jobs...)

		began := time.Now()
		wantLast := func(at, want time.Duration) {
			t.Helper()
			time.Sleep(at - time.Since(began))
			synctest.Wait()
			var got time.Duration
			if last := p.scrubbed.Load(); last != nil {
				got = last.Time.Sub(began)
			}
			if got != want {
				t.Fatalf("%s after the start, the last scrub was at %s, want %s", at, got, want)
			}
		}
		wantLast(59*time.Minute, 0)
		wantLast(25*time.Hour, time.Hour)
		wantLast(27*time.Hour, 26*time.Hour)
		p.noteScrub(damage.Report{}, nil) // as a backup does
		wantLast(51*time.Hour, 27*time.Hour)

		file, err := os.OpenFile(path, os.O_WRONLY, 0)
		must(err)
		_, err = file.WriteAt(make([]byte, 6*4096), 2*4096)
		must(err)
		must(file.Close())
		if accesses.Forget(ctx, "somebody") == nil {
			t.Fatal("Forget() succeeds, want it to meet the damage")
		}
		wantLast(52*time.Hour, 51*time.Hour+time.Minute)
		if got, want := p.scrubbed.Load().Damage, "a part of audit.db is damaged"; !slices.Contains(got, want) {
			t.Errorf("the scrub has found %q, want %q", got, want)
		}
	})
}
