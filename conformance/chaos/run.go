package chaos

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"sync"
	"time"

	"mirnode/conformance"
	"mirnode/conformance/logread"
	"mirnode/internal/base/patience"
	"mirnode/internal/base/wait"
)

// DefaultQuiet is how long the federation may take to converge once all is healed. A node retries
// an unreachable peer less and less often, so this may take as long as the longest cut.
const DefaultQuiet = 60 * time.Second

// faultTimeout bounds one call of Faults: a starting node reads its data first.
const faultTimeout = 30 * time.Second

// Node is a node under test.
type Node struct {
	URL    string // of its public listener, without a final slash
	Domain string // "": it has none, and so no log
}

// Misbehaving is a peer that can misbehave. A Run calls it from one goroutine at a time.
type Misbehaving interface {
	// Misbehave starts a misbehaviour, which lasts until the next one. It returns the IDs of claims
	// that were invented for it.
	Misbehave(ctx context.Context, name string) (claimIDs []string, err error)
	// Behave ends all misbehaviour that can be ended.
	Behave() error
	// Requests counts the nodes' requests for its log: misbehaviour that no node sees tests
	// nothing.
	Requests() int
}

// Options configure a run.
type Options struct {
	Plan *Plan
	// Nodes are as many as the plan is for; the first is number 1. All are running with correct
	// clocks, and nothing else acts on them.
	Nodes       []Node
	Faults      conformance.Faults     // it makes one call at a time
	FaultyPeers map[string]Misbehaving // by the names in the plan
	Suffix      string                 // the domains that issue the claims lie below it
	// Publish publishes a domain with one key, in every channel, before it returns.
	Publish func(domain string, key ed25519.PublicKey) error
	Client  logread.Doer     // for requests to nodes; it must not reuse broken connections
	Quiet   time.Duration    // 0: DefaultQuiet
	Now     func() time.Time // nil: time.Now
	// Report receives the events as they happen; at is the time since the start of the run. Calls
	// are serialised. May be nil.
	Report func(at time.Duration, what string)
}

