package proof

import (
	"slices"
	"time"

	"mirnode/assertions/proof/internal/evidence"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// dossier has the verified records about one issuer, under all its IDs, as one of its domains sees them.
type dossier struct {
	dns            *resolver
	asked          string       // the one domain to ask, or "" for those that the records name
	homes          []*residence // the present one first; only the last may lack its record
	keyRevocations []*protocol.IssuerKeyRevocation
	gaps           evidence.Gaps

	// identify sets the rest.
	domain  publication // the zero value if none confirms the issuer
	silent  bool        // a domain that may be the issuer's did not answer
	issuer  position.Issuer
	keyring *position.Keyring
	// openThefts has the thefts whose start the proof does not settle, by fingerprint.
	openThefts map[string]theft
	former     map[string]*dossier // the results of under, by domain
}

// present returns the record of the issuer's present ID.
func (d *dossier) present() *protocol.Issuer { return d.homes[0].record }

// passes reports whether the issuer's moves lead to an ID, whether or not its record is proved.
func (d *dossier) passes(id string) bool {
	return slices.ContainsFunc(d.homes, func(r *residence) bool { return r.id == id })
}

// home returns the residence of an ID, or nil unless its record is proved.
func (d *dossier) home(id string) *residence {
	for _, r := range d.homes {
		if r.id == id && r.record != nil {
			return r
		}
	}
	return nil
}

// keys returns the issuer's keys, each as the latest home that lists it has it.
func (d *dossier) keys() (keys []*protocol.IssuerKey) {
	for _, r := range d.homes {
		for i := 0; r.record != nil && i < len(r.record.Keys); i++ {
			if key := d.listed(r.record.Keys[i].Fingerprint); !slices.Contains(keys, key) {
				keys = append(keys, key)
			}
		}
	}
	return keys
}

// listed returns a key as the latest home that lists it has it, or nil.
func (d *dossier) listed(fingerprint string) *protocol.IssuerKey {
	for _, r := range d.homes {
		if r.record == nil {
			continue
		}
		if key, listed := r.record.Key(fingerprint); listed {
			return key
		}
	}
	return nil
}

// signed reports whether one of the issuer's keys has signed a message in the name of one of its IDs.
func (d *dossier) signed(id, fingerprint string, message, signature []byte) bool {
	key := d.listed(fingerprint)
	return d.home(id) != nil && key != nil && key.Verify(message, signature)
}

// loggedAt returns when one of the issuer's homes logged a record, or the zero time if that is not proved.
func (d *dossier) loggedAt(record protocol.Record) (at time.Time) {
	for _, r := range d.homes {
		at = earliest(at, r.loggedAt(record))
	}
	return at
}

// addKeyRevocations keeps the revocations that the issuer has signed.
func (d *dossier) addKeyRevocations(revocations []*protocol.IssuerKeyRevocation) {
	for _, r := range revocations {
		if !slices.Contains(d.keyRevocations, r) && d.signed(r.IssuerID, r.KeyFingerprint, r.Signed, r.Signature()) {
			d.keyRevocations = append(d.keyRevocations, r)
		}
	}
}

// ended returns when the issuer or its home revoked a key, and since when others may have had it.
func (d *dossier) ended(fingerprint string) (revoked, compromised time.Time) {
	if key := d.listed(fingerprint); key != nil {
		revoked, compromised = key.RevokedAt, key.CompromisedAt
	}
	for _, r := range d.keyRevocations {
		if r.Fingerprint == fingerprint {
			revoked, compromised = earliest(revoked, r.Time), earliest(compromised, r.CompromisedAt)
		}
	}
	return revoked, compromised
}

// earliest returns the earlier of two times, where the zero time means never.
func earliest(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

// identify finds the issuer's domain and the keys that it vouches for, unless that is done. The record
// of the present ID must be proved.
func (d *dossier) identify() {
	if d.keyring != nil {
		return
	}
	var warnings []position.Key
	d.silent = false
	for _, name := range d.candidates() {
		domain := d.dns.lookUp(name)
		if d.confirmedBy(domain) {
			d.useKeysOf(domain)
			d.silent = domain.silent
			return
		}
		d.silent = d.silent || domain.silent
		if !domain.hasTokens { // it may still be the issuer's
			warnings = append(warnings, d.domainKeys(domain)...)
		}
	}
	d.useKeysOf(publication{}, warnings...)
}

// confirmedBy reports whether a domain names the issuer. A reader that cannot ask for tokens, such as a
// browser, relies on the keys alone.
func (d *dossier) confirmedBy(domain publication) bool {
	if domain.hasTokens {
		return d.reachedFrom(domain.issuers, domain)
	}
	return slices.ContainsFunc(domain.keys, func(key protocol.DomainKey) bool { return d.listed(key.Fingerprint) != nil })
}

// maxCandidates bounds the domains that are asked whether an issuer is theirs.
const maxCandidates = 3

// candidates returns the domains that may be the issuer's, the latest first.
func (d *dossier) candidates() (domains []string) {
	if d.asked != "" {
		return []string{d.asked}
	}
	add := func(record *protocol.Issuer) {
		if record != nil && record.Domain != "" && !slices.Contains(domains, record.Domain) {
			domains = append(domains, record.Domain)
		}
	}
	for _, r := range d.homes {
		add(r.record)
		for _, entry := range slices.Backward(r.history) {
			add(r.recordAt(entry))
		}
	}
	return domains[:min(len(domains), maxCandidates)]
}
