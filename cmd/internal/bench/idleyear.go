package bench

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"path/filepath"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"mirnode/discovery"
	"mirnode/internal/serving/trust/confirmation"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

const (
	idleYearDays = 365
	// playedDays is how many days the simulated node runs its own code. By then it has listed every
	// key and sighting, so each later day repeats the last one.
	playedDays = 4
	// daysAtOnce is how many days of a log reach the store together, which only saves syncs.
	daysAtOnce = 10
	// logsAtOnce is how many logs are written in parallel.
	logsAtOnce = 32
)

// benchIdleYear simulates a federation with a node for every ten of w.Issuers domains.
func benchIdleYear(ctx context.Context, w *suite) ([]Measurement, error) {
	return w.idleYear(ctx, max(w.Issuers/10, 2))
}

// benchIdleScale simulates a federation in which each of w.Issuers domains has a node.
func benchIdleScale(ctx context.Context, w *suite) ([]Measurement, error) {
	return w.idleYear(ctx, max(w.Issuers, 3))
}

// idleFederation is a simulated federation in which nothing changes. One node decides what to log
// with the real code, and has a real store. The other nodes log the same under their own names, and
// that store mirrors them. The clock, the domains and the network are simulated.
type idleFederation struct {
	store   *store.Store
	log     *confirmation.Log
	began   time.Time
	day     atomic.Int64
	domains map[string]protocol.DomainKey
	others  []*idleLog
}

// idleLog is the log of another node.
type idleLog struct {
	origin protocol.Origin
	tree   translog.Frontier
}

// idleYear measures the store of a node after the first year of a federation of so many logs, in
// which each of w.Issuers domains has one issuer and one key.
func (w *suite) idleYear(ctx context.Context, logs int) (_ []Measurement, err error) {
	f := &idleFederation{began: time.Now().AddDate(-1, 0, -1), domains: make(map[string]protocol.DomainKey)}
	if err := f.open(filepath.Join(w.dir, fmt.Sprint("idle-year-", logs))); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, f.store.Close()) }()
	if err := f.populate(ctx, logs, w.Issuers); err != nil {
		return nil, err
	}
	var daily []protocol.Statement
	for day := range playedDays {
		if daily, err = f.play(ctx, day); err != nil {
			return nil, err
		}
	}
	first, err := f.megabytes(ctx)
	if err != nil {
		return nil, err
	}
	if err := f.repeat(ctx, daily); err != nil {
		return nil, err
	}
	total, err := f.megabytes(ctx)
	name := fmt.Sprintf("%d idle logs and %d domains, simulated: ", logs, w.Issuers)
	return []Measurement{
		{Name: name + "store after the first year", Value: total, Unit: "MB"},
		{Name: name + "of that, the first looks", Value: first, Unit: "MB"},
		{Name: name + "records a day", Value: float64(len(daily) * logs), Unit: "records"},
	}, err
}

func (f *idleFederation) now() time.Time {
	return f.began.Add(time.Duration(f.day.Load()) * 24 * time.Hour).UTC().Truncate(time.Millisecond)
}

func (f *idleFederation) open(dir string) error {
	signer, err := benchSigner()
	if err != nil {
		return err
	}
	log := &store.LogOptions{Origin: benchOrigin(), Signer: signer}
	f.store, err = store.Open(dir, store.Options{Log: log, Now: f.now})
	if err != nil {
		return err
	}
	f.log, err = confirmation.Open(confirmation.Options{
		Store: f.store, Origin: benchOrigin(), Key: nodeKey(), LookUp: f.lookUp, Now: f.now,
	})
	if err != nil {
		return errors.Join(err, f.store.Close())
	}
	return nil
}

// populate makes the domains and the other logs, each of which begins with its node's own key.
func (f *idleFederation) populate(ctx context.Context, logs, domains int) error {
	for i := range domains {
		domain := fmt.Sprintf("newsroom-%04d.example", i)
		f.domains[domain] = publishedKey(domain)
	}
	for i := 1; i < logs; i++ {
		l := &idleLog{origin: benchOrigin()}
		l.origin.Domain = fmt.Sprintf("node-%04d.example", i)
		own, err := f.observation(l.origin.Domain).Sign(nodeKey())
		if err == nil {
			err = f.store.OpenMirror(ctx, l.origin)
		}
		if err == nil {
			err = f.mirror(ctx, l, []protocol.Statement{own}, 0, 1)
		}
		if err != nil {
			return err
		}
		f.others = append(f.others, l)
	}
	return nil
}

