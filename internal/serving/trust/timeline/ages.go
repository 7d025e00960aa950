package timeline

import (
	"maps"
	"slices"
	"sync"
	"time"

	"mirnode/internal/serving/trust/quorum"
)

// This file compares the keys of one domain. An intruder can publish any key, but cannot make observers
// have seen it last year. A key's age is therefore what an owner has and an intruder lacks.

// oneLook is how far apart one look-up may date two keys, because it dates each channel separately.
const oneLook = 250 * time.Millisecond

// Issued is what the issuers of a domain have signed about its keys. Anybody can list somebody else's key
// in an issuer, so Vouched and Renounced concern only keys that have themselves signed for that issuer.
type Issued struct {
	Vouched   []Handover           // To was anchored, and has vouched for the past of From
	Endorsed  []Handover           // From has endorsed To, which does not inherit its age
	Renounced map[string]time.Time // when the issuer's signed revocation of a key was logged
}

// DomainEvidence is what a node knows about all the keys of a domain. Node, Observers and Declared are as
// in [Evidence].
type DomainEvidence struct {
	Domain    string
	Node      string
	Observers *quorum.Electorate
	// Sightings returns the sightings of a key. It is called at most once for each key.
	Sightings func(fingerprint string) []Sighting
	// Keys returns the keys that observers have seen. It is called at most once, and only for a closure.
	Keys     func() []string
	Declared Declarations
	Issued   Issued
	Now      time.Time
}

// Domain answers questions that involve several keys of a domain. It is for one goroutine.
type Domain struct {
	e                                   DomainEvidence
	predecessors, successors, endorsers relation
	keys                                map[string]*seenKey
	observedKeys                        func() []string
}

// seenKey is a key's timeline together with each observer's sightings.
type seenKey struct {
	Key
	seen map[string]sightings
}

// OfDomain relates a domain's keys to each other. As with [Of], the order of the evidence does not matter.
func OfDomain(e DomainEvidence) *Domain {
	if observers := e.Observers.Present().Observers(); e.Node == "" && len(observers) == 1 {
		e = e.through(observers[0])
	}
	links := e.Declared.links()
	return &Domain{
		e: e, predecessors: predecessorsBy(links, e.Issued.Vouched), successors: successorsBy(links, e.Issued.Vouched),
		endorsers: predecessorsBy(e.Issued.Endorsed), keys: map[string]*seenKey{}, observedKeys: sync.OnceValue(e.Keys),
	}
}

// through lets the only named observer of a mirror stand in for the log that the mirror lacks. Otherwise no key would
// have an age there. The mirror's own look-ups still say what is published now.
func (e DomainEvidence) through(observer string) DomainEvidence {
	read := e.Sightings
	e.Node = observer
	e.Sightings = func(fingerprint string) []Sighting {
		seen := slices.Clone(read(fingerprint))
		for i := range seen {
			if seen[i].Unlogged {
				seen[i].Observer = observer
			}
		}
		return seen
	}
	return e
}

// voters returns evidence without a key, which counts votes as this node does.
func (d *Domain) voters() *Evidence { return &Evidence{Node: d.e.Node, Observers: d.e.Observers} }

func (d *Domain) key(fingerprint string) *seenKey {
	if d.keys[fingerprint] == nil {
		e := Evidence{
			Key: fingerprint, Node: d.e.Node, Observers: d.e.Observers, Sightings: d.e.Sightings(fingerprint),
			Declared: d.e.Declared,
		}
		d.keys[fingerprint] = &seenKey{Key: Of(e), seen: e.byObserver()}
	}
	return d.keys[fingerprint]
}

// firstSights returns when each observer first saw any of some keys.
func (d *Domain) firstSights(keys ...string) map[string]time.Time {
	first := map[string]time.Time{}
	for _, key := range keys {
		addFirstSights(first, d.key(key).seen)
	}
	return first
}

// firstSight returns when any observer first saw any of some keys, or the zero time.
func (d *Domain) firstSight(keys ...string) time.Time { return d.earliestOf(d.firstSights(keys...)) }

func (d *Domain) earliestOf(sights map[string]time.Time) time.Time {
	return d.voters().earliestReported(sights)
}

// age returns the earliest of some first sights that this node or a quorum supports, or the zero time.
func (d *Domain) age(sights map[string]time.Time) time.Time {
	return d.voters().earliestEstablished(sights)
}

// Reaches reports whether a key is old enough to act on a record that another key has signed, and that was
// logged at a time. Observers first look at a domain after its first record, so a key also reaches that
// far back if they saw it no later than the record's key. Both results are false while nothing shows that
// order, or while the node has not caught up with its observers' logs.
func (d *Domain) Reaches(key, signer string, logged time.Time, caughtUp bool) (reaches, known bool) {
	own := d.firstSights(d.predecessors.from(key)...)
	if age := d.age(own); !age.IsZero() && !logged.Before(age) {
		return true, true
	}
	other := d.firstSights(signer)
	if !caughtUp || d.earliestOf(other).IsZero() {
		return false, false
	}
	maps.DeleteFunc(other, func(observer string, first time.Time) bool { return !precedes(first, own[observer]) })
	return d.earliestOf(other).IsZero(), true
}

// precedes reports whether one sight came in an earlier look-up than another. The zero time means never.
func precedes(a, b time.Time) bool { return !a.IsZero() && (b.IsZero() || b.Sub(a) > oneLook) }
