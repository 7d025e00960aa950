// Package decision keeps what a node's operator has decided about domains, issuers and records.
//
// A decision is written twice. The journal of revocations gets it first, and from then on it is in
// force and survives a restore. Then the node's log gets it as a [protocol.Decision], so that
// everybody can see it. If the log is closed, or a crash comes in between, a job logs it later.
//
// The latest decision counts, wherever it is found. A node that has lost its journal together with
// its data therefore learns its decisions again when it recovers its log from its peers.
package decision

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode"
	"unicode/utf8"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/restore"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// MaxTargets bounds the things that a node has decisions about.
	MaxTargets = 20_000
	// refreshEvery is how often a Book looks for decisions that another process made.
	refreshEvery = 250 * time.Millisecond
)

// Decision is one decision. Its JSON is a stored format.
type Decision struct {
	// Topic and Action are lower-case words that the topic's owner defines. The latest decision with
	// a Topic and a Target counts.
	Topic  string    `json:"topic"`
	Target string    `json:"target"`
	Action string    `json:"action"`
	Reason string    `json:"reason"` // public
	At     time.Time `json:"at"`
}

type name struct{ topic, target string }

func (d *Decision) name() name { return name{d.Topic, d.Target} }

// Store is what a Book needs of a *store.Store.
type Store interface {
	AppendStatement(ctx context.Context, statement protocol.Statement) (store.Appended, error)
	Declarations(ctx context.Context, kind protocol.Kind, term string, after uint64, limit int) (
		[]store.LoggedDeclaration, error)
}

// Options are the parts of a Book.
type Options struct {
	Store   Store
	Journal *restore.Journal
	Node    string // this node's domain; "" if it has none
	Network protocol.Network
	// Key signs the log entries. It is nil at a node without a log, and at a follower.
	Key    ed25519.PrivateKey
	Logger *slog.Logger
	Now    func() time.Time
}

// Book has the latest decisions. It is safe for concurrent use. Latest and All work on a nil Book.
type Book struct {
	o        Options
	latest   atomic.Pointer[map[name]Decision] // replaced, and never changed
	logGrown atomic.Bool                       // the store may have own decisions after readUpTo

	mu       sync.Mutex // held during every change
	version  uint64     // of the journal, when it was last read
	readUpTo uint64     // the Seq of the last decision that was read from the store
	logged   map[name]time.Time
	unlogged bool // some of the latest decisions may not be in the log
	watchers []func()
}

// Open reads the decisions from the journal and the log. The errors are those of the store.
func Open(ctx context.Context, o Options) (*Book, error) {
	b := &Book{o: o, logged: make(map[name]time.Time), unlogged: true}
	b.latest.Store(&map[name]Decision{})
	b.logGrown.Store(true)
	return b, b.read(ctx)
}

// Rule accepts the decisions of all nodes as facts. Only this node's own have an effect.
func (b *Book) Rule() declaration.Rule {
	return declaration.Rule{Learned: func(d protocol.Declaration) {
		if made, ok := d.(*protocol.Decision); ok && made.Node == b.o.Node {
			b.logGrown.Store(true)
		}
	}}
}

// Latest returns the decision that counts for a target. It takes no lock.
func (b *Book) Latest(topic, target string) (d Decision, found bool) {
	if b != nil {
		d, found = (*b.latest.Load())[name{topic, target}]
	}
	return d, found
}

// All returns the latest decision about each target of a topic, oldest first.
func (b *Book) All(topic string) (all []Decision) {
	if b == nil {
		return nil
	}
	for _, d := range *b.latest.Load() {
		if d.Topic == topic {
			all = append(all, d)
		}
	}
	slices.SortFunc(all, func(x, y Decision) int { return cmp.Or(x.At.Compare(y.At), cmp.Compare(x.Target, y.Target)) })
	return all
}

// OnChange has a function called after every change. It may call Latest and All, and must not block.
func (b *Book) OnChange(changed func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.watchers = append(b.watchers, changed)
}

