package bench

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/wait"
	"mirnode/protocol"
)

const (
	// statementsPerDenial makes one percent of the statements denials.
	statementsPerDenial = 100
	// uncachedProofs is how many look-ups are timed without the system's cache.
	uncachedProofs = 101
	// provedWithin bounds the wait for a node's first proof.
	provedWithin = time.Hour
)

// benchStatements measures the memory, the start and the proofs of a whole node that holds
// Options.Assertions statements. Another build takes turns with this one.
func benchStatements(ctx context.Context, w *suite) (_ []Measurement, err error) {
	builds := w.givenBuilds()
	nodes := make([]*statementsNode, len(builds))
	sides := make([][]Measurement, len(builds))
	for i, b := range builds {
		if nodes[i], err = w.openStatements(ctx, b); err != nil {
			return nil, fmt.Errorf("preparing %s: %w", b.name, err)
		}
		defer func() { err = errors.Join(err, nodes[i].Close()) }()
		if sides[i], err = w.firstStart(ctx, nodes[i]); err != nil {
			return nil, fmt.Errorf("the first start of %s: %w", b.name, err)
		}
	}
	starts, err := timeRestarts(ctx, nodes)
	if err != nil {
		return nil, err
	}
	for i, n := range nodes {
		serving, err := n.serve(ctx, w.Requests)
		if err != nil {
			return nil, fmt.Errorf("looking up at %s: %w", n.name, err)
		}
		sides[i] = append(append(sides[i], starts[i]), serving...)
	}
	all := w.beside(sides)
	if size := scratchBytes(nodes[0].node().PID); size > 0 {
		all = append(all, Measurement{Name: "mapped scratch files", Value: float64(size) / 1e6, Unit: "MB"})
	}
	if len(nodes) == 2 {
		rates, err := w.compareStatements(ctx, [2]*statementsNode(nodes))
		if err != nil {
			return nil, err
		}
		all = append(all, rates...)
	}
	uncached, err := w.timeUncached(ctx, nodes[0])
	all = append(all, uncached...)
	for i := range all {
		all[i].Name = fmt.Sprintf("%d statements: %s", w.Assertions, all[i].Name)
	}
	return all, err
}

// statementsNode is a lone node whose statement n is about artifact(n).
type statementsNode struct {
	*cluster.Cluster
	name       string
	statements int
}

func (n *statementsNode) node() cluster.Node { return n.State().Nodes[0] }

func (n *statementsNode) address() string { return strings.TrimPrefix(n.node().URL, "http://") }

// openStatements returns a node that is stopped, and whose store is filled.
func (w *suite) openStatements(ctx context.Context, b build) (*statementsNode, error) {
	dir := filepath.Join(cmp.Or(w.Keep, w.dir), fmt.Sprintf("statements-%s-%d-%d", b.folder, w.Assertions, w.Issuers))
	marker := filepath.Join(dir, "filled")
	kept, err := keepOrRemove(dir, marker)
	if err != nil {
		return nil, err
	}
	c, err := cluster.Start(ctx, cluster.Options{
		Dir: dir, Nodes: 1, Idle: []int{0}, Program: b.program,
		Flags: func(int) []string {
			return append(keysForAnHour(), "--limits-assertion-write-per-second=0", "--limits-assertion-lookup-per-second=0")
		},
	})
	if err != nil {
		return nil, err
	}
	n := &statementsNode{Cluster: c, name: b.name, statements: w.Assertions}
	if !kept {
		if err = w.fillStatements(ctx, n.node()); err == nil {
			err = os.WriteFile(marker, nil, 0o600)
		}
	}
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return n, nil
}

// fillStatements fills the store of a node that has never run. The store checks no signatures, so the
// statements have none, which saves most of the time.
func (w *suite) fillStatements(ctx context.Context, node cluster.Node) (err error) {
	const reportEvery = 1_000_000
	s, err := openStoreOf(node)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	issuers, err := addVerifiedIssuers(ctx, s, node, w.Issuers)
	if err != nil {
		return err
	}
	unverified, at := make([]byte, ed25519.SignatureSize), time.Now().UTC().Format(time.RFC3339)
	statement := func(n int) (protocol.Record, error) {
		issuer := issuers[spread(n, "issuer")%uint64(len(issuers))].record
		p := protocol.AssertionPayload{Artifact: artifact(n), Type: protocol.IssuedBy, IssuerID: issuer.ID, Timestamp: at}
		if n%statementsPerDenial == 0 {
			p.Type = protocol.NotIssuedBy
		}
		return record(protocol.NewAssertion(p.Encode(), issuer.Keys[0].Fingerprint, unverified, nil))
	}
	for from := 0; from < w.Assertions; from += reportEvery {
		until := min(from+reportEvery, w.Assertions)
		if err := appendAll(ctx, s, from, until, statement); err != nil {
			return err
		}
		w.print("  %d of %d statements built", until, w.Assertions)
	}
	return s.FlushIndex(ctx)
}

// firstStart runs a node until it has derived everything from its newly filled store.
func (w *suite) firstStart(ctx context.Context, n *statementsNode) ([]Measurement, error) {
	all, err := n.peakMemory(ctx, "peak memory of the first start", func() error {
		if _, err := n.start(ctx); err != nil {
			return err
		}
		w.print("  %s has indexed them", n.name)
		if err := awaitChanges(ctx, n.node(), (n.statements+statementsPerDenial-1)/statementsPerDenial); err != nil {
			return err
		}
		return w.awaitQuiet(ctx, n.node().DataDir)
	})
	return all, errors.Join(err, n.Stop(0))
}

