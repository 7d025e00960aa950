package proof

import (
	"cmp"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
)

// This file gathers the statements about a file from the proved logs. It does not look at the answer.

// gather returns the assertions that the logs have about a file, if the question is about them.
func (c *comparison) gather(hash string) (statements []*statement) {
	for _, id := range c.result.Issuers {
		if c.left(id) {
			c.dossierOf(id) // a forged move matters even if nothing is found
		}
	}
	seen := map[string]bool{}
	for _, log := range c.logs {
		for _, item := range c.assertionItems(log, hash) {
			if c.options.Filter != (client.Filter{}) && log.left != nil && !log.left.Covers(log.Origin, item.Index) {
				continue
			}
			c.require(log)
			a, err := protocol.ParseAssertion(c.body(log, item, "an assertion about this file"))
			if err != nil || hex.EncodeToString(a.Payload.Artifact[:]) != hash || seen[a.ID()] {
				continue
			}
			if s := c.statementOf(log, item, a); s != nil {
				seen[a.ID()], statements = true, append(statements, s)
			}
		}
	}
	return statements
}

// statementOf verifies an assertion in a log. It returns nil unless the question is about it.
func (c *comparison) statementOf(log *indexedLog, item client.IndexItem, a *protocol.Assertion) *statement {
	id := a.Payload.IssuerID
	afterMove := c.afterMove(id, log.Origin, item.Index)
	if c.options.Filter != (client.Filter{}) && (afterMove || !slices.Contains(c.result.Issuers, id)) {
		return nil
	}
	if issuer := c.issuers[id]; issuer != nil && issuer.Home != log.domain {
		return nil // only the home's log counts
	}
	d := c.dossierOf(id)
	if d == nil || !d.signed(id, a.KeyFingerprint, a.Signed, a.Signature()) {
		c.find(Finding{Verdict: Unproved, Origin: log.Origin, Record: item.Record},
			"Entry %d of %s is not signed by a key that the proof shows for %s.", item.Index, log.Origin, id)
		return nil
	}
	at := Logged{Origin: log.Origin, Index: item.Index, Size: log.Size, At: log.times[item.Record]}
	held, certain := c.domainAt(id, at)
	asked := c.options.Filter.Domain != ""
	if asked && certain && d.hasLeftFor(held) {
		return nil
	}
	s := &statement{Assertion: a, by: d, at: at, afterMove: afterMove, revocations: c.revocationsOf(a, d)}
	s.attribute(held, asked)
	if !s.by.keyring.HasPublished() { // a former domain may never have heard of the issuer's present home
		c.checkMoves(s.by, id)
	}
	return s
}

// maxIdentified bounds how many issuers' domains a node can make a reader ask.
const maxIdentified = 64

// dossierOf returns the dossier of an issuer, with its domain. It is nil if the issuer's record is not proved.
func (c *comparison) dossierOf(id string) *dossier {
	if d, known := c.dossiers[id]; known {
		return d
	}
	d := c.recordsOf(id)
	if d == nil {
		return nil
	}
	for _, record := range d.records {
		c.dossiers[record.ID] = d
	}
	dns, doubt := resolver{c.options.Domains, c.options.Keys}, Finding{Verdict: Unproved, Origin: c.homeLog(id)}
	if len(d.candidates("")) > 0 {
		c.identified++
	}
	if c.identified > maxIdentified {
		c.find(Finding{Verdict: Unproved}, "Only the domains of the first %d issuers were checked.", maxIdentified)
		dns.domains = publishNothing
	}
	asked := cmp.Or(c.askedOf(d.claimed), strings.ToLower(c.options.Filter.Domain))
	if d.identify(dns, asked) != nil {
		c.find(doubt, "The domain of %s did not answer, so its keys are not known.", id)
	}
	c.checkMoves(d, id)
	return d
}

// recordsOf requires all that the logs have about an issuer's IDs, and returns it. It returns nil if
// the record of the given ID is not proved.
func (c *comparison) recordsOf(id string) *dossier {
	party := c.partyOf(id)
	d := &dossier{keyRevocations: c.keyRevocations, evidence: &c.evidence}
	for _, member := range party {
		switch c.checkIssuer(member); {
		case c.issuers[member] == nil:
		case c.left(member):
			d.records = append(d.records, c.issuers[member])
		default:
			d.records = slices.Insert(d.records, 0, c.issuers[member])
		}
	}
	if !d.has(id) {
		return nil
	}
	for _, record := range c.claimed {
		if d.has(record.ID) {
			d.claimed = append(d.claimed, record)
		}
	}
	for _, move := range c.moves {
		if d.has(move.IssuerID) {
			d.moves = append(d.moves, move)
		}
	}
	d.loggedAt = func(record protocol.Record) (at time.Time) {
		hash := record.RecordHash()
		for _, log := range c.logs {
			if d.livesAt(log.domain) {
				at = earliest(at, log.times[hex.EncodeToString(hash[:])])
			}
		}
		return at
	}
	return d
}

// livesAt reports whether a node is the home of one of the issuer's IDs.
func (d *dossier) livesAt(home string) bool {
	return slices.ContainsFunc(d.records, func(record *protocol.Issuer) bool { return record.Home == home })
}

// revocationsOf returns the revocations of an assertion that its issuer's keys have signed.
func (c *comparison) revocationsOf(a *protocol.Assertion, d *dossier) (found []revocation) {
	id, seen := a.ID(), map[[32]byte]bool{}
	add := func(r *protocol.Revocation, record protocol.Record) {
		genuine := r.AssertionID == id && d.signed(r.IssuerID, r.KeyFingerprint, r.Signed, r.Signature())
		if genuine && !seen[record.RecordHash()] {
			seen[record.RecordHash()], found = true, append(found, revocation{r, d.loggedAt(record)})
		}
	}
	for _, log := range c.logs {
		for _, item := range c.items(log, vindex.Assertion, id) {
			tooLate := c.afterMove(a.Payload.IssuerID, log.Origin, item.Index)
			switch {
			case item.Kind == protocol.KindDirectRevocation && !tooLate:
				c.body(log, item, "a revocation of "+id)
			case item.Kind == protocol.KindRevocation && d.livesAt(log.domain) && !tooLate:
				if r, err := protocol.ParseRevocation(c.body(log, item, "a revocation of "+id)); err == nil {
					add(r, r)
				}
			}
		}
	}
	// A direct revocation proves itself, even if it comes from a log that the verdict does not rest on.
	for _, direct := range c.revocations[id] {
		add(&direct.Revocation, direct)
	}
	return found
}