// keyOfDomain returns a key that is the same in every run.
func keyOfDomain(domain string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte("mirnode benchmark key of " + domain))
	return ed25519.NewKeyFromSeed(seed[:])
}

func publishedKey(domain string) protocol.DomainKey {
	public := keyOfDomain(domain).Public().(ed25519.PublicKey)
	return protocol.DomainKey{
		Public: public, Fingerprint: protocol.Fingerprint(public), Channels: []protocol.Channel{protocol.DNS},
	}
}

func (f *idleFederation) lookUp(_ context.Context, domain string) (*discovery.Report, error) {
	return &discovery.Report{
		Domain: domain, Keys: []protocol.DomainKey{f.domains[domain]}, FetchedAt: f.now(),
		DNS: discovery.ChannelReport{Status: discovery.StatusOK, FetchedAt: f.now()},
	}, nil
}

func (f *idleFederation) observation(domain string) protocol.ObservationDraft {
	return protocol.ObservationDraft{
		Observer: benchOrigin().Domain, Network: benchOrigin().Network, Domain: domain, Key: publishedKey(domain),
		FirstSeen: f.began.UTC().Truncate(time.Millisecond), LastSeen: f.now(),
	}
}

// play lets the node check every domain and run its round, has the other nodes log the same, and
// returns the node's records of that day.
func (f *idleFederation) play(ctx context.Context, day int) ([]protocol.Statement, error) {
	f.day.Store(int64(day))
	var records []protocol.Statement
	for domain := range f.domains {
		logged, err := f.check(ctx, domain, day)
		if err != nil {
			return nil, err
		}
		records = append(records, logged...)
	}
	if day == 0 {
		if err := f.speakForTheRest(ctx, records); err != nil {
			return nil, err
		}
		records = nil
	}
	before := f.store.Stats().LastSeq
	if err := f.log.Round(ctx); err != nil {
		return nil, err
	}
	confirmations, err := f.store.Declarations(ctx, protocol.KindConfirmation, "", before, store.MaxLimit)
	if err != nil {
		return nil, err
	}
	for _, d := range confirmations {
		records = append(records, d.Declaration.(protocol.Statement))
	}
	return records, f.eachOther(func(l *idleLog) error { return f.mirror(ctx, l, records, 0, 1) })
}

// check does what the daily check of an issuer's domain does, and returns the records that it logged.
func (f *idleFederation) check(ctx context.Context, domain string, day int) (logged []protocol.Statement, err error) {
	log := func(s protocol.Statement, err error) error {
		if err == nil {
			logged = append(logged, s)
			_, err = f.log.AppendStatement(ctx, s)
		}
		return err
	}
	seen := f.observation(domain)
	deferred, err := f.log.Defer(ctx, &seen, false)
	if err == nil && !deferred {
		err = log(seen.Sign(nodeKey()))
	}
	if err != nil || day != 1 { // a sighting is logged once, after its first day
		return logged, err
	}
	sighting := protocol.DomainSightingDraft{
		Observer: seen.Observer, Network: seen.Network, IssuerID: "issuer_" + seen.Key.Fingerprint[:32], Domain: domain,
		Since: seen.FirstSeen, Until: f.now(), Issued: f.now(),
	}
	if deferred, err = f.log.DeferSighting(ctx, sighting); err == nil && !deferred {
		err = log(sighting.Sign(nodeKey()))
	}
	return logged, err
}

