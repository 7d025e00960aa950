package issuers

import (
	"slices"

	"mirnode/internal/format/lookalike"
)

// Named returns the IDs of the issuers that have verified a domain and use a name, or one that looks
// the same, with or without "The". It includes those that have used the name for long and given it
// up, and leaves out those whose name is withheld. It reads only memory.
//
// Whoever first used the name with a verified domain comes first, so that an old domain gains
// nothing by a rename. But each zone has one turn before any has a second, because subdomains and
// issuers are free.
func (d *Directory) Named(name string) []string {
	var found []candidate
	d.mu.Lock()
	for _, spelling := range lookalike.Spellings(name) {
		found = append(found, d.earlierUsers(spelling, "")...)
		for _, m := range d.lookalikes.Find(spelling, "") {
			found = append(found, d.candidateOf(m))
		}
	}
	d.mu.Unlock()
	slices.SortStableFunc(found, func(a, b candidate) int { return a.first.Compare(b.first) })
	var first, further []string
	listed, zones := make(map[string]bool), make(map[string]bool)
	for _, c := range found {
		switch {
		case listed[c.IssuerID] || d.options.Withheld.Issuer(c.IssuerID) != nil:
			continue
		case zones[c.zone]:
			further = append(further, c.IssuerID)
		default:
			first = append(first, c.IssuerID)
		}
		listed[c.IssuerID], zones[c.zone] = true, true
	}
	return slices.Concat(first, further)
}
