package view_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
)

var errBroken = errors.New("broken")

// trace collects what has happened, in order.
type trace struct {
	mu    sync.Mutex
	lines []string
}

func (tr *trace) add(format string, args ...any) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	tr.lines = append(tr.lines, fmt.Sprintf(format, args...))
}

// Write lets a trace collect the lines of a log.
func (tr *trace) Write(line []byte) (int, error) {
	tr.add("%s", line)
	return len(line), nil
}

func (tr *trace) String() string {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	return strings.Join(tr.lines, "")
}

// want compares what has happened since the last call, once all jobs are waiting.
func (tr *trace) want(t *testing.T, after string, want ...string) {
	t.Helper()
	synctest.Wait()
	tr.mu.Lock()
	defer tr.mu.Unlock()
	if !slices.Equal(tr.lines, want) {
		t.Fatalf("after %s: got %q, want %q", after, tr.lines, want)
	}
	tr.lines = nil
}

// pass moves the bubble's clock on.
func pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

// state is a store whose writes to one key can fail.
type state struct {
	*trace
	saved   map[string]map[string][]byte
	failing atomic.Bool // the key "bad" cannot be written
}

func (s *state) State(space string) (map[string][]byte, error) {
	return maps.Clone(s.saved[space]), nil
}

func (s *state) PutState(_ context.Context, space, key string, value []byte) error {
	if key == "bad" && s.failing.Load() {
		return errBroken
	}
	s.add("%s/%s=%s", space, key, value)
	return nil
}

func row(name string, part view.Part) view.Row {
	return view.Row{Name: name, Open: func(context.Context) (view.Part, error) { return part, nil }}
}

func run(t *testing.T, role view.Role, logs *trace, rows ...view.Row) *view.Runtime {
	t.Helper()
	r := view.New(role, slog.New(slog.NewTextHandler(logs, nil)))
	if err := r.Open(t.Context(), rows); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Start(t.Context(), nil))
	return r
}

func TestAJobIsWokenAndRetried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var (
			tr     trace
			wake   view.Signal
			logs   trace
			result error
		)
		ready := make(chan struct{})
		step := func(context.Context) error {
			tr.add("step")
			return result
		}
		run(t, view.Leader, &logs, row("counter", view.Part{Jobs: []view.Job{{
			Failure: "cannot count", Step: view.Every(time.Hour, step),
			After: ready, Delay: time.Second, Wake: &wake, Retry: time.Minute,
		}}}))
		pass(time.Hour)
		close(ready)
		tr.want(t, "the start")
		pass(time.Second)
		tr.want(t, "the delay", "step")
		pass(time.Hour)
		tr.want(t, "the pause", "step")

		result = errBroken
		wake.Send()
		tr.want(t, "a signal", "step")
		wake.Send()
		tr.want(t, "a signal that follows a failure")
		pass(time.Minute)
		tr.want(t, "the pause of a retry", "step")
		if got := strings.Count(logs.String(), `msg="cannot count" package=counter`); got != 1 {
			t.Errorf("the same failure was logged %d times, want once:\n%s", got, &logs)
		}
		pass(10 * time.Minute)
		if got := strings.Count(logs.String(), `msg="cannot count"`); got != 2 {
			t.Errorf("after ten more minutes it was logged %d times, want twice:\n%s", got, &logs)
		}
	})
}

func TestTablesAreSavedInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var tr trace
		s := &state{trace: &tr, saved: map[string]map[string][]byte{"second": {"old": []byte("1")}}}
		s.failing.Store(true)
		tables := view.NewTables(s)
		encode := func(string) ([]byte, error) { return []byte("v"), nil }
		first := tables.Add(view.Table{Space: "first", Encode: encode})
		second := tables.Add(view.Table{Space: "second", Encode: encode, Load: func(key string, value []byte) {
			tr.add("loaded %s=%s", key, value)
		}})
		second.Add("b")
		first.Add("a")
		first.Add("bad")
		r := run(t, view.Leader, new(trace), row("part", view.Part{Tables: tables}))
		tr.want(t, "a write that fails", "loaded old=1", "first/a=v")
		if err := r.Share(t.Context()); !errors.Is(err, errBroken) {
			t.Errorf("Share: got %v, want the store's error", err)
		}

		s.failing.Store(false)
		pass(time.Minute)
		tr.want(t, "the store has recovered", "first/bad=v", "second/b=v")
		second.Add("c")
		tr.want(t, "a change", "second/c=v")
	})
}

