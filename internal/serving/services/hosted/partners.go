package hosted

import (
	"slices"
	"sync"
	"sync/atomic"

	"mirnode/protocol"
)

// partnerLists keeps the result of PartnerDomains, for which the storage budgets ask every few seconds.
type partnerLists struct {
	current           atomic.Bool
	mu                sync.Mutex // guards the lists, and is taken before Issuers.mu
	created, signedUp []string
}

// outdate must be called after an issuer was added, or has got a new summary.
func (p *partnerLists) outdate() { p.current.Store(false) }

// PartnerDomains returns the domains of the VERIFIED issuers in two lists: for the issuers that the
// operator created, and for those that people created in their accounts. A domain can be in both.
// Each list is in the order of the issuers' IDs. It reads memory only.
func (h *Issuers) PartnerDomains() (created, signedUp []string) {
	p := &h.partners
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.current.Swap(true) {
		p.created, p.signedUp = h.listPartners()
	}
	return slices.Clone(p.created), slices.Clone(p.signedUp)
}

func (h *Issuers) listPartners() (created, signedUp []string) {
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
