package confirmation

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"mirnode/discovery"
	"mirnode/internal/base/wait"
	"mirnode/internal/reading/keyend"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
)

const (
	// maxKeys bounds the keys that a round confirms. It leaves numbers for keys that change.
	maxKeys = 12_000
	// maxKeysOfOwner bounds those below one registrable domain, because subdomains cost nothing. Keys
	// beyond either bound are logged as ordinary observations.
	maxKeysOfOwner = 256
	// giveUpAfter is how long after a key's last sight the rounds stop looking for it.
	giveUpAfter = 30 * 24 * time.Hour
	// parallelLookUps bounds the look-ups of a round that run at a time.
	parallelLookUps = 8
	// secondTry is the wait before a domain that did not answer is asked again. Giving up costs an
	// observation at every mirror, which one lost packet should not cause.
	secondTry = 30 * time.Second
	// untilOpen is the wait while the log takes no entries, for example just after a start.
	untilOpen = time.Second
	// maxOthers bounds the other nodes' observations of a domain that are searched for a key.
	maxOthers = 64
)

// key is a key that a round has to account for.
type key struct {
	name    keyName
	sights  []sight // newest first, and not empty
	found   bool    // the round's look-up found it
	missing bool    // the domain answered without it, which the observer logs
}

func (k *key) latest() *protocol.Observation { return k.sights[0].Observation }

func (k *key) draft() protocol.ObservationDraft {
	o := k.latest()
	return protocol.ObservationDraft{
		Observer: o.Observer, Network: o.Network(), Domain: o.Domain, Key: o.Key, DNSSEC: o.DNSSEC,
		FirstSeen: o.FirstSeen, LastSeen: o.LastSeen,
	}
}

// step runs a round if one is due, and returns the time until the next.
func (l *Log) step(ctx context.Context) (time.Duration, error) {
	if open := l.o.Store.Ready() == nil; !open {
		return untilOpen, nil
	}
	if l.lastRound.IsZero() {
		r, err := l.readRoster(ctx)
		if err != nil {
			return 0, err
		}
		if len(r.ever) == 0 && len(l.deferred.all()) == 0 {
			return view.Idle, nil
		}
		l.lastRound = r.confirmedAt
	}
	now := l.o.Now()
	if age := now.Sub(l.lastRound); age >= 0 && age < protocol.ObservationRefresh {
		return protocol.ObservationRefresh - age, nil
	}
	if err := l.Round(ctx); err != nil {
		return 0, err
	}
	l.lastRound = now
	return 0, nil
}

// Round looks the domains up again, and logs what it finds. [Log.Job] calls it once a day, and
// nothing else may call it while that job runs. A round that fails can be repeated, because the
// deferred records are forgotten last. The error is the store's or the context's.
func (l *Log) Round(ctx context.Context) error {
	waiting := l.deferred.all()
	r, err := l.readRoster(ctx)
	if err != nil {
		return err
	}
	keys, err := l.keysToAccountFor(ctx, r, waiting)
	if err != nil {
		return err
	}
	began := l.o.Now().UTC().Truncate(time.Millisecond)
	// These were seen while the clock was ahead, and peers would refuse a record about them.
	keys = slices.DeleteFunc(keys, func(k *key) bool { return k.latest().LastSeen.After(began) })
	if err := l.lookUp(ctx, chooseKeys(keys, began), began); err != nil {
		return err
	}
	var found []*key
	for _, k := range keys {
		if err := l.logLastSight(ctx, k); err != nil {
			return err
		}
		if k.found {
			found = append(found, k)
		}
	}
	if sightings := sightingsIn(waiting, began); len(found)+len(sightings) > 0 {
		for _, draft := range r.drafts(l.o.Origin, began, found, sightings) {
			if err := appendSigned(ctx, l, draft.Sign); err != nil {
				return err
			}
		}
	}
	return l.deferred.remove(ctx, withoutMissing(waiting, keys))
}

// keysToAccountFor returns the keys of the rosters and then the deferred ones, unless they are gone.
func (l *Log) keysToAccountFor(ctx context.Context, r *roster, waiting []protocol.Statement) ([]*key, error) {
	names := slices.Clone(r.ever)
	for _, s := range waiting {
		if o, ok := s.(*protocol.Observation); ok {
			names = append(names, keyName{o.Domain, o.Key.Fingerprint})
		}
	}
	var keys []*key
	read := make(map[keyName]bool, len(names))
	for _, name := range names {
		if read[name] {
			continue
		}
		read[name] = true
		sights, err := l.sights(ctx, name.domain, name.fingerprint)
		if err != nil {
			return nil, err
		}
		if len(sights) > 0 && !sights[0].Gone {
			keys = append(keys, &key{name: name, sights: sights})
		}
	}
	return keys, nil
}

