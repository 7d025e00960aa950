package issuers

import (
	"context"
	"errors"
	"slices"
	"time"

	"mirnode/internal/serving/view"
	"mirnode/protocol"
)

// This file logs this node's own sightings. The log may take no entries for a while, and the node may
// stop during that time. So only the IDs of issuers wait in memory. What is to be logged follows from
// the saved sightings and from the log itself.

// attestRetry is how long the node waits before it tries again to append a sighting to its log.
const attestRetry = 5 * time.Second

// attestSoon asks the background job to log any of an issuer's sightings that are not in the log yet.
func (d *Directory) attestSoon(id string) {
	if d.options.Attestations != nil && !d.follows() {
		d.unattested.Add(id)
	}
}

// attestAgain marks the issuers whose sightings may have been waiting when the node stopped.
func (d *Directory) attestAgain() {
	for id := range d.past.byIssuer {
		d.attestSoon(id)
	}
	for _, check := range d.byIssuer {
		if d.owesLasting(check) {
			d.attestSoon(check.id)
		}
	}
}

func (d *Directory) attestJob() view.Job {
	return view.Job{
		Failure: "cannot log a sighting of a domain",
		Step:    view.Once(d.attestAll), Wake: &d.wakeAttest, Retry: attestRetry,
	}
}

// attestAll stops at the first error, because a log that refuses one sighting would refuse them all.
func (d *Directory) attestAll(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	return d.unattested.Drain(ctx, func(ctx context.Context, id string) error {
		err := d.attestEnded(ctx, id)
		if err == nil {
			err = d.attestLasting(ctx, id)
		}
		if err != nil {
			stop()
		}
		return err
	})
}

// attestEnded logs those of an issuer's ended sightings that the log lacks. They are never deferred,
// because a node that skips confirmations cannot do without them.
func (d *Directory) attestEnded(ctx context.Context, id string) error {
	logged, err := d.options.Attestations.readSightings(ctx, d.own, id)
	if err != nil {
		return err
	}
	if len(logged) >= maxAttestations {
		return nil // no node would read another one
	}
	for _, draft := range d.endedDrafts(id) {
		covers := func(s receivedSighting) bool {
			return s.Domain == draft.Domain && !s.Since.After(draft.Since) && !s.Until.Before(draft.Until)
		}
		if slices.ContainsFunc(logged, covers) {
			continue
		}
		if err := d.skipInvalid(id, d.options.Attestations.Log(ctx, draft)); err != nil {
			return err
		}
	}
	return nil
}

// endedDrafts returns what the log should say about an issuer's ended sightings. Ends are rate-limited,
// so no draft goes beyond the latest end that was within the limit. A sighting that consists of a single
// DNS query is left out.
func (d *Directory) endedDrafts(id string) (drafts []protocol.DomainSightingDraft) {
	d.mu.Lock()
	defer d.mu.Unlock()
	past := d.past.byIssuer[id]
	for _, s := range past.Sightings {
		if until := earlier(s.End, past.Gaps[s.Domain].LoggedEnd); until.After(s.FirstSeen) {
			drafts = append(drafts, s.draft(id, until))
		}
	}
	return drafts
}

// owesLasting reports whether a check, which may be nil, has a sighting that is not logged although it
// has lasted long enough for other nodes to doubt the home's time. The caller holds mu.
func (d *Directory) owesLasting(check *domainCheck) bool {
	return check != nil && !check.logged && check.lastSeen.Sub(check.firstSeen) >= sinceTolerance/2 &&
		len(d.byZone[check.zone]) <= maxPastOfZone
}

// attestLasting logs or defers the sighting at an issuer's present domain, if that is due.
func (d *Directory) attestLasting(ctx context.Context, id string) error {
	d.mu.Lock()
	check := d.byIssuer[id]
	if !d.owesLasting(check) {
		d.mu.Unlock()
		return nil
	}
	seen := check.sighting()
	d.mu.Unlock()

	if err := d.options.Attestations.logOrDefer(ctx, seen.draft(id, seen.LastSeen)); err != nil {
		return d.skipInvalid(id, err)
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	if check.firstSeen.Equal(seen.FirstSeen) { // otherwise the sighting has ended meanwhile
		check.logged = true
		d.unsaved.Add(id)
	}
	return nil
}

func (a *Attestations) logOrDefer(ctx context.Context, draft protocol.DomainSightingDraft) error {
	if a.Defer != nil {
		if deferred, err := a.Defer(ctx, draft); deferred || err != nil {
			return err
		}
	}
	return a.Log(ctx, draft)
}

// skipInvalid warns of a sighting that cannot be signed, for example because the clock was set back,
// so that it does not hold up the others. It returns any other error.
func (d *Directory) skipInvalid(id string, err error) error {
	if _, invalid := errors.AsType[*protocol.Error](err); !invalid {
		return err
	}
	d.options.Logger.Warn("cannot sign a sighting of a domain", "issuer", id, "error", err)
	return nil
}

// draft returns the statement of a sighting up to a time, in the whole milliseconds that the log has.
func (s *Sighting) draft(id string, until time.Time) protocol.DomainSightingDraft {
	return protocol.DomainSightingDraft{
		IssuerID: id, Domain: s.Domain, Since: asAnswered(s.known()), Until: asAnswered(until),
	}
}
