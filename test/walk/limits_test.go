package walk_test

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/protocol"
)

// This file has the ways in which answers may differ. A bug never belongs here.

var (
	// ownMembers are those of "Members that differ between nodes" in docs/spec/federation.md.
	ownMembers = []string{
		"ingestedAt", "ageAtIngestSeconds", "seenAt", "domainSeenAt", "coverage", "origin", "index", "receipt", "proof",
		"revocationDatedBy", "datedBy",
	}
	// remarks say how or when a node has learned something.
	remarks = []string{"places", "fetched", "detail", "lookup", "endorsedBy", "expiredAt", "changedAt", "lastSeenAt"}
	// loggedTimes come from the logs. Other times depend on when a node looked at DNS.
	loggedTimes = []string{"loggedAt", "createdAt", "revokedAt", "compromisedSince", "keyCompromisedAt"}
)

// describesNode reports whether a member of an answer is about the node that gives it.
func describesNode(path, name string) bool {
	// Nodes may take up to a day to notice that DNS no longer anchors a key.
	presentAnchor := strings.HasPrefix(path, ".keys.") && name == "anchor"
	return presentAnchor || path == ".verified" || slices.Contains(ownMembers, name) || slices.Contains(remarks, name)
}

// comparableText returns the part of a member's value on which all nodes must agree.
func comparableText(name, value string) string {
	switch {
	case value == client.AnchorEndorsement:
		return client.AnchorDomain // a key can have both anchors, and readers are told the same
	case slices.Contains(loggedTimes, name):
		return value
	}
	return anyTime.ReplaceAllString(value, "TIME")
}

// A limit allows nodes to differ in one member of one answer.
type limit struct {
	question, suffix string // the suffix is that of the member's path, and "" fits all
	onlyNewcomers    bool
}

// mayDiffer reports whether this story allows the node its own value of a member.
func (m *member) mayDiffer(question, path string) bool {
	// A slow clock looks like backdating, but only to the nodes that were polling its log.
	if m.skew() > 0 && path == ".loggedAt" {
		return true
	}
	newcomer := !slices.Contains(m.founders, m.name)
	return slices.ContainsFunc(m.limits, func(l limit) bool {
		return l.question == question && strings.HasSuffix(path, l.suffix) && (newcomer || !l.onlyNewcomers)
	})
}

// findLimits notes the facts for which the story has left no quorum. "Nodes that join later" in
// docs/spec/federation.md says what nodes answer then.
func (w *world) findLimits() {
	for _, c := range w.claims {
		if c.key == nil { // a home has signed it
			if fingerprint := w.elder().askAboutClaim(c)[".claim.keyFingerprint"]; fingerprint != "" {
				c.key = &key{fingerprint: fingerprint}
			}
		}
		if c.key != nil {
			w.findClaimLimits(c)
		}
	}
	for _, s := range w.statements {
		w.findStatementLimits(s)
	}
	for _, p := range w.people {
		if p.firstKey != nil {
			p.findIssuerLimits()
		}
	}
	w.logf("LIMITS %v", w.limits)
}

func (w *world) findClaimLimits(c *claim) {
	if !w.quorumSaw(c.domain, c.key, c.made.Add(protocol.ClockSkew)) {
		w.limits = append(w.limits, limit{question: c.question(), suffix: ".predatesKey"})
	}
}

func (w *world) findStatementLimits(s *statement) {
	// No successor vouches for a thief's statement, and a clock that is behind the home's dates the
	// key's removal before it.
	if s.forged && w.skew() > 0 {
		w.limits = append(w.limits, limit{question: s.question(), suffix: ".anchor"})
	}
}

// canBeFound reports whether a domain publishes a key, or a quorum has seen it do so.
func (w *world) canBeFound(domain string, k *key) bool {
	return w.publishes(domain, k) || w.quorumSaw(domain, k, time.Now())
}

