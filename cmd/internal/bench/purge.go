package bench

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"sync"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/moderation/block"
	"mirnode/internal/serving/moderation/decision"
	"mirnode/internal/serving/moderation/restore"
	"mirnode/internal/serving/services/backup"
	"mirnode/internal/serving/view"
	"mirnode/store"
)

// purgedClaims is how many claims are purged, unless Options.Held is smaller.
const purgedClaims = 100_000

// benchPurge purges a domain whose subdomains have signed all claims of a store, and compacts the store.
func benchPurge(ctx context.Context, w *suite) ([]Measurement, error) {
	count, dir := min(purgedClaims, w.Held), filepath.Join(w.dir, "purge")
	before, err := compactedAfter(dir, func(s *store.Store) error {
		for from := 0; from < count; from += store.MaxBatch {
			claims, err := w.corpus.claims(ctx, from, min(count, from+store.MaxBatch))
			if err != nil {
				return err
			}
			if _, err := s.AppendClaims(ctx, toAppend(claims)); err != nil {
				return err
			}
		}
		return s.FlushIndex(ctx)
	})
	if err != nil {
		return nil, err
	}
	var took time.Duration
	after, err := compactedAfter(dir, func(s *store.Store) (err error) {
		took, err = purgeCorpus(ctx, s, dir+".revocations", count)
		return err
	})
	if err != nil {
		return nil, err
	}
	claims := float64(count)
	return []Measurement{{
		Name: fmt.Sprintf("purge of %d claims", count), Value: took.Seconds(), Unit: "s",
	}, {
		Name: "disk after the purge and compaction", Value: after / claims, Unit: "B/claim",
		Limit: "compacted before it", Bound: before / claims, Ratio: (after / claims) / (before / claims),
	}}, nil
}

// compactedAfter works on the store of a data folder, compacts it, and returns the bytes that its files
// use. Their lengths would include the room that bbolt reserves.
func compactedAfter(dir string, work func(*store.Store) error) (bytes float64, _ error) {
	s, err := openStore(filepath.Join(dir, "store"))
	if err != nil {
		return 0, err
	}
	if err := errors.Join(work(s), s.Close()); err != nil {
		return 0, err
	}
	if err := backup.Compact(dir); err != nil {
		return 0, err
	}
	if s, err = openStore(filepath.Join(dir, "store")); err != nil {
		return 0, err
	}
	stats := s.Stats()
	return float64(stats.LogBytes + stats.IndexBytes), s.Close()
}

// purgeCorpus gives the order as a node does, and checks that it removed all claims with one log entry.
func purgeCorpus(ctx context.Context, s *store.Store, journalFile string, claims int) (time.Duration, error) {
	journal, err := restore.Open(ctx, restore.Options{Store: s, Path: journalFile})
	if err != nil {
		return 0, err
	}
	origin, quiet := benchOrigin(), slog.New(slog.DiscardHandler)
	book, err := decision.Open(ctx, decision.Options{
		Store: s, Journal: journal, Node: origin.Domain, Network: origin.Network, Key: nodeKey(), Logger: quiet,
		Now: time.Now,
	})
	if err != nil {
		return 0, err
	}
	blocks, err := block.Open(block.Options{Store: s, Decisions: book, Logger: quiet})
	if err != nil {
		return 0, err
	}
	ctx, stop := context.WithCancel(ctx)
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	running.Go(func() { view.Run(ctx, quiet, blocks.Part().Jobs...) })

	began := time.Now()
	result, err := blocks.Block(ctx, "example.com", client.BlockOrder{Reason: "spam", Purge: true}, time.Hour)
	took := time.Since(began)
	if err != nil {
		return 0, err
	}
	if log, _ := s.LogStatus(origin.String()); result.Removed != claims || log.Size != uint64(claims)+1 {
		return 0, fmt.Errorf("the purge removed %d of %d claims, and the log has %d entries", result.Removed, claims,
			log.Size)
	}
	return took, nil
}
