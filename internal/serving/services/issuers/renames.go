package issuers

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/format/lookalike"
	"mirnode/protocol"
)

// A name costs nothing, so a rename must gain nothing. Three rules see to that:
//
//   - A new name counts from when this node saw it, however old the issuer's domain is.
//   - Whoever takes a name that a verified issuer has given up is still that issuer's namesake.
//   - An issuer that drops somebody else's name is still that issuer's namesake.

const (
	// minNameUse is how long a verified issuer must have used a name for the name to count after a
	// rename. Otherwise one domain could reserve many names by using each for a moment.
	minNameUse = 30 * 24 * time.Hour
	// maxUsedNames bounds the earlier names of one issuer that count. The latest ones are kept.
	maxUsedNames = 4
	// maxNamesSearched bounds the earlier names of one issuer for which namesakes are found.
	maxNamesSearched = 16
)

// usedName is a name that this node saw an issuer use with a confirmed domain. It is saved as JSON.
type usedName struct {
	Name  string    `json:"name"`
	Since time.Time `json:"since"`
	Until time.Time `json:"until"`
}

// takeName updates a check with the name in the issuer's latest record. The caller holds mu, and
// saves and lists the check.
func (c *domainCheck) takeName(record *protocol.Issuer, now time.Time) {
	previous := c.name
	if previous != "" && record.Name == record.ID {
		return // the home withholds the name, which must not cost the issuer its precedence
	}
	if previous != record.Name {
		c.name = strings.Clone(record.Name)
	}
	if previous == "" || previous == record.ID || lookalike.SameName(previous, record.Name) {
		return
	}
	// A node that has only just met the domain is reading the home's past, and has only its word.
	at := now
	if (!c.isConfirmed() || now.Sub(c.firstSeen) < sinceTolerance) && now.Sub(record.Issued) > sinceTolerance {
		at = record.Issued
	}
	if seen := c.sighting(); c.isConfirmed() {
		if since := later(seen.since(), c.renamed); at.Sub(since) >= minNameUse {
			used := append(slices.Clip(c.usedNames), usedName{previous, asAnswered(since), asAnswered(at)})
			c.usedNames = used[max(0, len(used)-maxUsedNames):]
		}
	}
	c.renamed = at
}

// usedNameID is the ID under which one of an issuer's earlier names is indexed.
func usedNameID(id string, n int) string { return id + " " + strconv.Itoa(n) }

// indexUsedNames replaces an issuer's entries in the index of earlier names, and reports whether
// that changed the index.
func (d *domainChecks) indexUsedNames(c *domainCheck, names []usedName) (changed bool) {
	for n, used := range names {
		holder := lookalike.Holder{ID: usedNameID(c.id, n), Domain: c.domain, Name: used.Name, Since: used.Since}
		changed = d.usedNames.Put(holder) || changed
	}
	for n := len(names); n < maxUsedNames; n++ {
		changed = d.usedNames.Delete(usedNameID(c.id, n)) || changed
	}
	return changed
}

// candidate is an issuer that may be listed as a namesake.
type candidate struct {
	client.Namesake
	zone  string
	first time.Time // since when it has had what the two have in common
}

// candidates returns the issuers that share a name or a similar domain with an issuer, earliest
// first. Those that only share one of the issuer's own earlier names come last. The caller holds
// mu.
func (d *Directory) candidates(s *State) []candidate {
	var found []candidate
	domain := cmp.Or(s.Domain, s.Dropped.Domain) // or an impostor's home could drop it to hide the likeness
	for _, m := range d.lookalikes.Find(s.Record.Name, domain) {
		found = append(found, d.candidateOf(m))
	}
	found = append(found, d.earlierUsers(s.Record.Name, domain)...)
	slices.SortStableFunc(found, func(a, b candidate) int { return a.first.Compare(b.first) })

	former := s.readNames().former
	for _, dropped := range former[:min(len(former), maxNamesSearched)] {
		for _, m := range d.lookalikes.Find(dropped.Name, "") {
			c := d.candidateOf(m)
			hadItFirst := c.first.Before(later(dropped.Since, s.Since)) ||
				s.Domain == "" && c.first.Before(dropped.Until)
			if hadItFirst && !sameOwner(m.Domain, s.Domain) {
				c.FormerName = dropped.Name
				found = append(found, c)
			}
		}
	}
	return found
}

func (d *Directory) candidateOf(m lookalike.Match) candidate {
	c := candidate{Namesake: namesakeOf(m), zone: m.Zone, first: m.Since}
	if other := d.byIssuer[m.ID]; m.SameName && other != nil && other.renamed.After(m.Since) {
		c.NamedSince = asAnswered(other.renamed)
		if !m.SimilarDomain {
			c.first = c.NamedSince
		}
	}
	return c
}

// earlierUsers returns the issuers of other domains that have used a name and given it up.
func (d *Directory) earlierUsers(name, domain string) (found []candidate) {
	for _, m := range d.usedNames.Find(name, "") {
		id, _, _ := strings.Cut(m.ID, " ")
		other := d.byIssuer[id]
		if other == nil || sameOwner(m.Domain, domain) {
			continue
		}
		at := slices.IndexFunc(other.usedNames, func(u usedName) bool { return u.Since.Equal(m.Since) })
		if at < 0 {
			continue
		}
		namesake := client.Namesake{
			IssuerID: id, Domain: m.Domain, Name: other.name, Since: other.age().since, SameName: true,
			PartOfName: m.PartOfName, NamedUntil: other.usedNames[at].Until,
		}
		if m.Since.After(namesake.Since) {
			namesake.NamedSince = m.Since
		}
		found = append(found, candidate{namesake, m.Zone, cmp.Or(namesake.NamedSince, namesake.Since)})
	}
	return found
}

// sameOwner reports whether two domains have the same registrable domain. The second may be "".
func sameOwner(a, b string) bool {
	return b != "" && lookalike.Registrable(a) == lookalike.Registrable(b)
}
