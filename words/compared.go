package words

import (
	"encoding/base64"

	"mirnode/client"
	"mirnode/protocol"
)

// This file words what a reader has found by comparing a copy with a detail code.

// detailOf returns a match's detail code in base64url, or "".
func detailOf(m *client.Match) string {
	if m.Detail == "" {
		return ""
	}
	record, err := protocol.ParseDetailCode([]byte(m.Detail))
	if err != nil {
		return ""
	}
	return base64.RawURLEncoding.EncodeToString(record.Code)
}

// comparison returns the sentence about a comparison, or nil if there was none.
func comparison(outcome client.Comparison) Sentence {
	switch outcome {
	case client.ComparedNoDifference, client.ComparedDifferent, client.ComparedLayout, client.ComparedUnknown:
		return say("like.compared." + string(outcome))
	}
	return nil
}

// settles reports whether the copy matches this file and not the other, so that this one leads alone.
func (like *alike) settles(other *alike) bool {
	return like.compared == client.ComparedNoDifference && other.compared != client.ComparedNoDifference
}

// wordComparison puts the outcome for the leading file into the headline or the caveat, and reports
// whether it has. Other outcomes are cautions.
func (r *Reading) wordComparison(lead *alike) bool {
	switch {
	case lead.linked:
		return false
	case lead.compared == client.ComparedNoDifference && lead.Type == protocol.IssuedBy:
		r.Caveat = Text("like.compared.no-difference") + " " + Text("like.compared.caveat")
	case lead.compared == client.ComparedNoDifference:
		r.Caveat = Text("like.compared.no-difference")
	case lead.compared == client.ComparedDifferent && lead.Type == protocol.IssuedBy:
		r.Headline = sentence("like.ISSUED_BY.different", speaker(lead.Assertion, ""), lead.medium)
		r.Colour, r.Caveat = looks[Disagree].colour, Text("like.different.caveat")
	default:
		return false
	}
	return true
}

// addAlso adds the sentence about a position's second file. That file needs none if the reader's differs
// from it, and either matches the first or is the very file that the domain has published.
func (w *answer) addAlso(r *Reading, p *client.Position) {
	first, second := w.alikeWith(p.Assertion), w.alikeWith(p.Also)
	if second == nil {
		return
	}
	published := p.Similar == "" && p.Type == protocol.IssuedBy
	settled := published || first != nil && first.settles(second)
	if !settled || second.compared != client.ComparedDifferent {
		r.addAlike(second)
	}
}
