package hosted

import (
	"slices"

	"mirnode/protocol"
)

// VerifiedDomains returns the domain of each VERIFIED issuer that has one, in no particular order. It
// reads memory only.
func (h *Issuers) VerifiedDomains() []string { return slices.Concat(h.PartnerDomains()) }

// PartnerDomains is VerifiedDomains in two lists: for the issuers that the operator created, and for
// those that people created in their accounts. A domain can be in both. Each list is in the order
// of the issuers' IDs.
func (h *Issuers) PartnerDomains() (created, signedUp []string) {
	h.mu.RLock()
	defer h.mu.RUnlock()
	for _, id := range h.order {
		issuer := h.byID[id]
		switch s := issuer.summary.Load(); {
		case s == nil || s.domain == "" || s.status != protocol.IssuerVerified:
		case issuer.document.Load().CreatedBy == "":
			created = append(created, s.domain)
		default:
			signedUp = append(signedUp, s.domain)
		}
	}
	return created, signedUp
}
