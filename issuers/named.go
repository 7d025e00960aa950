package issuers

import "slices"

// Named returns the IDs of the issuers that have verified a domain and use a name, or one that looks
// the same. It leaves out those whose name is withheld, and reads only memory.
//
// The domain that has been verified longest comes first. But each zone has one turn before any has a
// second, because subdomains and issuers are free.
func (d *Directory) Named(name string) []string {
	d.mu.Lock()
	matches := d.lookalikes.Find(name, "")
	d.mu.Unlock()
	var first, further []string
	zones := make(map[string]bool)
	for _, m := range matches {
		switch {
		case d.options.Withheld.Issuer(m.ID) != nil:
		case zones[m.Zone]:
			further = append(further, m.ID)
		default:
			first, zones[m.Zone] = append(first, m.ID), true
		}
	}
	return slices.Concat(first, further)
}
