package events

import (
	"slices"

	"mirnode/protocol"
)

// SignErasure signs an erasure request with the key at that place in Keys.
func (s *Signer) SignErasure(d protocol.ErasureRequestDraft, key int) (*protocol.ErasureRequest, error) {
	return d.Sign(s.private[key])
}

// Successions links each earlier key that the node still has to the key at that place in Keys. A
// key that an older version of the program replaced has no such link yet.
func (s *Signer) Successions(network protocol.Network, key int) (links []*protocol.KeySuccession, _ error) {
	draft := protocol.KeySuccessionDraft{Domain: s.Domain, Network: network, Issued: s.Keys[key].Created}
	for _, earlier := range slices.Concat(s.retired, s.private[:key]) {
		link, err := draft.Sign(earlier, s.private[key])
		if err != nil {
			return nil, err
		}
		links = append(links, link)
	}
	return links, nil
}
