package issuers

import (
	"context"
	"time"

	"mirnode/protocol"
)

// age is what this node knows about the time at which an issuer verified its domain. The true time
// lies between notBefore and since. The two are equal unless the node came late and has no quorum.
type age struct {
	since     time.Time // the time that answers show; this node has evidence for it
	claimed   time.Time // the time according to the issuer's home
	notBefore time.Time // the claimed time, or a later one if this node can rule that out
}

// firstSight reports whether since is only the time at which the token was first seen.
func (a age) firstSight() bool { return a.since.After(a.claimed) }

// recentAt reports whether the domain is known to be new.
func (a age) recentAt(now time.Time) bool { return now.Sub(a.notBefore) < recentFor }

// overlaps reports whether either of two domains may have been verified first.
func (a age) overlaps(b age) bool { return a.notBefore.Before(b.since) && b.notBefore.Before(a.since) }

// joined returns the age of an issuer that has a right to both ages. Either may be the zero value.
func (a age) joined(b age) age {
	return age{
		since:     earlier(a.since, b.since),
		claimed:   earlier(a.claimed, b.claimed),
		notBefore: earlier(a.notBefore, b.notBefore),
	}
}

func (a age) equal(b age) bool {
	return a.since.Equal(b.since) && a.claimed.Equal(b.claimed) && a.notBefore.Equal(b.notBefore)
}

// age returns the age that a sighting supports. A home that dates a verification back must not pass
// for one whose past this node has missed, so the node's evidence limits what the home can claim.
func (s *Sighting) age() age {
	a := age{since: s.since(), claimed: asAnswered(s.VerifiedAt)}
	a.notBefore = earlier(a.since, later(a.claimed, later(s.ClaimLogged, s.Absent)))
	return a
}

// predatesClaim reports whether this node saw the token long before the time of verification that the
// home now states. Older homes state a new time after every gap.
func (s *Sighting) predatesClaim() bool { return s.VerifiedAt.Sub(s.FirstSeen) > sinceTolerance }

// age returns the age of a confirmed check's domain, including what the issuer has inherited.
func (c *domainCheck) age() age {
	seen := c.sighting()
	return seen.age().joined(c.inherited)
}

func (s *State) setAge(a age) {
	s.age = a
	s.Since = a.since
}

// inherit gives an ID's present domain an age that the issuer has earned elsewhere, for example
// before a move, so that the lists of namesakes show it too. The caller holds mu.
func (d *Directory) inherit(id, domain string, a age) {
	check := d.byIssuer[id]
	if check == nil || !check.isConfirmed() || check.domain != domain || check.inherited.equal(a) {
		return
	}
	check.inherited = a
	d.list(check)
	d.generation.Add(1)
	d.unsaved.Add(id)
}

// orderUnknown reports whether this node cannot tell which of two issuers verified its domain
// first. The caller holds mu.
func (d *Directory) orderUnknown(a, b string) bool {
	first, second := d.byIssuer[a], d.byIssuer[b]
	if first == nil || second == nil || !first.isConfirmed() || !second.isConfirmed() {
		return false
	}
	return first.age().overlaps(second.age())
}

// noteClaim finds out when the home first logged a verification whose start this node has not seen.
func (d *Directory) noteClaim(ctx context.Context, check *domainCheck, record *protocol.Issuer) {
	d.mu.Lock()
	seen := check.sighting()
	d.mu.Unlock()
	if earlier(seen.known(), d.options.Now()).Sub(seen.VerifiedAt) <= sinceTolerance {
		return
	}
	logged, err := d.claimLogged(ctx, record, seen.Domain, seen.VerifiedAt)
	if err != nil {
		d.options.Logger.Warn("cannot read when a verification was logged", "issuer", record.ID, "error", err)
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if check.isConfirmed() && !check.claimLogged.Equal(logged) {
		d.generation.Add(1)
	}
	check.claimLogged = logged
}

// claimLogged returns when the first of an issuer's records was logged that has a verification. If
// no record that is read has it, the latest record stands in.
func (d *Directory) claimLogged(
	ctx context.Context, latest *protocol.Issuer, domain string, verifiedAt time.Time,
) (time.Time, error) {
	first := latest
	if latest.Sequence > 1 {
		visit := func(r *protocol.Issuer, _ uint64) {
			if r.Domain == domain && r.VerifiedAt.Equal(verifiedAt) {
				first = r
			}
		}
		if _, err := d.options.Store.VisitIssuerRecords(ctx, latest.ID, maxRecordsRead, visit); err != nil {
			return time.Time{}, err
		}
	}
	if d.options.LoggedAt == nil {
		return first.Issued, nil
	}
	return d.options.LoggedAt(ctx, first)
}

// refreshInherited works out the age that an issuer inherits, even if nobody looks it up, because
// that age shows in the namesakes of others.
func (d *Directory) refreshInherited(ctx context.Context, check *domainCheck) {
	d.mu.Lock()
	seen := check.sighting()
	d.mu.Unlock()
	id := check.id
	if !seen.predatesClaim() && !d.ledger.concerns(id) && !d.options.Anchors.Of(id).HasChanges() {
		return
	}
	if _, err := d.Issuer(ctx, id); err != nil && ctx.Err() == nil {
		d.options.Logger.Warn("cannot read the earlier IDs of an issuer", "issuer", id, "error", err)
	}
}
