package proof

import (
	"encoding/hex"
	"encoding/json"
	"slices"

	"mirnode/client"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
)

// This file compares what an answer shows with what the logs are proved to have.

// compareArtifact requires every assertion that the logs have about a file.
func (c *comparison) compareArtifact(answer *client.Lookup, hash string) {
	if answer.ArtifactHash != hash {
		c.find(Finding{Verdict: Invalid}, "The answer is about another file.")
		return
	}
	covered := map[string]bool{}
	for _, log := range c.logs {
		for _, item := range c.items(log, vindex.Artifact, hash) {
			a, err := protocol.ParseAssertion(c.body(log, item, "an assertion about this file"))
			if err != nil || hex.EncodeToString(a.Payload.Artifact[:]) != hash || !c.concerns(log, a) {
				continue
			}
			c.compareAssertion(answer, a, Logged{Origin: log.Origin, Index: item.Index}, item.Record)
			covered[a.ID()] = true
		}
	}
	for i := range answer.Assertions {
		if id := answer.Assertions[i].ID; !covered[id] {
			c.result.Uncovered = append(c.result.Uncovered, id)
		}
	}
}

// concerns reports whether the question is about an assertion in a log. Only the home's log counts.
func (c *comparison) concerns(log *indexedLog, a *protocol.Assertion) bool {
	id := a.Payload.IssuerID
	if c.options.Filter != (client.Filter{}) && !slices.Contains(c.result.Issuers, id) {
		return false
	}
	return c.issuers[id] == nil || c.issuers[id].Home == log.domain
}

// compareAssertion requires that the answer shows an assertion as it was signed.
func (c *comparison) compareAssertion(answer *client.Lookup, a *protocol.Assertion, at Logged, record string) {
	p, id := &a.Payload, a.ID()
	f := Finding{Verdict: Incomplete, Origin: at.Origin, Record: record}
	found := false
	for i := range answer.Assertions {
		shown := &answer.Assertions[i]
		if shown.ID != id {
			continue
		}
		found = true
		if shown.Type != p.Type || shown.Issuer.ID != p.IssuerID ||
			shown.Scope != p.Scope || p.Context != "" && shown.Context != p.Context {
			f.Admitted = shown.Withheld != nil
			c.find(f, "The answer does not show %s as it was signed. It is a %s by %s.", id, p.Type, p.IssuerID)
		}
		c.compareEnd(a, shown, at)
	}
	switch {
	case found:
	case c.options.Filter != (client.Filter{}) && c.afterMove(p.IssuerID, at.Origin, at.Index):
		// The old home no longer speaks for the issuer, so the filter does not select this.
	case answer.Truncated:
		f.Admitted = true
		c.find(f, "The answer has further pages, and this one does not show %s, a %s by %s.", id, p.Type, p.IssuerID)
	default:
		c.find(f, "The answer leaves out entry %d of %s: %s, a %s by %s.", at.Index, at.Origin, id, p.Type, p.IssuerID)
	}
}

// compareEnd requires that the answer shows an assertion as revoked if, and only if, its issuer has
// revoked it. Showing a denial as revoked would hide it as well as leaving it out.
func (c *comparison) compareEnd(a *protocol.Assertion, shown *client.Assertion, at Logged) {
	id, party := a.ID(), c.partyOf(a.Payload.IssuerID)
	for _, member := range party {
		c.checkIssuer(member)
	}
	logged := c.loggedRevocations(a, party, shown.Revoked)
	if shown.Revoked {
		if len(logged) == 0 {
			c.find(Finding{Verdict: Unproved, Origin: at.Origin}, "The answer shows %s as revoked, but the proof has "+
				"no valid revocation. If it was revoked just now, ask again in a minute.", id)
		}
		return
	}
	// A direct revocation proves itself, even if it comes from a log that the verdict does not rest on.
	for _, r := range slices.Concat(logged, c.revocations[id]) {
		// Nodes refuse a revocation by an unanchored key and report it. Anchors are their own finding.
		reported := shown.ReportedRevocation != nil && r.KeyFingerprint != a.KeyFingerprint
		if c.revokes(r, party) && !reported {
			record := r.RecordHash()
			c.find(Finding{Verdict: Incomplete, Origin: at.Origin, Record: hex.EncodeToString(record[:])},
				"The answer shows %s as active, but its issuer has revoked it.", id)
		}
	}
	c.compareKey(a, shown, at, party)
}

