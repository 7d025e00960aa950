package bench

import (
	"context"
	"errors"
	"fmt"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/wait"
)

// partialChunk is how many claims are signed and sent at a time, which bounds the memory.
const partialChunk = 50_000

// benchPartial gives one of two nodes w.Partial claims. The other one keeps only assertions. When
// it has mirrored the whole log, the sizes of the two stores are compared.
func benchPartial(ctx context.Context, w *suite) (_ []Measurement, err error) {
	// A million claims in a day are more than a stranger's storage budget.
	c, err := w.federation(ctx, "partial", 2, "--limits-exempt-domains", "example.com")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	if err := errors.Join(c.Stop(1), c.SetFlags(1, "--keep-kinds", "assertions"), c.Start(ctx, 1)); err != nil {
		return nil, err
	}
	nodes, closeIdle, err := clientsOf(c)
	if err != nil {
		return nil, err
	}
	defer closeIdle()
	if err := ready(ctx, nodes); err != nil {
		return nil, err
	}
	for from := 0; from < w.Partial; from += partialChunk {
		claims, err := w.corpus.claims(ctx, from, min(from+partialChunk, w.Partial))
		if err == nil {
			err = sendBatches(ctx, nodes[0], claims)
		}
		if err != nil {
			return nil, err
		}
	}
	full, small, err := mirroredSizes(ctx, c)
	if err != nil {
		return nil, err
	}
	claims := float64(max(w.Partial, 1))
	size := Measurement{
		Name:  fmt.Sprintf("an assertions-only node beside a peer with %d claims: store for each claim", w.Partial),
		Value: float64(small) / claims, Unit: "bytes",
	}
	return []Measurement{against(size, "the peer's store", float64(full)/claims)}, nil
}

// mirroredSizes waits until the second node has processed the first one's log, and returns the bytes
// of their stores.
func mirroredSizes(ctx context.Context, c *cluster.Cluster) (first, second int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, catchUpPatience)
	defer cancel()
	for {
		var status [2]*client.Status
		for i, node := range c.State().Nodes {
			operator, err := client.NewOperator(node.Operator, client.Options{Patience: client.NoRetries})
			if err == nil {
				status[i], err = operator.Status(ctx)
			}
			if err != nil {
				return 0, 0, err
			}
		}
		own := status[0].Node.Log
		for _, log := range status[1].Logs {
			if log.Origin == own.Origin && log.Processed >= own.Size {
				a, b := status[0].Store, status[1].Store
				return a.LogBytes + a.IndexBytes, b.LogBytes + b.IndexBytes, nil
			}
		}
		if !wait.For(ctx, catchUpLook) {
			return 0, 0, fmt.Errorf("the partial node has not mirrored %s after %v: %w", own.Origin, catchUpPatience,
				ctx.Err())
		}
	}
}
