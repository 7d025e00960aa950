package bench

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// unflushed is how many claims a child writes before it is killed: nearly as many as the store
// keeps index keys of in memory alone.
const unflushed = 80_000

// benchStart measures how long a store with all claims held takes to open: after a clean stop, and
// after its process was killed.
func benchStart(ctx context.Context, w *suite) ([]Measurement, error) {
	dir, err := w.hold(ctx)
	if err != nil {
		return nil, err
	}
	clean, err := openTime(dir)
	if err != nil {
		return nil, err
	}
	all := []Measurement{startTime("start after a clean stop, %d claims held", w.Held, clean)}
	if w.Kill == nil {
		return all, nil
	}
	if err := w.Kill(ctx, dir, w.Held, min(unflushed, w.Held)); err != nil {
		return nil, err
	}
	killed, err := openTime(dir)
	if err != nil {
		return nil, err
	}
	return append(all, startTime("start after kill -9, %d claims held and more in memory", w.Held, killed)), nil
}

func startTime(format string, held int, took time.Duration) Measurement {
	return Measurement{Name: fmt.Sprintf(format, held), Value: took.Seconds(), Unit: "s"}
}

// openTime opens the store, closes it, and returns how long the opening took.
func openTime(dir string) (time.Duration, error) {
	start := time.Now()
	opened, err := openStore(dir)
	if err != nil {
		return 0, err
	}
	return time.Since(start), opened.Close()
}

// AppendForever is run by the child process of the start benchmark. It appends claims to the store
// in dir, from the given number on, calls ready once it has written enough, and goes on until it is
// killed.
func AppendForever(ctx context.Context, dir string, from, enough int, ready func()) (err error) {
	opened, err := openStore(dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, opened.Close()) }()
	corpus, done := newCorpus(corpusDomains), false
	for n := 0; ; n += ingestBatch {
		claims, err := corpus.claims(ctx, from+n, from+n+ingestBatch)
		if err != nil {
			return err
		}
		if _, err := opened.AppendClaims(ctx, toAppend(claims)); err != nil {
			return err
		}
		if n+ingestBatch >= enough && !done {
			done = true
			ready()
		}
	}
}
