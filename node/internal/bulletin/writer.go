package bulletin

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"mirnode/gossip"
	"mirnode/internal/serving/logs/coverage"
	"mirnode/internal/serving/view"
	"mirnode/store"
)

const (
	// lookEvery is how often a Writer looks for changes.
	lookEvery = 250 * time.Millisecond
	// bytesPerSecond bounds what each of the slower sections adds to the database's write-ahead log.
	bytesPerSecond = 20_000
)

// Writer writes the bulletin of a leader. It is safe for concurrent use.
type Writer struct {
	store      *store.Store
	federation *gossip.Federation
	trust      func() Trust

	posted atomic.Pointer[coverage.Judgement] // the one that the store has

	turn   chan struct{}     // has a token while somebody writes, and guards stored
	stored map[string][]byte // by key
}

// NewWriter returns a writer that has written nothing yet. The error is the store's.
func NewWriter(to *store.Store, of *gossip.Federation, trust func() Trust) (*Writer, error) {
	stored, err := to.State(space)
	return &Writer{store: to, federation: of, trust: trust, turn: make(chan struct{}, 1), stored: stored}, err
}

// post writes the coverage and the trust if the coverage has been judged since the last time, which
// happens at least once a second. The errors are those of the store and the context.
func (w *Writer) post(ctx context.Context) error {
	if w.federation.Coverage().Now() == w.posted.Load() {
		return nil
	}
	return w.inTurn(ctx, func() error {
		judged := w.federation.Coverage().Now()
		_, err := w.write(ctx, map[string]any{trustSection: w.trust(), coverageSection: judged.Brief()})
		if err == nil {
			w.posted.Store(judged)
		}
		return err
	})
}

// Part keeps all sections up to date, and posts the first two before each answer.
func (w *Writer) Part() view.Part {
	due := make(map[string]time.Time)
	update := func(ctx context.Context) (err error) {
		for _, section := range []string{descriptorsSection, healthSection, logsSection} {
			if time.Now().After(due[section]) {
				size, failed := w.refresh(ctx, section)
				due[section] = time.Now().Add(max(time.Second, time.Duration(size)*time.Second/bytesPerSecond))
				err = errors.Join(err, failed)
			}
		}
		return errors.Join(err, w.post(ctx))
	}
	return view.Part{
		Follows: view.InSpace(space), Share: w.post,
		Jobs: []view.Job{{
			Failure: "the bulletin for the other processes cannot be written", Level: slog.LevelDebug,
			Step: view.Every(lookEvery, update),
		}},
	}
}

// refresh writes one of the slower sections if it has changed, and returns the bytes written.
func (w *Writer) refresh(ctx context.Context, section string) (size int, err error) {
	var content any
	switch section {
	case descriptorsSection:
		content = w.federation.Descriptors()
	case healthSection:
		content = health{w.federation.Peers(), w.federation.Coverage().Now().Details(time.Time{}).Logs}
	case logsSection:
		if content, err = w.federation.LogList(ctx); err != nil {
			return 0, err
		}
	}
	err = w.inTurn(ctx, func() (err error) {
		size, err = w.write(ctx, map[string]any{section: content})
		return err
	})
	return size, err
}

func (w *Writer) inTurn(ctx context.Context, work func() error) error {
	select {
	case w.turn <- struct{}{}:
		defer func() { <-w.turn }()
		return work()
	case <-ctx.Done():
		return ctx.Err()
	}
}

// write stores the pieces that have changed, in one transaction. The caller has the turn.
func (w *Writer) write(ctx context.Context, sections map[string]any) (size int, _ error) {
	var changed []store.StateValue
	for _, section := range slices.Sorted(maps.Keys(sections)) {
		text, err := json.Marshal(sections[section])
		if err != nil {
			return 0, err
		}
		for n := 0; len(text) > 0 || w.stored[keyOf(section, n)] != nil; n++ {
			piece := text[:min(len(text), store.MaxStateBytes)]
			if text = text[len(piece):]; len(piece) == 0 || !bytes.Equal(piece, w.stored[keyOf(section, n)]) {
				changed = append(changed, store.StateValue{Space: space, Key: keyOf(section, n), Value: piece})
				size += len(piece)
			}
		}
	}
	if len(changed) == 0 {
		return 0, nil
	}
	err := w.store.PutStates(ctx, changed)
	for _, v := range changed {
		switch {
		case err != nil:
			w.stored[v.Key] = []byte{} // the write may have happened, so the piece is not known
		case len(v.Value) == 0:
			delete(w.stored, v.Key)
		default:
			w.stored[v.Key] = v.Value
		}
	}
	return size, err
}
