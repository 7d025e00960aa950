package inquiry

import (
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/format/lookalike"
	"mirnode/internal/reading/position"
)

// Badge is the answer for a badge on a website. A stranger must not be able to write on a newsroom's
// site. So if the site's own domain has a position, the answer has only that domain's statements.
type Badge struct {
	File *position.Answer
	Own  string // that domain; "" if the answer has all statements
	// Objected means that somebody disputes that domain's position, and Opposed that somebody says
	// anything else that a reader should hear of. Their statements are left out.
	Objected, Opposed bool
}

// Badge is [Node.OfLookup] for a badge on the site with this host name, which is "" if it is not known.
func (n *Node) Badge(lookup *client.Lookup, site string) Badge {
	badge := Badge{Own: ownDomain(lookup, site)}
	if badge.Own == "" {
		badge.File = n.OfLookup(lookup).File
		return badge
	}
	whole := position.Weigh(position.Evidence{Lookup: lookup, Asked: badge.Own})
	warns := func(s *position.Said) bool { return !s.Own && s.Topic == position.TopicElse }
	badge.Objected = whole.Objected
	badge.Opposed = whole.Opposite != "" || slices.ContainsFunc(whole.Shown, warns)

	narrowed := *lookup
	narrowed.Conflicts = false
	narrowed.Assertions = slices.DeleteFunc(slices.Clone(lookup.Assertions), func(a client.Assertion) bool {
		return !a.Withheld.Whole() && !speaksFor(&a, badge.Own)
	})
	badge.File = n.OfLookup(&narrowed).File
	return badge
}

// ownDomain returns the nearest domain with a position that a site belongs to, or "".
func ownDomain(lookup *client.Lookup, site string) string {
	registrable := lookalike.Registrable(site)
	for domain := site; domain != "" && len(domain) >= len(registrable); _, domain, _ = strings.Cut(domain, ".") {
		speaks := func(a client.Assertion) bool { return !a.Withheld.Whole() && speaksFor(&a, domain) }
		if slices.ContainsFunc(lookup.Assertions, speaks) {
			return domain
		}
	}
	return ""
}

func speaksFor(a *client.Assertion, domain string) bool {
	finding := position.FindingOf(a, nil)
	return finding.SpeaksFor(domain)
}
