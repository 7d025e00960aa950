package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	sumdb "golang.org/x/mod/sumdb/note"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keysource"
	"mirnode/internal/base/amount"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/translog"
)

// maxNodesShown bounds the nodes that the demo shows one by one.
const maxNodesShown = 4

// readElsewhere waits until each of the other nodes returns the claim, and prints how long each
// took.
func (d *demo) readElsewhere(ctx context.Context) error {
	last := d.others[len(d.others)-1]
	d.line("GET", last.URL+"/claims/"+d.claim.ID())
	answers, took, failed := make([]*client.StoredClaim, len(d.others)), make([]time.Duration, len(d.others)),
		make([]error, len(d.others))
	var all sync.WaitGroup
	for i, node := range d.others {
		all.Go(func() { answers[i], took[i], failed[i] = d.awaitClaim(ctx, node) })
	}
	all.Wait()
	if err := firstError(failed); err != nil {
		return err
	}
	d.result.Reached = make(map[string]float64)
	for i, node := range d.others {
		if err := d.check(answers[i]); err != nil {
			return fmt.Errorf("%s: %w", node.Domain, err)
		}
		d.result.Reached[node.Domain] = float64(took[i].Microseconds()) / 1000
		if len(d.others) <= maxNodesShown {
			d.line("", fmt.Sprintf("%s had it %s after %s accepted it", node.Domain, inShort(took[i]), d.node.Domain))
		}
	}
	if len(d.others) > maxNodesShown {
		d.line("", fmt.Sprintf("the others had it %s to %s after %s accepted it", inShort(slices.Min(took)),
			inShort(slices.Max(took)), d.node.Domain))
	}
	answer := answers[len(answers)-1]
	d.line(cli.StatusText(http.StatusOK), "the same bytes that were signed")
	d.line("verified by", fmt.Sprintf("%s (key found in %s)", answer.Verified.By,
		cli.JoinChannels(answer.Verified.Channels)))
	return d.findBySubject(ctx, d.others[0])
}

// firstError summarises the errors of several nodes.
func firstError(failed []error) error {
	failed = slices.DeleteFunc(failed, func(err error) bool { return err == nil })
	switch len(failed) {
	case 0:
		return nil
	case 1:
		return failed[0]
	}
	return fmt.Errorf("%w (and the same at %s more)", failed[0], amount.Count(len(failed)-1, "node"))
}

func inShort(d time.Duration) string { return d.Round(time.Millisecond).String() }

// awaitClaim asks a node until it has the claim.
func (d *demo) awaitClaim(
	ctx context.Context, node cluster.Node,
) (stored *client.StoredClaim, took time.Duration, err error) {
	err = d.await(ctx, node.Domain+" has not received the claim", func(ctx context.Context) (bool, error) {
		stored, err = d.at(node).Claim(ctx, d.claim.ID())
		took = time.Since(d.accepted)
		_, answered := errors.AsType[*client.Error](err)
		return err == nil || answered && !refused(err, http.StatusNotFound), err
	})
	return stored, took, err
}

// verifyCheckpoint verifies a checkpoint of the node's log with a key that its domain publishes.
func (d *demo) verifyCheckpoint(
	ctx context.Context, signed []byte,
) (keysource.LogKey, sumdb.Verifier, translog.Checkpoint, error) {
	return (&keysource.LogKeys{Live: d.discoverer}).Verify(ctx, d.origin().String(), signed)
}

func (d *demo) origin() protocol.Origin {
	return protocol.Origin{Domain: d.node.Domain, Network: protocol.Development, Epoch: 1}
}

// verifyReceipt checks the node's receipt with its published key alone.
func (d *demo) verifyReceipt(ctx context.Context) error {
	receipt, err := translog.ParseReceipt(d.receipt)
	if err != nil {
		return err
	}
	key, v, newest, err := d.verifyCheckpoint(ctx, receipt.Checkpoint)
	if err != nil {
		return err
	}
	entry, _, err := receipt.Verify(v)
	if err != nil {
		return err
	}
	if entry.Kind != protocol.KindClaim || entry.Record != d.claim.RecordHash() || receipt.Index != d.entry {
		return errors.New("the receipt is about another record")
	}
	d.line("it proves", fmt.Sprintf("the claim is entry %d of %s, accepted at %s", receipt.Index, newest.Origin,
		entry.IngestedAt.Format(time.RFC3339)))
	d.line("signed by", fmt.Sprintf("%s…, found in %s", key.Key.Fingerprint[:16], cli.JoinChannels(key.Key.Channels)))
	d.line("verdict", d.paint.Green("the receipt holds")+", without asking the node")
	return nil
}

