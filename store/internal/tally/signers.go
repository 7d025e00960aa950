package tally

import (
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

// add widens the signer's span to that of further claims in the same log.
func (s *Signer) add(first, last *envelope.LogPosition) {
	if first.Index < s.First.Index || first.IngestedAt.Before(s.First.IngestedAt) {
		s.First = *first
	}
	if last.Index > s.Last.Index || last.IngestedAt.After(s.Last.IngestedAt) {
		s.Last = *last
	}
}

// sign notes the key and the positions of further claims.
func (c *Sum) sign(more *Signer) {
	for i := range c.signers {
		s := &c.signers[i]
		if s.Domain == more.Domain && s.Fingerprint == more.Fingerprint && s.First.Origin == more.First.Origin {
			s.add(&more.First, &more.Last)
			return
		}
	}
	if len(c.signers) == MaxSigners {
		c.moreSigners = true
		return
	}
	signer := *more
	signer.Fingerprint = strings.Clone(more.Fingerprint) // it may be a part of a whole document
	c.signers = append(c.signers, signer)
}
