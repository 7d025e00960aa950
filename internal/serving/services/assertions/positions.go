package assertions

import (
	"context"
	"encoding/hex"
	"slices"
	"strconv"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
	"mirnode/store"
)

// This file hands the facts about assertions to package position, both for an answer and for the
// choice of what goes into it.

// findingOf returns what the node has found about an assertion. It goes through the members that an
// answer has, so that a reader who repeats the decision from the answer gets the same result. The
// issuer may be nil.
func findingOf(issuer *issuers.State, id string, at *piece, fingerprint []byte) position.Finding {
	a := factsOf(issuer, id, at, fingerprint)
	return position.FindingOf(&a, nil)
}

// factsOf returns the members of an assertion's answer on which its position depends.
func factsOf(issuer *issuers.State, id string, at *piece, fingerprint []byte) client.Assertion {
	a := client.Assertion{
		Issuer: client.Issuer{ID: id}, CreatedAt: asAnswered(at.ingestedAt), Revoked: !at.active,
		Signed: client.SignedMembers{Disputes: at.disputes}, DomainWhenLogged: domainWhenLogged(issuer, at, fingerprint),
	}
	if issuer != nil {
		a.Issuer = issuer.Describe()
	}
	setKeyFacts(&a, issuer, at, fingerprint)
	return a
}

// findingFrom returns the finding about one of a page's assertions, given its facts.
func (p *page) findingFrom(facts *client.Assertion, at *piece) position.Finding {
	f := position.FindingOf(facts, nil)
	f.ID = protocol.AssertionID(at.id)
	f.Type = protocol.AssertionType(p.typeOf(at))
	return f
}

// disputedBy returns the ID of the assertion that a DISPUTE names, or "".
func disputedBy(a *store.AssertionState) string {
	if string(a.Type) != string(protocol.Dispute) {
		return ""
	}
	signed, err := shownPayload(a, nil)
	if err != nil {
		return "" // the caller parses the payload too, and reports the error
	}
	return signed.Disputes
}

// findingsOf appends the findings about an entry's assertions, apart from those that are withheld.
func (s *Service) findingsOf(
	ctx context.Context, to []position.Finding, p *page, e *entry,
) ([]position.Finding, error) {
	for i := e.first; i < e.last; i++ {
		at := &p.pieces[i]
		if at.whollyWithheld {
			continue
		}
		id := string(p.issuerID(at))
		issuer, err := s.knownIssuer(ctx, id)
		if err != nil {
			return nil, err
		}
		facts := factsOf(at.speaker(issuer), id, at, p.fingerprint(at))
		to = append(to, p.findingFrom(&facts, at))
	}
	return to, nil
}

// positionsOf returns the positions in the answer about an artifact, or nil for a later page.
func (s *Service) positionsOf(ctx context.Context, p *page, e *entry) ([]client.Position, error) {
	if e.continued {
		return nil, nil
	}
	findings, err := s.findingsOf(ctx, nil, p, e)
	return position.Arrange(findings, ""), err
}

// positionsOfSimilar returns the positions in an answer about similar files.
func (s *Service) positionsOfSimilar(ctx context.Context, p *page, matches []match) (_ []client.Position, err error) {
	var findings []position.Finding
	for i := range matches {
		m, first := &matches[i], len(findings)
		if m.Weak() {
			continue
		}
		if findings, err = s.findingsOf(ctx, findings, p, &p.entries[m.entry]); err != nil {
			return nil, err
		}
		for j := first; j < len(findings); j++ {
			findings[j].Similar, findings[j].Caution = m.ArtifactHash, findings[j].Caution || m.KeyStolen
		}
	}
	return position.Arrange(findings, ""), nil
}

// appendPositions appends the member "positions" with a comma before it, or nothing if there are none.
func appendPositions(b []byte, positions []client.Position) []byte {
	if len(positions) == 0 {
		return b
	}
	b = append(b, `,"positions":[`...)
	for i := range positions {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendPosition(b, &positions[i])
	}
	return append(b, ']')
}

// appendPosition appends what encoding/json would, without reflection.
func appendPosition(b []byte, p *client.Position) []byte {
	text := func(member, value string) {
		if value != "" {
			b = appendTextOrNull(append(b, member...), value)
		}
	}
	flag := func(member string, set bool) {
		if set {
			b = append(append(b, member...), "true"...)
		}
	}
	start := len(b)
	text(`,"domain":`, p.Domain)
	flag(`,"unconfirmed":`, p.Unconfirmed)
	text(`,"assertion":`, p.Assertion)
	text(`,"type":`, string(p.Type))
	flag(`,"withdrawn":`, p.Withdrawn)
	text(`,"similar":`, p.Similar)
	text(`,"also":`, p.Also)
	flag(`,"caution":`, p.Caution)
	flag(`,"leading":`, p.Leading)
	flag(`,"contradicts":`, p.Contradicts)
	flag(`,"orderUnknown":`, p.OrderUnknown)
	b[start] = '{' // in place of the first comma, since every position has an assertion
	return append(b, '}')
}

// markPositions marks the candidates that state a position. A heading does not say which assertion a
// DISPUTE names, so every dispute counts as one against the lead here.
func markPositions(all []*candidate) {
	var findings []position.Finding
	var owners []*candidate // of each finding, whose ID is its index
	for _, c := range all {
		assertions, similar := []*candidate{c}, ""
		if c.code != nil {
			assertions, similar = c.own, hex.EncodeToString(c.code.Artifact[:])
		}
		for i, a := range assertions {
			if a.Damaged || a.Type == client.TypeWithheld {
				continue
			}
			f := findingOf(a.issuer, a.Issuer, a.piece(), []byte(a.Key))
			f.ID, f.Type, f.Similar = strconv.Itoa(len(findings)), a.Type, similar
			c.unconfirmed = f.Unconfirmed && (i == 0 || c.unconfirmed)
			findings, owners = append(findings, f), append(owners, c)
		}
	}
	for _, p := range position.Arrange(findings, "") {
		for _, id := range []string{p.Assertion, p.Also} {
			if i, err := strconv.Atoi(id); err == nil {
				owners[i].decides, owners[i].leads = true, owners[i].leads || p.Leading
			}
		}
	}
	if len(findings) < 2 {
		return
	}
	// A heading does not tell a withdrawal from a rewording either, so neither may take a warning's place.
	active := slices.DeleteFunc(slices.Clone(findings), func(f position.Finding) bool { return f.Withdrawn })
	for _, f := range slices.Concat(position.Heard(findings), position.Heard(active)) {
		i, _ := strconv.Atoi(f.ID) // it was set above
		owners[i].heard = true
	}
}

// piece returns what a page would note about a candidate.
func (c *candidate) piece() *piece {
	return &piece{
		seq: c.Seq, active: !c.Revoked, ingestedAt: c.LoggedAt, seenAt: c.SeenAt, loggedAt: c.NotBefore,
		believedAt: c.BelievedAt, entry: c.Position,
	}
}
