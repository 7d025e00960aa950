package bench

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/wait"
	"mirnode/protocol"
	"mirnode/verifier"
)

const (
	catchUpBatch = 1_000                  // claims of one POST /claims/batch
	catchUpLook  = 100 * time.Millisecond // how often a node is asked how many claims it has
	// catchUpPatience is when a node that has not caught up counts as stuck.
	catchUpPatience = 5 * time.Minute
	// statusAge is longer than a node keeps its answer about its peers.
	statusAge = 3 * time.Second
	// away is the node that is killed, of three.
	killedNode = 2
)

// benchCatchUp kills one of three nodes, lets w.Missed claims arrive, starts it again, and measures
// how fast it comes to hold them all, each verified. The limit is the verification of the same
// claims alone, on all cores, which the three nodes share.
func benchCatchUp(ctx context.Context, w *suite) (_ []Measurement, err error) {
	claims, err := w.corpus.claims(ctx, 0, w.Missed+spreadFirst)
	if err != nil {
		return nil, err
	}
	alone, err := w.verifyAlone(ctx, claims[spreadFirst:])
	if err != nil {
		return nil, err
	}
	c, err := w.federation(ctx, "catch-up", 3)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	nodes, closeIdle, err := clientsOf(c)
	if err != nil {
		return nil, err
	}
	defer closeIdle()
	if err := warmUp(ctx, nodes, claims[:spreadFirst]); err != nil {
		return nil, err
	}
	if err := c.Kill(killedNode); err != nil {
		return nil, err
	}
	if err := sendBatches(ctx, nodes[0], claims[spreadFirst:]); err != nil {
		return nil, err
	}
	if err := holds(ctx, nodes[1], len(claims)); err != nil {
		return nil, err
	}
	if err := c.Start(ctx, killedNode); err != nil {
		return nil, err
	}
	began := time.Now()
	if err := holds(ctx, nodes[killedNode], len(claims)); err != nil {
		return nil, err
	}
	took := time.Since(began)
	if !wait.For(ctx, statusAge) { // until the answer about the peers is newer than the end of the catching up
		return nil, ctx.Err()
	}
	moved, err := bytesMoved(ctx, nodes[killedNode])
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
	traffic = against(traffic, "the claim itself", float64(size)/missed, "≤ 1.25 ×", 0, 0)
	traffic.Met = traffic.Ratio <= 1.25
	return []Measurement{
		against(rate, "verifying them alone, all cores", alone, "≥ 8,000/s and ≥ 0.45 ×", 8_000, 0.45),
		traffic,
	}, nil
}

// verifyAlone returns how many claims a second are verified on all cores while nothing else runs.
func (w *suite) verifyAlone(ctx context.Context, claims []*protocol.Claim) (float64, error) {
	v := w.corpus.verifier()
	began := time.Now()
	for at := 0; at < len(claims); at += catchUpBatch {
		for _, o := range v.VerifyBatch(ctx, claims[at:min(at+catchUpBatch, len(claims))], verifier.Policy{}) {
			if err := accepted(o.Verdict, o.Err); err != nil {
				return 0, err
			}
		}
	}
	return float64(len(claims)) / time.Since(began).Seconds(), nil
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