func TestAStopSavesWhatIsStillMarked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var tr trace
		tables := view.NewTables(&state{trace: &tr})
		unsaved := tables.Add(view.Table{Space: "own", Encode: func(string) ([]byte, error) { return []byte("v"), nil }})
		r := view.New(view.Leader, slog.New(slog.DiscardHandler))
		if err := r.Open(t.Context(), []view.Row{row("part", view.Part{Tables: tables})}); err != nil {
			t.Fatal(err)
		}
		stop := r.Start(t.Context(), nil)
		stop()
		unsaved.Add("late")
		if err := r.Close(); err != nil {
			t.Fatal(err)
		}
		tr.want(t, "closing", "own/late=v")
	})
}

func TestAChangeDuringItsWorkIsNotLost(t *testing.T) {
	pending, rounds := view.NewPending[string](new(view.Signal)), 0
	pending.Add("key")
	for range 3 {
		_ = pending.Drain(t.Context(), func(_ context.Context, key string) error {
			if rounds++; rounds == 1 {
				pending.Add(key)
			}
			return nil
		})
	}
	if rounds != 2 {
		t.Errorf("the work was done %d times, want 2", rounds)
	}
}

func TestAFollowerTakesValuesAndSavesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var tr trace
		tables := view.NewTables(&state{trace: &tr})
		tables.Add(view.Table{Space: "own", Encode: func(string) ([]byte, error) { return nil, nil }}).Add("key")
		job := func(role view.Role, name string) view.Job {
			return view.Job{Role: role, Step: view.Once(view.Infallible(func(context.Context) { tr.add("%s", name) }))}
		}
		r := run(t, view.Follower, new(trace),
			view.Row{Role: view.Leader}, view.Row{Skip: true}, // they would panic if they were opened
			row("failing", view.Part{Follow: func(context.Context, []store.StateValue) error { return errBroken }}),
			row("part", view.Part{
				Tables: tables, Follows: view.InSpace("own"),
				Follow: view.EachValue(func(_, key string, _ []byte) { tr.add("took %s", key) }),
				Jobs:   []view.Job{job(view.Leader, "leader's job"), job(view.Follower, "follower's job")},
			}))
		tr.want(t, "the start", "follower's job")
		if !r.Follows("own", "a") || r.Follows("other", "a") {
			t.Error("the runtime does not follow exactly the part's space")
		}
		r.Changed([]store.StateValue{{Space: "own", Key: "a"}, {Space: "other", Key: "b"}})
		for range 2 {
			if err := r.Follow(t.Context()); !errors.Is(err, errBroken) {
				t.Errorf("Follow: got %v, want the failing part's error", err)
			}
		}
		tr.want(t, "following twice", "took a")
	})
}

func TestPartsOpenInOrderAndCloseInReverse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var tr trace
		r := view.New(view.Leader, slog.New(slog.DiscardHandler))
		part := func(name string, loading error) view.Row {
			return row(name, view.Part{
				Load: func(context.Context) error {
					r.Learned(new(protocol.Issuer))
					if !r.Follows("of a later part", "key") {
						tr.add("a change would go unnoted")
					}
					return loading
				},
				Learned: func(protocol.Record) { tr.add("%s learned", name) },
				Close: func() error {
					tr.add("%s closed", name)
					return nil
				},
			})
		}
		err := r.Open(t.Context(), []view.Row{part("a", nil), part("b", errBroken), part("c", nil)})
		if !errors.Is(err, errBroken) || r.Close() != nil {
			t.Errorf("Open: got %v, want the part's error", err)
		}
		tr.want(t, "a failed start", "a learned", "a learned", "b learned", "b closed", "a closed")
	})
}

func TestRetiringEndsOnlyTheJobsOfRetiredParts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var tr trace
		working := func(name string) []view.Job {
			return []view.Job{{Step: view.Once(view.Infallible(func(ctx context.Context) {
				<-ctx.Done()
				tr.add("%s stopped", name)
			}))}}
		}
		r := run(t, view.Follower, new(trace),
			row("store", view.Part{Retire: func() { tr.add("store retired") }}),
			row("journal", view.Part{Jobs: working("journal"), Retire: func() { tr.add("journal retired") }}),
			row("index", view.Part{Jobs: working("index")}))
		synctest.Wait()
		r.Retire()
		tr.want(t, "retiring", "journal stopped", "journal retired", "store retired")
	})
}
