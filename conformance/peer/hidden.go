package peer

import (
	"context"

	"mirnode/conformance/logread"
)

// Reveal shows everybody the entries of a [Peer.ChangeHidden] and all earlier ones, and then sends a
// hint to the nodes at these URLs. An error is that of a hint.
type Reveal func(ctx context.Context, client logread.Doer, nodes []string) error

// ChangeHidden is [Peer.Change] for a change that only appends. The clients at these IP addresses keep
// getting the earlier checkpoint until the entries are revealed, or until the next Change.
func (p *Peer) ChangeHidden(addresses []string, change func() error) (Reveal, error) {
	p.changing.Lock()
	defer p.changing.Unlock()
	p.mu.Lock()
	clear(p.callers)
	p.hiddenFrom = addresses
	if p.revealed == nil {
		p.revealed = p.log
	}
	p.mu.Unlock()
	if err := change(); err != nil {
		return nil, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	changed := p.log
	return func(ctx context.Context, client logread.Doer, nodes []string) error {
		shown := p.reveal(changed)
		for _, node := range nodes {
			if err := p.sendHint(ctx, client, node, shown.tree.Size(), shown.tree.Root()); err != nil {
				return err
			}
		}
		return nil
	}, nil
}

// reveal lets everybody see at least this much of the log, and returns what they see now.
func (p *Peer) reveal(upTo *log) *log {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.revealed == nil {
		return p.log
	}
	if upTo.tree.Size() > p.revealed.tree.Size() {
		p.revealed = upTo
	}
	return p.revealed
}
