package words

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"mirnode/protocol"
)

// ClaimHeadline says in English what a claim states, with the date that its signer gave: "shop.example says
// that a transaction was completed on 3 January 2027". A type outside [protocol.CoreTypes] is quoted as it is.
//
// Set confirmed only if the signature verifies and the key had not ended. Otherwise the sentence does not
// attribute the claim to its domain, and begins "Someone claims in the name of shop.example that".
func ClaimHeadline(c *protocol.Claim, confirmed bool) Sentence {
	return english.claimHeadline(c, confirmed)
}

func (v voice) claimHeadline(c *protocol.Claim, confirmed bool) Sentence {
	date := v.Date(c.Time())
	event := v.say("event.other", date, Part{Text: c.Type, Name: true})
	if protocol.IsCoreType(c.Type) {
		event = v.say("event."+c.Type, date)
	}
	if !confirmed {
		return v.say("event.unconfirmed", domainPart(c.Host()), event)
	}
	return v.say("event.says", domainPart(c.Host()), event)
}

// ReadClaim puts a claim into words. AddClaimKey adds when it was recorded.
func ReadClaim(c *protocol.Claim) *Reading { return english.readClaim(c) }

func (v voice) readClaim(c *protocol.Claim) *Reading {
	r := v.newReading(Claimed, v.claimHeadline(c, true))
	r.unconfirmed = v.claimHeadline(c, false)
	r.Named, r.Statements = 1, []Statement{{
		ID: c.ID(), Says: v.say("type.claim", domainPart(c.Host()), c.Type), Dated: v.Time(c.Time()),
		Standing: v.text("standing.claim", c.Host()), Domain: c.Host(), Subject: c.Subject,
		Evidence: v.text("evidence.claim", c.Host()), Facts: []Fact{{v.text("fact.subject"), c.Subject}},
	}}
	return r
}

// ClaimValues returns the names and values in a claim's signed metadata. A value is JSON, unless it is a
// text. Characters that could reorder the text are replaced by escapes.
func ClaimValues(c *protocol.Claim) (values []Fact) {
	var members map[string]json.RawMessage
	_ = json.Unmarshal(c.Metadata(), &members) // a claim without metadata has no values
	for _, name := range slices.Sorted(maps.Keys(members)) {
		var text string
		if json.Unmarshal(members[name], &text) != nil || text == "" {
			text = string(members[name])
		}
		values = append(values, Fact{Label: withEscapes(name), Value: withEscapes(text)})
	}
	return values
}

func withEscapes(text string) string {
	var escaped strings.Builder
	for _, r := range text {
		if unicode.In(r, unicode.Bidi_Control, unicode.Cc, unicode.Zl, unicode.Zp) {
			fmt.Fprintf(&escaped, `\u%04x`, r)
		} else {
			escaped.WriteRune(r)
		}
	}
	return escaped.String()
}
