package issuers

import (
	"context"
	"slices"
	"time"

	"mirnode/internal/serving/trust/quorum"
	"mirnode/protocol"
	"mirnode/store"
)

// maxAttestations bounds the logged sightings of one issuer by one observer that are read. An
// honest observer logs two for each sighting that it keeps, and one for each gap that has closed.
const maxAttestations = 200

// Attestations is how nodes share their sightings. DNS has no memory, so a node that joins late
// cannot see that an issuer once held a domain, or since when. Each node therefore logs a sighting
// when it has lasted for a day, and again when it ends. A node that missed that time believes what
// a quorum of observers has logged.
type Attestations struct {
	// Log signs a sighting, which lacks the observer, the network and the time of issue, and appends it
	// to this node's log.
	Log func(ctx context.Context, draft protocol.DomainSightingDraft) error
	// Defer is offered a sighting that still lasts before Log is, and reports whether it will list
	// the sighting in a [protocol.Confirmation] instead. It may be nil.
	Defer func(ctx context.Context, draft protocol.DomainSightingDraft) (bool, error)
	// Read is (*store.Store).Declarations.
	Read func(ctx context.Context, kind protocol.Kind, term string, after uint64, limit int) (
		[]store.LoggedDeclaration, error)
	// Observers returns the domains of the nodes whose word counts.
	Observers func() []string
	// Electorate also has the past and inherited observers. If it is set, it decides about the past in place
	// of Observers and Quorum.
	Electorate func() *quorum.Electorate
	// Published returns the time during which a quorum of them saw a domain publish a key, or zero
	// times. If it is nil, only the anchors that this node has seen itself count.
	Published func(ctx context.Context, domain, fingerprint string) (since, until time.Time, err error)
	// KeyEnded reports whether a domain is known to have withdrawn or revoked a key. If it is nil, every
	// key ends at the time that Published returns.
	KeyEnded func(ctx context.Context, domain, fingerprint string) (bool, error)
	// Quorum is how many observers must agree. At least 2 must. Observers below one registrable domain
	// count as one, and so do those below the suffix of one company, such as github.io.
	Quorum int
}

// attestation is the time for which a quorum of observers has seen a domain vouch for an issuer.
type attestation struct {
	since, until time.Time
	received     time.Time // when the latest of their statements reached this node
	// cameLate means that this node received the issuer's claim to the domain too late to have seen
	// for itself that the token was missing before since.
	cameLate bool
}

// start returns the earliest time for which the attestation counts. It reaches back as far as a sighting of
// this node would, unless this node could check that time itself. others are the sightings of other holders.
func (a *attestation) start(others []Sighting) time.Time {
	observed := a.since.Add(-sinceTolerance)
	if !a.cameLate {
		return observed
	}
	cameAfter := func(other Sighting) bool { return !other.FirstSeen.Before(a.since) }
	// This node may have noticed the end of an earlier holder only after the observers saw the new one.
	start := windowStart(Sighting{FirstSeen: a.until}, slices.DeleteFunc(slices.Clone(others), cameAfter))
	if start.After(observed) {
		return observed
	}
	return start
}

// withAttestations returns a copy of the periods with what observers say about those whose start
// or end this node has not seen itself.
func (d *Directory) withAttestations(ctx context.Context, id string, periods []period) ([]period, error) {
	if d.options.Attestations == nil || !d.missedAny(id, periods) {
		return periods, nil
	}
	observers := d.options.Attestations.electorate()
	votes, err := d.readVotes(ctx, id, observers.Observers())
	if err != nil {
		return nil, err
	}
	periods = slices.Clone(periods)
	for i := range periods {
		a := agreed(observers, votes[periods[i].domain])
		if a != nil {
			claim := periods[i].first
			d.readArrival(ctx, &claim)
			a.cameLate = claim.at.After(a.since.Add(-sinceTolerance))
		}
		periods[i].attested = a
	}
	return periods, nil
}

func (a *Attestations) electorate() *quorum.Electorate {
	if a.Electorate == nil {
		return quorum.New(a.Quorum, quorum.ByZone, a.Observers()...)
	}
	return a.Electorate().By(quorum.ByZone)
}

// counts reports whether a record lies within the part of an observer's logs that has a vote.
func (a *Attestations) counts(observer string, positions []store.LogPosition) bool {
	if a.Electorate == nil {
		return true
	}
	observers := a.Electorate()
	within := func(p store.LogPosition) bool { return !observers.Excludes(observer, p.Origin, p.Index) }
	return slices.ContainsFunc(positions, within)
}

// missedAny reports whether a period has a domain that this node did not confirm, or see end, in
// good time.
func (d *Directory) missedAny(id string, periods []period) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.ContainsFunc(periods, func(p period) bool {
		return p.domain != "" && !slices.ContainsFunc(d.sightings(id, p.domain), func(s Sighting) bool {
			lookedBack := s.End.Equal(s.FirstSeen) // which shows nothing about the keys of that time
			return !lookedBack && s.FirstSeen.Sub(p.verifiedAt) <= sinceTolerance && !s.missedEnd()
		})
	})
}

