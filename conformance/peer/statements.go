package peer

import (
	"crypto/ed25519"

	"mirnode/conformance/vectors"
	"mirnode/protocol"
)

// expiredSigner is the label that, together with a peer's domain, seeds that peer's expired key.
const expiredSigner = "expired"

// Key is the private key whose public half the peer's domain publishes: it signs the peer's
// statements. It is derived from the run's seed, which is public.
func (p *Peer) Key() ed25519.PrivateKey { return p.key }

// ExpiredKey returns a key that the peer's domain lists in its key document, and that expired half an
// hour before the run.
func (p *Peer) ExpiredKey() ed25519.PrivateKey { return vectors.Key("1", expiredSigner+" "+p.domain) }

// Network is the network that the peer is in.
func (p *Peer) Network() protocol.Network { return p.origin.Network }
