package issuers

import (
	"time"

	"mirnode/client"
)

// IDs returns all IDs that an issuer has had at different homes, including the given one. It reads
// only memory.
func (d *Directory) IDs(id string) []string {
	ids, _ := d.ledger.chain(id)
	return ids
}

// Refresh makes the next answers reflect a change in Options.Withheld. It does not wait.
func (d *Directory) Refresh() { d.generation.Add(1) }

// shownNamesake removes from a namesake what would reveal a withheld name: its own name, and the
// fact that it is the same as that of s. It reports whether the two still have something in common.
func (d *Directory) shownNamesake(s *State, other *client.Namesake) bool {
	if d.options.Withheld.Issuer(other.IssuerID) != nil {
		other.Name, other.SameName = "", false
	}
	other.SameName = other.SameName && s.Withheld == nil
	if !other.SameName {
		other.NamedSince, other.PartOfName = time.Time{}, false
	}
	return other.SameName || other.SimilarDomain
}

// DomainOf returns the domain that an issuer's latest record names, as far as this node keeps a check
// of it, and whether the check has confirmed it. It reads only memory.
func (d *Directory) DomainOf(id string) (domain string, confirmed bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if check := d.byIssuer[id]; check != nil {
		return check.domain, check.isConfirmed()
	}
	return "", false
}
