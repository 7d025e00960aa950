package partial

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"mirnode/client"
	"mirnode/internal/base/initiative"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	stateSpace, stateKey = "selection", "claims"

	// dropEvery is how often claims are dropped that have become too old.
	dropEvery = time.Hour
	// widenAgain is the pause after a round of widening that could not finish.
	widenAgain = 2 * time.Second
	// batchesPerTurn is how many batches of one log are fetched before the progress is saved and the
	// next log has its turn.
	batchesPerTurn = 32
)

// state is what the store remembers of the selection. A store that has never left out a claim, or has
// fetched them all again, has none.
type state struct {
	Selection Selection `json:"selection"`
	// Widening is set while the store may lack claims that the selection keeps.
	Widening bool `json:"widening,omitempty"`
}

// progress says how far one log has been widened. It is stored under the log's name.
type progress struct {
	Next    uint64 `json:"next"`
	Done    bool   `json:"done,omitempty"`    // all entries were visited
	Missing bool   `json:"missing,omitempty"` // no peer had some of the claims
}

// Refiller fetches the claims that a log's entries name and the store lacks, as mirror.Mirror does.
type Refiller interface {
	Refill(ctx context.Context, log string, start uint64) (next uint64, missing bool, err error)
}

// Options configure a [Keeper]. All fields but Follower are required.
type Options struct {
	Selection Selection
	Store     *store.Store
	Domain    string // of this node
	// Follower is set in a process that shares a database with a leader. It writes nothing.
	Follower bool
	// Clock returns an error while the node's clock is known to be wrong. Nothing is dropped then.
	Clock  func() error
	Now    func() time.Time
	Logger *slog.Logger
}

// Keeper makes the store match the selection. It is the mirror's mirror.Selection, and is safe for
// concurrent use.
type Keeper struct {
	o        Options
	widening atomic.Bool
	left     atomic.Uint64       // entries that widening has not visited yet
	logs     map[string]progress // owned by Widen
}

// Open compares the selection with the one that the store was last used with, and records it before
// any claim is left out. It returns nil if the node keeps all claims and has all of them. The error
// is the store's.
func Open(ctx context.Context, o Options) (*Keeper, error) {
	saved, err := o.Store.State(stateSpace)
	if err != nil {
		return nil, fmt.Errorf("reading the selection of claims: %w", err)
	}
	if len(saved) == 0 && o.Selection.Whole() {
		return nil, nil
	}
	k := &Keeper{o: o, logs: make(map[string]progress)}
	var was state
	if value := saved[stateKey]; value != nil && json.Unmarshal(value, &was) != nil {
		was = state{Selection: Selection{AssertionsOnly: true}} // assume that every claim is lacking
	}
	delete(saved, stateKey)
	grown := !was.Selection.includes(o.Selection)
	k.widening.Store((grown || was.Widening) && !o.Selection.AssertionsOnly)
	if !grown && k.widening.Load() {
		for log, value := range saved {
			var p progress
			if json.Unmarshal(value, &p) == nil {
				k.logs[log] = p
			}
		}
	}
	if o.Follower || !grown && o.Selection.includes(was.Selection) {
		return k, nil
	}
	if err := k.save(ctx, k.widening.Load()); err != nil {
		return nil, fmt.Errorf("recording the selection of claims: %w", err)
	}
	return k, nil
}

// save records the selection and, in the same transaction, forgets how far logs were widened.
func (k *Keeper) save(ctx context.Context, widening bool) error {
	saved, err := k.o.Store.State(stateSpace)
	if err != nil {
		return err
	}
	var values []store.StateValue
	for key := range saved {
		values = append(values, store.StateValue{Space: stateSpace, Key: key})
	}
	if widening || !k.o.Selection.Whole() {
		value, err := json.Marshal(state{Selection: k.o.Selection, Widening: widening})
		if err != nil {
			return err
		}
		values = append(values, store.StateValue{Space: stateSpace, Key: stateKey, Value: value})
	}
	return k.o.Store.PutStates(ctx, values)
}

// KeepsLogged reports whether any claim is kept whose entry has this time.
func (k *Keeper) KeepsLogged(at time.Time) bool { return k.o.Selection.keepsLogged(at, k.o.Now()) }

// KeepsDomain reports whether claims of a domain, in lower case, are kept.
func (k *Keeper) KeepsDomain(domain string) bool { return k.o.Selection.keepsDomain(domain) }