// speakForTheRest has each other node log as many first observations as this one did. They take the
// domains in turn, as their own choices would spread over all of them.
func (f *idleFederation) speakForTheRest(ctx context.Context, own []protocol.Statement) error {
	var all []protocol.Statement
	for domain := range f.domains {
		o, err := f.observation(domain).Sign(nodeKey())
		if err != nil {
			return err
		}
		all = append(all, o)
	}
	var next atomic.Int64
	return f.eachOther(func(l *idleLog) error {
		share, from := make([]protocol.Statement, len(own)), int(next.Add(int64(len(own))))
		for i := range share {
			share[i] = all[(from+i)%len(all)]
		}
		return f.mirror(ctx, l, share, 0, 1)
	})
}

// repeat has all logs repeat one day's records until the year is over.
func (f *idleFederation) repeat(ctx context.Context, daily []protocol.Statement) error {
	for day := playedDays; day < idleYearDays; day += daysAtOnce {
		days, ahead := min(daysAtOnce, idleYearDays-day), day-(playedDays-1)
		f.day.Store(int64(day + days))
		own, err := signAgain(benchOrigin(), daily, ahead, days)
		for i := 0; err == nil && i < len(own); i++ {
			_, err = f.store.AppendStatement(ctx, own[i])
		}
		if err == nil {
			err = f.eachOther(func(l *idleLog) error { return f.mirror(ctx, l, daily, ahead, days) })
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (f *idleFederation) eachOther(do func(*idleLog) error) error {
	var group errgroup.Group
	group.SetLimit(logsAtOnce)
	for _, l := range f.others {
		group.Go(func() error { return do(l) })
	}
	return group.Wait()
}

// mirror has another node log the records as [signAgain] returns them, and stores them.
func (f *idleFederation) mirror(ctx context.Context, l *idleLog, records []protocol.Statement, ahead, days int) error {
	records, err := signAgain(l.origin, records, ahead, days)
	if err != nil || len(records) == 0 {
		return err
	}
	start := l.tree.Size()
	entries, outcomes := make([]protocol.Entry, len(records)), make([]store.Outcome, len(records))
	for i, r := range records {
		entries[i] = protocol.NewEntry(r, f.now())
		outcomes[i] = store.Outcome{
			Index: l.tree.Size(), State: store.Held, Record: r,
			Provenance: store.Provenance{Channels: []protocol.Channel{protocol.DNS}},
		}
		l.tree.Append(translog.LeafHash(entries[i].Canonical()))
	}
	if err := f.store.AppendEntries(ctx, l.origin.String(), start, entries, l.tree.Root(), nil); err != nil {
		return err
	}
	return f.store.Process(ctx, l.origin.String(), start, outcomes)
}

// signAgain returns the records as the node of a log would sign them on some days in a row, the first of
// which is so many days ahead.
func signAgain(log protocol.Origin, records []protocol.Statement, ahead, days int) ([]protocol.Statement, error) {
	var all []protocol.Statement
	key := keyOfDomain(log.Domain)
	for day := ahead; day < ahead+days; day++ {
		for _, record := range records {
			var err error
			switch r := record.(type) {
			case *protocol.Observation:
				record, err = protocol.ObservationDraft{
					Observer: log.Domain, Network: log.Network, Domain: r.Domain, Key: r.Key,
					FirstSeen: r.FirstSeen, LastSeen: r.LastSeen.AddDate(0, 0, day),
				}.Sign(key)
			case *protocol.DomainSighting:
				record, err = protocol.DomainSightingDraft{
					Observer: log.Domain, Network: log.Network, IssuerID: r.IssuerID, Domain: r.Domain,
					Since: r.Since, Until: r.Until, Issued: r.Issued.AddDate(0, 0, day),
				}.Sign(key)
			case *protocol.Confirmation:
				draft := r.ConfirmationDraft
				draft.Log, draft.SeenAt = log, r.SeenAt.AddDate(0, 0, day)
				record, err = draft.Sign(key)
			}
			if err != nil {
				return nil, err
			}
			all = append(all, record)
		}
	}
	return all, nil
}

// megabytes returns the size of the store with its index.
func (f *idleFederation) megabytes(ctx context.Context) (float64, error) {
	err := f.store.FlushIndex(ctx)
	stats := f.store.Stats()
	return float64(stats.LogBytes+stats.IndexBytes) / 1e6, err
}
