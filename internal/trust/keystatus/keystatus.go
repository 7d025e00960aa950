// Package keystatus knows what has been declared about the keys of domains.
//
// Three declarations concern a key. Its revocation ends it permanently. A succession links it to
// the key before it. A compromise notice says since when somebody else may have had it.
//
// A thief can sign whatever the stolen key can, and a later owner of the domain can sign with any
// key that it publishes. Therefore:
//
//   - A revocation takes effect when it was first logged, and never earlier.
//   - A link counts only if it was logged before the earlier key was revoked.
//   - A notice sets [Status.CompromisedSince] only if its signer continues the compromised key and
//     is not revoked. That takes both the old key and the domain. Other notices are only listed.
//
// An [Index] keeps all of these declarations in memory and applies the rules when it is asked, so
// that its answers do not depend on the order in which records arrived. rules.go decides which
// declarations the node keeps, and facts.go describes a domain's keys to clients.
package keystatus

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"mirnode/internal/format/lookalike"
	"mirnode/internal/trust/keyend"
	"mirnode/internal/trust/logtime"
	"mirnode/internal/trust/quorum"
	"mirnode/internal/view"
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

// Options are the parts that an Index needs. All of them are required.
type Options struct {
	Keys      verifier.KeySource // finds the keys that domains publish now
	Observers *quorum.Current    // the nodes whose observations count
	Times     *logtime.Times
	Now       func() time.Time
}

// Status is what has been declared about one key. It is the zero value for most keys.
type Status struct {
	Revoked   bool
	RevokedAt time.Time // when the revocation was first logged
	// CompromisedSince is from the latest notice that counts (see the package comment), which was
	// logged at CompromiseLoggedAt.
	CompromisedSince, CompromiseLoggedAt time.Time
	// Continues has the fingerprints of the keys that signed a link to this one, sorted. Anybody can
	// make up an earlier key, so a link means something only if the domain published that key.
	Continues []string
}

// declared is one declaration. Only its positions change, under the lock of the Index.
type declared struct {
	kind      protocol.Kind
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
	options Options
	store   Store
	wake    view.Signal             // of stale
	stale   *view.Pending[[32]byte] // declarations whose positions have to be read

	settling sync.Mutex // held while positions are read

	mu      sync.RWMutex
	domains map[string]keys
	byHash  map[[32]byte]*declared
	brought map[string]int // how many declarations the logs of each owner brought first
	today   dailyCounts
}

// New returns an empty Index. Call [Index.Load] before anything else that needs the store.
func New(o Options) *Index {
	x := &Index{
		options: o, domains: make(map[string]keys),
		byHash: make(map[[32]byte]*declared), brought: make(map[string]int),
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
	d.arrived, x.byHash[hash] = arrived, d
	if x.domains[domain] == nil {
		x.domains[domain] = make(keys, 1)
	}
	x.domains[domain][fingerprint] = append(x.domains[domain][fingerprint], d)
	return d
}

// place sets the positions of a declaration. The caller holds mu.
func (x *Index) place(d *declared, positions []store.LogPosition) {
	if len(d.positions) == 0 && len(positions) > 0 {
		x.brought[lookalike.Registrable(nodeOf(positions[0]))]++
	}
	d.positions = positions
}

// nodeOf returns the domain of the node whose log has a position.
func nodeOf(p store.LogPosition) string {
	origin, _ := protocol.ParseOrigin(p.Origin) // the store holds only logs with valid names
	return origin.Domain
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

// Status returns what has been declared about a key of a domain (in lower case).
func (x *Index) Status(domain, fingerprint string) Status {
	if x == nil {
		return Status{}
	}
	x.mu.RLock()
	defer x.mu.RUnlock()
	k := x.domains[domain]
	if len(k[fingerprint]) == 0 {
		return Status{}
	}
	s := Status{RevokedAt: x.revokedAt(k, fingerprint), Continues: x.continues(k, fingerprint)}
	s.Revoked = k.revoked(fingerprint)
	for _, n := range x.notices(k, fingerprint) {
		if n.Linked && !n.SignerRevoked {
			s.CompromisedSince, s.CompromiseLoggedAt = n.Since, n.LoggedAt
		}
	}
	return s
}

// loggedAt returns when a declaration was first logged. The caller holds mu, as in the next two.
func (x *Index) loggedAt(d *declared) time.Time {
	if len(d.positions) == 0 {
		return d.arrived
	}
	return x.options.Times.FirstLogged(d.positions)
}

// revokedAt returns when the first revocation of a key was logged, or the zero time.
func (x *Index) revokedAt(k keys, fingerprint string) (first time.Time) {
	for _, d := range k[fingerprint] {
		if d.kind == protocol.KindKeyRevocation {
			first = earliest(first, x.loggedAt(d))
		}
	}
	return first
}

// continues returns the keys whose links to a key count.
func (x *Index) continues(k keys, fingerprint string) (earlier []string) {
	for _, d := range k[fingerprint] {
		if d.kind != protocol.KindKeySuccession {
			continue
		}
		ends := keyend.Ends{Revoked: keyend.JustAfter(x.revokedAt(k, d.other))}
		if ends.At(x.loggedAt(d)) == "" {
			earlier = append(earlier, d.other)
		}
	}
	slices.Sort(earlier)
	return slices.Compact(earlier)
}

// earliest returns the earlier of two times, of which a zero one is unknown.
func earliest(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}
