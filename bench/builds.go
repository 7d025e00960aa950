package bench

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/wait"
	"mirnode/protocol"
)

const (
	// buildRounds is large, since two builds differ by less than the machine's speed varies.
	buildRounds = 20
	// buildTarget is the least share of the other build's rates that this one must reach.
	buildTarget = 0.9
	// maxBuildRequests keeps the claims within a day's storage budget. Older builds lack the flag
	// that lifts it.
	maxBuildRequests = 80_000
)

// benchBuilds compares this build with another one. Each runs as a whole node in a process of its
// own, so the figures include every feature that a request passes.
func benchBuilds(ctx context.Context, w *suite) (all []Measurement, err error) {
	if w.Against == "" {
		w.print("  left out: it needs --against")
		return nil, nil
	}
	n := min(w.Requests, maxBuildRequests)
	claims, err := w.corpus.claims(ctx, 0, spreadFirst+2*n)
	if err != nil {
		return nil, err
	}
	ours, err := w.loneNode(ctx, "this-build", w.Program, claims[:spreadFirst])
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, ours.Close()) }()
	theirs, err := w.loneNode(ctx, "other-build", w.Against, claims[:spreadFirst])
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, theirs.Close()) }()

	claims = claims[spreadFirst:]
	raw := documents(claims)
	row := func(name string, count int, do step) work {
		return work{name: "a whole node: " + name, count: count, target: buildTarget, do: do}
	}
	both := contest{contenderOf(ours, "this build"), contenderOf(theirs, filepath.Base(w.Against)), buildRounds}
	return both.run(ctx,
		row("POST /claims/batch", n, submittingBatches(raw[:n])),
		row("POST /claims", n, submitting(raw[n:])),
		row("GET /claims/{id}", 2*n, finding(func(i int) string { return "/claims/" + claims[i].ID() })),
		row("GET /claims?subject=", 2*n, finding(func(i int) string { return "/claims?subject=" + claims[i].Subject })),
		row("GET /assertions?hash=, unknown files", 2*n, requesting(http.StatusOK, `"assertions":[]`,
			func(i int) []byte { return get(fmt.Sprintf("/assertions?hash=%x", artifact(i))) })))
}

// loneNode starts a program as a node without peers, and sends it the first claims so that it
// learns their keys.
func (w *suite) loneNode(
	ctx context.Context, name, program string, first []*protocol.Claim, flags ...string,
) (*cluster.Cluster, error) {
	c, err := w.federationOf(ctx, name, program, 1, flags...)
	if err != nil {
		return nil, err
	}
	nodes, closeIdle, err := clientsOf(c)
	if err == nil {
		defer closeIdle()
		err = warmUp(ctx, nodes, first)
	}
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// defaultFlush is the number of claims at which a node with the default settings flushes its index.
const defaultFlush = 200_000

// contenderOf returns the first node of a cluster as a contender.
func contenderOf(c *cluster.Cluster, name string) *contender {
	node := c.State().Nodes[0]
	settle := func(ctx context.Context) error {
		operator, err := client.NewOperator(node.Operator, client.Options{})
		if err != nil {
			return err
		}
		for {
			status, err := operator.Status(ctx)
			if err != nil || status.Store.ClaimsToIndex < defaultFlush {
				return err
			}
			if !wait.For(ctx, 50*time.Millisecond) {
				return ctx.Err()
			}
		}
	}
	return &contender{name: name, address: strings.TrimPrefix(node.URL, "http://"), settle: settle}
}
