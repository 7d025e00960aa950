package words

import (
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/format/lookalike"
	"mirnode/internal/trust/position"
	"mirnode/protocol"
)

// maxOnBadge is how many statements about a file a badge lists.
const maxOnBadge = 3

// ReadBadge is Read for a badge on the site with this host name, which is "" if it is not known. A
// stranger must not be able to write on a newsroom's site. So if the site's own domain has a position,
// the badge speaks for that domain alone, and only mentions that others have objected. Otherwise it
// has no issuer's name, and quotes only issuers with a checked domain that are not suspended.
func ReadBadge(l *client.Lookup, node, site string) *Reading {
	own, objected := ownPosition(l, site)
	if own != "" {
		narrowed := *l
		narrowed.Conflicts = false
		narrowed.Assertions = slices.DeleteFunc(slices.Clone(l.Assertions), func(a client.Assertion) bool {
			return !isWithheld(&a) && (domainOf(&a) != own || unanchored(&a))
		})
		l = &narrowed
	}
	r := Read(l, node)
	if r.State == None && l.Coverage.Incomplete() {
		r.State = Unknown // the script shows no badge for None
	}
	if own == "" {
		r.Bylines = nil
	}
	if objected {
		r.remark(Text("conflict.objected"))
	}
	r.Statements = r.Statements[:min(len(r.Statements), maxOnBadge)]
	for i := range r.Statements {
		s := &r.Statements[i]
		a := &l.Assertions[slices.IndexFunc(l.Assertions, func(a client.Assertion) bool { return a.ID == s.ID })]
		if Rank(a) != byDomain || compromised(a) || own == "" && a.Issuer.Status == protocol.IssuerSuspended {
			s.Says, s.Context = Says(a), ""
		}
		if a.Withheld != nil && !isWithheld(a) {
			s.Says = say("withheld.badge", s.Says, a.Withheld.By)
		}
	}
	return r
}

// ownPosition returns the nearest domain with a position that a site belongs to, or "". It also reports
// whether anybody contradicts that position.
func ownPosition(l *client.Lookup, site string) (domain string, objected bool) {
	findings, registrable := position.Of(l, nil, "").Findings, lookalike.Registrable(site)
	for domain = site; domain != "" && len(domain) >= len(registrable); _, domain, _ = strings.Cut(domain, ".") {
		speaks := func(f position.Finding) bool { return f.Domain == domain && !f.Unconfirmed }
		if slices.ContainsFunc(findings, speaks) {
			contradicts := func(p client.Position) bool { return p.Contradicts }
			return domain, slices.ContainsFunc(position.Arrange(findings, domain), contradicts)
		}
	}
	return "", false
}
