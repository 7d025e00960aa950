package peers

import (
	"cmp"
	"slices"
)

// The registry remembers which domain it has found at a named address. A peer that no longer answers there
// would otherwise be a stranger after each restart.

// addAddress names the peer at an address. The caller is NewRegistry.
func (r *Registry) addAddress(address string) {
	s := &source{name: address, url: address, seed: true}
	r.sources[address] = s
	for domain, e := range r.entries {
		if slices.Contains(e.addresses, address) {
			s.domain = domain
			e.seed = true
			if other := r.sources[domain]; other != nil && !other.seed {
				delete(r.sources, domain)
			}
		}
	}
}

// nameAt names the domain whose descriptor is at a named address, unless the address is nil. A closed peer's
// address gives no vote to another domain that now answers there. The caller holds mu.
func (r *Registry) nameAt(address *source, e *entry) {
	if address == nil || e.seed {
		return
	}
	e.seed = true
	if silence := r.silences.Of(cmp.Or(address.domain, address.name)); silence.Closed {
		r.silences.Set(e.domain, silence)
	}
	r.updateAdmitted()
}

// foundAt notes the domain that answers at a named address, in place of any earlier one. The caller holds mu.
func (r *Registry) foundAt(s *source, domain string) {
	if e := r.entries[domain]; e != nil && e.seed && !slices.Contains(e.addresses, s.url) {
		e.addresses = append(e.addresses, s.url)
		e.dirty = true
	}
	earlier := r.entries[s.domain]
	if earlier == nil || s.domain == domain {
		return
	}
	earlier.addresses = slices.DeleteFunc(earlier.addresses, func(address string) bool { return address == s.url })
	earlier.dirty = true
	earlier.seed = false
	for _, other := range r.sources {
		if other != s && other.seed && other.domain == earlier.domain {
			earlier.seed = true
		}
	}
	r.updateAdmitted()
}
