package peers

// NamedDomains returns the known domains of the peers that the operator names, whether or not they have a
// descriptor or are blocked. The value is false for a peer that has closed, and so gains no further vote.
func (r *Registry) NamedDomains() map[string]bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	named := make(map[string]bool)
	for domain, e := range r.entries {
		if e.seed {
			named[domain] = !r.Closed(domain)
		}
	}
	return named
}
