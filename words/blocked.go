package words

import "mirnode/client"

// BlockNotice says whose records a node does not keep, and why.
func BlockNotice(b *client.Block, node string) Sentence {
	target := Part{Text: b.Target, Name: true}
	if b.Lifted {
		return say("blocked.lifted", node, target)
	}
	return say("blocked.notice", node, target, Part{Text: b.Reason, Name: true})
}

// withBlocks adds the notices of an answer that is incomplete because of blocks. Such an answer must
// not read as if nobody had said anything.
func (r *Reading) withBlocks(blocks []client.Block, node string) *Reading {
	if len(blocks) > 0 && r.State == None {
		r = newReading(Blocked, say("state.blocked", node))
	}
	for i := range blocks {
		r.Cautions = append(r.Cautions, BlockNotice(&blocks[i], node))
	}
	return r
}
