package words

import (
	"slices"

	"mirnode/client"
)

// maxOnBadge is how many statements about a file a badge lists.
const maxOnBadge = 3

// ReadBadge is Read for a badge on the site with this host name, which is "" if it is not known. A
// stranger must not be able to write on a newsroom's site. So the only name in a badge is that of the
// site's own issuer, and the badge quotes only issuers with a checked domain that are not suspended.
func ReadBadge(l *client.Lookup, node, site string) *Reading {
	r := Read(l, node)
	if r.State == None && l.Coverage.Incomplete() {
		r.State = Unknown // the script shows no badge for None
	}
	r.Bylines = slices.DeleteFunc(r.Bylines, func(line Sentence) bool {
		issuer := line[0]
		return issuer.Domain == "" || site != issuer.Text && site != "www."+issuer.Text
	})
	r.Statements = r.Statements[:min(len(r.Statements), maxOnBadge)]
	for i := range r.Statements {
		s := &r.Statements[i]
		a := &l.Assertions[slices.IndexFunc(l.Assertions, func(a client.Assertion) bool { return a.ID == s.ID })]
		if Rank(a) != byDomain {
			s.Says, s.Context = Says(a), ""
		}
		if a.Withheld != nil && !isWithheld(a) {
			s.Says = say("withheld.badge", s.Says, a.Withheld.By)
		}
	}
	return r
}
