package keystatus

// Lineage returns the fingerprints of the keys that a key of a domain continues, directly or not.
// Each of them has signed its link.
func (x *Index) Lineage(domain, fingerprint string) []string {
	if x == nil {
		return nil
	}
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.lineage(x.domains[domain], fingerprint)
}
