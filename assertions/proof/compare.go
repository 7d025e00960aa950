package proof

import (
	"cmp"
	"slices"

	"mirnode/assertions/proof/internal/evidence"
	"mirnode/client"
	"mirnode/protocol"
)

// This file compares the node's answer with the finished result. That can only lower the verdict: a node
// that says something else is either dishonest, or knows something that the proof cannot show.

// compare requires that the answer shows a statement as it is proved.
func (q *inquiry) compare(answer *client.Lookup, s *statement) {
	found := false
	for i := range answer.Assertions {
		if shown := &answer.Assertions[i]; shown.ID == s.ID() {
			found = true
			q.compareShown(shown, s)
		}
	}
	omitted := evidence.Gap{Verdict: evidence.Incomplete, Origin: s.at.Origin, Record: hashOf(s), Admitted: answer.Truncated}
	what := s.ID() + ", " + withArticle(s.Payload.Type) + " by " + s.Payload.IssuerID
	switch {
	case found:
	case s.isElsewhere(): // a node finds it only if it knows of a signed change
		q.gaps.Add(evidence.Gap{Origin: s.at.Origin}, "%s", s.elsewhere(s.asked))
	case s.predatesFormerDomain():
		q.gaps.Add(evidence.Gap{Origin: s.at.Origin}, "The issuer had no domain when %s was logged, and no longer "+
			"has %s. Ask about its present domain too.", s.ID(), s.asked)
	case answer.Truncated:
		q.gaps.Add(omitted, "The answer has further pages, and this one does not show %s.", what)
	default:
		q.gaps.Add(omitted, "The answer leaves out entry %d of %s: %s.", s.at.Index, s.at.Origin, what)
	}
}

func (q *inquiry) compareShown(shown *client.Assertion, s *statement) {
	unproved := evidence.Gap{Origin: s.at.Origin}
	misstated := evidence.Gap{Verdict: evidence.Incomplete, Origin: s.at.Origin, Record: hashOf(s)}
	id, p := s.ID(), &s.Payload
	sameWords := shown.Scope == p.Scope && (p.Context == "" || shown.Context == p.Context)
	switch {
	case shown.Type != p.Type || shown.Issuer.ID != p.IssuerID || !sameWords:
		misstated.Admitted = shown.Withheld != nil
		q.gaps.Add(misstated, "The answer does not show %s as it was signed. It is %s by %s.",
			id, withArticle(p.Type), p.IssuerID)
	case s.hiddenBy(shown) != "":
		if shown.Issuer.MovedTo != nil && shown.Issuer.MovedTo.IssuerID != s.by.homes[0].id {
			misstated = unproved // the node may follow a later home than the proof can
		}
		q.gaps.Add(misstated, "%s", s.hiddenBy(shown))
	case shown.Revoked && !s.finding.Withdrawn:
		q.gaps.Add(unproved, "The answer shows %s as revoked, but the proof has no valid revocation. If it was revoked "+
			"just now, ask again in a minute.", id)
	case !shown.Revoked && s.finding.Withdrawn:
		q.gaps.Add(unproved, "The node says that the revocation of %s does not count, but the proof does not show why.", id)
	case shown.KeyStolen && !s.finding.Stolen:
		q.gaps.Add(unproved, "The node says that the key which signed %s was stolen or revoked by then, but the proof "+
			"does not show that. %s", id, unprovableAge)
	case !shown.KeyStolen && s.finding.Stolen:
		q.gaps.Add(unproved, "The node does not count the report that the key which signed %s was stolen, but the proof "+
			"does not show why.", id)
	case s.keysRemoved:
		q.gaps.Add(unproved, "The node says that the domain used to publish a key of the issuer, and does not vouch for "+
			"the key which signed %s.", id)
	case !s.hasDomainOf(shown):
		q.gaps.Add(unproved, "The node and the proof disagree about the domain behind %s.", id)
	}
}

