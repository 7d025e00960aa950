package proof

import (
	"slices"
	"time"

	"mirnode/internal/trust/position"
	"mirnode/protocol"
)

// Whether a key is anchored depends on what a domain publishes, which no record can prove. This file
// asks the domain if the options allow that, and otherwise says what remains the node's finding.

// reported checks a revocation that the answer reports although the assertion is still active.
func (c *check) reported() (err error) {
	f, v := c.bundle.reported, &c.verified
	shown, isShown := c.bundle.shown.Lookup("reportedRevocation")
	switch {
	case f == nil && !isShown:
		return nil
	case f == nil || v.Revocation != nil:
		return fault(protocol.InvalidSchema, "the answer's reportedRevocation does not match its records")
	}
	if v.Reported, v.ReportedAt, err = c.loggedRevocation(f); err != nil {
		return err
	}
	for name, want := range map[string]string{
		"at": millis(v.ReportedAt.At), "revocation": ending(v.Reported), "reason": v.Reported.Reason,
		"keyFingerprint": v.Reported.KeyFingerprint,
	} {
		if !isShown || !hasMember(shown, name, want, false) {
			return fault(protocol.InvalidSchema, "the answer's reportedRevocation does not match its records")
		}
	}
	c.prove("Its home logged a revocation (%s) as entry %d, which is signed with the key %s.",
		v.Reported.Action, v.ReportedAt.Index, v.Reported.KeyFingerprint)
	return nil
}

// leaveAnchorsOpen says what the end of the assertion, or its survival, rests on.
func (c *check) leaveAnchorsOpen() {
	switch v := &c.verified; {
	case v.Decided != nil:
	case v.Reported != nil:
		c.open("that the revocation does not count: the node found that the issuer's domain vouches for the " +
			"assertion's key, and not for the revocation's")
	case v.Revocation != nil && v.Revocation.KeyFingerprint != v.Assertion.KeyFingerprint:
		c.open("that the issuer itself revoked it: a home can list any key, so ask a node other than %s whether "+
			"the issuer's domain vouches for the revocation's key", v.Issuer.Home)
	}
}

// decide sets Verified.Decided, if the options ask for that and the issuer's domain can be confirmed
// or refuted.
func (c *check) decide() {
	v, o := &c.verified, &c.options
	if o.Evidence == nil {
		return
	}
	d, dropped := c.dossier(), c.droppedDomain()
	if dropped != "" {
		c.addEarlierRecords(d, dropped)
	}
	indexed := c.indexed()
	if proved := indexed.recordsOf(v.Issuer.ID); proved != nil {
		d.loggedAt = proved.loggedAt
	}
	s := &statement{Assertion: v.Assertion, by: d, at: v.Logged, afterMove: v.AfterMove}
	if v.Revocation != nil {
		s.revocations = []revocation{{Revocation: v.Revocation}}
		if v.Revoked.Origin != "" { // a direct revocation has only its signer's time
			s.revocations[0].logged = v.Revoked.At
		}
	}
	if v.Reported != nil {
		s.revocations = []revocation{{v.Reported, v.ReportedAt.At}}
	}
	err := d.identify(resolver{o.Domains, o.Keys}, "")
	held, _ := indexed.domainAt(v.Issuer.ID, v.Logged)
	s.attribute(held, false)
	if s.adoptedFrom != "" {
		c.open("that the issuer held %s at the time: that domain no longer confirms it", s.adoptedFrom)
	}
	d = s.by
	if d.issuer.Domain == "" && (err != nil || o.Domains == nil || dropped != "") {
		return
	}
	decide([]*statement{s}, "")
	decided := s.answer()
	v.Decided = &decided
	for _, doubt := range s.doubts() {
		c.open("whose key this is. %s", doubt)
	}
	if d.undated(s.signature()) {
		c.open("that it was signed while its key was in use: the issuer's domain has revoked that key, and no proof " +
			"shows when")
	}
	switch domain := d.issuer.Domain; {
	case domain == "" || v.AfterMove || s.finding.Unconfirmed || s.predatesDomain():
	case d.keyring.HasPublished():
		c.prove("The domain %s vouches for the key that signed it.", domain)
	default:
		c.prove("The domain %s names the issuer as its own.", domain)
		c.open("that the key is the issuer's: %s publishes none of the issuer's keys, so that is its home's word",
			domain)
	}
}

// droppedDomain returns the domain that the answer gives the assertion, if the issuer's record no longer
// names that domain, and otherwise "". It is only the node's word.
func (c *check) droppedDomain() string {
	shown, err := c.bundle.assertion()
	if err != nil {
		return ""
	}
	if domain := position.FindingOf(shown, nil).Domain; domain != c.party.present.Domain {
		return domain
	}
	return ""
}

// addEarlierRecords adds the issuer's records that name a domain, and the records about its keys, from
// the proof from the index. An earlier record needs no proof, because it only helps to recognise the
// domain's token.
func (c *check) addEarlierRecords(d *dossier, domain string) {
	index := c.options.Indexes[c.verified.Assertion.ID()]
	if index == nil {
		return
	}
	for _, record := range index.Records {
		body := []byte(record.Body)
		if issuer, err := protocol.ParseIssuer(body); err != nil {
			d.evidence.read(body)
		} else if d.has(issuer.ID) && issuer.Domain == domain {
			d.claimed = append(d.claimed, issuer)
		}
	}
}

// dossier returns the verified records about the issuer.
func (c *check) dossier() *dossier {
	d := &dossier{
		moves: c.party.moves, keyRevocations: c.party.keyRevocations, evidence: new(evidence),
		loggedAt: func(protocol.Record) time.Time { return time.Time{} },
	}
	for _, body := range c.options.Evidence {
		d.evidence.read([]byte(body))
	}
	d.records = []*protocol.Issuer{c.party.present}
	for _, move := range slices.Backward(c.party.moves) {
		for _, id := range []string{move.To, move.IssuerID} {
			if !d.has(id) {
				d.records = append(d.records, c.party.records[id])
			}
		}
	}
	d.claimed = slices.Clone(d.records)
	return d
}
