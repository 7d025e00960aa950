package verdict

import (
	"context"

	"mirnode/client"
	"mirnode/protocol"
	"mirnode/translog"
)

// heldReceipt accepts a receipt whose key is no longer published, if the node holds the history that
// the receipt's checkpoint commits to.
func (j *Judge) heldReceipt(ctx context.Context, r *translog.Receipt, origin protocol.Origin) (client.Verdict, bool) {
	if j.Peers == nil {
		return client.Verdict{}, false
	}
	key, ok := j.Peers.HoldsCheckpoint(ctx, r.Checkpoint)
	if !ok {
		return client.Verdict{}, false
	}
	signer, err := translog.NewVerifier(origin.String(), key)
	if err != nil {
		return client.Verdict{}, false
	}
	entry, checkpoint, err := r.Verify(signer)
	if err != nil {
		return client.Verdict{}, false
	}
	verdict := j.provenReceipt(ctx, r, entry, checkpoint, nil)
	if verdict.Receipt != nil {
		verdict.Receipt.Checked = append(verdict.Receipt.Checked,
			"this key is no longer published, but the checkpoint is part of the log as this node holds it")
	}
	return verdict, true
}
