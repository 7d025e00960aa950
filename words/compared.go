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
