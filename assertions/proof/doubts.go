package proof

import (
	"cmp"
	"fmt"
	"slices"

	"mirnode/assertions/proof/internal/evidence"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// This file has the rule that a missing record can only weaken a verdict. No index files endorsements,
// compromise notices or changes of domain, and a node need not send times or earlier records of an issuer.
// A statement is therefore unproved wherever the proof has a sign that one of those could change it.

// addDoubts adds a gap for each doubt about a statement, and about its order among some others.
func (q *inquiry) addDoubts(s *statement, others []*statement) {
	gap := evidence.Gap{Origin: s.at.Origin}
	for _, doubt := range s.doubts() {
		q.gaps.Add(gap, "%s", doubt)
	}
	if at := slices.IndexFunc(others, s.unordered); at >= 0 {
		q.gaps.Add(gap, "The proof does not show whether %s or %s was logged first.", others[at].ID(), s.ID())
	}
}

// doubts returns a sentence for each part of a statement's finding that the proof does not settle.
func (s *statement) doubts() (doubts []string) {
	add := func(doubt string) {
		if doubt != "" {
			doubts = append(doubts, doubt)
		}
	}
	d, revocation := s.by, "a revocation of "+s.ID()
	if !s.afterMove {
		add(d.doubtAbout(s.signature(), s.ID()))
		add(s.doubtAboutDomain())
		add(s.doubtAboutNotices())
	}
	if s.at.At.IsZero() && d.retired(s.KeyFingerprint) {
		add(fmt.Sprintf("The proof does not show when %s was logged, although its key has been revoked or stolen.", s.ID()))
	}
	if s.finding.Withdrawn {
		add(d.doubtAbout(s.withdrawal().signature(), revocation))
		return doubts
	}
	for _, r := range s.revocations {
		if !r.timely(d) {
			add(fmt.Sprintf("The key that signed %s has been revoked or stolen, and the proof does not show that this "+
				"came later.", revocation))
		} else if !d.keyring.Barred(r.signature()) {
			add(d.unvouched(r.KeyFingerprint, revocation))
		}
	}
	return doubts
}

// doubtAbout returns why a hidden declaration could change what a signature counts for, or "".
func (d *dossier) doubtAbout(signature position.Signature, record string) string {
	switch {
	case len(d.domain.keys) == 0: // without a key, the domain can have declared nothing
	case !d.keyring.Vouched(signature):
		return d.unvouched(signature.Key, record)
	case position.Compromised(d.issuer.Reported[signature.Key], signature.Logged) && !d.keyring.Barred(signature):
		return fmt.Sprintf("The key that signed %s is reported stolen, and the proof cannot show whether %s has "+
			"declared that theft.", record, d.domain.name)
	}
	return ""
}

// unvouched returns the doubt about a record for whose key the domain does not vouch.
func (d *dossier) unvouched(key, record string) string {
	isListed := func(listed protocol.DomainKey) bool { return listed.Fingerprint == key }
	if d.issuer.Domain != "" && d.disowned(key) {
		return fmt.Sprintf("There is no sign that %s vouches for the key which signed %s. It has revoked that key, and "+
			"no proof shows when.", d.issuer.Domain, record)
	}
	if slices.ContainsFunc(d.domain.keys, isListed) {
		return fmt.Sprintf("There is no sign that %s vouches for the key which signed %s. That key had expired by then.",
			d.issuer.Domain, record)
	}
	return fmt.Sprintf("There is no sign that %s vouches for the key which signed %s. Either the issuer's home added "+
		"that key, or the domain does not publish it, or the node leaves out its endorsement.",
		cmp.Or(d.issuer.Domain, "the issuer's domain"), record)
}

// doubtAboutNotices returns a doubt if the choice of a notice matters to the statement, to one of its
// revocations or to a change of domain, and otherwise "".
func (s *statement) doubtAboutNotices() string {
	signatures := []position.Signature{s.signature()}
	for _, r := range s.revocations {
		signatures = append(signatures, r.signature())
	}
	for _, c := range s.by.changes() {
		signatures = append(signatures, c.Signature)
	}
	if !slices.ContainsFunc(signatures, s.by.dependsOnNotice) {
		return ""
	}
	return fmt.Sprintf("A report of a stolen key may concern %s, but the proof does not show which report counts, "+
		"if any. %s", s.ID(), unprovableAge)
}

// doubtAboutDomain returns why the statement may be another domain's than it seems, or "".
func (s *statement) doubtAboutDomain() string {
	switch speaker := s.by.issuer.Domain; {
	case !s.held.certain:
		return fmt.Sprintf("The proof does not show which domain the issuer had when %s was logged. "+
			"The node may run an older version.", s.ID())
	case s.isElsewhere() && cmp.Or(s.by.issuer.MovedTo, speaker) != s.asked:
		return s.elsewhere(s.asked)
	case speaker != "" && s.held.domain != "" && speaker != s.held.domain && !s.adopted:
		return s.elsewhere(speaker)
	}
	return ""
}

// elsewhere returns the doubt about a statement that was logged under another domain than the given one.
func (s *statement) elsewhere(domain string) string {
	return fmt.Sprintf("The issuer of %s had the domain %s when %s was logged. Ask about that domain too.",
		domain, s.held.domain, s.ID())
}

// unordered reports whether two statements have one speaker, and either of them could be the later one.
func (s *statement) unordered(other *statement) bool {
	from, until := s.loggedBetween()
	otherFrom, otherUntil := other.loggedBetween()
	return s.speaker() == other.speaker() && from.Before(otherUntil) && otherFrom.Before(until)
}

func (s *statement) speaker() string {
	return cmp.Or(s.by.issuer.MovedTo, s.finding.Domain, s.finding.Issuer)
}
