package peer

import (
	"crypto/ed25519"
	"fmt"

	"mirnode/protocol"
)

// The values of [Plan.Evidence].
const (
	keysPublished = "published"
	keysSucceeded = "succession"
	forgedList    = "forged-list"
	otherHistory  = "other-history"
)

// logEvidence logs the records that the plan's evidence needs. It is called before the peer serves
// anything.
func (p *Peer) logEvidence() error {
	switch p.evidence {
	case "", keysPublished, forgedList, otherHistory:
		return nil
	case keysSucceeded:
		return p.logSuccessions()
	}
	return fmt.Errorf("evidence must be %s, %s, %s or %s, not %q",
		keysPublished, keysSucceeded, forgedList, otherHistory, p.evidence)
}

// logSuccessions links the key of each earlier log to the peer's current key.
func (p *Peer) logSuccessions() error {
	draft := protocol.KeySuccessionDraft{Domain: p.domain, Network: p.Network(), Issued: p.now().Add(-pastAge)}
	for _, e := range p.earlier {
		succession, err := draft.Sign(e.key, p.key)
		if err != nil {
			return err
		}
		if err := p.Append(draft.Issued, recordOf(succession)); err != nil {
			return err
		}
	}
	return nil
}

// publishedKeys returns the keys that the peer's domain publishes.
func (p *Peer) publishedKeys() []ed25519.PublicKey {
	keys := []ed25519.PublicKey{p.LogKey().Public}
	if p.evidence == keysPublished {
		for _, e := range p.earlier {
			keys = append(keys, e.key.Public().(ed25519.PublicKey))
		}
	}
	return keys
}
