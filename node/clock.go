package node

import (
	"fmt"

	"mirnode/store"
)

// clockInDoubt returns why the node must neither log nor delete anything on its own initiative now. Its
// peers disagree with its clock, or have not been heard since the start. Meanwhile the node
// postpones its observations of keys, its roots and delayed erasures, and keeps old backups, feed
// events and rows of the access log.
func (p *parts) clockInDoubt() error {
	if p.federation == nil || len(p.peerList.Domains()) == 0 {
		return p.clocks.Disputed()
	}
	if !p.clocks.Compared() && p.store.Ready() != nil { // an open log has stopped waiting for peers
		return fmt.Errorf("%w: no peer has shown its clock yet", store.ErrNotConfirmed)
	}
	return p.clocks.Disputed()
}
