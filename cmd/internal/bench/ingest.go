package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv/baseline"
	"mirnode/verifier"
)

const (
	buildChunk    = 50_000 // claims made and written at a time while a store is filled
	ingestBatch   = 1_000  // claims of one batch, and of one transaction of the plain layout
	ingestClients = 4      // batches under way at once
	plainBatches  = 30     // batches that the plain layout is measured with
)

// hold returns the folder of a store that holds w.Held claims. It builds the store, and a plain
// layout with the same claims, the first time.
func (w *suite) hold(ctx context.Context) (string, error) {
	if w.held != "" {
		return w.held, nil
	}
	dir := w.storeDir(heldNode)
	held, err := openStore(dir)
	if err != nil {
		return "", err
	}
	plain, err := baseline.Open(w.plainPath())
	if err != nil {
		return "", errors.Join(err, held.Close())
	}
	err = w.fill(ctx, held, plain.Filler())
	if err = errors.Join(err, held.Close(), plain.Close()); err != nil {
		return "", err
	}
	w.held = dir
	return dir, nil
}

func (w *suite) plainPath() string { return filepath.Join(w.dir, "plain.db") }

func (w *suite) fill(ctx context.Context, held *store.Store, plain *baseline.Filler) error {
	for from := 0; from < w.Held; from += buildChunk {
		claims, err := w.corpus.claims(ctx, from, min(from+buildChunk, w.Held))
		if err != nil {
			return err
		}
		for at := 0; at < len(claims); at += store.MaxBatch {
			if _, err := held.AppendClaims(ctx, toAppend(claims[at:min(at+store.MaxBatch, len(claims))])); err != nil {
				return err
			}
		}
		if err := plain.Add(claims); err != nil {
			return err
		}
		w.print("  %d of %d claims built", min(from+buildChunk, w.Held), w.Held)
	}
	return plain.Finish()
}

func toAppend(claims []*protocol.Claim) []store.ClaimToAppend {
	batch := make([]store.ClaimToAppend, len(claims))
	for i, claim := range claims {
		batch[i] = store.ClaimToAppend{
			Claim: claim, Provenance: store.Provenance{Channels: []protocol.Channel{protocol.DNS}, Form: "text"},
		}
	}
	return batch
}

// benchIngest measures durable ingestion in batches with w.Held claims held: each claim is parsed,
// verified, written, synced and indexed. The limit is the plain layout, which verifies nothing.
func benchIngest(ctx context.Context, w *suite) ([]Measurement, error) {
	dir, err := w.hold(ctx)
	if err != nil {
		return nil, err
	}
	more, err := w.corpus.claims(ctx, w.Held, w.Held+w.Batch)
	if err != nil {
		return nil, err
	}
	plain, err := w.plainRate(more)
	if err != nil {
		return nil, err
	}
	held, err := openStore(dir)
	if err != nil {
		return nil, err
	}
	rate, err := profiled(ctx, func(ctx context.Context) (float64, error) {
		raw, began := documents(more), time.Now()
		err := ingest(ctx, held, w.corpus.verifier(), raw)
		return float64(len(raw)) / time.Since(began).Seconds(), err
	})
	stats := held.Stats()
	if err = errors.Join(err, held.Close()); err != nil {
		return nil, err
	}
	w.print("  %d flushes of the indexes, the last in %v", stats.Flushes, stats.LastFlush.Round(time.Millisecond))
	w.Held += w.Batch
	m := Measurement{
		Name:  fmt.Sprintf("ingest in batches of 1,000 at %d claims held (verify, fsync, indexes)", w.Held-w.Batch),
		Value: rate, Unit: "/s",
	}
	return []Measurement{against(m, "plain bbolt layout, no verification", plain)}, nil
}

// plainRate measures the plain layout: one transaction for each batch, four random index keys for
// each claim.
func (w *suite) plainRate(claims []*protocol.Claim) (float64, error) {
	info, err := os.Stat(w.plainPath())
	if err != nil {
		return 0, err
	}
	w.print("  plain layout: %d MiB", info.Size()>>20)
	plain, err := baseline.Open(w.plainPath())
	if err != nil {
		return 0, err
	}
	claims = claims[:min(len(claims), plainBatches*ingestBatch)]
	start := time.Now()
	for at := 0; at < len(claims) && err == nil; at += ingestBatch {
		err = plain.Append(claims[at:min(at+ingestBatch, len(claims))])
	}
	elapsed := time.Since(start)
	return float64(len(claims)) / elapsed.Seconds(), errors.Join(err, plain.Close())
}

// inBatches passes the items to take in batches of ingestBatch, as several clients at once would.
func inBatches[T any](ctx context.Context, items []T, take func(context.Context, []T) error) error {
	group, inner := errgroup.WithContext(ctx)
	group.SetLimit(ingestClients)
	for batch := range slices.Chunk(items, ingestBatch) {
		if inner.Err() != nil {
			break
		}
		group.Go(func() error { return take(inner, batch) })
	}
	return cmp.Or(group.Wait(), ctx.Err())
}

// ingest verifies and appends the documents in batches.
func ingest(ctx context.Context, to *store.Store, check *verifier.Verifier, raw [][]byte) error {
	return inBatches(ctx, raw, func(ctx context.Context, batch [][]byte) error {
		claims, err := verifyBatch(ctx, check, batch)
		if err != nil {
			return err
		}
		return appendClaims(ctx, to, claims)
	})
}

// verifyBatch parses and verifies documents as a node does with a batch. All must be accepted.
func verifyBatch(ctx context.Context, check *verifier.Verifier, raw [][]byte) (_ []*protocol.Claim, err error) {
	claims := make([]*protocol.Claim, len(raw))
	for i, document := range raw {
		if claims[i], err = protocol.ParseClaim(document); err != nil {
			return nil, err
		}
	}
	for _, outcome := range check.VerifyBatch(ctx, claims, verifier.Policy{}) {
		if err := accepted(outcome.Verdict, outcome.Err); err != nil {
			return nil, err
		}
	}
	return claims, nil
}

// appendClaims appends claims, and fails if the store had one of them.
func appendClaims(ctx context.Context, to *store.Store, claims []*protocol.Claim) error {
	answers, err := to.AppendClaims(ctx, toAppend(claims))
	if err != nil {
		return err
	}
	for _, answer := range answers {
		if answer.Duplicate || answer.Err != nil {
			return errors.New("a new claim was not taken as new")
		}
	}
	return nil
}
