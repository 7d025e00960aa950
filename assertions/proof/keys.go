package proof

import (
	"cmp"
	"slices"
	"time"

	"mirnode/assertions/proof/internal/evidence"
	"mirnode/internal/reading/keyend"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// This file finds the keys that a domain vouches for, as the input of package position. Only a home's log
// can date a declaration. One without such a date counts as signed just now, as a thief may have done.

// The ends of the time in which records are logged.
var (
	longAgo   = time.UnixMilli(1)
	endOfTime = time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC)
)

// useKeysOf makes a domain the issuer's. The warnings are what unconfirmed domains say about its keys.
func (d *dossier) useKeysOf(domain publication, warnings ...position.Key) {
	present := d.present()
	d.domain = domain
	d.former = map[string]*dossier{}
	d.issuer = position.Issuer{
		ID: present.ID, Domain: domain.name, Status: present.Status, Reported: map[string]time.Time{},
		Keys: append(d.domainKeys(domain), warnings...),
	}
	if present.Status == protocol.IssuerVerified && present.VerifiedBy == protocol.ByDomain {
		d.issuer.Status = protocol.IssuerUnverified // the domain decides that
	}
	d.openThefts = map[string]theft{}
	for _, key := range d.keys() {
		if t := d.theftOf(domain, key.Fingerprint); !t.earliest.Equal(t.latest) {
			d.openThefts[key.Fingerprint] = t
		}
		if revoked, compromised := d.redated(key.Fingerprint); !revoked.IsZero() {
			d.issuer.Reported[key.Fingerprint] = earliest(revoked, compromised)
		}
		d.issuer.Endorsements = append(d.issuer.Endorsements, d.endorsementsBy(key)...)
	}
	d.keyring = position.NewKeyring(d.issuer.Keys, d.issuer.Endorsements)
}

// domainKeys returns those of the issuer's keys that a domain publishes, or has declared stolen. A key
// that it has revoked vouches for nothing by being published.
//
// DNS does not show the past, but a domain that reports the theft of a key says that the key was its own
// until then. That counts only if a token names the issuer, because a thief can give the key to any other.
// A report by an unrelated key says no such thing, since it may be about a key that the domain never had.
func (d *dossier) domainKeys(domain publication) (keys []position.Key) {
	for _, listed := range d.keys() {
		stolen := d.theftOf(domain, listed.Fingerprint)
		key := position.Key{Fingerprint: listed.Fingerprint, Unseen: true, Stolen: stolen.since}
		for _, own := range domain.keys {
			if own.Fingerprint != key.Fingerprint {
				continue
			}
			key.Unseen, key.Removed = false, keyend.Published(own).First()
			if revokedIn(d.dns.store.DeclaredByDomain(own.Public), domain.name) {
				key.Removed = longAgo
			}
		}
		gone := key.Unseen || key.Removed.Equal(longAgo)
		if gone && domain.hasTokens && !stolen.latest.IsZero() {
			key.Unseen, key.Removed = false, stolen.reported
		}
		if !key.Unseen || !key.Stolen.IsZero() {
			keys = append(keys, key)
		}
	}
	return keys
}

// endorsementsBy returns what a key has endorsed while it was safe, including the past of its predecessors.
func (d *dossier) endorsementsBy(key *protocol.IssuerKey) (valid []position.Endorsement) {
	revoked, compromised := d.redated(key.Fingerprint)
	add := func(id string, record protocol.Record, e position.Endorsement) {
		e.By = key.Fingerprint
		e.Logged = d.loggedAt(record)
		inUse := keyend.Ends{Revoked: keyend.JustAfter(revoked)}.At(e.Logged) == ""
		e.Logged = cmp.Or(e.Logged, d.dns.now)
		if d.home(id) != nil && inUse && !position.Compromised(compromised, e.Logged) {
			valid = append(valid, e)
		}
	}
	declared := d.dns.store.DeclaredBy(key)
	for _, e := range declared.Endorsements {
		add(e.IssuerID, e, position.Endorsement{Key: e.Endorsed})
	}
	for _, p := range declared.Predecessors {
		add(p.IssuerID, p, position.Endorsement{Key: p.Previous, Past: p.Until})
	}
	return valid
}

// revokedIn reports whether a key has revoked itself for one of the domains.
func revokedIn(declared evidence.Declarations, domains ...string) bool {
	return slices.ContainsFunc(declared.Revocations, func(r *protocol.KeyRevocation) bool {
		return slices.Contains(domains, r.Domain)
	})
}

// disowned reports whether the issuer's domain has revoked one of the issuer's keys.
func (d *dossier) disowned(fingerprint string) bool {
	key := d.listed(fingerprint)
	if key == nil {
		return false
	}
	declared := d.dns.store.DeclaredBy(key)
	if d.issuer.Domain == "" {
		return revokedIn(declared, d.candidates()...)
	}
	return revokedIn(declared, d.issuer.Domain)
}

// declaredStolen reports whether the domain says that a key, or its endorser, was stolen at any time.
func (d *dossier) declaredStolen(fingerprint string) bool {
	return d.keyring.Stolen(position.Signature{Key: fingerprint, Logged: endOfTime})
}

// undated reports whether the domain has revoked a key without saying that it was safe at the time of
// a signature. A revocation has no date, and no proof can show which log had it first.
func (d *dossier) undated(s position.Signature) bool {
	return d.disowned(s.Key) && !d.declaredStolen(s.Key) && !d.keyring.Inherited(s)
}

// retired reports whether a key has been revoked, stolen or replaced.
func (d *dossier) retired(fingerprint string) bool {
	revoked, _ := d.ended(fingerprint)
	return !revoked.IsZero() || d.declaredStolen(fingerprint) || d.keyring.Replaced(fingerprint)
}

// timely reports whether a key was in use when a home logged a record. If that time is zero, the key
// must still be in use.
func (d *dossier) timely(fingerprint string, logged time.Time) bool {
	if logged.IsZero() {
		expired := d.keyring.Vouched(position.Signature{Key: fingerprint, Logged: longAgo}) &&
			!d.keyring.Vouched(position.Signature{Key: fingerprint, Logged: d.dns.now})
		return !expired && !d.retired(fingerprint)
	}
	revoked, _ := d.ended(fingerprint)
	return keyend.Ends{Revoked: keyend.JustAfter(revoked)}.At(logged) == ""
}
