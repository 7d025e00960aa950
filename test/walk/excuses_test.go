package walk_test

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// This file says when one node need not keep a promise about one record. Each excuse is a limit that the
// manual states, and applies only if the story has met its conditions. A bug never belongs here.

// mayLack reports whether a claim may wait in quarantine, because no quorum has seen its key ("Nodes that
// join later" in docs/spec/federation.md). A restored node without erasure.delay may also follow an intruder's
// notice about its own claim before it has read the report ("The reach of an erasure notice" in docs/spec/keys.md).
func (m *member) mayLack(c *claim) bool {
	if m == c.node {
		return c.savedByDelay && m.restored && m.erasureDelay == 0
	}
	return c.key != nil && !m.canBeFound(c.domain, c.key)
}

// mayDoubt reports whether a node says that it is unsure about a statement, and has a reason from the same
// table: no quorum has seen a key for which no successor vouches, or an issuer's former hold on a domain,
// or has logged a withdrawal before its key ended.
func (m *member) mayDoubt(s *statement, got *client.Assertion) bool {
	if position.FindingOf(got, nil).Domain == "" {
		// A sighting confirms only what a node has received in time ("The domain of an assertion" in
		// docs/spec/domains.md), and an intruder's is over within minutes.
		cameLate := s.by.intrudes && !got.SeenAt.IsZero() && slices.Contains(m.founders, m.name)
		return cameLate || m.mayMissDomain(s.by)
	}
	if got.RevocationUndecided && s.datedByOne && m.onlyInherits() {
		return true
	}
	if got.ReportedRevocation != nil && m.named != nil && m.missedWithdrawingKey(s) {
		return true
	}
	unsure := got.Anchor == client.AnchorHome || got.RevocationUndecided
	vouchedFor := !s.forged && slices.Contains(s.by.line, s.key) && m.publishes(s.domain, s.by.key)
	inForce := m.publishes(s.domain, s.key) && !s.key.expired
	if !unsure || vouchedFor || inForce {
		return false
	}
	// Under an earlier ID or domain, a newcomer also needs sightings, which nodes log only after a day.
	hasMoved := s.issuer != s.by.id || s.domain != s.by.domain
	lacksSightings := hasMoved && !slices.Contains(m.founders, m.name) && time.Since(s.made) < day
	return lacksSightings || (s.forged && m.hasOneWitness()) || !m.quorumSaw(s.domain, s.key, time.Now())
}

// missedWithdrawingKey reports whether an issuer left a statement's domain before a quorum had seen the key
// of its withdrawal there. A withdrawal from the next domain needs the key that signed the change instead.
func (w *world) missedWithdrawingKey(s *statement) bool {
	isKnown := func(k *key) bool { return k == s.key || w.quorumSaw(s.domain, k, s.by.verified) }
	missedChange := slices.ContainsFunc(s.by.changes, func(c domainChange) bool {
		vouchedFor := slices.Contains(s.by.line, c.key) && w.publishes(c.from, s.by.key)
		return c.from == s.domain && !isKnown(c.key) && !w.publishes(c.from, c.key) && !vouchedFor
	})
	counts := func(by signature) bool {
		if !by.key.ended.IsZero() && by.made.After(by.key.ended) {
			return false // a thief has signed it
		}
		return isKnown(by.key) || (by.made.After(s.by.verified) && !missedChange)
	}
	return s.withdrawn && s.domain != s.by.domain && !slices.ContainsFunc(s.withdrawals, counts)
}

// mayMissDomain reports whether DNS no longer shows all of an issuer's past, and no quorum can tell the node.
func (m *member) mayMissDomain(p *person) bool {
	if p.intrudes {
		return !m.quorumSaw(p.domain, p.key, time.Now())
	}
	hasPast := len(p.ids) > 1 || len(p.owned) > 1 || !m.publishes(p.domain, p.key)
	return hasPast && m.hasOneWitness()
}

// hasOneWitness reports whether the node has the past from a single peer, which is no quorum. It has either
// joined the only founder, or is one of two and has lost its data.
func (m *member) hasOneWitness() bool {
	return (len(m.founders) == 1 && m != m.elder()) || (len(m.founders) == 2 && m.restored)
}

// onlyInherits reports whether the node has never named a founder, so that no single founder's word counts there.
func (m *member) onlyInherits() bool { return strings.HasPrefix(m.name, "third") }

