package issuers

import "slices"

// Named returns the IDs of the issuers that have verified a domain and use a name, or one that looks
// the same, with or without "The". It includes those that have used the name for long and given it
// up, and leaves out those whose name is withheld. It reads only memory.
//
// Whoever first used the name with a verified domain comes first, so that an old domain gains
// nothing by a rename. But each zone has one turn before any has a second, because subdomains and
// issuers are free.
func (d *Directory) Named(name string) []string {
	d.mu.Lock()
	found := d.earlierUsers(name, "")
	for _, m := range d.lookalikes.Find(name, "") {
		found = append(found, d.candidateOf(m))
	}
	d.mu.Unlock()
	slices.SortStableFunc(found, func(a, b candidate) int { return a.first.Compare(b.first) })
	var first, further []string
	listed, zones := make(map[string]bool), make(map[string]bool)
	for _, c := range found {
		switch {
		case c.PartOfName || listed[c.IssuerID] || d.options.Withheld.Issuer(c.IssuerID) != nil:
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
