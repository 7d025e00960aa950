package words

import (
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/format/lookalike"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// maxOnBadge is how many statements about a file a badge lists.
const maxOnBadge = 3

func (v voice) readBadge(l *client.Lookup, node, site string) *Reading {
	own, others := v.ownPosition(l, site)
	if own != "" {
		narrowed := *l
		narrowed.Conflicts = false
		narrowed.Assertions = slices.DeleteFunc(slices.Clone(l.Assertions), func(a client.Assertion) bool {
			return !isWithheld(&a) && !speaksFor(&a, own)
		})
		l = &narrowed
	}
	r := v.read(l, node)
	if r.State == None && l.Coverage.OutOfDate() {
		r.State = Unknown // the script shows no badge for None
	}
	if own == "" {
		r.Bylines = nil
	}
	r.remark(others)
	r.Statements = r.Statements[:min(len(r.Statements), maxOnBadge)]
	for i := range r.Statements {
		s := &r.Statements[i]
		a := &l.Assertions[slices.IndexFunc(l.Assertions, func(a client.Assertion) bool { return a.ID == s.ID })]
		if Rank(a) != byDomain || position.DuringTheft(a) || own == "" && a.Issuer.Status == protocol.IssuerSuspended {
			s.Says, s.Context = v.says(a), ""
		}
		if a.Withheld != nil && !isWithheld(a) {
			s.Says = v.say("withheld.badge", s.Says, a.Withheld.By)
		}
	}
	return r
}

func speaksFor(a *client.Assertion, domain string) bool {
	finding := position.FindingOf(a, nil)
	return finding.SpeaksFor(domain)
}

// ownPosition returns the nearest domain with a position that a site belongs to, or "". It also returns
// the remark that stands for what others say, or "".
func (v voice) ownPosition(l *client.Lookup, site string) (domain, others string) {
	registrable := lookalike.Registrable(site)
	for domain = site; domain != "" && len(domain) >= len(registrable); _, domain, _ = strings.Cut(domain, ".") {
		speaks := func(a client.Assertion) bool { return !isWithheld(&a) && speaksFor(&a, domain) }
		if !slices.ContainsFunc(l.Assertions, speaks) {
			continue
		}
		answer := position.Weigh(position.Evidence{Lookup: l, Asked: domain})
		warns := func(s *position.Said) bool { return !s.Own && s.Topic == position.TopicElse }
		switch {
		case answer.Objected:
			return domain, v.text("conflict.objected")
		case answer.Opposite != "" || slices.ContainsFunc(answer.Shown, warns):
			return domain, v.text("rest.others")
		}
		return domain, ""
	}
	return "", ""
}