// chooseKeys returns the keys to look for, by domain. Those that were listed first have precedence.
func chooseKeys(keys []*key, now time.Time) map[string][]*key {
	byDomain, ofOwner, total := make(map[string][]*key), make(map[string]int), 0
	for _, k := range keys {
		owner := quorum.ByRegistrableDomain.Owner(k.name.domain)
		wanted := now.Sub(k.latest().LastSeen) <= giveUpAfter && !keyend.LongExpired(k.latest().Key, now)
		if wanted && total < maxKeys && ofOwner[owner] < maxKeysOfOwner {
			byDomain[k.name.domain] = append(byDomain[k.name.domain], k)
			ofOwner[owner]++
			total++
		}
	}
	return byDomain
}

// lookUp asks each domain for its keys, and asks once more if a key would otherwise be given up.
// The error is the context's.
func (l *Log) lookUp(ctx context.Context, byDomain map[string][]*key, began time.Time) error {
	ask := func(wanted func(*key) bool) {
		var asking errgroup.Group
		asking.SetLimit(parallelLookUps)
		for domain, keys := range byDomain {
			if slices.ContainsFunc(keys, wanted) {
				asking.Go(func() error { l.ask(ctx, domain, keys, began); return nil })
			}
		}
		_ = asking.Wait() // a look-up that fails leaves its keys as they are
	}
	ask(func(*key) bool { return true })
	for _, keys := range byDomain {
		if slices.ContainsFunc(keys, (*key).needsLastSight) && wait.For(ctx, secondTry) {
			ask((*key).needsLastSight)
			break
		}
	}
	return ctx.Err()
}

// ask looks one domain up, and notes the result in its keys.
func (l *Log) ask(ctx context.Context, domain string, keys []*key, began time.Time) {
	report, err := l.o.LookUp(ctx, domain)
	if err != nil {
		return
	}
	for _, k := range keys {
		k.found = seenSince(report, k.latest().Key, began)
		k.missing = report.Gone(k.name.fingerprint, k.latest().Key.Channels)
	}
}

// seenSince reports whether a channel that was read at or after a time has the key, with the same
// expiry. A report also has the earlier keys of a channel that did not answer, which do not count.
func seenSince(r *discovery.Report, want protocol.DomainKey, since time.Time) bool {
	read := func(channel protocol.Channel) bool {
		c := &r.WellKnown
		if channel == protocol.DNS {
			c = &r.DNS
		}
		return c.Status == discovery.StatusOK && !c.FetchedAt.Before(since)
	}
	return slices.ContainsFunc(r.Keys, func(k protocol.DomainKey) bool {
		return k.Fingerprint == want.Fingerprint && k.Expires.Truncate(time.Millisecond).Equal(want.Expires) &&
			slices.ContainsFunc(k.Channels, read)
	})
}

// needsLastSight reports whether the round has no news of a key whose last sight is not in the log as
// an ordinary observation.
func (k *key) needsLastSight() bool {
	return !k.found && !k.missing && k.sights[0].source != inObservation
}

// logLastSight logs an ordinary observation of a key that is not confirmed. It also does so for a key
// of which no log has one, since domains watch those for keys that somebody else has published.
func (l *Log) logLastSight(ctx context.Context, k *key) error {
	needed := k.needsLastSight()
	if k.found && len(k.sights) == 1 && k.sights[0].source == inDeferred {
		others, _, err := l.o.Store.Observations(ctx, k.name.domain, maxOthers, "")
		if err != nil {
			return fmt.Errorf("reading the observations of a domain: %w", err)
		}
		needed = true
		for _, o := range others {
			needed = needed && o.Key.Fingerprint != k.name.fingerprint
		}
	}
	if !needed {
		return nil
	}
	return appendSigned(ctx, l, k.draft().Sign)
}

// sightingsIn returns the sightings among the deferred records, none of them ending after a time.
func sightingsIn(waiting []protocol.Statement, at time.Time) (drafts []protocol.DomainSightingDraft) {
	notAfter := func(t time.Time) time.Time { return time.UnixMilli(min(t.UnixMilli(), at.UnixMilli())) }
	for _, record := range waiting {
		if s, ok := record.(*protocol.DomainSighting); ok {
			drafts = append(drafts, protocol.DomainSightingDraft{
				IssuerID: s.IssuerID, Domain: s.Domain, Since: notAfter(s.Since), Until: notAfter(s.Until),
			})
		}
	}
	return drafts
}

// withoutMissing leaves out the observations of missing keys. The observer needs those until it has
// logged that the keys are gone.
func withoutMissing(waiting []protocol.Statement, keys []*key) []protocol.Statement {
	missing := make(map[keyName]bool)
	for _, k := range keys {
		missing[k.name] = k.missing
	}
	return slices.DeleteFunc(waiting, func(s protocol.Statement) bool {
		o, ok := s.(*protocol.Observation)
		return ok && missing[keyName{o.Domain, o.Key.Fingerprint}]
	})
}
