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

// ruledOutBy reports whether the copy differs from this file and matches another of the same domain,
// which may be nil. This file then needs no sentence.
func (like *alike) ruledOutBy(other *alike) bool {
	return like != nil && other != nil && like.compared == client.ComparedDifferent && other.settles(like)
}
