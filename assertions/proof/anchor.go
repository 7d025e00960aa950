package proof

import (
	"cmp"
	"slices"

	"mirnode/assertions/proof/internal/evidence"
	"mirnode/client"
	"mirnode/internal/reading/position"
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
	direct, notDirect := protocol.ParseDirectRevocation([]byte(f.record))
	if notDirect == nil {
		v.Reported, v.ReportedAt = &direct.Revocation, Logged{At: direct.Time}
		err = c.signedDirectly(direct)
	} else {
		v.Reported, v.ReportedAt, err = c.loggedRevocation(f)
	}
	if err != nil {
		return err
	}
	matches := isShown && hasInstant(shown, "at", v.ReportedAt.At) &&
		hasMember(shown, "revocation", ending(v.Reported), false) &&
		hasMember(shown, "reason", v.Reported.Reason, false) &&
		hasMember(shown, "keyFingerprint", v.Reported.KeyFingerprint, false)
	if !matches {
		return fault(protocol.InvalidSchema, "the answer's reportedRevocation does not match its records")
	}
	if notDirect == nil {
		c.prove("The key %s has signed a revocation (%s).", direct.KeyFingerprint, direct.Action)
		return nil
	}
	c.prove("Its home logged a revocation (%s) as entry %d, which is signed with the key %s.",
		v.Reported.Action, v.ReportedAt.Index, v.Reported.KeyFingerprint)
	return nil
}

// leaveTheftOpen says so if only the node reports that the domain has disowned the signing key.
func (c *check) leaveTheftOpen() {
	shown, err := c.bundle.assertion()
	decided := c.verified.Decided
	if err == nil && shown.KeyStolen && !shown.KeyStolenSince.IsZero() && (decided == nil || !decided.KeyStolen) {
		c.open("whose word this is. The node says that the domain has reported the key as stolen. %s", unprovableAge)
	}
}

// leaveAnchorsOpen says what the end of the assertion, or its survival, rests on.
func (c *check) leaveAnchorsOpen() {
	switch v := &c.verified; {
	case v.Decided != nil:
	case v.Reported != nil:
		c.open("that the revocation does not count: the node found that the issuer's domain did not vouch for its " +
			"key when it was logged")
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
	d := c.dossier()
	s := c.statementBy(d)
	s.attribute()
	if s.adopted {
		c.open("that the issuer held %s at the time: that domain no longer confirms it", s.held.domain)
	}
	d = s.by
	if d.issuer.Domain == "" && (d.silent || o.Domains == nil || c.domainDropped()) {
		return
	}
	if shown, err := c.bundle.assertion(); err == nil { // an earlier step has reported the error
		noteRemovedKeys([]*statement{s}, []client.Assertion{*shown})
	}
	decide([]*statement{s}, "")
	now := position.Signature{Key: s.KeyFingerprint, Logged: d.dns.now}
	if c.undated && !s.finding.Stolen && d.keyring.Vouched(s.signature()) && !d.keyring.Vouched(now) {
		c.open("that %s vouched for its key: that key has ended too, so all depends on the time", d.issuer.Domain)
		return
	}
	decided := s.answer()
	v.Decided = &decided
	v.Compromised = c.compromised(v.Key)
	for _, doubt := range s.doubts() {
		c.open("whose word this is. %s", doubt)
	}
	if s.keysRemoved {
		c.open("whose word this is. The node says that the domain used to publish a key of the issuer, and does not " +
			"vouch for this one.")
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

// compromised reports whether the assertion was logged during the theft that a record reports of its key.
func (c *check) compromised(key *protocol.IssuerKey) bool {
	since := key.CompromisedAt
	if decided := c.verified.Decided; decided != nil {
		since = position.Redate(since, decided.KeyStolenSince, key.RevokedAt)
	}
	return position.Compromised(since, c.verified.Logged.At)
}

// domainDropped reports whether the answer gives the assertion a domain that the issuer's record no longer
// names. A saved proof then need not have the record that explains the domain's token.
func (c *check) domainDropped() bool {
	shown, err := c.bundle.assertion()
	if err != nil {
		return false
	}
	domain := position.FindingOf(shown, nil).Domain
	return domain != "" && domain != c.party.present.Domain
}

// dossier returns the verified records about the issuer. The answer's moves count on the same terms as in
// a look-up, except that a key which the domain publishes needs no log. If one of them does not count, the
// assertion's own ID stands alone.
func (c *check) dossier() *dossier {
	q := c.inquire()
	residenceOf := func(id string, left *protocol.Move) *residence {
		record := c.party.records[id]
		r := readResidence(q.store, id, record.Home, evidence.Departure{})
		if r.record == nil || r.record.Sequence < record.Sequence {
			r.record = record
		}
		r.left = left
		r.released = left != nil && r.hasReleased(left)
		return r
	}
	dossierOf := func(homes ...*residence) *dossier {
		d := &dossier{dns: q.dns, homes: homes}
		d.addKeyRevocations(c.party.keyRevocations)
		for _, r := range homes {
			d.addKeyRevocations(r.keyRevocations)
		}
		d.identify()
		return d
	}
	own, moves := dossierOf(residenceOf(c.verified.Issuer.ID, nil)), c.party.moves
	if len(moves) == 0 {
		return own
	}
	homes := []*residence{residenceOf(moves[len(moves)-1].To, nil)}
	for _, move := range slices.Backward(moves) {
		homes = append(homes, residenceOf(move.IssuerID, move))
	}
	d := dossierOf(homes...)
	d.checkMoves()
	released := len(own.candidates()) == 0 || q.succeeds(d, own)
	if d.gaps == nil && d.hasArrived() && released {
		return d
	}
	c.open("that the move counts: nothing here shows that the issuer's domain vouched for its key at the time")
	return own
}

// hasArrived reports whether each move is in its successor's log, or has a key that the domain publishes.
func (d *dossier) hasArrived() bool {
	for i, former := range d.homes[1:] {
		arrival := d.homes[i].arrival
		logged := arrival != nil && arrival.RecordHash() == former.left.RecordHash()
		if !logged && !d.domain.hasKey(former.left.KeyFingerprint) {
			return false
		}
	}
	return true
}

// statementBy returns the verified assertion, with its revocation if a key in the dossier has signed that.
func (c *check) statementBy(d *dossier) *statement {
	v := &c.verified
	home := d.home(v.Issuer.ID)
	s := &statement{Assertion: v.Assertion, by: d, at: v.Logged, afterMove: v.AfterMove && home.left != nil}
	indexed := slices.ContainsFunc(home.logs, func(log *evidence.Log) bool {
		return log.Origin == v.Logged.Origin && log.Size > v.Logged.Index
	})
	if indexed && home.gaps == nil {
		s.held = home.tenureAt(s)
	} else { // the answer's own record has to show the domain
		s.held.domain = v.Issuer.Domain
		s.held.certain = v.Issuer.Domain == "" || !v.Issuer.VerifiedAt.After(v.Logged.At)
	}
	r := revocation{Revocation: v.Reported, logged: v.ReportedAt.At}
	if v.Revocation != nil {
		r = revocation{Revocation: v.Revocation, logged: v.Revoked.At}
	}
	if ending := cmp.Or(c.bundle.revocation, c.bundle.reported); ending != nil {
		if direct, err := protocol.ParseDirectRevocation([]byte(ending.record)); err == nil {
			r.logged = d.loggedAt(direct)
			r.direct = true
		}
	}
	if r.Revocation != nil && d.signed(r.IssuerID, r.KeyFingerprint, r.Signed, r.Signature()) {
		s.revocations = []revocation{r}
	}
	return s
}