func (p *person) findIssuerLimits() {
	secondDay := p.enrolled.Add(24 * time.Hour)
	var limits []limit
	if !p.quorumSaw(p.owned[0], p.firstKey, secondDay) {
		limits = append(limits, limit{suffix: ".firstSight"})
	}
	// A node whose resolver has been broken since the first day has logged no sighting yet.
	if p.resolverBroke && time.Now().After(secondDay) && !p.quorumSawFirstDomain() {
		limits = append(limits, limit{suffix: ".firstSight", onlyNewcomers: true})
	}
	// Nodes log a sighting only after its first day. With three domains, that of the middle one is needed too.
	lacksMiddle := len(p.owned) > 2 && time.Since(p.verified) < day
	if lacksMiddle || (len(p.owned) > 1 && time.Now().Before(secondDay)) {
		limits = append(limits,
			limit{suffix: ".inheritedSince", onlyNewcomers: true},
			limit{suffix: ".domainWhenLogged.change", onlyNewcomers: true},
			limit{suffix: ".domainWhenLogged.movedTo", onlyNewcomers: true})
	}
	if len(p.owned) > 1 && !p.quorumSawFirstDomain() {
		limits = append(limits, limit{suffix: ".inheritedSince"})
	}
	for _, question := range p.questions() {
		for _, l := range limits {
			l.question = question
			p.limits = append(p.limits, l)
		}
	}
}

// quorumSaw reports whether two founders have logged that they saw a key by a certain time.
func (w *world) quorumSaw(domain string, k *key, by time.Time) bool {
	return w.observers(domain, by, k) >= 2
}

// observers returns how many founders have logged that they saw any of some keys by a certain time.
func (w *world) observers(domain string, by time.Time, keys ...*key) int {
	history, complete := w.keyHistory(domain)
	if !complete {
		return len(allFounders) // nothing is excused without the whole history
	}
	observers := map[string]bool{}
	for _, seen := range history {
		name := strings.TrimSuffix(seen.Observer, ".test")
		named := slices.Contains(w.founders, name)
		wanted := slices.ContainsFunc(keys, func(k *key) bool { return k.fingerprint == seen.Fingerprint })
		if named && wanted && !seen.FirstSeen.After(by) {
			observers[name] = true
		}
	}
	return len(observers)
}

// keyHistory returns the observations of a domain's keys that the elder has, or had when it closed.
func (w *world) keyHistory(domain string) (history []client.KeyObservation, complete bool) {
	if w.elder().closed {
		history, complete = w.lastHistories[domain]
		return history, complete
	}
	report, err := w.elder().public.DomainKeys(w.t.Context(), domain, "")
	if err != nil {
		return nil, false
	}
	return report.History, report.HistoryNext == ""
}

// quorumSawFirstDomain reports whether two nodes have logged a sighting of the issuer's first domain.
func (p *person) quorumSawFirstDomain() bool {
	page, err := p.elder().public.Declarations(p.t.Context(), protocol.KindDomainSighting, p.owned[0], "")
	if err != nil || page.Next != "" {
		return true // nothing is excused without all the sightings
	}
	observers := map[string]bool{}
	for _, logged := range page.Declarations {
		var seen struct{ Observer string }
		p.must(json.Unmarshal([]byte(logged.Body), &seen))
		observers[seen.Observer] = true
	}
	p.logf("SIGHTINGS of %s by %v", p.owned[0], sorted(observers))
	return len(observers) >= 2
}

// quorumHasLog reports whether both other founders have all of a node's log. Otherwise its last entries are
// lost if it closes, as "When a node is gone" in docs/reference/federation.md says.
func (m *member) quorumHasLog() bool {
	own, err := m.logSizes()
	return err == nil && !slices.ContainsFunc(m.founders, func(name string) bool {
		held, err := m.member(name).logSizes()
		return err != nil || held[m.domain] < own[m.domain]
	})
}
