package proof

import (
	"crypto/ed25519"
	"encoding/json"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// This file checks the records with which an issuer acts without its home: moves, and revocations that
// other nodes have logged. Their signatures prove them, whichever log has them. That the issuer's domain
// vouched for their keys is what the answering node saw, and stays open.

// party is what an answer proves about all the IDs of its issuer.
type party struct {
	records map[string]*protocol.Issuer // by ID
	proved  map[string]bool             // the IDs whose record is signed by a known key of their home
	present *protocol.Issuer            // the record that the answer's name and badge must match
	since   time.Time                   // the earliest time since which the answer may call it verified
	// keyRevoked means that a record other than the issuer's own revokes the assertion's key.
	keyRevoked     bool
	moves          []*protocol.Move
	keyRevocations []*protocol.IssuerKeyRevocation
}

// migration checks the member of that name, and fills c.party.
func (c *check) migration() error {
	own := c.verified.Issuer
	c.party = party{
		records: map[string]*protocol.Issuer{own.ID: own}, proved: map[string]bool{own.ID: true},
		present: own, since: own.VerifiedAt,
	}
	if c.bundle.migration.Kind() != strictjson.Object {
		return nil
	}
	var m client.MigrationProof
	if err := json.Unmarshal([]byte(c.bundle.migration.Literal()), &m); err != nil {
		return malformed("the proof's migration: %v", err)
	}
	if len(m.Issuers) != len(m.Moves) {
		return malformed("the proof has %d moves, but %d records of other IDs", len(m.Moves), len(m.Issuers))
	}
	for _, text := range m.Issuers {
		if err := c.otherIssuer(text); err != nil {
			return err
		}
	}
	if err := c.moves(m.Moves); err != nil {
		return err
	}
	for _, text := range m.KeyRevocations {
		if err := c.keyRevocation(text); err != nil {
			return err
		}
	}
	return nil
}

// otherIssuer reads the record of another ID. Its home may be gone, so an unknown key is no fault.
func (c *check) otherIssuer(text string) error {
	record, err := protocol.ParseIssuer([]byte(text))
	if err != nil {
		return err
	}
	if c.party.records[record.ID] != nil || record.Network() != c.verified.Issuer.Network() {
		return fault(protocol.InvalidSchema, "the record of %s appears twice, or belongs to another network", record.ID)
	}
	c.party.records[record.ID] = record
	keys, _ := c.options.Keys(record.Home)
	c.party.proved[record.ID] = slices.ContainsFunc(keys, func(key ed25519.PublicKey) bool {
		return ed25519.Verify(key, record.Canonical(), record.Signature())
	})
	if !c.party.proved[record.ID] {
		c.open("that the record of %s is genuine: no key of %s that signed it is known", record.ID, record.Home)
	}
	return nil
}

// moves checks that the moves lead through all the IDs, one after the other.
func (c *check) moves(texts []string) error {
	v, p := &c.verified, &c.party
	var last *protocol.Move
	left := make(map[string]bool)
	for _, text := range texts {
		m, err := protocol.ParseMove([]byte(text))
		if err != nil {
			return err
		}
		from, to := p.records[m.IssuerID], p.records[m.To]
		if from == nil || to == nil || left[m.To] || last != nil && last.To != m.IssuerID {
			return fault(protocol.InvalidSchema, "the move from %s does not fit the other records", m.IssuerID)
		}
		if !signedBy(from, m.KeyFingerprint, m.Signed, m.Signature()) ||
			!signedBy(to, m.KeyFingerprint, m.Signed, m.Signature()) {
			return fault(protocol.InvalidSignature, "the move from %s is not signed by a key of both IDs", m.IssuerID)
		}
		c.prove("The issuer moved from %s at %s to %s at %s: the key %s, which both IDs list, signed that.",
			from.ID, from.Home, to.ID, to.Home, m.KeyFingerprint)
		c.open("that %s vouched for the key that signed the move: nodes check that before they accept one", m.Domain)
		if from.ID == v.Issuer.ID && !m.Covers(v.Logged.Origin, v.Logged.Index) {
			v.AfterMove = true
			c.changed("%s logged this after the issuer had left it, so it does not speak for the issuer", from.Home)
		}
		p.since = time.Time{} // the record of an earlier ID may have lost the time at which it was verified
		left[m.IssuerID], last = true, m
		p.moves = append(p.moves, m)
	}
	if last == nil || v.AfterMove {
		return nil
	}
	p.present = p.records[last.To]
	c.open("since when the issuer has held its domain: after a move, that is what the answering node saw")
	if key, listed := p.present.Key(v.Key.Fingerprint); listed && !key.RevokedAt.IsZero() {
		c.revokeKey(key.RevokedAt, key.CompromisedAt)
	}
	return nil
}

// keyRevocation checks a revocation of the assertion's key.
func (c *check) keyRevocation(text string) error {
	r, err := protocol.ParseIssuerKeyRevocation([]byte(text))
	if err != nil {
		return err
	}
	if r.Fingerprint != c.verified.Key.Fingerprint {
		return fault(protocol.InvalidSchema, "the key revocation is for another key, %s", r.Fingerprint)
	}
	if err := c.signedByParty("the key revocation", r.IssuerID, r.KeyFingerprint, r.Signed, r.Signature()); err != nil {
		return err
	}
	c.changed("the issuer revoked the key that signed this, at %s by its own clock", r.Time.Format(time.RFC3339))
	since := r.CompromisedAt
	if since.IsZero() && c.verified.Logged.At.After(r.Time) {
		since = r.Time // whoever signed afterwards was not the issuer
	}
	c.revokeKey(r.Time, since)
	c.party.keyRevocations = append(c.party.keyRevocations, r)
	return nil
}

// revokeKey notes that the assertion's key is revoked, although the issuer's record may not say so.
func (c *check) revokeKey(at, compromisedAt time.Time) {
	v := &c.verified
	key := *v.Key
	if key.RevokedAt.IsZero() || at.Before(key.RevokedAt) {
		key.RevokedAt = at
	}
	if !compromisedAt.IsZero() && (key.CompromisedAt.IsZero() || compromisedAt.Before(key.CompromisedAt)) {
		key.CompromisedAt = compromisedAt
	}
	v.Key, c.party.keyRevoked = &key, true
	v.Compromised = position.Compromised(key.CompromisedAt, v.Logged.At)
}

// directRevocation checks a revocation of the assertion that any node may have logged.
func (c *check) directRevocation(r *protocol.DirectRevocation) error {
	v := &c.verified
	if err := c.signedDirectly(r); err != nil {
		return err
	}
	v.Revocation, v.Revoked = &r.Revocation, Logged{At: r.Time}
	c.prove("The issuer revoked it (%s) without its home: its key %s signed that.", r.Action, r.KeyFingerprint)
	c.open("that the issuer's domain vouched for the key that signed the revocation: nodes check that before " +
		"they accept one")
	return nil
}

// signedDirectly checks that a direct revocation is for the assertion, and that the issuer has signed it.
func (c *check) signedDirectly(r *protocol.DirectRevocation) error {
	if r.AssertionID != c.verified.Assertion.ID() {
		return fault(protocol.InvalidSchema, "the revocation is for %s", r.AssertionID)
	}
	return c.signedByParty("the revocation", r.IssuerID, r.KeyFingerprint, r.Signed, r.Signature())
}

// signedByParty checks a signature in the name of one of the issuer's IDs. The key must be in a record
// that is proved, since anybody can write any key into one that is not.
func (c *check) signedByParty(what, issuerID, fingerprint string, message, sig []byte) error {
	named := c.party.records[issuerID]
	if named == nil {
		return fault(protocol.InvalidSchema, "%s is in the name of another issuer, %s", what, issuerID)
	}
	for id, record := range c.party.records {
		if c.party.proved[id] && signedBy(record, fingerprint, message, sig) {
			return nil
		}
	}
	if !c.party.proved[issuerID] {
		return &protocol.Error{
			Code: protocol.KeyNotFound, Message: what + " cannot be checked without a key of " + named.Home,
			Hint: "The issuer has moved. Let the command look up the keys of both homes, or verify a saved proof.",
		}
	}
	return fault(protocol.InvalidSignature, "%s is not signed by a key of the issuer", what)
}

func signedBy(issuer *protocol.Issuer, fingerprint string, message, sig []byte) bool {
	key, listed := issuer.Key(fingerprint)
	return listed && key.Verify(message, sig)
}

// shownMove reports whether the issuer object says of a move what the records prove.
func (c *check) shownMove(issuer strictjson.Value) bool {
	to, _ := issuer.Lookup("movedTo")
	if c.verified.AfterMove {
		return hasMember(issuer, "afterMove", "true", true) && hasMember(issuer, "verification", "", false) &&
			hasMember(issuer, "verified", "false", true)
	}
	if c.party.present == c.verified.Issuer {
		return hasMember(issuer, "movedTo", "", false) && hasMember(issuer, "afterMove", "", true)
	}
	return hasMember(to, "issuerId", c.party.present.ID, false) && hasMember(issuer, "afterMove", "", true)
}
