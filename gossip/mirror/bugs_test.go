package mirror_test

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirnode/gossip/mirror"
	"mirnode/gossip/planner"
	"mirnode/internal/base/contain"
	"mirnode/internal/serving/peers"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/verifier"
)

const poison = "poison.test"

// buggy stands for the parts of a node. The one that is named in at panics for data of poison.test.
type buggy struct {
	mirror.Client
	keys verifier.KeySource

	at     atomic.Value // a string
	output bytes.Buffer // the mirror's log
}

func (b *buggy) trip(part string, data []byte) {
	if b.at.Load() == part && bytes.Contains(data, []byte(poison)) {
		panic("a bug in the " + part)
	}
}

func (b *buggy) FindKey(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, error) {
	b.trip("key source", []byte(domain))
	return b.keys.FindKey(ctx, domain, fingerprint)
}

func (b *buggy) Check(_ context.Context, c declaration.Candidate) error {
	b.trip("rule", c.Record.Raw())
	return nil
}

func (b *buggy) Get(ctx context.Context, p peers.Peer, path string, limit int64) ([]byte, error) {
	if p.Domain == "home.test" && strings.Contains(path, "/entries") {
		b.trip("entries", []byte(poison))
	}
	if p.Domain == "home.test" && strings.Contains(path, "/checkpoint") {
		b.trip("checkpoint", []byte(poison))
	}
	return b.Client.Get(ctx, p, path, limit)
}

func (b *buggy) Post(ctx context.Context, p peers.Peer, path, kind string, body []byte, limit int64) ([]byte, error) {
	answer, err := b.Client.Post(ctx, p, path, kind, body, limit)
	b.trip("bodies", answer)
	return answer, err
}

func (w *world) buggyNode(at string) (*node, *buggy) {
	w.domains.publish(poison, public(poison))
	b := &buggy{keys: w.domains}
	b.at.Store(at)
	return w.node("reader.test", func(o *mirror.Options) {
		b.Client = o.Client
		o.Client, o.Declarations = b, b
		o.Verifier = verifier.New(b, verifier.Options{Now: w.clock.Now})
		o.Logger = slog.New(slog.NewTextHandler(&b.output, nil))
	}), b
}

// takesPoison appends the record that sets off a bug in a part.
func (n *node) takesPoison(part string) {
	n.t.Helper()
	if part != "rule" {
		n.takes(claimOf(n.t, poison, poison, 0))
		return
	}
	r, err := protocol.NewKeyRevocation(poison, n.origin.Network, keyOf("another key"))
	if err == nil {
		_, err = n.store.AppendRecords(n.t.Context(), []store.RecordToAppend{{Record: r}})
	}
	if err != nil {
		n.t.Fatal(err)
	}
}

func (n *node) wantBugsIn(logs ...*node) {
	n.t.Helper()
	isOf := func(bug mirror.Bug, of *node) bool { return bug.Origin == of.origin.String() }
	if got := n.mirror.Bugs(); !slices.EqualFunc(got, logs, isOf) {
		n.t.Errorf("Bugs() = %v, want those of %d logs", got, len(logs))
	}
}

func (b *buggy) wantOneStack(t *testing.T) {
	t.Helper()
	if got := strings.Count(b.output.String(), "stack="); got != 1 {
		t.Errorf("%d stacks were logged, want 1:\n%s", got, &b.output)
	}
}

func TestABugStopsOneLogBeforeTheRecord(t *testing.T) {
	for _, c := range []struct {
		part          string
		before, stops int
	}{
		{"key source", 0, 0}, {"key source", 13, 13}, {"key source", 300, 300},
		{"bodies", 1, 1}, {"bodies", 13, 13}, {"rule", 13, 13},
		{"entries", 13, 0}, {"checkpoint", 13, 0},
	} {
		runInBubble(t, fmt.Sprint(c.part, " after ", c.before), func(t *testing.T) {
			w := newWorld(t)
			home, healthy := w.node("home.test"), w.node("healthy.test")
			reader, bug := w.buggyNode(c.part)
			home.takes(claims(t, 0, c.before)...)
			home.takesPoison(c.part)
			home.takes(claims(t, 400, 420)...)
			healthy.takes(claims(t, 500, 505)...)

			for range 3 {
				result, err := reader.mirror.Pull(t.Context(), home.peer, home.origin, home.logStatus(home.origin).Size)
				if !contain.IsBug(err) || result.Outcome != planner.Local || result.Size != uint64(c.stops) {
					t.Fatalf("Pull = %+v, %v, want a local bug after %d entries", result, err, c.stops)
				}
			}
			reader.holds(claims(t, 0, c.stops)...)
			reader.lacks(claim(t, 400))
			if s := reader.logStatus(home.origin); s.Refused+s.Quarantined+s.Missing > 0 {
				t.Errorf("the log's status is %+v, want no record to be passed over", s)
			}
			if err := reader.registry.reported(home.domain); err != nil {
				t.Errorf("the peer is blamed: %v", err)
			}
			reader.pull(healthy, healthy.origin)
			reader.same(healthy)
			reader.wantBugsIn(home)
			bug.wantOneStack(t)

			bug.at.Store("")
			reader.pull(home, home.origin)
			reader.same(home)
			reader.holds(claims(t, 400, 420)...)
			reader.wantBugsIn()
		})
	}
}

func TestABugLeavesOneWaitingRecordAsItIs(t *testing.T) {
	for _, c := range []struct{ waits, part string }{
		{"missing", "bodies"}, {"missing", "key source"}, {"missing", "rule"}, {"quarantined", "key source"},
	} {
		runInBubble(t, c.waits+" at the "+c.part, func(t *testing.T) {
			w := newWorld(t)
			home := w.node("home.test")
			reader, bug := w.buggyNode("")
			home.takes(claims(t, 0, 5)...)
			home.takesPoison(c.part)
			home.takes(claims(t, 5, 10)...)
			if c.waits == "missing" {
				home.alters(func(path string, honest []byte) []byte {
					if path == "/records/fetch" {
						return answeredRecord.ReplaceAll(honest, []byte(`{$1,"missing":true}`))
					}
					return honest
				})
			} else {
				w.domains.silence(poison)
				w.domains.silence("shop.test")
			}
			reader.pull(home, home.origin)
			home.alters(nil)
			w.domains.publish(poison, public(poison))
			w.domains.publish("shop.test", public("shop.test"))

			bug.at.Store(c.part)
			for range 2 * store.MissingAttempts {
				w.clock.move(25 * time.Hour)
				reader.retry()
			}
			reader.holds(claims(t, 0, 10)...)
			if s := reader.logStatus(home.origin); s.Quarantined+s.Missing != 1 || s.Refused+s.GivenUp > 0 {
				t.Errorf("the log's status is %+v, want one record that still waits", s)
			}
			reader.wantBugsIn(home)
			bug.wantOneStack(t)

			bug.at.Store("")
			w.clock.move(time.Hour)
			if done := reader.retry(); done != 1 {
				t.Errorf("without the bug, %d records were resolved, want 1", done)
			}
			reader.wantBugsIn()
		})
	}
}
