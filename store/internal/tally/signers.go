package tally

import (
	"slices"
	"strings"

	"mirnode/store/internal/envelope"
)

// MaxSigners bounds the signers that are kept of one subject.
const MaxSigners = 256

// Signer says where one log has a subject's claims under one key. A claim that several logs have
// belongs to the log that gives it the earliest time. With it a caller can tell, without reading
// the claims, whether any of them was logged after its key had ended.
type Signer struct {
	Domain, Fingerprint string               // in lower case
	First, Last         envelope.LogPosition // without an origin in a store that has no logs
	// Excluded is the number of claims that the counts leave out. The store leaves out none.
	Excluded uint64
}

// sign notes the key and the position of a claim.
func (c *Sum) sign(claim *Claim) {
	p := claim.Position
	i := slices.IndexFunc(c.signers, func(s Signer) bool {
		return s.Fingerprint == claim.Fingerprint && s.Domain == claim.Domain && s.First.Origin == p.Origin
	})
	switch {
	case i >= 0:
		s := &c.signers[i]
		if p.Index < s.First.Index || p.IngestedAt.Before(s.First.IngestedAt) {
			s.First = p
		}
		if p.Index > s.Last.Index || p.IngestedAt.After(s.Last.IngestedAt) {
			s.Last = p
		}
	case len(c.signers) == MaxSigners:
		c.moreSigners = true
	default:
		c.signers = append(c.signers,
			Signer{Domain: claim.Domain, Fingerprint: strings.Clone(claim.Fingerprint), First: p, Last: p})
	}
}