// mayMisjudge reports whether a node cannot know on which side of a key's end a record lies.
func (m *member) mayMisjudge(r *record) bool {
	if m.mayCountThiefsClaim(r) {
		return true
	}
	return slices.ContainsFunc(append([]signature{r.signature}, r.withdrawals...), func(s signature) bool {
		return s.key != nil && (m.isNearEnd(s) || m.lacksNotice(s.key))
	})
}

// isNearEnd reports whether the nodes' clocks have differed by more than lies between a signature and the
// end of its key ("These limits remain" in docs/reference/key-ends.md).
func (w *world) isNearEnd(s signature) bool {
	return s.key.ended.Sub(s.made).Abs() < w.skew()
}

// lacksNotice reports whether a notice about a key waits in the node's quarantine, because no quorum has
// seen its signer. A report also needs a quorum that saw the signer's line before the intrusion ("Reports
// by an older key" in docs/spec/keys.md).
func (m *member) lacksNotice(k *key) bool {
	return slices.ContainsFunc(m.notices, func(n notice) bool {
		if n.key != k {
			return false
		}
		switch m.resultOf(n) {
		case "missing":
			return !m.canBeFound(n.domain, n.signer)
		case client.UnmetNotOlder:
			return slices.ContainsFunc(m.intrusions, func(i *intrusion) bool {
				return i.intruder.key == k && !m.canKnowOwner(i)
			})
		}
		return false
	})
}

// mayCountThiefsClaim reports whether a record is a thief's claim of a lapsed domain, and this is a mirror of two
// nodes, one of which observes nobody's domain ("Notices of theft" in docs/reference/key-ends.md).
func (m *member) mayCountThiefsClaim(r *record) bool {
	hasIdleObserver := m.isMirror() && len(m.founders) == 1 && m.forgers != nil
	isClaim := slices.ContainsFunc(m.claims, func(c *claim) bool { return &c.record == r })
	return hasIdleObserver && isClaim && r.forged && m.domains[r.domain].Rcode == "NXDOMAIN"
}

// canKnowOwner reports whether enough of the node's peers saw the owner's keys before an intrusion.
func (m *member) canKnowOwner(i *intrusion) bool {
	needed := 2
	mirrorsFounder := m.isMirror() && m.named == nil
	if len(m.founders) == 1 && (mirrorsFounder || m == m.elder()) {
		needed = 1
	}
	return m.observers(i.intruder.domain, i.began, i.ownersLine...) >= needed
}

// mayAdmitGaps reports whether a proved look-up is incomplete only because a node without a quorum says that
// it lacks records, as it does those of a key that it never saw ("Nodes that join later").
func (m *member) mayAdmitGaps(output string) bool {
	type finding struct {
		Verdict, Record string
		Admitted        bool
	}
	var findings []finding
	_, list, _ := strings.Cut(output, `"findings":`)
	if json.NewDecoder(strings.NewReader(list)).Decode(&findings) != nil {
		return false
	}
	findings = slices.DeleteFunc(findings, func(f finding) bool { return f.Verdict == "unproved" })
	isFault := func(f finding) bool {
		isGap := f.Verdict == "incomplete" && f.Admitted
		return !isGap || (!m.hasOneWitness() && !m.mayLackRevocation(f.Record))
	}
	return len(findings) > 0 && !slices.ContainsFunc(findings, isFault)
}

// mayLackRevocation reports whether the record with a hash is an issuer's revocation, of a key or of a
// statement, whose signing key the node has missed in all of the issuer's domains.
func (m *member) mayLackRevocation(hash string) bool {
	issuer, signer := m.revocationBy(hash)
	for _, p := range m.people {
		if signer != nil && slices.Contains(p.ids, issuer) {
			return !slices.ContainsFunc(p.owned, func(domain string) bool { return !m.missedKey(p, domain, signer) })
		}
	}
	return false
}