// awaitSync waits until a node is connected to all others and has all their records.
func (d *demo) awaitSync(ctx context.Context, node cluster.Node) (known []peers.Status, err error) {
	err = d.await(ctx, node.Domain+" is not in sync with its peers", func(ctx context.Context) (bool, error) {
		answer, err := getPeers(ctx, d.at(node))
		known = answer.of(d.state.Nodes).Peers
		behind := slices.ContainsFunc(known, func(p peers.Status) bool {
			// The list can be a second old, and would then contradict the steps before.
			lacksClaim := d.receipt != nil && p.Domain == d.node.Domain && p.MirroredSize <= d.entry
			return !p.Admitted || p.LastContact.IsZero() || p.Failures > 0 || p.LagEntries > 0 || lacksClaim
		})
		if err == nil && len(known) == len(d.others) && !behind {
			return true, nil
		}
		return false, cmp.Or(err, errors.New(knownPeers{Peers: known}.inWords(nil)))
	})
	return known, err
}

// awaitPeers waits until the nodes have found each other, so that the demo shows their normal
// state.
func (d *demo) awaitPeers(ctx context.Context) error {
	if len(d.others) == 0 {
		return nil
	}
	began := time.Now()
	failed := make([]error, len(d.state.Nodes))
	var all sync.WaitGroup
	for i, node := range d.state.Nodes {
		all.Go(func() { _, failed[i] = d.awaitSync(ctx, node) })
	}
	all.Wait()
	if err := firstError(failed); err != nil {
		return fmt.Errorf("the nodes do not find each other: %w", err)
	}
	d.line("", fmt.Sprintf("each found the others, %s later", inShort(time.Since(began))))
	return nil
}

// showPeers shows a node's peers, once it has all their records.
func (d *demo) showPeers(ctx context.Context) error {
	node := d.others[len(d.others)-1]
	d.line("GET", node.URL+"/peers")
	known, err := d.awaitSync(ctx, node)
	if err != nil {
		return err
	}
	for i, p := range known {
		if i == maxNodesShown {
			d.line("", fmt.Sprintf("and %d more", len(known)-i))
			break
		}
		d.line(p.Domain, fmt.Sprintf("%s; %s of its log mirrored here, %s behind", p.State,
			cli.EntryCount(p.MirroredSize), cli.EntryCount(p.LagEntries)))
	}
	return nil
}

// verifyLog reads the node's log from another node's mirror, and recomputes the tree.
func (d *demo) verifyLog(ctx context.Context) error {
	mirror := d.others[0]
	d.line("GET", fmt.Sprintf("%s/mirror/%x/checkpoint, and the tiles", mirror.URL, d.origin().Hash()))
	log := d.at(mirror).Mirror(d.origin().String())
	var v sumdb.Verifier
	err := d.await(ctx, "the mirror has no checkpoint that covers the claim",
		func(ctx context.Context) (done bool, err error) {
			signed, err := log.Checkpoint(ctx)
			if err != nil {
				return false, err
			}
			var newest translog.Checkpoint
			_, v, newest, err = d.verifyCheckpoint(ctx, signed)
			return err == nil && newest.Size > d.entry, err
		})
	if err != nil {
		return err
	}
	report, err := translog.Audit(ctx, log, v, translog.AuditOptions{CheckTiles: true})
	if err != nil {
		return err
	}
	d.line("it holds", fmt.Sprintf("%s in %s; their root is the one that %s signed", cli.EntryCount(report.Entries),
		amount.Count(int(report.Tiles), "tile"), d.node.Domain))
	d.line("verdict", d.paint.Green("the log verifies")+fmt.Sprintf(": nothing is missing, changed or out of "+
		"order (root %x…)", report.Checkpoint.Root[:8]))
	return nil
}
