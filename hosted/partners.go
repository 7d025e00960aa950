package hosted

import "mirnode/protocol"

// VerifiedDomains returns the domain of each VERIFIED issuer that has one, in no particular order. It
// reads memory only.
func (h *Issuers) VerifiedDomains() (domains []string) {
	h.mu.RLock()
	defer h.mu.RUnlock()
	for _, issuer := range h.byID {
		if s := issuer.summary.Load(); s != nil && s.domain != "" && s.status == protocol.IssuerVerified {
			domains = append(domains, s.domain)
		}
	}
	return domains
}
