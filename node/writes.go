package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/api"
	"mirnode/client"
	"mirnode/internal/base/contain"
	"mirnode/internal/base/masterkey"
	"mirnode/internal/base/secret"
	"mirnode/internal/serving/view"
	"mirnode/node/internal/lease"
	"mirnode/store"
	"mirnode/store/kv"
)

// A node asks two questions about its writes: whether they succeed, which the store finds out, and whether the next
// start would find them.

// checkPathsEvery is how often a node on files compares its open databases with their paths.
const checkPathsEvery = 5 * time.Second

// pathCheck has the result of [parts.checkPaths].
type pathCheck struct {
	running sync.Mutex
	missing atomic.Pointer[string] // says which files are not at their paths; nil if all are
	// masterKey is the key as it was last read. A node without accounts may have one too, for events and webhooks.
	masterKey atomic.Pointer[masterkey.Key]
}

func (p *parts) pathJob() view.Job {
	return view.Job{
		Failure: "the node's data is missing: run `mir backup DIR` before any restart", Level: slog.LevelError,
		Step: view.Every(checkPathsEvery, func(context.Context) error {
			p.rememberMasterKey()
			return p.checkPaths()
		}),
		Delay: checkPathsEvery,
	}
}

// rememberMasterKey keeps the master key for a backup, in case its file disappears together with the data.
func (p *parts) rememberMasterKey() {
	path, err := p.config.MasterKeyFile()
	if err != nil || secret.Fixed(path) { // a pipe or a variable cannot disappear
		return
	}
	if key, err := masterkey.Read(path, false); err == nil {
		p.paths.masterKey.Store(key)
	}
}

// checkPaths keeps all databases read-only while any of them is not at its path. A restore replaces them together,
// so none of them may acknowledge a write that the operator's backup would lack. It does the same while
// one of them cannot be read, because claims then fail before they reach a commit, but returns no error for that.
func (p *parts) checkPaths() error {
	p.paths.running.Lock()
	defer p.paths.running.Unlock()
	var files []*kv.Bolt
	var findings []string
	var diskFault error
	open := p.databases()
	for _, name := range slices.Sorted(maps.Keys(open)) {
		if file, ok := open[name].(*kv.Bolt); ok {
			files = append(files, file)
			diskFault = cmp.Or(diskFault, file.CheckDisk())
			if err := file.CheckPath(); err != nil {
				findings = append(findings, err.Error())
			}
		}
	}
	var missing *string
	var refusal error
	if findings != nil {
		missing = new(strings.Join(findings, "; "))
		refusal = fmt.Errorf("%w: %s", store.ErrReadOnly, *missing)
	} else if diskFault != nil {
		refusal = fmt.Errorf("%w: %w", store.ErrReadOnly, diskFault)
	}
	p.paths.missing.Store(missing)
	for _, file := range files {
		file.Refuse(refusal)
	}
	if missing == nil {
		return nil
	}
	return refusal
}

func (p *parts) dataIsMissing() bool { return p.paths.missing.Load() != nil }

// writesStalled reports whether no write has succeeded for 30 seconds.
func (p *parts) writesStalled() bool {
	_, stalled := errors.AsType[*store.StalledError](p.store.Ready())
	return stalled
}

// databaseCheck fails /readyz once nobody can renew the lease, or the commits of this process or of its leader have
// stalled. The lease alone would not do, because renewing it needs no room.
func (p *parts) databaseCheck() api.Check {
	return api.Check{Name: "database", Uncached: true, Ready: func(context.Context) error {
		if err := p.sharing.lease.Lapsed(); err != nil {
			return err
		}
		if p.writesStalled() || p.leader.closed() == lease.ErrNoWrites.Error() {
			return lease.ErrNoWrites
		}
		return nil
	}}
}

// describeWrites adds what /readyz must not tell the public. It never waits for the disk or the database.
func (p *parts) describeWrites(m *client.Machine) {
	err := p.store.Ready()
	stalled, isStalled := errors.AsType[*store.StalledError](err)
	recurring := p.store.RecurringFailure()
	switch missing := p.paths.missing.Load(); {
	case missing != nil:
		m.MissingData = *missing
	case errors.As(err, new(contain.Stopped)):
		m.WriteError, m.WriteBug = causeOf(err), true
	case p.sharing.onDatabase() && p.sharing.lease.Lapsed() != nil && p.sharing.lease.Fault() != nil:
		m.WriteError = causeOf(p.sharing.lease.Fault())
	case isStalled:
		m.WriteError = causeOf(stalled)
	case recurring != nil:
		m.WriteError = causeOf(recurring)
	case errors.Is(err, store.ErrReadOnly):
		m.WriteError = causeOf(err)
	case p.overdue.Load() > 0:
		m.WriteError = "the database does not answer"
	}
	m.WritesStalled = isStalled || recurring != nil
}

// causeOf returns the text of an error on one line, without the beginning that a problem's message already has.
func causeOf(err error) string {
	text := strings.Join(strings.Fields(err.Error()), " ")
	for _, general := range []error{store.ErrReadOnly, kv.ErrUnavailable} {
		text = strings.TrimPrefix(text, general.Error()+": ")
	}
	return text
}