// readVotes returns what observers have logged about an issuer, by the issuer's domain and then by
// observer.
func (d *Directory) readVotes(
	ctx context.Context, id string, observers []string,
) (map[string]map[string]attestation, error) {
	votes := make(map[string]map[string]attestation)
	firstArrival := make(map[string]time.Time) // of any other observer's sighting, by domain
	for _, observer := range observers {
		found, err := d.options.Attestations.readSightings(ctx, observer, id)
		if err != nil {
			return nil, err
		}
		for _, s := range found {
			if observer == d.options.Home && d.remembers(s) {
				continue // it counts directly
			}
			if observer != d.options.Home {
				firstArrival[s.Domain] = earlier(firstArrival[s.Domain], s.received)
			}
			if votes[s.Domain] == nil {
				votes[s.Domain] = make(map[string]attestation)
			}
			vote, voted := votes[s.Domain][observer]
			if !voted || s.Since.Before(vote.since) {
				vote.since = s.Since
			}
			if !voted || s.Until.After(vote.until) {
				vote.until, vote.received = s.Until, s.received
			}
			votes[s.Domain][observer] = vote
		}
	}
	// A sighting that peers have returned to this node has the time of its entry in the log, although the
	// issuer's statements have only just arrived again. It therefore counts as received no earlier than the
	// first sighting by another observer. With any later one, an observer could extend the time for backdating.
	for domain, byObserver := range votes {
		if own, voted := byObserver[d.options.Home]; voted {
			own.received = later(own.received, firstArrival[domain])
			byObserver[d.options.Home] = own
		}
	}
	return votes, nil
}

// remembers reports whether this node's state goes back to a sighting in its own log. After a restore it may
// not, because peers return only the log.
func (d *Directory) remembers(logged receivedSighting) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.ContainsFunc(d.sightings(logged.IssuerID, logged.Domain), func(s Sighting) bool {
		return !asAnswered(s.FirstSeen).After(logged.Until)
	})
}

// receivedSighting is an observer's sighting, and when it reached this node.
type receivedSighting struct {
	protocol.DomainSightingDraft
	received time.Time
}

// readSightings returns an observer's sightings of an issuer, whether logged alone or in a list.
func (a *Attestations) readSightings(ctx context.Context, observer, id string) (all []receivedSighting, _ error) {
	for _, kind := range []protocol.Kind{protocol.KindDomainSighting, protocol.KindConfirmation} {
		found, err := a.Read(ctx, kind, protocol.SightingTerm(observer, id), 0, maxAttestations)
		if err != nil {
			return nil, err
		}
		for _, logged := range found {
			signer, sightings := sightingsIn(logged.Declaration)
			for _, s := range sightings {
				if signer == observer && s.IssuerID == id && a.counts(observer, logged.Positions) {
					all = append(all, receivedSighting{s, logged.IngestedAt})
				}
			}
		}
	}
	return all, nil
}

// sightingsIn returns the sightings that a record states, and their observer.
func sightingsIn(record protocol.Record) (observer string, _ []protocol.DomainSightingDraft) {
	switch r := record.(type) {
	case *protocol.DomainSighting:
		return r.Observer, []protocol.DomainSightingDraft{
			{IssuerID: r.IssuerID, Domain: r.Domain, Since: r.Since, Until: r.Until},
		}
	case *protocol.Confirmation:
		return r.Log.Domain, r.Sightings
	}
	return "", nil
}

// agreed returns the widest span whose start and end a quorum of the votes supports, or nil.
func agreed(observers *quorum.Electorate, votes map[string]attestation) *attestation {
	start, reached := quorum.Agreed(observers, votes, func(a, b attestation) int { return a.since.Compare(b.since) })
	end, _ := quorum.Agreed(observers, votes, func(a, b attestation) int { return b.until.Compare(a.until) })
	if !reached || end.until.Before(start.since) {
		return nil
	}
	return &attestation{since: start.since, until: end.until, received: end.received}
}

// adoptAttestation dates a confirmed check back to when observers first saw the domain vouch for
// the issuer. The caller holds mu.
func (d *Directory) adoptAttestation(id string, periods []period) {
	check, present := d.byIssuer[id], periods[len(periods)-1]
	if check == nil || !check.isConfirmed() || check.domain != present.domain || present.attested == nil ||
		check.attested.Equal(present.attested.since) {
		return
	}
	if before, ended := d.lastEnded(id, check.domain); ended && !check.resumes(before) {
		return // this node has seen for itself that the earlier years do not count
	}
	check.attested = present.attested.since
	d.list(check)
	d.unsaved.Add(id)
}

// refreshAttestation is adoptAttestation for an issuer that nobody has looked up, whose age still
// shows in the namesakes of others.
func (d *Directory) refreshAttestation(ctx context.Context, record *protocol.Issuer) {
	periods, err := d.withAttestations(ctx, record.ID, extend(nil, record, 0))
	if err != nil {
		d.options.Logger.Warn("cannot read the sightings of an issuer's domain", "issuer", record.ID, "error", err)
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.adoptAttestation(record.ID, periods)
}