// revocationBy returns the ID of the issuer and the key that have signed a revocation. The key is nil if no
// node has a revocation with that hash.
func (w *world) revocationBy(hash string) (issuer string, signer *key) {
	for _, m := range w.nodes() {
		held, err := m.public.Records(w.t.Context(), []string{hash})
		if err != nil || len(held) == 0 {
			continue
		}
		parsed, err := protocol.ParseRecord(held[0].Kind, []byte(held[0].Body))
		if err != nil {
			continue // this node lacks the record too
		}
		switch r := parsed.(type) {
		case *protocol.IssuerKeyRevocation:
			return r.IssuerID, w.keys[r.KeyFingerprint]
		case *protocol.Revocation:
			return r.IssuerID, w.keys[r.KeyFingerprint]
		case *protocol.DirectRevocation:
			return r.IssuerID, w.keys[r.KeyFingerprint]
		}
	}
	return "", nil
}

// mayMissChange reports whether a change of the issuer's domain may count as unsigned, because the node has
// missed its signing key in one of the two domains ("Nodes that join later").
func (m *member) mayMissChange(p *person) bool {
	return slices.ContainsFunc(p.changes, func(c domainChange) bool {
		return m.missedKey(p, c.from, c.key) || m.missedKey(p, c.to, c.key)
	})
}

// missedKey reports whether an issuer's key is gone from a domain, no successor vouches for it, and neither
// the node itself nor a quorum has seen it there.
func (m *member) missedKey(p *person, domain string, k *key) bool {
	vouchedFor := slices.Contains(p.line, k) && m.publishes(domain, p.key)
	if vouchedFor || m.canBeFound(domain, k) {
		return false
	}
	history, _ := m.keyHistory(domain) // canBeFound has required all of it
	return !slices.ContainsFunc(history, func(seen client.KeyObservation) bool {
		return seen.Observer == m.domain && seen.Fingerprint == k.fingerprint
	})
}

// mayLackSkippedLog reports whether a look-up is unproved only because a node had to leave a log without
// entries ("The next log" in docs/guides/runbooks.md).
func (w *world) mayLackSkippedLog(output string) bool {
	type finding struct{ Verdict, Origin string }
	var findings []finding
	_, list, _ := strings.Cut(output, `"findings":`)
	if json.NewDecoder(strings.NewReader(list)).Decode(&findings) != nil {
		return false
	}
	isFault := func(f finding) bool { return f.Verdict != "unproved" || !slices.Contains(w.skippedLogs, f.Origin) }
	return len(findings) > 0 && !slices.ContainsFunc(findings, isFault)
}

// mayMisrank reports whether a node without a quorum has to rank two honest domains that speak of one file. It
// knows their ages only from its own first sight ("Nodes that join later").
func (m *member) mayMisrank(s *statement) bool {
	isRival := func(other *statement) bool { return other.file == s.file && other.by != s.by && !other.by.intrudes }
	return m.hasOneWitness() && !s.by.intrudes && slices.ContainsFunc(m.statements, isRival)
}

// isExcused reports whether one of the excuses explains the node's own value of a member of an answer.
func (m *member) isExcused(question, path string) bool {
	if m.hasOneWitness() && (strings.HasSuffix(path, ".firstSight") || strings.HasSuffix(path, ".inheritedSince")) {
		return true
	}
	needsSignedChange := strings.HasSuffix(path, ".inheritedSince") || strings.HasSuffix(path, ".domainWhenLogged.movedTo")
	for _, p := range m.people {
		if needsSignedChange && slices.Contains(p.questions(), question) && m.mayMissChange(p) {
			return true
		}
	}
	for _, c := range m.claims {
		if question == c.question() && strings.HasPrefix(path, ".key.") {
			return m.mayMisjudge(&c.record)
		}
		concerned := question == c.question() || question == c.listQuestion()
		if concerned && !c.erased && m.askAboutClaim(c)["status"] != "200" && m.mayLack(c) {
			return true
		}
	}
	for _, s := range m.statements {
		if question != s.question() && question != s.fileQuestion() {
			continue
		}
		if path == "headline" && m.mayMisrank(s) {
			return true
		}
		if _, got := m.lookUp(s); got != nil && (m.mayDoubt(s, got) || m.mayMisjudge(&s.record)) {
			return true
		}
	}
	for _, p := range m.people {
		for i, id := range p.ids {
			if question == p.questionAboutID(i) {
				// Without the issuer's signed revocation of a key, a node has only the date by the home's clock.
				byHomesClock := strings.HasSuffix(path, ".revokedAt") && m.hasOneWitness() && m.skew() > 0
				return byHomesClock || (m.ask("/issuers/" + id)[path] == "" && m.mayMissDomain(p))
			}
		}
	}
	return false
}
