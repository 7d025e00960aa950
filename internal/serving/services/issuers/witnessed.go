package issuers

import (
	"context"
	"slices"
	"time"

	"mirnode/protocol"
)

// maxWitnessedPeriods bounds the periods of one issuer whose anchors are taken from observers.
const maxWitnessedPeriods = 8

// adoptAnchors takes from observers which of an issuer's keys its domains published in the periods that
// this node has missed. Without that, a late node would let the home end what such a key has signed.
func (d *Directory) adoptAnchors(ctx context.Context, record *protocol.Issuer, periods []period) error {
	if d.options.Attestations == nil || d.options.Attestations.Published == nil {
		return nil
	}
	left := maxWitnessedPeriods
	for i, p := range periods {
		if replaced := i+1 < len(periods) && periods[i+1].domain != ""; replaced && p.attested == nil {
			p.attested = d.ownAttestation(record.ID, p.domain)
		}
		if p.attested == nil || left == 0 {
			continue
		}
		left--
		lasts := i == len(periods)-1 && d.isConfirmed(record.ID)
		held := p.attested.until
		if move := d.Left([]byte(record.ID)); move != nil && move.Domain == p.domain {
			held = later(held, move.Time) // observers log nothing between a sighting's first day and its end
		}
		for k := range record.Keys {
			fingerprint := record.Keys[k].Fingerprint
			since, until, err := d.options.Attestations.Published(ctx, p.domain, fingerprint)
			if err != nil {
				return err
			}
			// A key that the domain published only under another owner says nothing about this issuer.
			if until.After(p.attested.since.Add(-sinceTolerance)) && (lasts || since.Before(held)) {
				if p.domain != record.Domain {
					if until, err = d.formerKeyEnd(ctx, p, fingerprint, until); err != nil {
						return err
					}
				}
				d.options.Anchors.Witnessed(record.ID, record.Home, p.domain, fingerprint, until)
			}
		}
	}
	return nil
}

// ownAttestation returns the time for which this node has watched an issuer hold a former domain, or nil. Its
// last checks may have failed, so it may still have missed keys of that time.
func (d *Directory) ownAttestation(id, domain string) *attestation {
	d.mu.Lock()
	defer d.mu.Unlock()
	seen, _ := d.lastEnded(id, domain)
	if !seen.watched() || seen.missedEnd() {
		return nil
	}
	return &attestation{since: seen.FirstSeen, until: seen.End}
}

// adoptEndedKeys takes from observers the keys that a confirmed domain has published and ended unseen by
// this node: while the node was away, or in the day before it first saw the domain. Observers log no sighting
// on a domain's first day, so adoptAnchors would miss those keys.
func (d *Directory) adoptEndedKeys(ctx context.Context, check *domainCheck, record *protocol.Issuer) error {
	observers := d.options.Attestations
	if observers == nil || observers.Published == nil || observers.KeyEnded == nil {
		return nil
	}
	d.mu.Lock()
	notBefore := later(check.verifiedAt, check.firstSeen.Add(-sinceTolerance))
	absent := slices.DeleteFunc(fingerprintsOf(record), func(key string) bool { return slices.Contains(check.anchors, key) })
	d.mu.Unlock()
	for _, key := range absent {
		_, until, err := observers.Published(ctx, check.domain, key)
		if err != nil {
			return err
		}
		if !until.After(notBefore) {
			continue
		}
		ended, err := observers.KeyEnded(ctx, check.domain, key)
		if err != nil {
			return err
		}
		if ended {
			d.options.Anchors.Witnessed(record.ID, record.Home, check.domain, key, until)
		}
	}
	return nil
}

// formerKeyEnd returns until when a key counts for a domain that the issuer no longer has. Observers
// look about once a day, so their last sight of the key can precede the issuer's last statements and
// its signed change of domain. Unless they have seen the key end, it therefore counts for a day longer
// than they saw either the key or the issuer's token.
func (d *Directory) formerKeyEnd(ctx context.Context, p period, key string, witnessed time.Time) (time.Time, error) {
	if d.options.Attestations.KeyEnded == nil {
		return witnessed, nil
	}
	ended, err := d.options.Attestations.KeyEnded(ctx, p.domain, key)
	if err != nil || ended {
		return witnessed, err
	}
	return later(witnessed, p.attested.until).Add(protocol.ObservationRefresh), nil
}

// isConfirmed reports whether this node finds an issuer's token at its present domain.
func (d *Directory) isConfirmed(id string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	check := d.byIssuer[id]
	return check != nil && check.isConfirmed()
}