// loggedRevocations returns the valid revocations of an assertion that the logs have. A revocation
// that the node does not show matters only if the answer calls the assertion active.
func (c *comparison) loggedRevocations(a *protocol.Assertion, party []string, ended bool) []*protocol.Revocation {
	var found []*protocol.Revocation
	id := a.ID()
	for _, log := range c.logs {
		atHome := slices.ContainsFunc(party, func(member string) bool {
			return c.issuers[member] == nil || c.issuers[member].Home == log.domain
		})
		for _, item := range c.items(log, vindex.Assertion, id) {
			direct := item.Kind == protocol.KindDirectRevocation
			byHome := item.Kind == protocol.KindRevocation && atHome &&
				!c.afterMove(a.Payload.IssuerID, log.Origin, item.Index)
			if !direct && !byHome || ended && c.records[item.Record].Body == "" {
				continue
			}
			r := parseAnyRevocation(c.body(log, item, "a revocation of "+id))
			if r != nil && r.AssertionID == id && c.revokes(r, party) {
				found = append(found, r)
			}
		}
	}
	return found
}

func parseAnyRevocation(body []byte) *protocol.Revocation {
	if direct, err := protocol.ParseDirectRevocation(body); err == nil {
		return &direct.Revocation
	}
	r, _ := protocol.ParseRevocation(body) // nil if it is malformed
	return r
}

// revokes reports whether one of the issuer's keys signed a revocation while that key was valid.
func (c *comparison) revokes(r *protocol.Revocation, party []string) bool {
	key, signed := c.signedFor(party, r.KeyFingerprint, r.Signed, r.Signature())
	return signed && slices.Contains(party, r.IssuerID) &&
		(key.RevokedAt.IsZero() || !r.Time.After(key.RevokedAt.Add(protocol.AssertionSkew)) || c.left(r.IssuerID))
}

// left reports whether the issuer has moved away from an ID. Its old home may have changed the
// record since, and those changes have no effect.
func (c *comparison) left(id string) bool {
	return slices.ContainsFunc(c.moves, func(m *protocol.Move) bool { return m.IssuerID == id })
}

// compareKey requires that the answer warns of a revoked or stolen key, and of an assertion that an
// old home logged after the issuer had left.
func (c *comparison) compareKey(a *protocol.Assertion, shown *client.Assertion, at Logged, party []string) {
	f := Finding{Verdict: Incomplete, Origin: at.Origin}
	if c.afterMove(a.Payload.IssuerID, at.Origin, at.Index) {
		if !shown.Issuer.AfterMove {
			c.find(f, "The answer does not say that %s was logged after its issuer had left that home.", a.ID())
		}
		return
	}
	var revoked, stolen bool
	for _, member := range party {
		if issuer := c.issuers[member]; issuer != nil && !c.left(member) {
			if key, listed := issuer.Key(a.KeyFingerprint); listed {
				revoked, stolen = revoked || !key.RevokedAt.IsZero(), stolen || !key.CompromisedAt.IsZero()
			}
		}
	}
	for _, r := range c.keyRevocations {
		if r.Fingerprint != a.KeyFingerprint || !slices.Contains(party, r.IssuerID) {
			continue
		}
		if _, signed := c.signedFor(party, r.KeyFingerprint, r.Signed, r.Signature()); signed {
			revoked, stolen = true, stolen || !r.CompromisedAt.IsZero()
		}
	}
	if revoked && shown.KeyRevokedAt.IsZero() || stolen && shown.KeyCompromisedAt.IsZero() {
		c.find(f, "The answer does not say that the key which signed %s has been revoked or stolen.", a.ID())
	}
}

// assertion returns what the answer shows, as a client reads it.
func (b *bundle) assertion() (*client.Assertion, error) {
	shown := new(client.Assertion)
	if err := json.Unmarshal([]byte(b.shown.Literal()), shown); err != nil {
		return nil, malformed("its assertion: %v", err)
	}
	return shown, nil
}
