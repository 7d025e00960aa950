package bench

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"
)

const historyRounds = 3

// benchHistory measures how long a store that was just opened takes to count the claims of a subject
// that has w.size of them. A history waits for these counts, which the store keeps from then on.
func benchHistory(ctx context.Context, w *suite) ([]Measurement, error) {
	dir := filepath.Join(w.dir, "history")
	s, err := openStore(dir)
	if err != nil {
		return nil, err
	}
	_, err = filler{corpus: w.corpus, subject: func(int, uint64) uint64 { return 0 }}.fill(ctx, s, 0, w.size)
	if err == nil {
		err = s.FlushIndex(ctx)
	}
	if err = errors.Join(err, s.Close()); err != nil {
		return nil, err
	}
	var times []float64
	for range historyRounds {
		took, err := firstCounts(ctx, dir, fillerSubject(0), w.size)
		if err != nil {
			return nil, err
		}
		times = append(times, took.Seconds())
	}
	return []Measurement{{
		Name: fmt.Sprintf("first history of a subject with %d claims", w.size), Value: median(times), Unit: "s",
	}}, nil
}

// firstCounts opens a store, and returns how long it takes to count a subject's claims.
func firstCounts(ctx context.Context, dir, subject string, want int) (_ time.Duration, err error) {
	s, err := openStore(dir)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	return profiled(ctx, func(ctx context.Context) (time.Duration, error) {
		began := time.Now()
		counts, err := s.Counts(ctx, subject)
		took, got := time.Since(began), 0
		for _, count := range counts.Counts {
			got += int(count.Claims)
		}
		if err == nil && got != want {
			err = fmt.Errorf("the store counted %d of %d claims", got, want)
		}
		return took, err
	})
}
