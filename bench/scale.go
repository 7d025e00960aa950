package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/base/wait"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

const (
	// scaleFactor is how many times w.size claims the larger store has.
	scaleFactor = 10
	// scaleTarget is how many times larger a cost may be there, and still count as nearly flat.
	scaleTarget = 1.5
	// scaleFlush is how many claims gather in memory while the store is filled. With the default,
	// the flushes would rewrite the index fifty times.
	scaleFlush = 1_500_000
	// idleLook is for how long a node must do next to nothing to count as idle.
	idleLook = 400 * time.Millisecond
)

// benchScale measures a whole node that holds w.size claims, and then the same node with ten times
// as many.
func benchScale(ctx context.Context, w *suite) (all []Measurement, err error) {
	each := spreadFirst + w.Requests + w.Batch
	claims, err := w.corpus.claims(ctx, 0, spreadFirst+2*each)
	if err != nil {
		return nil, err
	}
	// So many claims in a day are more than a stranger's storage budget.
	c, err := w.loneNode(ctx, "scale", w.Program, claims[:spreadFirst], "--limits-exempt-domains", "example.com")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	claims = claims[spreadFirst:]
	small, err := w.atSize(ctx, c, 0, w.size, claims[:each])
	if err != nil {
		return nil, err
	}
	large, err := w.atSize(ctx, c, w.size, scaleFactor*w.size, claims[each:])
	if err != nil {
		return nil, err
	}
	for i, m := range large {
		m.Name = fmt.Sprintf("%d claims held: %s", scaleFactor*w.size, m.Name)
		m = against(m, fmt.Sprintf("%d held", w.size), small[i].Value, fmt.Sprintf("≤ %v ×", scaleTarget), 0, 0)
		m.Met = m.Ratio <= scaleTarget
		all = append(all, m)
	}
	return all, nil
}

// atSize stops the node, grows its store from so many filler claims to so many, starts it again
// and measures its costs. It submits the signed claims.
func (w *suite) atSize(
	ctx context.Context, c *cluster.Cluster, from, to int, signed []*protocol.Claim,
) ([]Measurement, error) {
	f := filler{corpus: w.corpus, subject: fiveEach}
	if err := c.Stop(0); err != nil {
		return nil, err
	}
	if err := w.grow(ctx, c.State().Nodes[0], f, from, to); err != nil {
		return nil, err
	}
	known := make([]*protocol.Claim, w.Requests)
	for i := range known {
		var err error
		if known[i], err = f.claim(int(spread(i, "known") % uint64(to))); err != nil {
			return nil, err
		}
	}
	nodes, closeIdle, err := clientsOf(c)
	if err != nil {
		return nil, err
	}
	defer closeIdle()
	// Parts of the node that follow the log catch up with the filler during the first start. A node
	// that had received these claims itself would not need to.
	if _, err := timeStart(ctx, c, nodes); err != nil {
		return nil, err
	}
	if err := c.Stop(0); err != nil {
		return nil, err
	}
	all, err := timeStart(ctx, c, nodes)
	if err != nil {
		return nil, err
	}
	if err := warmUp(ctx, nodes, signed[:spreadFirst]); err != nil {
		return nil, err
	}
	node, raw, n := contenderOf(c, "the node"), documents(signed[spreadFirst:]), w.Requests
	for _, row := range []work{
		{name: "GET /claims/{id}", count: n, do: finding(func(i int) string { return "/claims/" + known[i].ID() })},
		{
			name: "GET /claims?subject=", count: n,
			do: finding(func(i int) string { return "/claims?subject=" + known[i].Subject }),
		},
		{name: "POST /claims", count: n, do: submitting(raw)},
		{name: "a claim in a batch, flushes included", count: w.Batch, do: submittingBatches(raw[n:])},
	} {
		spent, err := row.turn(ctx, node, 0, row.count)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", row.name, err)
		}
		all = append(all, Measurement{
			Name: row.name, Value: 1e6 * spent.elapsed.Seconds() / float64(row.count), Unit: "µs",
		})
	}
	if used := ownMemory(c.State().Nodes[0].PID); used > 0 {
		all = append(all, Measurement{Name: "memory, without mapped files", Value: float64(used) / 1e6, Unit: "MB"})
	}
	return all, nil
}

// timeStart starts the node, and measures how long it takes until the node is ready and until it has
// finished its work in the background, such as building the verifiable index.
func timeStart(ctx context.Context, c *cluster.Cluster, nodes []*client.Client) ([]Measurement, error) {
	began := time.Now()
	if err := c.Start(ctx, 0); err != nil {
		return nil, err
	}
	if err := ready(ctx, nodes); err != nil {
		return nil, err
	}
	untilReady, pid := time.Since(began), c.State().Nodes[0].PID
	for {
		untilIdle, before := time.Since(began), processorTime(pid)
		if !wait.For(ctx, idleLook) {
			return nil, ctx.Err()
		}
		if processorTime(pid)-before < idleLook/10 {
			return []Measurement{
				{Name: "from the start until ready", Value: untilReady.Seconds(), Unit: "s"},
				{Name: "from the start until idle", Value: untilIdle.Seconds(), Unit: "s"},
			}, nil
		}
	}
}

// processorTime returns the time for which a process has run, or 0 where Linux's /proc does not tell.
func processorTime(pid int) time.Duration {
	const userField = 11 // counted from the end of the program's name; the system's time follows
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	if len(fields) < userField+2 {
		return 0
	}
	user, _ := strconv.Atoi(fields[userField])
	system, _ := strconv.Atoi(fields[userField+1])
	return time.Duration(user+system) * tick
}

// openStoreOf opens the store of a node that is stopped, in order to fill it.
func openStoreOf(node cluster.Node) (*store.Store, error) {
	key, err := pemfile.ReadPrivateKey(node.KeyFile)
	if err != nil {
		return nil, err
	}
	origin := protocol.Origin{Domain: node.Domain, Network: protocol.Development, Epoch: 1}
	signer, err := translog.NewSigner(origin.String(), key)
	if err != nil {
		return nil, err
	}
	return store.Open(filepath.Join(node.DataDir, "store"), store.Options{
		Log: &store.LogOptions{Origin: origin, Signer: signer}, FlushClaims: scaleFlush,
	})
}

// grow appends the claims [from, to) to the store of a node that is stopped.
func (w *suite) grow(ctx context.Context, node cluster.Node, f filler, from, to int) (err error) {
	s, err := openStoreOf(node)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	for at := from; at < to; at += w.size {
		if _, err := f.fill(ctx, s, at, at+w.size); err != nil {
			return err
		}
		w.print("  %d of %d claims built", at+w.size, to)
	}
	return s.FlushIndex(ctx)
}

// ownMemory returns the bytes of memory that a process uses besides mapped files, whose pages the
// system takes back when it needs them. It returns 0 where Linux's /proc does not tell.
func ownMemory(pid int) int64 {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	_, value, _ := strings.Cut(string(status), "RssAnon:")
	var kibibytes int64
	_, _ = fmt.Sscan(value, &kibibytes)
	return kibibytes << 10
}