// peakMemory measures the node's private memory while run starts and uses it. It returns no
// measurement where the system does not tell.
func (n *statementsNode) peakMemory(ctx context.Context, name string, run func() error) ([]Measurement, error) {
	ctx, cancel := context.WithCancel(ctx)
	var peak int64
	var watching sync.WaitGroup
	watching.Go(func() {
		for watch := true; watch; watch = wait.For(ctx, 20*time.Millisecond) {
			peak = max(peak, ownMemory(n.node().PID))
		}
	})
	err := run()
	cancel()
	watching.Wait()
	if err != nil || peak == 0 {
		return nil, err
	}
	return []Measurement{memoryUse(name, peak)}, nil
}

// start starts the node, and returns how long it takes until its log is proved.
func (n *statementsNode) start(ctx context.Context) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, provedWithin)
	defer cancel()
	reader, err := client.New(n.node().URL, client.Options{Patience: client.NoRetries})
	if err != nil {
		return 0, err
	}
	began := time.Now()
	if err := n.Start(ctx, 0); err != nil {
		return 0, err
	}
	for {
		served, err := reader.IndexHeads(ctx)
		if err != nil || len(served.Heads) > 0 {
			return time.Since(began), err
		}
		wait.For(ctx, 10*time.Millisecond)
	}
}

// timeRestarts returns the median time of each node's start. It leaves the nodes stopped.
func timeRestarts(ctx context.Context, nodes []*statementsNode) (all []Measurement, _ error) {
	const rounds = 3
	seconds := make([][]float64, len(nodes))
	for range rounds {
		for i, n := range nodes {
			took, err := n.start(ctx)
			if err = errors.Join(err, n.Stop(0)); err != nil {
				return nil, fmt.Errorf("starting %s: %w", n.name, err)
			}
			seconds[i] = append(seconds[i], took.Seconds())
		}
	}
	for _, times := range seconds {
		all = append(all, Measurement{Name: "from a start until proofs", Value: median(times), Unit: "s"})
	}
	return all, nil
}

// proving builds the i-th request for a proved look-up of a known file.
func (n *statementsNode) proving(i int) []byte {
	return get(fmt.Sprintf("/assertions?hash=%x&prove=true", artifact(int(spread(i, "proved")%uint64(n.statements)))))
}

// provedItem is in every answer whose proof has a statement.
const provedItem = `"kind":"assertion"`

// serve starts the node, and measures its memory while it starts and answers proved look-ups.
func (n *statementsNode) serve(ctx context.Context, requests int) ([]Measurement, error) {
	return n.peakMemory(ctx, "peak memory of a later start and proved look-ups", func() error {
		if _, err := n.start(ctx); err != nil {
			return err
		}
		return requesting(http.StatusOK, provedItem, n.proving)(ctx, contenderOf(n.node(), n.name), 0, requests)
	})
}

// compareStatements has the running nodes of both builds prove and write in turns.
func (w *suite) compareStatements(ctx context.Context, nodes [2]*statementsNode) ([]Measurement, error) {
	var sides [2]*contender
	signers := map[*contender]*remoteSigner{}
	for i, n := range nodes {
		sides[i] = contenderOf(n.node(), n.name)
		signer, err := newRemoteSigner(ctx, n.node(), fmt.Sprint("Newsroom ", time.Now().Unix()))
		if err != nil {
			return nil, fmt.Errorf("creating an issuer at %s: %w", n.name, err)
		}
		signers[sides[i]] = signer
	}
	unknown := func(i int) []byte { return get(fmt.Sprintf("/assertions?hash=%x&prove=true", artifact(-1-i))) }
	write := func(ctx context.Context, c *contender, from, to int) error {
		return requesting(http.StatusCreated, "", func(i int) []byte {
			_, request := signers[c].assertion(w.Assertions+i, protocol.IssuedBy)
			return request
		})(ctx, c, from, to)
	}
	rows := []work{
		{name: "proved look-ups of known files", do: requesting(http.StatusOK, provedItem, nodes[0].proving)},
		{name: "proved look-ups of unknown files", do: requesting(http.StatusOK, `"other":`, unknown)},
		{name: "POST /assertions", do: write},
	}
	for i := range rows {
		rows[i].count = w.Requests
	}
	return contest{sides[0], sides[1], buildRounds}.run(ctx, rows...)
}

// timeUncached compares single proved look-ups whose scratch files have just been dropped from the
// system's cache with the same look-ups repeated. The store stays cached.
func (w *suite) timeUncached(ctx context.Context, n *statementsNode) ([]Measurement, error) {
	var cached, uncached []float64
	timed := func(i int, times *[]float64) error {
		began := time.Now()
		_, err := exchange(ctx, n.address(), n.proving(i))
		*times = append(*times, milliseconds(time.Since(began)))
		return err
	}
	for i := range uncachedProofs {
		if err := errors.Join(timed(i, new([]float64)), timed(i, &cached)); err != nil {
			return nil, err
		}
		if err := evictScratch(n.node().PID); err != nil {
			w.print("  proofs without a cache are left out, because only root on Linux can measure them: %v", err)
			return nil, nil
		}
		if err := timed(i, &uncached); err != nil {
			return nil, err
		}
	}
	m := Measurement{Name: "a proved look-up whose scratch files are not cached", Value: median(uncached), Unit: "ms"}
	return []Measurement{against(m, "cached", median(cached))}, nil
}
