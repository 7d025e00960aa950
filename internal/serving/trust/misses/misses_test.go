package misses_test

import (
	"context"
	"testing"
	"time"

	"mirnode/internal/serving/trust/misses"
)

type state map[string][]byte

func (s state) State(string) (map[string][]byte, error) { return s, nil }

func (s state) PutState(_ context.Context, _, key string, value []byte) error {
	s[key] = value
	return nil
}

// The counter is restarted before each look-up.
func TestWhenMissesCount(t *testing.T) {
	const name = "_mir-key.shop.example"
	for title, c := range map[string]struct {
		firstPause, pause time.Duration
		foundBefore, want int // numbers of look-ups, from 1
	}{
		"hourly look-ups take a day":           {time.Hour, time.Hour, 0, 25},
		"daily look-ups take twenty":           {24 * time.Hour, 24 * time.Hour, 0, 20},
		"a flood after a break takes hours":    {48 * time.Hour, time.Minute, 0, 182},
		"seeing the record resets both limits": {time.Hour, time.Hour, 24, 48},
		"a clock that is set back costs a day": {-9000 * time.Hour, time.Hour, 0, 26},
	} {
		t.Run(title, func(t *testing.T) {
			saved := state{}
			now := time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC)
			pause := c.firstPause
			for n := 1; n <= c.want; n++ {
				counter := misses.New(func() time.Time { return now })
				tables := counter.Part(saved).Tables
				if err := tables.Load(); err != nil {
					t.Fatal(err)
				}
				if n == c.foundBefore {
					counter.Found(name)
				}
				if got := counter.Excuse(name); got != (n < c.want) {
					t.Fatalf("Excuse = %v at look-up %d, want the first false at %d", got, n, c.want)
				}
				if err := tables.Save(t.Context()); err != nil {
					t.Fatal(err)
				}
				now = now.Add(pause)
				pause = c.pause
			}
		})
	}
}