// Run executes the plan, heals everything, and checks. When ctx ends, all faults are ended all the
// same, and the error is the context's. Other errors mean that the run could not start: later
// problems are findings.
func Run(ctx context.Context, o Options) (*Report, error) {
	if len(o.Nodes) != o.Plan.Settings.Nodes {
		return nil, fmt.Errorf("chaos: the plan is for %d nodes, and there are %d", o.Plan.Settings.Nodes, len(o.Nodes))
	}
	for _, faulty := range o.Plan.Settings.FaultyPeers {
		if o.FaultyPeers[faulty.Name] == nil {
			return nil, fmt.Errorf("chaos: the plan has a faulty peer %s, and nobody plays it", faulty.Name)
		}
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Quiet == 0 {
		o.Quiet = patience.Scale(DefaultQuiet)
	}
	r := &run{Options: o, nodes: make([]node, len(o.Nodes))}
	if err := r.begin(ctx); err != nil {
		return nil, fmt.Errorf("chaos: %w", err)
	}
	r.execute(ctx)
	r.restore()
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	return r.check(ctx), ctx.Err()
}

// run is a run in progress.
type run struct {
	Options
	issuers []issuer
	began   time.Time

	reporting sync.Mutex // held while Report is called

	mu         sync.Mutex
	nodes      []node      // guarded by mu
	counts     Counts      // guarded by mu
	acks       []ack       // guarded by mu: valid claims that a node acknowledged
	bad        []badClaim  // guarded by mu: claims that no node may serve
	violations []violation // guarded by mu: violations that were seen during the run
	happened   []string    // guarded by mu: the events as they happened
}

// node is the state of a node, as the run knows it.
type node struct {
	key          *logread.Key // of its log; nil: it has none
	down, paused bool
	clocks       []clock // the offsets of its clock, in order; it was correct before the first
	checkpoints  []seen  // of its log, in the order in which they were seen
}

// clock is the offset of a node's clock from a time on.
type clock struct {
	from   time.Duration
	offset time.Duration
}

// seen is a checkpoint that a node served.
type seen struct {
	at   time.Duration
	size int64
	root logread.Hash
}

// violation is a violation of a guarantee.
type violation struct {
	guarantee string
	what      string
	sent      []byte
	got       []byte
	at        time.Duration
}

// begin publishes the domains and reads the logs' keys.
func (r *run) begin(ctx context.Context) error {
	for i := range Domains {
		is := newIssuer(r.Plan.Settings.Seed, i, r.Suffix)
		if err := r.Publish(is.domain, is.public()); err != nil {
			return err
		}
		r.issuers = append(r.issuers, is)
	}
	for i := range r.Nodes {
		key, err := r.logKey(ctx, i)
		if err != nil {
			return fmt.Errorf("node %d: %w", i+1, err)
		}
		r.nodes[i].key = key
	}
	r.began = r.Now()
	return nil
}

// at is the time since the run began.
func (r *run) at() time.Duration { return r.Now().Sub(r.began) }

func (r *run) reportf(format string, args ...any) { r.reportAt(r.at(), format, args...) }

// late is the delay from which on an event is reported as late, because the one before took long.
const late = time.Second

// reportAt reports an event at its time in the plan, so that two runs of one plan have the same
// output.
func (r *run) reportAt(at time.Duration, format string, args ...any) {
	what := fmt.Sprintf(format, args...)
	if behind := r.at() - at; behind >= late {
		what += fmt.Sprintf(" (%.1fs late)", behind.Seconds())
	}
	r.mu.Lock()
	r.happened = append(r.happened, fmt.Sprintf("%8.1fs  %s", at.Seconds(), what))
	r.mu.Unlock()
	if r.Report != nil {
		r.reporting.Lock()
		defer r.reporting.Unlock()
		r.Report(at, what)
	}
}

func (r *run) recordViolation(w violation) {
	w.at = r.at()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.violations = append(r.violations, w)
}

// execute executes the plan: the events in sequence, the submissions in parallel, while the logs
// are watched.
func (r *run) execute(ctx context.Context) {
	var events, others sync.WaitGroup
	watching, stop := context.WithCancel(ctx)
	events.Go(func() { r.events(ctx) })
	events.Go(func() { r.submit(ctx, &others) })
	for i := range r.Nodes {
		others.Go(func() { r.watch(watching, i) })
	}
	events.Wait()
	r.sleepUntil(ctx, r.Plan.Settings.Duration)
	stop()
	others.Wait()
}

// sleepUntil waits until an offset from the start, and reports whether it was reached.
func (r *run) sleepUntil(ctx context.Context, at time.Duration) bool {
	return wait.For(ctx, at-r.at())
}

// events executes the plan's events in order. One that takes too long delays the next.
func (r *run) events(ctx context.Context) {
	for _, e := range r.Plan.Events {
		if !r.sleepUntil(ctx, e.At) {
			return
		}
		r.reportAt(e.At, "%v", e)
		if err := r.do(ctx, e); err != nil && ctx.Err() == nil {
			r.reportf("… that failed: %v", err)
			r.recordViolation(violation{guarantee: recovered, what: fmt.Sprintf("%v at %v failed: %v", e, e.At, err)})
		}
		r.mu.Lock()
		r.counts.Events++
		r.mu.Unlock()
	}
}

// do executes one event.
func (r *run) do(ctx context.Context, e Event) error {
	ctx, cancel := context.WithTimeout(ctx, patience.Scale(faultTimeout))
	defer cancel()
	switch e.Do {
	case Kill, Stop:
		call := r.Faults.Kill
		if e.Do == Stop {
			call = r.Faults.Stop
		}
		r.change(e.Node, func(n *node) { n.down = true })
		return call(ctx, e.Node)
	case Start:
		return r.start(ctx, e.Node, e.Offset)
	case Pause:
		r.change(e.Node, func(n *node) { n.paused = true })
		return r.Faults.Pause(ctx, e.Node)
	case Resume:
		err := r.Faults.Resume(ctx, e.Node)
		if err == nil {
			r.change(e.Node, func(n *node) { n.paused = false })
		}
		return err
	case Partition:
		return r.Faults.Partition(ctx, e.Groups, e.Reset)
	case Heal:
		return r.Faults.Heal(ctx)
	case Misbehave:
		return r.misbehave(ctx, e)
	}
	return fmt.Errorf("chaos cannot %q", e.Do)
}

func (r *run) start(ctx context.Context, number int, offset time.Duration) error {
	r.change(number, func(n *node) { n.clocks = append(n.clocks, clock{r.at(), offset}) })
	err := r.Faults.Start(ctx, number, offset)
	if err == nil {
		r.change(number, func(n *node) { n.down = false })
	}
	return err
}

func (r *run) change(number int, change func(*node)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change(&r.nodes[number-1])
}

func (r *run) misbehave(ctx context.Context, e Event) error {
	ids, err := r.FaultyPeers[e.Peer].Misbehave(ctx, e.Misbehaviour)
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, id := range ids {
		r.bad = append(r.bad, badClaim{
			guarantee: invented, id: id, what: fmt.Sprintf("%s, which %s invented (%s)", id, e.Peer, e.Misbehaviour),
		})
	}
	return err
}

// restore undoes all faults, also if an event failed or the run was interrupted. It has a timeout
// of its own.
func (r *run) restore() {
	ctx, cancel := context.WithTimeout(context.Background(), patience.Scale(faultTimeout)*time.Duration(1+len(r.Nodes)))
	defer cancel()
	r.reportf("all faults have ended")
	failed := []error{r.Faults.Heal(ctx)}
	for i := range r.Nodes {
		n := r.snapshot(i)
		if n.paused {
			failed = append(failed, r.do(ctx, Event{Do: Resume, Node: i + 1}))
		}
		if !n.down && n.offset() != 0 {
			failed = append(failed, r.do(ctx, Event{Do: Stop, Node: i + 1}))
			n.down = true
		}
		if n.down {
			failed = append(failed, r.start(ctx, i+1, 0))
		}
	}
	for _, faulty := range r.FaultyPeers {
		failed = append(failed, faulty.Behave())
	}
	if err := errors.Join(failed...); err != nil {
		r.recordViolation(violation{guarantee: recovered, what: fmt.Sprintf("not all faults could be ended: %v", err)})
	}
}

// snapshot returns what is known of the i-th node, from 0, at this moment.
func (r *run) snapshot(i int) node {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.nodes[i]
}

// offset is how far the node's clock is ahead now.
func (n *node) offset() time.Duration {
	if len(n.clocks) == 0 {
		return 0
	}
	return n.clocks[len(n.clocks)-1].offset
}

// skew returns the smallest and the largest offset of the node's clock between two times.
func (n *node) skew(from, to time.Duration) (least, most time.Duration) {
	for _, c := range n.clocks {
		switch {
		case c.from <= from:
			least, most = c.offset, c.offset
		case c.from <= to:
			least, most = min(least, c.offset), max(most, c.offset)
		}
	}
	return least, most
}
