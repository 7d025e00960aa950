// Package keystatus knows what has been declared about the keys of domains.
//
// Three declarations concern a key. Its revocation ends it permanently. A succession links it to
// the key before it. A compromise notice says since when somebody else may have had it.
//
// An [Index] keeps all of these declarations in memory, and package timeline says which of them count.
// rules.go decides which declarations the node keeps, dated.go hands them to the timeline, and facts.go
// describes a domain's keys to clients. backdating.go finds what an ended key has dated into its past.
package keystatus

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"mirnode/internal/format/lookalike"
	"mirnode/internal/serving/trust/logtime"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/internal/serving/trust/timeline"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/verifier"
)

// Store is what an Index needs of the store.
type Store interface {
	EachDeclaration(ctx context.Context, kind protocol.Kind, visit func(store.LoggedDeclaration) error) error
	Record(ctx context.Context, hash [32]byte) (store.Record, error)
	Observed(ctx context.Context, domain, fingerprint string, observers []string,
		visit func(o *protocol.Observation) (more bool)) error
}

// Options are the parts that an Index needs. All of them are required, but a node without a log has no Node.
type Options struct {
	Node      string             // this node's domain
	Keys      verifier.KeySource // finds the keys that domains publish now
	Observers *quorum.Current    // the nodes whose observations count
	Times     *logtime.Times
	Now       func() time.Time
}

// Reports has the further evidence on which notices depend, and calls [Index.SetCircumstances].
type Reports interface {
	// Declared is called for each declaration that the Index gains or dates. It must not block.
	Declared(domain string, kind protocol.Kind)
	// Settle returns once a domain's circumstances are up to date. The error is the store's.
	Settle(ctx context.Context, domain string) error
	// Vouches returns which keys vouch for which within a domain's issuers. It must answer from memory.
	Vouches(domain string) []timeline.Vouch
}

// declared is one declaration. Only its positions change, under the lock of the Index.
type declared struct {
	kind      protocol.Kind
	domain    string
	other     string    // the fingerprint of a notice's signer, or of a link's earlier key
	since     time.Time // of a notice
	arrived   time.Time // stands in for the time of logging while there are no positions
	positions []store.LogPosition
}

// keys has the declarations about the keys of one domain, by the fingerprint of the key that is
// revoked, compromised or new.
type keys map[string][]*declared

// Index answers from memory what is known about a key. It is safe for concurrent use. A nil Index
// knows nothing.
type Index struct {
	// Reports may be set before Load. Without it, only linked notices count.
	Reports Reports

	options Options
	store   Store
	wake    view.Signal             // of stale
	stale   *view.Pending[[32]byte] // declarations whose positions have to be read

	settling sync.Mutex // held while positions are read

	mu      sync.RWMutex
	domains map[string]keys
	dated   map[string]*Dated // by domain; see Index.Declared
	byHash  map[[32]byte]*declared
	brought map[string]int // how many declarations the logs of each owner brought first
	today   dailyCounts

	circumstances map[string]timeline.Circumstances // by domain
}

// New returns an empty Index. Call [Index.Load] before anything else that needs the store.
func New(o Options) *Index {
	x := &Index{
		options: o, domains: make(map[string]keys), dated: make(map[string]*Dated),
		byHash: make(map[[32]byte]*declared), brought: make(map[string]int),
		circumstances: make(map[string]timeline.Circumstances),
	}
	x.stale = view.NewPending[[32]byte](&x.wake)
	return x
}

