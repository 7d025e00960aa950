package words

import (
	"slices"

	"mirnode/client"
	"mirnode/internal/reading/inquiry"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// maxOnBadge is how many statements about a file a badge lists.
const maxOnBadge = 3

func (v voice) readBadge(badge inquiry.Badge, node string) *Reading {
	l, own := badge.File.Evidence.Lookup, badge.Own
	r, _ := v.readAnswer(badge.File, node)
	if r.State == None && l.Coverage.OutOfDate() {
		r.State = Unknown // the script shows no badge for None
	}
	if own == "" {
		r.Bylines = nil
	}
	if badge.Objected {
		r.remark(v.text("conflict.objected"))
	} else if badge.Opposed {
		r.remark(v.text("rest.others"))
	}
	r.Statements = r.Statements[:min(len(r.Statements), maxOnBadge)]
	for i := range r.Statements {
		s := &r.Statements[i]
		a := &l.Assertions[slices.IndexFunc(l.Assertions, func(a client.Assertion) bool { return a.ID == s.ID })]
		if Rank(a) != byDomain || position.DuringTheft(a) || own == "" && a.Issuer.Status == protocol.IssuerSuspended {
			s.Says, s.Context = v.says(a), ""
		} else if a.Revoked && a.RevocationReason != "" && !a.RevocationKeyStolen { // a thief gets no say
			s.Reason = Sentence{{Text: v.text("fact.reason") + ": "}, {Text: a.RevocationReason, Name: true}}
		}
		if a.Withheld != nil && !isWithheld(a) {
			s.Says = v.say("withheld.badge", s.Says, a.Withheld.By)
		}
	}
	return r
}
