package changelist_test

import (
	"context"
	"encoding/binary"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/serving/logs/changelist"
	"mirnode/internal/serving/view"
	"mirnode/store"
)

// slowAnswers has files that all warn, and takes 100 µs to describe each.
type slowAnswers struct {
	untold []changelist.Touch
	digest uint64
	causes uint64
}

func (a *slowAnswers) Causes() uint64 { return a.causes }

func (a *slowAnswers) Touched(_ context.Context, after uint64) ([]changelist.Touch, uint64, error) {
	files := a.untold
	a.untold = nil
	return files, after, nil
}

func (a *slowAnswers) Summarise(context.Context, [32]byte) (changelist.Summary, error) {
	time.Sleep(100 * time.Microsecond)
	return changelist.Summary{Digest: a.digest, Warns: true}, nil
}

func TestReviewRestsUnlessItFindsChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, err := store.Open(t.TempDir(), store.Options{})
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = s.Close() }()
		const files, updatesInRound = 1_600, 50
		answers := &slowAnswers{digest: 1, untold: make([]changelist.Touch, files)}
		for i := range answers.untold {
			binary.BigEndian.PutUint64(answers.untold[i].File[:], uint64(i))
			answers.untold[i].Warns = true
		}
		step := changelist.New(s, answers, time.Now).Part(view.Leader).Jobs[0].Step
		// busy runs so many updates, and returns the share of the time for which the last one works.
		busy := func(updates int) (share float64) {
			for range updates {
				began := time.Now()
				rest, err := step(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				share = float64(time.Since(began)) / float64(time.Since(began)+rest)
			}
			return share
		}
		if got := busy(2); got > 0.005 {
			t.Errorf("without changes, the review works for %.4f of the time, want at most 0.005", got)
		}
		answers.digest++
		if got := busy(updatesInRound + 10); got < 0.04 {
			t.Errorf("soon after changes, the review works for %.4f of the time, want at least 0.04", got)
		}
		if got := busy(updatesInRound); got > 0.005 {
			t.Errorf("a round after the changes, the review works for %.4f of the time, want at most 0.005", got)
		}
		answers.causes++
		if got := busy(updatesInRound); got < 0.04 {
			t.Errorf("for a round after a possible cause, the review works for %.4f of the time, want at least 0.04", got)
		}
	})
}
