package proof

import (
	"cmp"
	"slices"
	"time"

	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// This file finds the compromise notice that counts, as package timeline does at a node. Its
// signer must continue the stolen key, or vouch for it, and the last one in the logs decides. A proof
// may lack the link or the order, and a signature is then in doubt if the choice matters to it.

// unprovableAge ends each doubt that may come from an older key's report about a younger one.
const unprovableAge = "A report by an unrelated key counts only if that key is older, which a reader cannot verify."

// notice is a verified compromise notice.
type notice struct {
	*protocol.KeyCompromise
	entitled bool      // the proof shows that its signer continues the stolen key, or vouches for it
	logged   time.Time // by a home; zero if that is not proved
}

// corrects reports whether a notice is proved to follow another. A home may have logged a copy of an
// earlier notice late, so the signers' dates must agree.
func (n notice) corrects(other notice) bool {
	return !other.logged.IsZero() && n.logged.After(other.logged) && !n.Issued.Before(other.Issued)
}

// theft is what a domain's notices say about one key. It is the zero value if there are none.
type theft struct {
	since    time.Time // the likeliest start
	earliest time.Time // of the possible starts
	latest   time.Time // zero if it is possible that no notice counts
	reported time.Time // the date of the first notice
}

// theftOf returns what the keys that a domain publishes have declared about a key.
func (d *dossier) theftOf(domain publication, fingerprint string) (t theft) {
	notices := d.noticesAbout(domain, fingerprint)
	anyEntitled := false
	for _, n := range notices {
		anyEntitled = anyEntitled || n.entitled
		t.reported = earliest(t.reported, n.Issued)
	}
	notices = slices.DeleteFunc(notices, func(n notice) bool { return anyEntitled && !n.entitled })
	slices.SortFunc(notices, func(a, b notice) int { return cmp.Or(a.Issued.Compare(b.Issued), a.Since.Compare(b.Since)) })
	for _, n := range notices {
		if slices.ContainsFunc(notices, func(later notice) bool { return later.corrects(n) }) {
			continue
		}
		t.since = n.Since
		t.earliest = earliest(t.earliest, n.Since)
		if anyEntitled && n.Since.After(t.latest) {
			t.latest = n.Since
		}
	}
	return t
}

// declaredTheft returns the earliest date that the domain can have given to the theft of a key. It is zero
// unless the proof shows that a notice counts.
func (d *dossier) declaredTheft(fingerprint string) time.Time {
	if t := d.theftOf(d.domain, fingerprint); !t.latest.IsZero() {
		return t.earliest
	}
	return time.Time{}
}

// redated returns when the issuer or its home revoked a key, and the date that counts for a theft that they report.
func (d *dossier) redated(fingerprint string) (revoked, compromised time.Time) {
	revoked, compromised = d.ended(fingerprint)
	return revoked, position.Redate(compromised, d.declaredTheft(fingerprint), revoked)
}

// noticesAbout returns the notices about a key by those keys of a domain that can sign now.
func (d *dossier) noticesAbout(domain publication, fingerprint string) (notices []notice) {
	for _, signer := range domain.keys {
		declared := d.dns.store.DeclaredByDomain(signer.Public)
		if len(declared.Notices) == 0 || !domain.hasKey(signer.Fingerprint) || revokedIn(declared, domain.name) {
			continue
		}
		vouches := func(p *protocol.Predecessor) bool { return p.Previous == fingerprint && d.home(p.IssuerID) != nil }
		entitled := slices.Contains(d.dns.store.Lineage(domain.name, signer.Public), fingerprint) ||
			slices.ContainsFunc(declared.Predecessors, vouches)
		for _, n := range declared.Notices {
			if n.Domain == domain.name && n.Compromised == fingerprint {
				notices = append(notices, notice{n, entitled, d.loggedAt(n)})
			}
		}
	}
	return notices
}

// dependsOnNotice reports whether a signature's standing depends on which of the possible notices counts.
func (d *dossier) dependsOnNotice(s position.Signature) bool {
	if len(d.openThefts) == 0 {
		return false
	}
	strict := d.keyringIf(func(t theft) time.Time { return t.earliest })
	lenient := d.keyringIf(func(t theft) time.Time { return t.latest })
	return strict.Stolen(s) != lenient.Stolen(s) || strict.Vouched(s) != lenient.Vouched(s)
}

// keyringIf returns the keyring that results if each open theft has begun at the chosen time.
func (d *dossier) keyringIf(start func(theft) time.Time) *position.Keyring {
	keys := slices.Clone(d.issuer.Keys)
	for i, key := range keys {
		if t, open := d.openThefts[key.Fingerprint]; open && !key.Stolen.IsZero() {
			keys[i].Stolen = start(t)
		}
	}
	return position.NewKeyring(keys, d.issuer.Endorsements)
}
