package proof

import (
	"errors"
	"slices"
	"time"

	"mirnode/internal/reading/position"
	"mirnode/protocol"
	"mirnode/translog"
	"mirnode/verifier"
)

// check verifies an answer step by step, and collects the results in verified.
type check struct {
	bundle  *bundle
	options Options
	domain  string // of the node whose keys these are
	keysOf  DomainKeys
	keys    []protocol.DomainKey
	// undated means that a receipt rests only on an expired key, whose holder may have chosen its time.
	undated      bool
	epoch        int                    // expected epoch of the home's log
	witnessed    map[string]time.Time   // by cosigner: when it last saw a checkpoint that is used here, by its clock
	witnesses    []translog.Cosignature // of the policy's witnesses, on the receipt that was checked last
	issuerLogged Logged                 // position of the issuer's record
	party        party
	verified     Verified
}

// issuer checks the issuer's record, which everything else depends on.
func (c *check) issuer() error {
	issuer, err := protocol.ParseIssuer([]byte(c.bundle.issuer))
	if err != nil {
		return err
	}
	c.verified.Issuer = issuer
	if err := c.log(); err != nil {
		return err
	}
	if err := c.findKeys(issuer.Home); err != nil {
		return err
	}
	if c.keyless() {
		return &protocol.Error{Code: protocol.KeyNotFound, Message: "no key of the issuer's home, " + issuer.Home +
			", is known",
			Hint: "Give that node's key; another node's key does not work."}
	}
	if err := c.statement("the issuer's record", issuer); err != nil {
		return err
	}
	c.prove("The issuer %s belongs to the node %s: the ID is derived from that domain, and the node's key signed the "+
		"issuer's record, which has its name.", issuer.ID, issuer.Home)
	c.issuerLogged, err = c.logged("the issuer's record", c.bundle.issuerReceipt, issuer)
	return err
}

// logged checks the receipt of a record: it must be in the home's log, under a checkpoint that the
// home signed.
func (c *check) logged(what, receipt string, record protocol.Record) (Logged, error) {
	r, err := translog.ParseReceipt([]byte(receipt))
	if err != nil {
		return Logged{}, fault(protocol.InvalidSchema, "the receipt of %s: %v", what, err)
	}
	name, err := translog.NoteOrigin(r.Checkpoint)
	if err != nil {
		return Logged{}, fault(protocol.InvalidSchema, "the receipt of %s: %v", what, err)
	}
	origin, err := protocol.ParseOrigin(name)
	issuer := c.verified.Issuer
	if err != nil || origin.Domain != issuer.Home || origin.Network != issuer.Network() {
		return Logged{}, fault(protocol.InvalidSchema,
			"the receipt of %s is from the log %q, which does not belong to the issuer's home %s",
			what, name, issuer.Home)
	}
	entry, checkpoint, err := c.entry(name, r)
	if err != nil {
		return Logged{}, receiptFault("the receipt of "+what, err)
	}
	if entry.Kind != record.Kind() || entry.Record != record.RecordHash() {
		return Logged{}, fault(protocol.InvalidSchema, "the receipt of %s is for another record", what)
	}
	if c.witnesses, err = c.cosigned(what, checkpoint); err != nil {
		return Logged{}, err
	}
	return Logged{Origin: name, Index: r.Index, Size: checkpoint.Size, At: entry.IngestedAt, Undated: c.undated}, nil
}

// entry verifies a receipt with the home's key that signed it.
func (c *check) entry(
	origin string, r translog.Receipt,
) (entry protocol.Entry, checkpoint translog.Checkpoint, err error) {
	for _, key := range c.keys {
		log, keyErr := translog.NewVerifier(origin, key.Public)
		if keyErr != nil {
			return entry, checkpoint, keyErr
		}
		entry, checkpoint, err = r.Verify(log)
		if err == nil {
			return entry, checkpoint, c.checkExpiry(key, entry, checkpoint)
		}
		if !errors.Is(err, translog.ErrSignature) {
			return entry, checkpoint, err
		}
	}
	return c.retiredEntry(origin, r)
}

// assertion checks the assertion itself.
func (c *check) assertion() error {
	a, err := protocol.ParseAssertion([]byte(c.bundle.record))
	if err != nil {
		return err
	}
	v := &c.verified
	if v.Logged, err = c.signed("the assertion", c.bundle.receipt, a); err != nil {
		return err
	}
	v.Assertion, v.Metadata = a, orNone(a.Metadata)
	v.Key, _ = v.Issuer.Key(a.KeyFingerprint)
	v.Compromised = position.Compromised(v.Key.CompromisedAt, v.Logged.At)
	c.prove("It states %s about the artifact %x: that, and everything under signed, was signed with the issuer's %s "+
		"key %s, which was valid when its home accepted it.",
		a.Payload.Type, a.Payload.Artifact, v.Key.Algorithm, a.KeyFingerprint)
	c.prove("It is entry %d in the log %s of the node %s, under a checkpoint of %d entries that the node signed.",
		v.Logged.Index, v.Logged.Origin, v.Issuer.Home, v.Logged.Size)
	for _, cosigner := range c.options.Cosigners {
		c.prove("%s saw that log too: it cosigned a checkpoint with this entry, at %s by its clock.",
			cosigner.Name, c.witnessed[cosigner.Name].Format(time.RFC3339))
	}
	for _, witness := range c.witnesses {
		c.prove("The witness %s saw that log too: it cosigned a checkpoint with this entry, at %s by its clock.",
			witness.Name, witness.Time.Format(time.RFC3339))
	}
	return nil
}