// Decide sets a decision's time, puts it in force and logs it. Repeating the latest decision changes
// nothing, and returns that one. The errors are a *refusal.Error and those of the journal.
func (b *Book) Decide(ctx context.Context, d Decision) (Decision, error) {
	if d.Reason == "" || len(d.Reason) > protocol.MaxDecisionReason || !utf8.ValidString(d.Reason) ||
		strings.ContainsFunc(d.Reason, unicode.IsControl) {
		return d, refusal.New(refusal.Invalid, "the reason is public, and stays in the node's log permanently",
			"the reason must be one line of 1 to %d bytes", protocol.MaxDecisionReason)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	before, known := b.Latest(d.Topic, d.Target)
	if known && before.Action == d.Action && before.Reason == d.Reason {
		return before, nil
	}
	if !known && len(*b.latest.Load()) >= MaxTargets {
		return d, refusal.New(refusal.Invalid, "put long lists of domains into the file that blocklist names",
			"this node already has decisions about %d things, which is the limit", MaxTargets)
	}
	if d.At = b.o.Now().UTC().Truncate(time.Millisecond); !d.At.After(before.At) {
		d.At = before.At.Add(time.Millisecond) // it must count even if the clock was put back
	}
	if b.o.Key != nil {
		if _, err := b.sign(d); err != nil {
			return d, err
		}
	}
	if err := b.record(ctx, d); err != nil {
		return d, err
	}
	b.add([]Decision{d})
	b.o.Logger.WarnContext(ctx, "the operator has made a decision",
		"topic", d.Topic, "target", d.Target, "action", d.Action, "reason", d.Reason)
	if err := b.log(context.WithoutCancel(ctx)); err != nil {
		b.o.Logger.WarnContext(ctx, "the decision is in force, and will be logged when the log is open", "error", err)
	}
	return d, nil
}

func (b *Book) record(ctx context.Context, d Decision) error {
	state, err := json.Marshal(d)
	if err != nil {
		return err
	}
	return b.o.Journal.Record(ctx, restore.States{restore.Decision.Key(d.Topic, d.Target): string(state)})
}

func (b *Book) sign(d Decision) (*protocol.Decision, error) {
	return protocol.DecisionDraft{
		Node: b.o.Node, Network: b.o.Network, Topic: d.Topic, Action: d.Action, Target: d.Target, Reason: d.Reason,
		DecidedAt: d.At, Issued: b.o.Now(),
	}.Sign(b.o.Key)
}

// add puts those of the decisions in force that are later than the known ones.
func (b *Book) add(decisions []Decision) {
	latest, changed := *b.latest.Load(), false
	for _, d := range decisions {
		if !d.At.After(latest[d.name()].At) {
			continue
		}
		if !changed {
			latest, changed = maps.Clone(latest), true
		}
		latest[d.name()] = d
	}
	if !changed {
		return
	}
	b.latest.Store(&latest)
	b.unlogged = true
	for _, watcher := range b.watchers {
		watcher()
	}
}

// read takes in what is new in the journal and in the log.
func (b *Book) read(ctx context.Context) error {
	var found []Decision
	defer func() { b.add(found) }()
	if version := b.o.Journal.Version(); version != b.version && b.o.Journal.Has(restore.Decision) {
		b.version = version
		for _, state := range b.o.Journal.All(restore.Decision) {
			var d Decision
			if json.Unmarshal([]byte(state), &d) == nil { // otherwise the log has it
				found = append(found, d)
			}
		}
	}
	for b.o.Node != "" && b.logGrown.Swap(false) {
		page, err := b.o.Store.Declarations(ctx, protocol.KindDecision, protocol.DecisionsOf(b.o.Node), b.readUpTo,
			store.MaxLimit)
		if err != nil || len(page) == store.MaxLimit {
			b.logGrown.Store(true)
		}
		if err != nil {
			return err
		}
		for _, held := range page {
			b.readUpTo = held.Seq
			if made, ok := held.Declaration.(*protocol.Decision); ok && made.Node == b.o.Node {
				d := Decision{made.Topic, made.Target, made.Action, made.Reason, made.DecidedAt}
				found = append(found, d)
				if d.At.After(b.logged[d.name()]) {
					b.logged[d.name()] = d.At
				}
			}
		}
	}
	return nil
}

// log appends the latest decisions that the log lacks.
func (b *Book) log(ctx context.Context) error {
	if b.o.Key == nil || !b.unlogged {
		return nil
	}
	for name, d := range *b.latest.Load() {
		if !d.At.After(b.logged[name]) {
			continue
		}
		signed, err := b.sign(d)
		if err == nil {
			_, err = b.o.Store.AppendStatement(ctx, signed)
		}
		if err != nil {
			return err
		}
		b.logged[name] = d.At
	}
	b.unlogged = false
	return nil
}

// Refresh takes in the decisions that another process made or a restore brought back, and logs those
// that the log lacks. The errors are those of the store, such as that of a closed log.
func (b *Book) Refresh(ctx context.Context) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if err := b.read(ctx); err != nil {
		return err
	}
	return b.log(ctx)
}

// Part calls Refresh regularly, and has a follower put a decision in force as soon as another process
// has written it to the journal.
func (b *Book) Part() view.Part {
	return view.Part{
		Follows: restore.Decision.Holds, Follow: b.follow,
		Jobs: []view.Job{{
			Failure: "cannot read or log the operator's decisions yet", Level: slog.LevelDebug, // the store reports its faults
			Step: view.Every(refreshEvery, b.Refresh), Delay: refreshEvery,
		}},
	}
}

func (b *Book) follow(ctx context.Context, changed []store.StateValue) error {
	var decisions []Decision
	for _, v := range changed {
		var d Decision
		if json.Unmarshal([]byte(restore.StateIn(v.Value)), &d) == nil {
			decisions = append(decisions, d)
		}
	}
	b.mu.Lock()
	b.add(decisions)
	b.mu.Unlock()
	return b.Refresh(ctx)
}
