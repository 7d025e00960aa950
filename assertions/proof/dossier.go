package proof

import (
	"cmp"
	"crypto/ed25519"
	"slices"
	"strings"
	"time"

	"mirnode/internal/trust/position"
	"mirnode/protocol"
)

// This file turns an issuer's records, and what its domain publishes today, into the input of
// package position. pages/js/mir/dossier.js does the same.

// Published is what a domain publishes, as the reader has looked it up.
type Published struct {
	Tokens []string // the TXT records at [protocol.VerifyLabel] + the domain
	Keys   []protocol.DomainKey
}

// Domains looks up what a domain publishes. The domain is in lower case. An error means that it did
// not answer.
type Domains func(domain string) (Published, error)

// resolver answers a reader's questions about domains.
type resolver struct {
	domains Domains // may be nil, and the tokens are then unknown
	keys    Keys
}

func (r resolver) published(domain string) (p Published, _ error) {
	if r.domains != nil {
		return r.domains(domain)
	}
	keys, err := r.keys(domain)
	for _, key := range keys {
		p.Keys = append(p.Keys, protocol.DomainKey{Public: key, Fingerprint: protocol.Fingerprint(key)})
	}
	return p, err
}

// evidence has the records about keys that the index does not file. Their signatures prove them,
// but nothing proves that a node has shown them all.
type evidence struct {
	endorsements []*protocol.Endorsement
	predecessors []*protocol.Predecessor
	changes      []*protocol.DomainChange
	revocations  []*protocol.KeyRevocation // their parser has verified them
	notices      []*protocol.KeyCompromise
}

// read adds a record if it is of one of those kinds.
func (e *evidence) read(body []byte) {
	if endorsement, err := protocol.ParseEndorsement(body); err == nil {
		e.endorsements = append(e.endorsements, endorsement)
	} else if revocation, err := protocol.ParseKeyRevocation(body); err == nil {
		e.revocations = append(e.revocations, revocation)
	} else if notice, err := protocol.ParseKeyCompromise(body); err == nil {
		e.notices = append(e.notices, notice)
	} else if predecessor, err := protocol.ParsePredecessor(body); err == nil {
		e.predecessors = append(e.predecessors, predecessor)
	} else if change, err := protocol.ParseDomainChange(body); err == nil {
		e.changes = append(e.changes, change)
	}
}

// dossier has the records about one issuer, under all its IDs.
type dossier struct {
	records        []*protocol.Issuer // one for each ID, which its home has logged; the present ID's is first
	claimed        []*protocol.Issuer // any records of these IDs, which only say which domains to ask
	moves          []*protocol.Move
	keyRevocations []*protocol.IssuerKeyRevocation
	evidence       *evidence
	// loggedAt returns when one of the issuer's homes logged a record, or the zero time if that is not proved.
	loggedAt func(protocol.Record) time.Time
	only     string // the one domain to ask, or "" for those that the records name

	issuer  position.Issuer // set by identify
	keyring *position.Keyring
	tokens  []string // of the issuer's domain
	dns     resolver
	former  map[string]*dossier // the results of under, by domain
}

func (d *dossier) has(id string) bool {
	return slices.ContainsFunc(d.records, func(record *protocol.Issuer) bool { return record.ID == id })
}

// listed returns a key as the first record that lists it has it, or nil.
func (d *dossier) listed(fingerprint string) *protocol.IssuerKey {
	for _, record := range d.records {
		if key, listed := record.Key(fingerprint); listed {
			return key
		}
	}
	return nil
}

// signed reports whether one of the issuer's keys has signed a message in the name of one of its IDs.
func (d *dossier) signed(id, fingerprint string, message, signature []byte) bool {
	key := d.listed(fingerprint)
	return d.has(id) && key != nil && key.Verify(message, signature)
}

