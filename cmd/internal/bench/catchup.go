package bench

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/wait"
	"mirnode/protocol"
)

const (
	catchUpLook = 100 * time.Millisecond // how often a node is asked how many claims it has
	// catchUpPatience is when a node that has not caught up counts as stuck.
	catchUpPatience = 15 * time.Minute
	// statusAge is longer than a node keeps its answer about its peers.
	statusAge = 3 * time.Second
)

// benchCatchUp kills one of three nodes, lets w.Missed claims arrive, starts it again, and measures
// how fast it comes to hold them all, each verified.
func benchCatchUp(ctx context.Context, w *suite) (_ []Measurement, err error) {
	claims, err := w.corpus.claims(ctx, 0, w.Missed+spreadFirst)
	if err != nil {
		return nil, err
	}
	o, err := w.newOutage(ctx, "catch-up", w.Program, 3, claims[:spreadFirst])
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, o.close()) }()
	took, err := o.catchUp(ctx, claims[spreadFirst:])
	if err != nil {
		return nil, err
	}
	if !wait.For(ctx, statusAge) { // until the answer about the peers is newer than the end of the catching up
		return nil, ctx.Err()
	}
	moved, err := bytesMoved(ctx, o.nodes[len(o.nodes)-1])
	if err != nil {
		return nil, err
	}
	size := 0
	for _, claim := range claims[spreadFirst:] {
		size += len(claim.Raw())
	}
	missed := float64(w.Missed)
	name := fmt.Sprintf("catching up with %d claims, of 3 nodes: ", w.Missed)
	rate := Measurement{Name: name + "each verified, synced, indexed", Value: missed / took.Seconds(), Unit: "/s"}
	traffic := Measurement{Name: name + "bytes to and from peers a claim", Value: moved / missed, Unit: "bytes"}
	return []Measurement{rate, against(traffic, "the claim itself", float64(size)/missed)}, nil
}

// outage is a federation whose last node is down while claims arrive at its first.
type outage struct {
	cluster   *cluster.Cluster
	nodes     []*client.Client
	closeIdle func()
	held      int // claims that were sent so far
}

// newOutage starts so many nodes of a program, and sends them the first claims so that they learn
// their keys.
func (w *suite) newOutage(
	ctx context.Context, name, program string, nodes int, first []*protocol.Claim,
) (_ *outage, err error) {
	o := &outage{held: len(first)}
	if o.cluster, err = w.federationOf(ctx, name, program, nodes, noStorageBudget); err != nil {
		return nil, err
	}
	if o.nodes, o.closeIdle, err = clientsOf(o.cluster); err != nil {
		return nil, errors.Join(err, o.cluster.Close())
	}
	if err := warmUp(ctx, o.nodes, first); err != nil {
		return nil, errors.Join(err, o.close())
	}
	return o, nil
}

func (o *outage) close() error {
	o.closeIdle()
	return o.cluster.Close()
}

// catchUp lets the last node miss the claims, and returns how long after its restart it holds them.
func (o *outage) catchUp(ctx context.Context, missed []*protocol.Claim) (time.Duration, error) {
	last := len(o.nodes) - 1
	if err := o.cluster.Kill(last); err != nil {
		return 0, err
	}
	if err := sendBatches(ctx, o.nodes[0], missed); err != nil {
		return 0, err
	}
	o.held += len(missed)
	for _, node := range o.nodes[1:last] {
		if err := holds(ctx, node, o.held); err != nil {
			return 0, err
		}
	}
	if err := contenderOf(o.cluster.State().Nodes[0], "the first node").settle(ctx); err != nil {
		return 0, err
	}
	if err := o.cluster.Start(ctx, last); err != nil {
		return 0, err
	}
	began := time.Now()
	err := holds(ctx, o.nodes[last], o.held)
	return time.Since(began), err
}

// sendBatches submits claims in batches. Each must be new to the node.
func sendBatches(ctx context.Context, node *client.Client, claims []*protocol.Claim) error {
	for result, err := range node.SubmitClaims(ctx, slices.Values(documents(claims)),
		client.SubmitOptions{NoReceipts: true}) {
		if err == nil && result.Status != http.StatusCreated {
			err = fmt.Errorf("claim %d of a batch was answered %d: %s", result.Index, result.Status, result.Message)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// holds waits until the node holds so many claims.
func holds(ctx context.Context, node *client.Client, claims int) error {
	ctx, cancel := context.WithTimeout(ctx, catchUpPatience)
	defer cancel()
	for {
		about, err := node.Node(ctx)
		if err != nil {
			return err
		}
		if about.Storage.Claims >= uint64(claims) {
			return nil
		}
		if !wait.For(ctx, catchUpLook) {
			return fmt.Errorf("%s holds %d of %d claims after %v: %w", *about.Domain, about.Storage.Claims, claims,
				catchUpPatience, ctx.Err())
		}
	}
}

// bytesMoved returns how many bytes the node has exchanged with its peers over HTTP since its
// start, without headers and encryption.
func bytesMoved(ctx context.Context, node *client.Client) (float64, error) {
	answer, err := node.Peers(ctx)
	if err != nil {
		return 0, err
	}
	sum := 0.0
	for _, p := range answer.Peers {
		sum += float64(p.BytesIn + p.BytesOut)
	}
	return sum, nil
}
