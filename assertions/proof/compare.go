package proof

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"slices"

	"mirnode/client"
	"mirnode/protocol"
)

// This file compares the node's answer with what the reader has found. The answer never changes the
// result, but programs read it too, so it must not be called complete if it says something else.

// findUncovered requires that the answer shows nothing but the proved assertions, as far as the
// verdict reaches.
func (c *comparison) findUncovered(answer *client.Lookup) {
	for i := range answer.Assertions {
		shown := &answer.Assertions[i]
		if slices.ContainsFunc(c.result.Assertions, func(a client.Assertion) bool { return a.ID == shown.ID }) {
			continue
		}
		c.result.Uncovered = append(c.result.Uncovered, shown.ID)
		homes := slices.DeleteFunc(slices.Clone(c.logs), func(log *indexedLog) bool {
			return log.domain != shown.Issuer.Home
		})
		if len(homes) == 0 && len(c.options.Nodes) > 0 && c.options.Filter == (client.Filter{}) {
			continue // it belongs to a log that the reader has not asked about
		}
		unverified := len(c.logs) == 0
		for _, log := range homes {
			c.require(log)
			unverified = unverified || log.keys == nil
		}
		if unverified { // there is a finding that says why
			c.result.Unproved = append(c.result.Unproved, shown.ID)
			continue
		}
		f := Finding{Verdict: Unproved}
		if len(homes) > 0 && c.options.Filter == (client.Filter{}) {
			f.Origin = homes[0].Origin
		}
		c.find(f, "The node shows an assertion that is not in the proof. If it was made just now, "+
			"ask again in a minute.")
	}
}

// compareStatement requires that the answer shows an assertion as it is proved.
func (c *comparison) compareStatement(answer *client.Lookup, s *statement) {
	record, proved := s.RecordHash(), s.answer()
	f := Finding{Verdict: Incomplete, Origin: s.at.Origin, Record: hex.EncodeToString(record[:])}
	id, issuer, found := proved.ID, proved.Issuer.ID, false
	for i := range answer.Assertions {
		shown := &answer.Assertions[i]
		if shown.ID != id {
			continue
		}
		found = true
		sameWords := shown.Scope == proved.Scope && (proved.Context == "" || shown.Context == proved.Context)
		if shown.Type != proved.Type || shown.Issuer.ID != issuer || !sameWords {
			admitted := f
			admitted.Admitted = shown.Withheld != nil
			c.find(admitted, "The answer does not show %s as it was signed. It is %s by %s.",
				id, withArticle(proved.Type), issuer)
		}
		c.compareEnd(f, shown, &proved)
		c.compareKey(f, s, shown)
		c.compareDomain(s, shown)
		if shown.KeyStolen && !proved.KeyStolen { // the node may know when the domain revoked the key
			c.find(Finding{Verdict: Unproved, Origin: s.at.Origin}, "The node says that the key which signed %s was "+
				"stolen or revoked by then, but the proof does not show that.", id)
		}
	}
	switch {
	case s.elsewhere != "":
		c.compareElsewhere(s, found)
	case found:
	case answer.Truncated:
		f.Admitted = true
		c.find(f, "The answer has further pages, and this one does not show %s, %s by %s.",
			id, withArticle(proved.Type), issuer)
	default:
		c.find(f, "The answer leaves out entry %d of %s: %s, %s by %s.",
			s.at.Index, s.at.Origin, id, withArticle(proved.Type), issuer)
	}
}

// compareEnd requires that the answer shows an assertion as revoked if, and only if, it is withdrawn.
func (c *comparison) compareEnd(f Finding, shown, proved *client.Assertion) {
	switch {
	case shown.Revoked == proved.Revoked:
	case shown.Revoked:
		f.Verdict = Unproved
		c.find(f, "The answer shows %s as revoked, but the proof has no valid revocation. If it was revoked just "+
			"now, ask again in a minute.", proved.ID)
	case shown.ReportedRevocation != nil: // the node may know what the domain published in the past
		f.Verdict = Unproved
		c.find(f, "The node says that the revocation of %s does not count, but the proof does not show why.", proved.ID)
	default:
		c.find(f, "The answer shows %s as active, but its issuer has revoked it.", proved.ID)
	}
}

// compareKey requires that the answer warns of a revoked or stolen key, and of an assertion that an
// old home logged after the issuer had left.
func (c *comparison) compareKey(f Finding, s *statement, shown *client.Assertion) {
	revoked, stolen := s.by.seenFrom(s.Payload.IssuerID).ended(s.KeyFingerprint)
	silent := !revoked.IsZero() && shown.KeyRevokedAt.IsZero() || !stolen.IsZero() && shown.KeyCompromisedAt.IsZero()
	switch {
	case s.afterMove && !shown.Issuer.AfterMove:
		c.find(f, "The answer does not say that %s was logged after its issuer had left that home.", s.ID())
	case !s.afterMove && !shown.Revoked && silent:
		c.find(f, "The answer does not say that the key which signed %s has been revoked or stolen.", s.ID())
	}
}

// compareDomain requires that the node and the reader agree on the issuer's domain. They ask DNS at
// different times, so a difference is no evidence against the node.
func (c *comparison) compareDomain(s *statement, shown *client.Assertion) {
	var then, now string
	if v := shown.Issuer.Verification; v != nil && v.By == protocol.ByDomain {
		now = v.Domain
	}
	if shown.DomainWhenLogged != nil && !shown.DomainWhenLogged.Unconfirmed {
		then = shown.DomainWhenLogged.Domain
		if then != "" && then == s.adoptedFrom && shown.DomainWhenLogged.MovedTo == s.finding.Domain {
			if c.result.FormerDomains == nil {
				c.result.FormerDomains = map[string]string{}
			}
			c.result.FormerDomains[s.ID()] = then
			then = s.finding.Domain
		}
	}
	f := Finding{Verdict: Unproved, Origin: s.at.Origin}
	switch domain := s.finding.Domain; {
	case s.predatesDomain() && shown.DomainWhenLogged != nil && then != s.by.issuer.Domain:
	case domain != "" && (cmp.Or(then, now) != domain || shown.Issuer.AfterMove):
		c.find(f, "The answer does not attribute %s to %s, although that domain names its issuer.", s.ID(), domain)
	case domain == "" && now != "" && c.options.Domains != nil:
		c.find(f, "The answer gives the issuer of %s a domain that the proof does not confirm.", s.ID())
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
