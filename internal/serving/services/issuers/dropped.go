package issuers

import (
	"slices"

	"mirnode/client"
	"mirnode/internal/format/lookalike"
	"mirnode/protocol"
)

// A domain stays verified for as long as its DNS says so. If another home drops an issuer's
// verification, this node goes on checking the token, and ends the verification only when the token is
// gone. The issuer object of answers still follows the home's record, because verifiers compare the two.
// This node's own issuers are exempt: their records are its own decision.

// outlives reports whether a check goes on although a record from another home names no domain. It does
// until the domain has been asked and no longer confirms the issuer, and then for as long as the token
// may return. The check may be nil, and the caller holds mu.
func (d *Directory) outlives(check *domainCheck, record *protocol.Issuer) bool {
	dropped := record.Domain == "" && record.Home != d.own
	return dropped && check != nil && (check.isConfirmed() || check.lastAsked.IsZero() || d.awaits(check))
}

// checksDropped is outlives for a check that is about to run.
func (d *Directory) checksDropped(check *domainCheck, record *protocol.Issuer) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.outlives(check, record) {
		return false
	}
	check.dropped = true
	return true
}

// doubtDropped has a check look for its token at once, because an honest home drops a verification when
// the token has gone. The caller holds mu.
func (d *Directory) doubtDropped(check *domainCheck, record *protocol.Issuer) {
	if record.Sequence > check.latest && !check.dropped && !d.follows() {
		d.recheck(check)
	}
	check.dropped, check.latest = true, record.Sequence
}

// keepDropped lets the tenure of a dropped domain go on while the domain confirms the issuer. The caller
// holds mu.
func (d *Directory) keepDropped(s *State) {
	check := d.byIssuer[s.Record.ID]
	if !d.outlives(check, s.Record) || !check.isConfirmed() {
		return
	}
	seen, last := check.sighting(), len(s.tenures)-1
	s.age = seen.age()
	s.Dropped = Holding{
		Domain: check.domain, Confirmed: true, Since: seen.since(),
		Registrable: lookalike.Registrable(check.domain), Zone: lookalike.Zone(check.domain),
	}
	kept := tenure{period: period{domain: check.domain, nonce: check.nonce, verifiedAt: check.verifiedAt}}
	earlier := s.tenures[:last]
	if last > 0 && earlier[last-1].domain == check.domain {
		kept.period, earlier = earlier[last-1].period, earlier[:last-1]
	}
	d.weigh(&kept, s.Record, nil)
	kept.change, kept.changedAt = client.DomainDropped, s.tenures[last].from
	s.tenures = append(slices.Clip(earlier), kept)
}
