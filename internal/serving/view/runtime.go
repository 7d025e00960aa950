package view

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/protocol"
	"mirnode/store"
)

// Runtime runs the parts of one process in one role. Learned, Appended, Follows and Changed are the
// store's hooks, and work from the start, so the store itself can be one of the parts. Call Open, Start
// and Close once each, in that order. The other methods are safe for concurrent use.
type Runtime struct {
	role   Role
	logger *slog.Logger

	parts  atomic.Pointer[[]*opened] // replaced and never changed, so that the hooks need no lock
	opened atomic.Bool               // parts is complete

	mu      sync.Mutex
	changed []store.StateValue // guarded by mu; the values that Follow has yet to pass on
}

type opened struct {
	Part
	name    string
	cancel  context.CancelFunc // ends the jobs; set by Start
	running sync.WaitGroup
}

// New returns a runtime without parts, for a process whose role is Leader or Follower.
func New(role Role, logger *slog.Logger) *Runtime {
	r := &Runtime{role: role, logger: logger}
	r.parts.Store(new([]*opened))
	return r
}

func (r *Runtime) all() []*opened { return *r.parts.Load() }

// Open opens and loads the parts that belong in this process, in order. It returns the first error of
// a part. The caller must call Close even then.
func (r *Runtime) Open(ctx context.Context, rows []Row) error {
	for _, row := range rows {
		if row.Skip || !row.Role.includes(r.role) {
			continue
		}
		part, err := row.Open(ctx)
		if err != nil {
			return err
		}
		r.parts.Store(new(append(slices.Clip(r.all()), &opened{Part: part, name: row.Name})))
		if err := part.load(ctx); err != nil {
			return err
		}
	}
	r.opened.Store(true)
	return nil
}

func (p *Part) load(ctx context.Context) error {
	if p.Tables != nil {
		if err := p.Tables.Load(); err != nil {
			return err
		}
	}
	if p.Load == nil {
		return nil
	}
	return p.Load(ctx)
}

// Start starts the jobs of all parts once the channel is closed, or at once if it is nil. It does
// not wait. The jobs end with ctx. The returned function also ends them, and waits for them.
func (r *Runtime) Start(ctx context.Context, allowed <-chan struct{}) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	for _, p := range r.all() {
		jobs := p.Jobs
		if p.Tables != nil {
			jobs = append(slices.Clip(jobs), p.Tables.Job())
		}
		var own context.Context
		own, p.cancel = context.WithCancel(ctx)
		p.running.Go(func() {
			if allowed == nil || sleep(own, Idle, allowed) {
				start(own, &p.running, r.logger.With("package", p.name), r.role, jobs)
			}
		})
	}
	return func() {
		cancel()
		for _, p := range r.all() {
			p.running.Wait()
		}
	}
}

// Learned passes a new record to the parts, in their order.
func (r *Runtime) Learned(record protocol.Record) {
	for _, p := range r.all() {
		if p.Learned != nil {
			p.Learned(record)
		}
	}
}

// Appended passes a claim that another process has stored to the parts.
func (r *Runtime) Appended(claim *protocol.Claim) {
	for _, p := range r.all() {
		if p.Appended != nil {
			p.Appended(claim)
		}
	}
}

// Follows reports whether followers need to know when a value of the store's state changes. It says yes
// to every value until all parts are open, because an early part may write what a later one follows.
func (r *Runtime) Follows(space, key string) bool {
	return !r.opened.Load() || slices.ContainsFunc(r.all(), func(p *opened) bool { return p.follows(space, key) })
}

func (p *Part) follows(space, key string) bool { return p.Follows != nil && p.Follows(space, key) }

// Changed keeps values that other processes have written, for the next call of Follow.
func (r *Runtime) Changed(values []store.StateValue) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.changed = append(r.changed, values...)
}

// Follow brings a follower's parts to the state that its store shows. A part that fails does not keep
// the others from their values. Calls must not overlap.
func (r *Runtime) Follow(ctx context.Context) (err error) {
	r.mu.Lock()
	changed := r.changed
	r.changed = nil
	r.mu.Unlock()
	for _, p := range r.all() {
		if p.Follow != nil {
			err = errors.Join(err, p.Follow(ctx, p.selected(changed)))
		}
		if p.Tables != nil {
			p.Tables.Discard()
		}
	}
	return err
}

func (p *Part) selected(values []store.StateValue) (selected []store.StateValue) {
	for _, v := range values {
		if p.follows(v.Space, v.Key) {
			selected = append(selected, v)
		}
	}
	return selected
}

// Share saves what only the leader's memory has, so that followers can give the same answers.
func (r *Runtime) Share(ctx context.Context) (err error) {
	for _, p := range r.all() {
		if p.Tables != nil {
			err = errors.Join(err, p.Tables.Save(ctx))
		}
		if p.Share != nil {
			err = errors.Join(err, p.Share(ctx))
		}
	}
	return err
}

// Retire stops and retires the parts that have [Part.Retire], last part first. Start must have returned.
func (r *Runtime) Retire() {
	for _, p := range slices.Backward(r.all()) {
		if p.Retire != nil {
			p.cancel()
			p.running.Wait()
			p.Retire()
		}
	}
}

// Close closes the parts that were opened, last part first, and returns all of their errors.
func (r *Runtime) Close() (err error) {
	for _, p := range slices.Backward(r.all()) {
		if p.Tables != nil && r.role == Leader {
			r.saveLast(p)
		}
		if p.Close != nil {
			err = errors.Join(err, p.Close())
		}
	}
	return err
}

// lastSavePatience is how long a store that accepts no writes can delay the closing of a part.
const lastSavePatience = time.Second

// saveLast saves what was marked after the part's jobs had ended.
func (r *Runtime) saveLast(p *opened) {
	ctx, cancel := context.WithTimeout(context.Background(), lastSavePatience)
	defer cancel()
	if err := p.Tables.Save(ctx); err != nil {
		r.logger.Warn("cannot save what the node found out just before it stopped", "package", p.name, "error", err)
	}
}
