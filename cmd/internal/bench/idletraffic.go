package bench

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/retry"
	"mirnode/internal/base/wait"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
)

const (
	// idleIntervals is for how many times Options.Interval an idle federation is watched. By default
	// that is five minutes, in which every regular exchange but the reading of descriptors takes place.
	idleIntervals = 1000
	ageSamples    = 23 // a prime, so that the samples fall at different points of a heartbeat
	// idleDead nodes are killed in a federation of at least idleDeadFrom.
	idleDead, idleDeadFrom = 2, 6
	joinPatience           = 30 * time.Minute
)

// benchIdleTraffic measures the traffic of real nodes that have nothing to do, and how old their proofs
// are meanwhile. It includes HTTP, TLS and memberlist, but not DNS or the headers of packets.
func benchIdleTraffic(ctx context.Context, w *suite) (all []Measurement, _ error) {
	for _, size := range w.Nodes {
		sides := w.builds()
		ours, err := w.watchIdle(ctx, sides[0], size)
		if err != nil {
			return nil, err
		}
		if w.Against != "" {
			theirs, err := w.watchIdle(ctx, sides[1], size)
			if err != nil {
				return nil, err
			}
			for i := range ours {
				ours[i] = against(ours[i], sides[1].name, theirs[i].Value)
			}
		}
		all = append(all, ours...)
	}
	return all, nil
}

// watchIdle runs a federation of one build, and returns its traffic and the ages of its heads.
func (w *suite) watchIdle(ctx context.Context, b build, size int) (_ []Measurement, err error) {
	named := threePeersEach(size)
	c, err := cluster.Start(ctx, cluster.Options{
		Dir: filepath.Join(w.dir, fmt.Sprint(b.folder, size)), Nodes: size, Program: b.program, Large: true,
		Flags: func(i int) []string {
			return append(keysForAnHour(), "--peers-admission=transitive", "--peers-poll-every=10s",
				"--peers-domains="+strings.Join(named[i], ","))
		},
	})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	nodes, closeIdle, err := clientsOf(c)
	if err != nil {
		return nil, err
	}
	defer closeIdle()
	if err := w.joinUp(ctx, c, nodes); err != nil {
		return nil, err
	}
	w.print("  each of %d nodes of %s proves all logs", size, b.name)
	window := idleIntervals * w.Interval
	if !wait.For(ctx, window/2) { // checks and cosignatures are still spreading
		return nil, ctx.Err()
	}
	var ages []time.Duration
	began, before := time.Now(), c.Traffic()
	for i := 0; i < ageSamples || c.Traffic() == before; i++ {
		if !wait.For(ctx, window/ageSamples) {
			return nil, ctx.Err()
		}
		sample, err := headAges(ctx, nodes)
		if err != nil {
			return nil, err
		}
		ages = append(ages, sample...)
	}
	moved := hourlyPerNode(c.Traffic()-before, size, time.Since(began))
	slices.Sort(ages)
	name := fmt.Sprintf("%d idle nodes: ", size)
	all := []Measurement{
		{Name: name + "sent and received by each in an hour", Value: moved / 1e6, Unit: "MB"},
		{Name: name + "age of a log's proofs, median", Value: share(0.5, ages).Seconds(), Unit: "s"},
		{Name: name + "age of a log's proofs, p99", Value: share(0.99, ages).Seconds(), Unit: "s"},
	}
	if size < idleDeadFrom {
		return all, nil
	}
	withDead, err := trafficWithDead(ctx, c, size, window)
	return append(all, Measurement{
		Name: name + "sent and received by each in an hour, with two dead", Value: withDead / 1e6, Unit: "MB",
	}), err
}

// trafficWithDead kills some nodes, and returns the hourly bytes of each of the others. The window begins
// at once, so it includes the search for the dead nodes.
func trafficWithDead(ctx context.Context, c *cluster.Cluster, size int, window time.Duration) (float64, error) {
	for i := range idleDead {
		if err := c.Kill(i * size / idleDead); err != nil {
			return 0, err
		}
	}
	began, before := time.Now(), c.Traffic()
	if !wait.For(ctx, window) {
		return 0, ctx.Err()
	}
	return hourlyPerNode(c.Traffic()-before, size-idleDead, time.Since(began)), nil
}

// hourlyPerNode counts each byte twice, because one node sends it and another receives it.
func hourlyPerNode(bytes int64, nodes int, took time.Duration) float64 {
	return 2 * float64(bytes) / float64(nodes) / took.Hours()
}

// threePeersEach returns the domains that each node names: its neighbours in a ring, and usually one
// more that is drawn at random. The other logs are relayed.
func threePeersEach(size int) [][]string {
	named := make([][]string, size)
	name := func(node, peer int) {
		if domain := fmt.Sprintf("node%d.test", peer+1); node != peer && !slices.Contains(named[node], domain) {
			named[node] = append(named[node], domain)
		}
	}
	drawn := rand.New(rand.NewPCG(1, 0)).Perm(size) //nolint:gosec // the same in every run
	for i := range size {
		name(i, (i+1)%size)
		name(i, (i+size-1)%size)
		if pair := i ^ 1; pair < size {
			name(drawn[i], drawn[pair])
		}
	}
	return named
}

// joinUp gives each log a claim, and waits until every node can prove answers from every log.
func (w *suite) joinUp(ctx context.Context, c *cluster.Cluster, nodes []*client.Client) error {
	ctx, cancel := context.WithTimeout(ctx, joinPatience)
	defer cancel()
	if err := cluster.UpdatePublished(c.State().Dir, w.corpus.publish); err != nil {
		return err
	}
	for i, started := range c.State().Nodes {
		// So many starting nodes overload a small machine, and then ask their clients to wait.
		node, err := client.New(started.URL, client.Options{HTTP: retry.WhileBusy(joinPatience, client.DefaultTimeout)})
		if err != nil {
			return err
		}
		draft := protocol.Draft{
			Type: w.corpus.types[0], Domain: w.corpus.domain(0), Subject: w.corpus.subject(i),
			Timestamp: w.corpus.start.Add(time.Duration(i) * time.Second).Format(time.RFC3339),
		}
		claim, err := draft.Sign(w.corpus.keys[0])
		if err != nil {
			return err
		}
		if _, err := node.SubmitClaim(ctx, claim.Raw()); err != nil {
			return err
		}
	}
	for {
		ages, err := headAges(ctx, nodes)
		if err != nil || len(ages) == len(nodes)*len(nodes) {
			return err
		}
		if !wait.For(ctx, time.Duration(len(nodes))*100*time.Millisecond) {
			return fmt.Errorf("the nodes have only %d of %d heads: %w", len(ages), len(nodes)*len(nodes), ctx.Err())
		}
	}
}

// headAges returns the age of each index head at each node.
func headAges(ctx context.Context, nodes []*client.Client) (ages []time.Duration, _ error) {
	for _, node := range nodes {
		answer, err := node.IndexHeads(ctx)
		if err != nil {
			return nil, err
		}
		for _, listed := range answer.Heads {
			head, _, err := vindex.ReadHead([]byte(listed.Head))
			if err != nil {
				return nil, err
			}
			ages = append(ages, time.Since(head.Time))
		}
	}
	return ages, nil
}
