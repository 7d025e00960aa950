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

	batchRow = "a claim in a batch, with its share of all flushes"
	// idleLook is for how long a node must do next to nothing to count as idle.
	idleLook = 400 * time.Millisecond
)

// benchScale measures a whole node that holds w.size claims, and then the same node with ten times
// as many.
func benchScale(ctx context.Context, w *suite) (all []Measurement, err error) {
	// The signed claims cause no flush, since the flushes are measured while the store grows.
	each := spreadFirst + w.Requests + min(w.Batch, defaultFlush/2)
	claims, err := w.corpus.claims(ctx, 0, spreadFirst+2*each)
	if err != nil {
		return nil, err
	}
	c, err := w.loneNode(ctx, "scale", w.Program, claims[:spreadFirst], noStorageBudget)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	claims = claims[spreadFirst:]
	grown := &growth{filler: filler{corpus: w.corpus, subject: fiveEach}}
	small, err := w.atSize(ctx, c, grown, w.size, claims[:each])
	if err != nil {
		return nil, err
	}
	large, err := w.atSize(ctx, c, grown, scaleFactor*w.size, claims[each:])
	if err != nil {
		return nil, err
	}
	for i, m := range large {
		m.Name = fmt.Sprintf("%d claims held: %s", scaleFactor*w.size, m.Name)
		all = append(all, against(m, fmt.Sprintf("%d held", w.size), small[i].Value))
	}
	return all, nil
}

// atSize stops the node, grows its store to so many filler claims, starts it again and measures its
// costs. It submits the signed claims.
func (w *suite) atSize(
	ctx context.Context, c *cluster.Cluster, grown *growth, size int, signed []*protocol.Claim,
) ([]Measurement, error) {
	if err := c.Stop(0); err != nil {
		return nil, err
	}
	if err := w.grow(ctx, c.State().Nodes[0], grown, size); err != nil {
		return nil, err
	}
	known := make([]*protocol.Claim, w.Requests)
	for i := range known {
		var err error
		if known[i], err = grown.claim(int(spread(i, "known") % uint64(size))); err != nil {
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
	if _, _, err := timeStart(ctx, c, nodes); err != nil {
		return nil, err
	}
	if err := c.Stop(0); err != nil {
		return nil, err
	}
	all, _, err := timeStart(ctx, c, nodes)
	if err != nil {
		return nil, err
	}
	if err := warmUp(ctx, nodes, signed[:spreadFirst]); err != nil {
		return nil, err
	}
	node := contenderOf(c.State().Nodes[0], "the node")
	raw, n := documents(signed[spreadFirst:]), w.Requests
	for _, row := range []work{
		{name: "GET /claims/{id}", count: n, do: finding(func(i int) string { return "/claims/" + known[i].ID() })},
		{
			name: "GET /claims?subject=", count: n,
			do: finding(func(i int) string { return "/claims?subject=" + known[i].Subject }),
		},
		{name: "POST /claims", count: n, do: submitting(raw)},
		{name: batchRow, count: len(raw) - n, do: submittingBatches(raw[n:])},
	} {
		spent, err := row.turn(ctx, node, 0, row.count)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", row.name, err)
		}
		m := Measurement{Name: row.name, Value: 1e6 * spent.elapsed.Seconds() / float64(row.count), Unit: "µs"}
		if row.name == batchRow {
			m.Value += grown.flushShare()
		}
		all = append(all, m)
	}
	if used := ownMemory(c.State().Nodes[0].PID); used > 0 {
		all = append(all, memoryUse("memory", used))
	}
	return all, nil
}

// timeStart starts the node, and measures how long it takes until the node is ready and until it has
// finished its work in the background, such as building the verifiable index. It also returns the
// node's processor time until it is ready.
func timeStart(ctx context.Context, c *cluster.Cluster, nodes []*client.Client) ([]Measurement, time.Duration, error) {
	began := time.Now()
	if err := c.Start(ctx, 0); err != nil {
		return nil, 0, err
	}
	if err := ready(ctx, nodes); err != nil {
		return nil, 0, err
	}
	untilReady, used := time.Since(began), processorTime(c.State().Nodes[0].PID)
	idle, err := awaitIdle(ctx, c.State().Nodes[0].PID)
	return []Measurement{
		{Name: "from the start until ready", Value: untilReady.Seconds(), Unit: "s"},
		{Name: "from the start until idle", Value: idle.Sub(began).Seconds(), Unit: "s"},
	}, used, err
}

// awaitIdle waits until a process does next to nothing, and returns since when that is so.
func awaitIdle(ctx context.Context, pid int) (time.Time, error) {
	for {
		since, before := time.Now(), processorTime(pid)
		if !wait.For(ctx, idleLook) {
			return since, ctx.Err()
		}
		if processorTime(pid)-before < idleLook/10 {
			return since, nil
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
		Log: &store.LogOptions{Origin: origin, Signer: signer},
	})
}

// growth is what a filler has added to a store so far.
type growth struct {
	filler
	claims   int
	flushing time.Duration // for all flushes of these claims
}

// flushShare returns the microseconds of flushing for each claim. It is the mean of all flushes, since
// most of them are cheap and a few merge much of the index.
func (g *growth) flushShare() float64 { return 1e6 * g.flushing.Seconds() / float64(g.claims) }

// grow fills the store of a node that is stopped up to so many filler claims. It flushes as often as a
// node does, and appends nothing meanwhile, so that it can time the flushes.
func (w *suite) grow(ctx context.Context, node cluster.Node, g *growth, size int) (err error) {
	s, err := openStoreOf(node)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	if err := s.FlushIndex(ctx); err != nil { // of the claims that the node itself took
		return err
	}
	for g.claims < size {
		next := min(g.claims+defaultFlush, size)
		if _, err := g.fill(ctx, s, g.claims, next); err != nil {
			return err
		}
		began := time.Now()
		if err := s.FlushIndex(ctx); err != nil {
			return err
		}
		g.flushing += time.Since(began)
		if g.claims = next; next%(5*defaultFlush) == 0 || next == size {
			w.print("  %d of %d claims built, with %.1f µs of flushes for each", next, size, g.flushShare())
		}
	}
	return nil
}

// memoryUse describes so many bytes of a process's own memory.
func memoryUse(name string, used int64) Measurement {
	return Measurement{Name: name + ", without mapped files", Value: float64(used) / 1e6, Unit: "MB"}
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