// Load reads the declarations that the store holds.
func (x *Index) Load(ctx context.Context, from Store) error {
	x.store = from
	for _, kind := range Kinds() {
		err := from.EachDeclaration(ctx, kind, func(d store.LoggedDeclaration) error {
			x.mu.Lock()
			defer x.mu.Unlock()
			x.place(x.add(d.Declaration, d.IngestedAt), d.Positions)
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// describe returns the key that a declaration is about, and what the Index keeps of it.
func describe(record protocol.Declaration) (domain, fingerprint string, d *declared) {
	d = &declared{kind: record.Kind()}
	switch r := record.(type) {
	case *protocol.KeyRevocation:
		domain, fingerprint = r.Domain, r.Fingerprint
	case *protocol.KeyCompromise:
		domain, fingerprint, d.since = r.Domain, r.Compromised, r.Since
		_, d.other = r.Signer()
	case *protocol.KeySuccession:
		domain, fingerprint, d.other = r.Domain, r.Fingerprint, r.PreviousFingerprint
	}
	return domain, fingerprint, d
}

// add returns the Index's entry for a declaration, and creates it if necessary. The caller holds mu.
func (x *Index) add(record protocol.Declaration, arrived time.Time) *declared {
	hash := record.RecordHash()
	if d := x.byHash[hash]; d != nil {
		return d
	}
	domain, fingerprint, d := describe(record)
	d.domain = domain
	d.arrived = arrived
	x.byHash[hash] = d
	x.changed(d)
	if x.domains[domain] == nil {
		x.domains[domain] = make(keys, 1)
	}
	x.domains[domain][fingerprint] = append(x.domains[domain][fingerprint], d)
	return d
}

// place sets the positions of a declaration. The caller holds mu.
func (x *Index) place(d *declared, positions []store.LogPosition) {
	if len(d.positions) == 0 && len(positions) > 0 {
		x.brought[lookalike.Registrable(logtime.NodeOf(positions[0]))]++
	}
	d.positions = positions
	x.changed(d)
}

// changed has everything derived again that depends on a declaration. The caller holds mu.
func (x *Index) changed(d *declared) {
	delete(x.dated, d.domain)
	if x.Reports != nil {
		x.Reports.Declared(d.domain, d.kind)
	}
}

// learned takes a declaration that the store newly holds, or that a further log names. It takes
// effect at once. The store must not be called here, so the positions follow in a moment.
func (x *Index) learned(record protocol.Declaration) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.add(record, x.options.Now().UTC().Truncate(time.Millisecond))
	x.stale.Add(record.RecordHash())
}

// retryEvery is how long the job waits after the store could not be read.
const retryEvery = 5 * time.Second

// Job returns the job that reads the log positions of new declarations.
func (x *Index) Job() view.Job {
	return view.Job{
		Failure: "cannot read when a declaration about a key was logged", Level: slog.LevelDebug,
		Step: view.Once(x.Settle), Wake: &x.wake, Retry: retryEvery,
	}
}

// Settle reads the positions of the declarations that were learned before the call, which
// [Index.Job] does in a moment. The errors are those of the store and the context.
func (x *Index) Settle(ctx context.Context) error {
	x.settling.Lock()
	defer x.settling.Unlock()
	return x.stale.Drain(ctx, func(ctx context.Context, hash [32]byte) error {
		record, err := x.store.Record(ctx, hash)
		if errors.Is(err, store.ErrNotFound) || store.RecordDamaged(err) {
			return nil // the store reports the record again when it is mended
		}
		if err != nil {
			return err
		}
		x.mu.Lock()
		defer x.mu.Unlock()
		x.place(x.byHash[hash], record.Positions)
		return nil
	})
}

// Revoked reports whether a key of a domain (in lower case) is revoked.
func (x *Index) Revoked(domain, fingerprint string) bool {
	if x == nil {
		return false
	}
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.domains[domain].revoked(fingerprint)
}

func (k keys) revoked(fingerprint string) bool {
	return slices.ContainsFunc(k[fingerprint], func(d *declared) bool { return d.kind == protocol.KindKeyRevocation })
}

// FindKey is a [verifier.KeySource] for which a revoked key is not published.
func (x *Index) FindKey(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, error) {
	if x.Revoked(domain, fingerprint) {
		return protocol.FoundKey{}, verifier.RevokedKey(domain)
	}
	return x.options.Keys.FindKey(ctx, domain, fingerprint)
}