// holds reports whether the store has every claim that a query can find.
func (k *Keeper) holds(q store.Query) bool {
	return !k.widening.Load() && k.o.Selection.covers(q, k.o.Now())
}

// Describe returns the selection for GET /node, or nil if the node holds all claims.
func (k *Keeper) Describe() *client.Selection {
	if k == nil || k.holds(store.Query{}) {
		return nil
	}
	s := k.o.Selection
	return &client.Selection{
		AssertionsOnly: s.AssertionsOnly, Domains: s.Domains, Days: s.Days,
		Widening: k.widening.Load(), EntriesLeft: k.left.Load(),
	}
}

// Part drops the claims that the selection no longer has, and fetches those that it has gained.
func (k *Keeper) Part(mirror Refiller) view.Part {
	var dropped time.Time
	step := func(ctx context.Context) (_ time.Duration, err error) {
		if now := k.o.Now(); now.Sub(dropped).Abs() >= dropEvery {
			if err = k.Drop(ctx); err == nil {
				dropped = now
			}
		}
		more, widenErr := k.Widen(ctx, mirror)
		switch err = errors.Join(err, widenErr); {
		case more:
			return 0, err
		case k.widening.Load() || err != nil:
			return widenAgain, err
		}
		return dropEvery, nil
	}
	return view.Part{Jobs: []view.Job{{
		Failure: "the stored claims do not match the selection yet", Level: slog.LevelDebug, Step: step,
	}}}
}

// Drop removes the claims that are outside the selection from the store. The error is the store's,
// or says that the clock is wrong.
func (k *Keeper) Drop(ctx context.Context) error {
	s, now := k.o.Selection, k.o.Now()
	if s.Whole() {
		return nil
	}
	if err := cmp.Or(k.o.Clock(), initiative.Held(ctx)); err != nil && s.Days > 0 {
		return err
	}
	dropped, err := k.o.Store.DropClaims(ctx, func(domain string, positions []store.LogPosition) bool {
		return !s.keepsDomain(domain) || !slices.ContainsFunc(positions, func(p store.LogPosition) bool {
			return s.keepsLogged(p.IngestedAt, now)
		})
	})
	if dropped > 0 {
		k.o.Logger.Info("dropped claims that are outside the selection", "claims", dropped)
	}
	return err
}

// Widen fetches some of the claims that a wider selection has added, and reports whether it can
// continue at once. When the store has them all, readers get their answers from the store again. A
// log that fails does not hold up the others. Calls must not overlap.
func (k *Keeper) Widen(ctx context.Context, mirror Refiller) (more bool, err error) {
	if !k.widening.Load() {
		return false, nil
	}
	logs, _ := k.o.Store.LogStatuses(0, store.MaxMirrors)
	left, finished := uint64(0), true
	for i := range logs {
		log := &logs[i]
		if origin, _ := protocol.ParseOrigin(log.Origin); origin.Domain == k.o.Domain {
			continue
		}
		p := k.logs[log.Origin]
		if !p.Done {
			failed := k.widenLog(ctx, mirror, log, &p)
			k.logs[log.Origin], err = p, errors.Join(err, failed)
			more = more || failed == nil && !p.Done
			left += log.Processed - min(p.Next, log.Processed)
		}
		now, _ := k.o.Store.LogStatus(log.Origin)
		finished = finished && p.Done && (!p.Missing || now.Missing == 0)
	}
	k.left.Store(left)
	if !finished || err != nil {
		return more, err
	}
	if err := k.save(ctx, false); err != nil {
		return false, err
	}
	k.widening.Store(false)
	k.o.Logger.Info("the node has fetched all claims of its wider selection")
	return false, nil
}

// widenLog takes one turn at a log. Entries that are processed later need no visit, because the
// mirror already uses the wider selection for them.
func (k *Keeper) widenLog(ctx context.Context, mirror Refiller, log *store.LogStatus, p *progress) (err error) {
	before := *p
	for turn := 0; turn < batchesPerTurn && p.Next < log.Processed && err == nil; turn++ {
		var missing bool
		p.Next, missing, err = mirror.Refill(ctx, log.Origin, p.Next)
		p.Missing = p.Missing || missing
	}
	if p.Done = p.Next >= log.Processed; *p == before {
		return err
	}
	value, failed := json.Marshal(p)
	if failed == nil {
		failed = k.o.Store.PutState(ctx, stateSpace, log.Origin, value)
	}
	return errors.Join(err, failed)
}
