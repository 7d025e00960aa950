package gossip

import (
	"context"
	"errors"
	"time"

	"mirnode/internal/base/contain"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/translog"
)

// inquiryTimeout bounds finding a log's own node and reading its checkpoint.
const inquiryTimeout = 20 * time.Second

// askOverdue asks the own nodes of the logs whose news is overdue, which leads round a dead relay, and
// of those with bodies that no relay has. The tracker bounds these inquiries and backs off.
func (f *Federation) askOverdue(ctx context.Context) {
	for _, origin := range f.coverage.Overdue(f.o.Now()) {
		f.workers.Go(func() {
			node, checkpoint, err := f.askOwnNode(ctx, origin)
			if err == nil {
				f.catchUp(ctx, node, checkpoint)
			}
			f.coverage.Asked(origin, err, f.o.Now())
		})
	}
	for _, origin := range f.coverage.OverdueBodies(f.o.Now()) {
		f.workers.Go(func() {
			err := f.askForBodies(ctx, origin.Domain)
			if err != nil && ctx.Err() == nil {
				f.log.Debug("a log's own node did not return missing bodies", "origin", origin, "error", err)
			}
			f.coverage.AskedForBodies(origin, err, f.o.Now())
		})
	}
}

// askForBodies fetches the bodies that no relay has from the node of a domain.
func (f *Federation) askForBodies(ctx context.Context, domain string) error {
	ctx, cancel := context.WithTimeout(ctx, pullTimeout)
	defer cancel()
	return f.mirror.FetchUnrelayed(ctx, domain, func(ctx context.Context) (peers.Peer, error) {
		ctx, cancel := context.WithTimeout(ctx, inquiryTimeout)
		defer cancel()
		return f.registry.NodeOf(ctx, domain)
	})
}

// askOwnNode reads a log's checkpoint from its own node, and tells the tracker the size.
func (f *Federation) askOwnNode(ctx context.Context, origin protocol.Origin) (peers.Peer, translog.Checkpoint, error) {
	ctx, cancel := context.WithTimeout(ctx, inquiryTimeout)
	defer cancel()
	node, err := f.registry.NodeOf(ctx, origin.Domain)
	if err != nil {
		return node, translog.Checkpoint{}, err
	}
	began := f.o.Now()
	signed, err := f.client.Get(ctx, node, "/log/checkpoint", translog.MaxNoteBytes)
	if err != nil {
		return node, translog.Checkpoint{}, err
	}
	checkpoint, err := contain.Value(f.log, func() (translog.Checkpoint, error) {
		return translog.ParseCheckpoint(signed, node.Verifier)
	})
	if err != nil {
		return node, checkpoint, errors.New("its answer is not a signed checkpoint of this log")
	}
	f.coverage.Saw(node.Origin, checkpoint.Size, began)
	f.heardFrom(ctx, node)
	return node, checkpoint, nil
}

// catchUp pulls a node's own log up to a checkpoint, for as long as that makes progress. The pull also
// finds a fork, and the planner passes the growth on to the peers.
func (f *Federation) catchUp(ctx context.Context, node peers.Peer, to translog.Checkpoint) {
	ctx, cancel := context.WithTimeout(ctx, pullTimeout)
	defer cancel()
	for {
		held, _ := f.o.Store.LogStatus(to.Origin)
		if held.Processed >= to.Size && held.Checkpoint.Root == to.Root {
			return
		}
		result, err := f.mirror.PullWithin(ctx, node, node.Origin, to.Size, 0)
		if err != nil {
			f.log.Debug("a pull from a log's own node failed", "origin", to.Origin, "error", err)
		}
		if err != nil || result.Size <= held.Processed || result.Size >= to.Size {
			return
		}
	}
}
