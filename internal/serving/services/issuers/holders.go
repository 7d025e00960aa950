package issuers

import (
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/format/lookalike"
)

// maxNamesakes bounds the namesakes that an answer lists for one issuer, and maxWarned the issuers
// that are told about one namesake.
const (
	maxNamesakes = 3
	maxWarned    = 100
)

// list adds a confirmed check to the indexes of domains and names, or brings its entry up to date.
func (d *domainChecks) list(c *domainCheck) {
	if c.zone == "" {
		c.zone = lookalike.Zone(c.domain)
		if d.byZone[c.zone] == nil {
			d.byZone[c.zone] = make(map[string][]*domainCheck)
		}
		d.byZone[c.zone][c.domain] = append(d.byZone[c.zone][c.domain], c)
	}
	if d.indexUsedNames(c, c.usedNames) {
		d.generation.Add(1)
	}
	if d.lookalikes.Put(lookalike.Holder{ID: c.id, Domain: c.domain, Name: c.name, Since: c.age().since}) {
		d.generation.Add(1)
	}
}

// unlist removes a check from those indexes, if it is there.
func (d *domainChecks) unlist(c *domainCheck) {
	if c.zone == "" {
		return
	}
	domains := d.byZone[c.zone]
	domains[c.domain] = slices.DeleteFunc(domains[c.domain], func(other *domainCheck) bool { return other == c })
	if len(domains[c.domain]) == 0 {
		delete(domains, c.domain)
	}
	if len(domains) == 0 {
		delete(d.byZone, c.zone)
	}
	c.zone = ""
	d.lookalikes.Delete(c.id)
	d.indexUsedNames(c, nil)
	d.generation.Add(1)
}

// tokenFound records that a check found its token. If the domain was not confirmed before, it may
// have a new owner. So the other holders of the domain, and of the domains above and below it, are
// checked again at once. The caller holds mu.
func (d *Directory) tokenFound(check *domainCheck, at time.Time) {
	isNew := !check.isConfirmed()
	check.tokenFound(at)
	if isNew {
		d.returned(check, at)
	}
	d.regroup(check)
	if !isNew {
		return
	}
	for domain, holders := range d.byZone[check.zone] {
		if domain != check.domain && !isBelow(domain, check.domain) && !isBelow(check.domain, domain) {
			continue
		}
		for _, other := range holders {
			if other != check {
				other.doubted, other.due = true, at
				d.reorder(other)
			}
		}
	}
}

func isBelow(domain, parent string) bool { return strings.HasSuffix(domain, "."+parent) }

// namesakes returns the domain-verified issuers that a reader could take for an issuer, or nil. Each
// zone has one turn, so free subdomains and issuers add nothing. The caller holds mu.
func (d *Directory) namesakes(s *State) *client.Namesakes {
	var found client.Namesakes
	zones := make(map[string]bool)
	for _, c := range d.candidates(s) {
		other := c.Namesake
		if zones[c.zone] || d.oneOwner(other.IssuerID, s.Record.ID) || !d.shownNamesake(s, &other) {
			continue
		}
		if zones[c.zone] = true; len(found.Issuers) == maxNamesakes {
			found.More++
			continue
		}
		other.OrderUnknown = d.orderUnknown(s.Record.ID, other.IssuerID)
		found.Issuers = append(found.Issuers, other)
	}
	if len(found.Issuers) == 0 {
		return nil
	}
	return &found
}

func namesakeOf(m lookalike.Match) client.Namesake {
	return client.Namesake{
		IssuerID: m.ID, Domain: m.Domain, Name: m.Name, Since: m.Since,
		SameName: m.SameName, PartOfName: m.PartOfName, SimilarDomain: m.SimilarDomain,
	}
}

// warning tells an issuer of this node about a namesake that came later.
type warning struct {
	issuer   string
	namesake client.Namesake
}

// announce passes a confirmed issuer to Options.Namesake, for the issuers of this node that it
// resembles and that came first. It runs after every check, so a crash only delays the news.
func (d *Directory) announce(check *domainCheck) {
	if d.options.Namesake == nil {
		return
	}
	for _, w := range d.warningsAbout(check) {
		d.options.Namesake(w.issuer, w.namesake)
	}
}

// warningsAbout judges who came first by this node's own sight, which no other home can backdate.
func (d *Directory) warningsAbout(check *domainCheck) (list []warning) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.byIssuer[check.id] != check || !check.isConfirmed() {
		return nil
	}
	for _, m := range d.lookalikes.Find(check.name, check.domain) {
		other := d.byIssuer[m.ID]
		first := m.SimilarDomain && other.firstSeen.Before(check.firstSeen) ||
			m.SameName && other.namedSince().Before(check.namedSince())
		if !first || other.home != d.own || d.oneOwner(other.id, check.id) {
			continue
		}
		m.Holder = lookalike.Holder{ID: check.id, Domain: check.domain, Name: check.name, Since: check.age().since}
		if list = append(list, warning{other.id, namesakeOf(m)}); len(list) == maxWarned {
			break
		}
	}
	return list
}

// namedSince returns since when this node has seen the issuer use its name with its domain.
func (c *domainCheck) namedSince() time.Time {
	if c.renamed.After(c.firstSeen) {
		return c.renamed
	}
	return c.firstSeen
}