// ended returns when the issuer or its home revoked a key, and since when others may have had it.
func (d *dossier) ended(fingerprint string) (revoked, compromised time.Time) {
	if key := d.listed(fingerprint); key != nil {
		revoked, compromised = key.RevokedAt, key.CompromisedAt
	}
	for _, r := range d.keyRevocations {
		if r.Fingerprint == fingerprint && d.signed(r.IssuerID, r.KeyFingerprint, r.Signed, r.Signature()) {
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

// identify finds the issuer's domain and the keys that it vouches for. asked is the domain whose token
// has selected the issuer, or "". If a domain does not answer, the issuer has none, and that is the error.
func (d *dossier) identify(dns resolver, asked string) (failure error) {
	d.dns = dns
	d.former = map[string]*dossier{}
	present := d.records[0]
	d.issuer = position.Issuer{ID: present.ID, Status: present.Status, Reported: map[string]time.Time{}}
	if present.Status == protocol.IssuerVerified && present.VerifiedBy == protocol.ByDomain {
		d.issuer.Status = protocol.IssuerUnverified // unless the domain agrees
	}
	for _, domain := range d.candidates(cmp.Or(asked, d.only)) {
		published, err := dns.published(domain)
		if err != nil {
			failure = err
		}
		holds := func(record *protocol.Issuer) bool { return holdsToken(record, domain, published.Tokens) }
		named := asked != "" || slices.ContainsFunc(d.claimed, holds)
		keys := d.domainKeys(domain, published.Keys, named)
		// A reader that cannot ask for tokens, such as a browser, relies on the keys alone.
		publishes := slices.ContainsFunc(keys, func(key position.Key) bool { return !key.Unseen })
		if named || dns.domains == nil && publishes {
			d.issuer.Domain, d.issuer.Keys, d.tokens, failure = domain, keys, published.Tokens, err
			break
		}
		if dns.domains == nil { // the domain may still be the issuer's, so its warnings count
			d.issuer.Keys = append(d.issuer.Keys, keys...)
		}
	}
	for _, record := range d.records {
		for _, key := range record.Keys {
			if revoked, compromised := d.ended(key.Fingerprint); !revoked.IsZero() {
				d.issuer.Reported[key.Fingerprint] = earliest(revoked, compromised)
			}
		}
	}
	d.issuer.Endorsements = d.endorsements()
	d.keyring = position.NewKeyring(d.issuer.Keys, d.issuer.Endorsements)
	return failure
}

// maxCandidates bounds the domains that are asked about one issuer.
const maxCandidates = 3

// candidates returns the domains that may be the issuer's, the likeliest first.
func (d *dossier) candidates(asked string) (domains []string) {
	if asked != "" {
		return []string{asked}
	}
	for _, record := range slices.Concat(d.records, d.claimed) {
		if record.Domain != "" && !slices.Contains(domains, record.Domain) && len(domains) < maxCandidates {
			domains = append(domains, record.Domain)
		}
	}
	return domains
}

func holdsToken(record *protocol.Issuer, domain string, tokens []string) bool {
	token := protocol.DomainToken(record.ID, domain, record.DomainNonce)
	return slices.ContainsFunc(tokens, func(text string) bool { return strings.TrimSpace(text) == token })
}

// longAgo is before any record was logged.
var longAgo = time.UnixMilli(1)

// revokedIn reports whether a key has been revoked for one of the domains.
func (d *dossier) revokedIn(fingerprint string, domains ...string) bool {
	return slices.ContainsFunc(d.evidence.revocations, func(r *protocol.KeyRevocation) bool {
		return r.Fingerprint == fingerprint && slices.Contains(domains, r.Domain) && r.Network() == d.records[0].Network()
	})
}

// disowned reports whether the issuer's domain has revoked a key.
func (d *dossier) disowned(fingerprint string) bool {
	return d.revokedIn(fingerprint, d.candidates(d.issuer.Domain)...)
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

// domainKeys returns those of the issuer's keys that a domain publishes, or has declared stolen. A key
// that it has revoked vouches for nothing by being published.
//
// DNS does not show the past, but a domain that reports the theft of a key says that the key was its own
// until then. That counts only if the domain names the issuer, because a thief can give the key to any other.
func (d *dossier) domainKeys(domain string, published []protocol.DomainKey, named bool) (keys []position.Key) {
	genuine := func(notice *protocol.KeyCompromise) bool {
		_, signer := notice.Signer()
		ours := notice.Domain == domain && notice.Network() == d.records[0].Network()
		return ours && slices.ContainsFunc(published, func(k protocol.DomainKey) bool {
			return k.Fingerprint == signer && ed25519.Verify(k.Public, notice.Canonical(), notice.Signature())
		})
	}
	for _, own := range published {
		if d.listed(own.Fingerprint) == nil {
			continue
		}
		key := position.Key{Fingerprint: own.Fingerprint, Removed: own.Expires}
		if d.revokedIn(own.Fingerprint, domain) {
			key.Removed = longAgo
		}
		keys = append(keys, key)
	}
	for _, notice := range d.evidence.notices {
		if d.listed(notice.Compromised) == nil || !genuine(notice) {
			continue
		}
		at := slices.IndexFunc(keys, func(key position.Key) bool { return key.Fingerprint == notice.Compromised })
		if at < 0 { // a domain usually removes a stolen key
			at, keys = len(keys), append(keys, position.Key{Fingerprint: notice.Compromised, Unseen: true})
		}
		key := &keys[at]
		key.Stolen = earliest(key.Stolen, notice.Since)
		_, signer := notice.Signer()
		if gone := key.Unseen || key.Removed.Equal(longAgo); gone && named && !d.revokedIn(signer, domain) {
			key.Unseen, key.Removed = false, notice.Issued
		}
	}
	return keys
}

// endorsements returns the valid endorsements, including those of a predecessor's past. One by a key
// that was revoked later outlasts that key only if it is proved to have been logged while the key was safe.
func (d *dossier) endorsements() (valid []position.Endorsement) {
	add := func(id string, signedBy func(*protocol.IssuerKey) bool, found position.Endorsement) {
		if key := d.listed(found.By); !d.has(id) || key == nil || !signedBy(key) {
			return
		}
		revoked, compromised := d.ended(found.By)
		switch {
		case revoked.IsZero():
		case found.Logged.After(revoked):
			return
		case found.Logged.IsZero() || !compromised.IsZero() && !found.Logged.Before(compromised):
			found.Until = revoked
		}
		valid = append(valid, found)
	}
	for _, e := range d.evidence.endorsements {
		add(e.IssuerID, e.SignedBy, position.Endorsement{By: e.KeyFingerprint, Key: e.Endorsed, Logged: d.loggedAt(e)})
	}
	for _, p := range d.evidence.predecessors {
		add(p.IssuerID, p.SignedBy,
			position.Endorsement{By: p.KeyFingerprint, Key: p.Previous, Logged: d.loggedAt(p), Past: p.Until})
	}
	return valid
}