// hiddenBy returns a sentence about the logged fact that an answer keeps from its readers, or "".
func (s *statement) hiddenBy(shown *client.Assertion) string {
	// Nodes apply a former home's revocations of keys only to the ID at that home.
	own := dossier{homes: []*residence{s.by.homes[0], s.by.home(s.Payload.IssuerID)}, keyRevocations: s.by.keyRevocations}
	revoked, stolen := own.ended(s.KeyFingerprint)
	silent := !revoked.IsZero() && shown.KeyRevokedAt.IsZero() || !stolen.IsZero() && shown.KeyCompromisedAt.IsZero()
	switch {
	case s.finding.Withdrawn && !shown.Revoked && shown.ReportedRevocation == nil:
		return "The answer shows " + s.ID() + " as active, but its issuer has revoked it."
	case s.afterMove && !shown.Issuer.AfterMove:
		return "The answer does not say that " + s.ID() + " was logged after its issuer had left that home."
	case !s.afterMove && !shown.Revoked && silent:
		return "The answer does not say that the key which signed " + s.ID() + " has been revoked or stolen."
	}
	return ""
}

// hasDomainOf reports whether the node and the reader agree on a statement's domain.
func (s *statement) hasDomainOf(shown *client.Assertion) bool {
	var then, now string
	if v := shown.Issuer.Verification; v != nil && v.By == protocol.ByDomain {
		now = v.Domain
	}
	if logged := shown.DomainWhenLogged; logged != nil && !logged.Unconfirmed {
		then = logged.Domain
		if s.adopted && then == s.held.domain {
			then = cmp.Or(logged.MovedTo, then)
		}
	}
	if s.finding.Domain != "" {
		if s.held.later && now != "" && now == s.by.issuer.MovedTo {
			now = s.finding.Domain // a node does not say which domain came first after the statement
		}
		// Only a node can know that a gap in the domain's verification has stayed open.
		inOpenGap := shown.DomainWhenLogged != nil && then == "" && !s.held.later && s.held.domain == now
		return cmp.Or(then, now) == s.finding.Domain && !shown.Issuer.AfterMove && !inOpenGap
	}
	addedLater := s.predatesDomain() && shown.DomainWhenLogged != nil && then != s.by.issuer.Domain
	return now == "" || addedLater || s.by.dns.options.Domains == nil
}

// findUncovered returns the IDs of the answer's assertions that the proof does not have, those of them that
// can only be the node's word, and those of these whose issuer the asked domain does not name.
func (q *inquiry) findUncovered(answer *client.Lookup, statements []*statement) (uncovered, unproved, unnamed []string) {
	domain := q.options.Filter.Domain
	for i := range answer.Assertions {
		shown := &answer.Assertions[i]
		if slices.ContainsFunc(statements, func(s *statement) bool { return s.ID() == shown.ID }) {
			continue
		}
		uncovered = append(uncovered, shown.ID)
		homes := slices.DeleteFunc(slices.Clone(q.logs), func(log *evidence.Log) bool { return log.Node != shown.Issuer.Home })
		q.require(homes...)
		switch {
		case len(homes) == 0 && len(q.options.Nodes) > 0 && !q.filtered(): // the reader has not asked about its log
		case len(q.logs) == 0 || slices.ContainsFunc(homes, func(log *evidence.Log) bool { return !log.Verified() }):
			unproved = append(unproved, shown.ID) // a gap already says why
		case domain != "" && !q.unexplained && q.issuers[shown.Issuer.ID] == nil:
			unproved = append(unproved, shown.ID)
			unnamed = append(unnamed, shown.ID)
			q.gaps.Add(evidence.Gap{}, "The node shows a statement by an issuer that %s does not name today. A proof covers "+
				"only the issuers that are in the domain's DNS.", domain)
		default:
			q.gaps.Add(evidence.Gap{}, "The node shows an assertion that is not in the proof. If it was made just now, "+
				"ask again in a minute.")
		}
	}
	return uncovered, unproved, unnamed
}
