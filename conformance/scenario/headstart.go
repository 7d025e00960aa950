package scenario

import (
	"context"
	"fmt"

	"mirnode/conformance/peer"
)

// A reference node that mirrors a peer passes on its entries, but not the records that it has refused.
// If the node under test read them there, it would never see a case's faulty record, and would pass
// without checking anything. So new entries are hidden from the reference nodes until the case turns to
// one of them. By then, the case has waited for the node under test to get them from the peer itself.

// onlyAppends reports whether a step changes nothing about a peer but the length of its log.
func (args *peerArgs) onlyAppends() bool {
	rewrites := args.Rewind != nil || args.Fork != nil
	changesAnswers := args.Descriptor != "" || args.Index != "" || args.Lie != nil || len(args.Serve) > 0
	return !rewrites && !changesAnswers && args.Hinted == 0
}

// changeWithHeadStart applies a step to a peer, and returns the URLs of the nodes that can see the
// change at once.
func (p *play) changeWithHeadStart(
	ctx context.Context, played *peer.Peer, args *peerArgs, change func() error,
) (seeing []string, err error) {
	var addresses, waiting []string
	for _, node := range p.world.Nodes {
		if node.ReferenceAddress == "" || !args.onlyAppends() {
			seeing = append(seeing, node.URL)
			continue
		}
		addresses = append(addresses, node.ReferenceAddress)
		if !args.Quiet {
			waiting = append(waiting, node.URL)
		}
	}
	var reveal peer.Reveal
	if len(addresses) == 0 {
		if err := p.endHeadStart(ctx); err != nil {
			return nil, err
		}
		err = played.Change(change)
	} else {
		reveal, err = played.ChangeHidden(addresses, change)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: the peer %s: %w", errSteps, played.Domain(), err)
	}
	if reveal != nil && len(args.Append) > 0 {
		p.hidden = append(p.hidden, func(ctx context.Context) error { return reveal(ctx, recorder{p}, waiting) })
	}
	return seeing, nil
}

// needsReferenceNodes reports whether a step depends on what the reference nodes have mirrored.
func (p *play) needsReferenceNodes(s *step) bool {
	target := p.targetOf(s)
	if s.verb == "looked" || s.verb == "fault" || target.URL != "" {
		return true
	}
	node, err := p.node(target.Node)
	return err == nil && node.ReferenceAddress != ""
}

// endHeadStart shows the reference nodes everything that this case has hidden from them.
func (p *play) endHeadStart(ctx context.Context) error {
	for len(p.hidden) > 0 {
		reveal := p.hidden[0]
		p.hidden = p.hidden[1:]
		if err := reveal(ctx); err != nil {
			return fmt.Errorf("a hint: %w", err)
		}
	}
	return nil
}