// signed checks a record that the issuer signed, and its position in the log.
func (c *check) signed(what, receipt string, record protocol.Record) (Logged, error) {
	logged, err := c.logged(what, receipt, record)
	if err != nil {
		return logged, err
	}
	var refusal *protocol.Error
	switch of := record.(type) {
	case *protocol.Assertion:
		refusal = verifier.Assertion(of, c.recordFor(of.KeyFingerprint, &logged), logged.At)
	case *protocol.Revocation:
		refusal = verifier.Revocation(of, c.recordFor(of.KeyFingerprint, &logged), logged.At)
	}
	if refusal != nil {
		return logged, refusal
	}
	return logged, nil
}

// recordFor returns the issuer's record as it was when something was signed with a key, as far as
// this answer shows. Replicas use the record before it in the log, which the answer need not have.
// A revocation of the key may have been logged after the signature although both have the same
// time. So within the time that a write may wait, the log's order decides.
func (c *check) recordFor(fingerprint string, signed *Logged) *protocol.Issuer {
	issuer := c.verified.Issuer
	key, ok := issuer.Key(fingerprint)
	if !ok || key.RevokedAt.IsZero() || signed.Origin != c.issuerLogged.Origin || signed.Index > c.issuerLogged.Index ||
		signed.At.After(key.RevokedAt.Add(protocol.AssertionSlack)) {
		return issuer
	}
	before := *issuer
	before.Keys = slices.Clone(issuer.Keys)
	key, _ = before.Key(fingerprint)
	key.RevokedAt, key.CompromisedAt = time.Time{}, time.Time{}
	return &before
}

// revocation checks the revocation of the assertion.
func (c *check) revocation() error {
	f, v := c.bundle.revocation, &c.verified
	if f == nil {
		return nil
	}
	if direct, err := protocol.ParseDirectRevocation([]byte(f.record)); err == nil {
		return c.directRevocation(direct)
	}
	r, logged, err := c.loggedRevocation(f)
	if err != nil {
		return err
	}
	v.Revocation, v.Revoked = r, logged
	if r.KeyFingerprint != v.Assertion.KeyFingerprint {
		c.prove("It was revoked (%s) with another key that the home lists for the issuer, %s: that is signed too, "+
			"and is entry %d in the log.", r.Action, r.KeyFingerprint, v.Revoked.Index)
		return nil
	}
	c.prove("The issuer revoked it (%s): that is signed too, and is entry %d in the log.",
		r.Action, v.Revoked.Index)
	return nil
}

// loggedRevocation checks that a revocation is for the assertion, signed and logged.
func (c *check) loggedRevocation(f *loggedRecord) (*protocol.Revocation, Logged, error) {
	r, err := protocol.ParseRevocation([]byte(f.record))
	if err != nil {
		return nil, Logged{}, err
	}
	if r.AssertionID != c.verified.Assertion.ID() {
		return nil, Logged{}, fault(protocol.InvalidSchema, "the revocation is for %s", r.AssertionID)
	}
	logged, err := c.signed("the revocation", f.receipt, r)
	return r, logged, err
}

// successor checks the assertion that replaced this one.
func (c *check) successor() error {
	f, v := c.bundle.successor, &c.verified
	if f == nil {
		return nil
	}
	s, err := protocol.ParseAssertion([]byte(f.record))
	if err != nil {
		return err
	}
	if s.Payload.Supersedes != v.Assertion.ID() || s.Payload.Artifact != v.Assertion.Payload.Artifact {
		return fault(protocol.InvalidSchema, "the successor does not supersede this assertion")
	}
	if s.Payload.IssuerID == v.Issuer.ID {
		v.Succeeded, err = c.signed("the successor", f.receipt, s)
	} else { // the issuer has moved
		err = c.signedByParty("the successor", s.Payload.IssuerID, s.KeyFingerprint, s.Signed, s.Signature())
	}
	if err != nil {
		return err
	}
	v.Successor = s
	c.prove("The issuer replaced it with %s, %s.", s.ID(), withArticle(s.Payload.Type))
	return nil
}

// metadata checks an edit of the unsigned metadata.
func (c *check) metadata() error {
	f, v := c.bundle.metadata, &c.verified
	if f == nil {
		return nil
	}
	e, err := protocol.ParseMetadataEdit([]byte(f.record))
	if err != nil {
		return err
	}
	if e.AssertionID != v.Assertion.ID() || e.IssuerID != v.Issuer.ID || e.Home != v.Issuer.Home ||
		e.Network() != v.Issuer.Network() {
		return fault(protocol.InvalidSchema, "the edit of the metadata is for another assertion")
	}
	if err := c.statement("the edit of the metadata", e); err != nil {
		return err
	}
	logged, err := c.logged("the edit of the metadata", f.receipt, e)
	if err != nil {
		return err
	}
	v.Metadata, v.Edited = orNone(&e.Metadata), e.Sequence
	c.prove("Its unsigned metadata comes from edit %d, which %s signed and logged as entry %d.",
		e.Sequence, e.Home, logged.Index)
	return nil
}

// orNone returns nil for empty metadata, as a node's answer does.
func orNone(m *protocol.AssertionMetadata) *protocol.AssertionMetadata {
	if m == nil || m.IsZero() {
		return nil
	}
	return m
}
