package bench

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"mirnode/client"
	"mirnode/internal/base/wait"
	"mirnode/protocol"
)

const (
	// spreadLook is how soon a node that does not have a claim yet is asked again. Later requests
	// wait for a fifth of the time that has passed, so that they cost the nodes little. The results
	// are that coarse.
	spreadLook = 10 * time.Millisecond
	// spreadPause is the time between two claims, for each node: every claim is asked for at all
	// nodes, which share the machine's cores.
	spreadPause = 10 * time.Millisecond
	// spreadFirst is how many claims are sent before those that are measured: enough to have some
	// of each domain.
	spreadFirst = 6 * corpusDomains
	// spreadPatience is how long a claim may take to reach a node.
	spreadPatience = 30 * time.Second
)

// benchSpread measures how long it takes until a claim that one node accepted can be read at all
// others, for w.Spread claims one after the other.
func benchSpread(ctx context.Context, w *suite) (all []Measurement, err error) {
	for _, nodes := range w.Nodes {
		times, err := w.spread(ctx, nodes)
		if err != nil {
			return nil, err
		}
		slices.Sort(times)
		middle, p99 := share(0.5, times), milliseconds(share(0.99, times))
		name := fmt.Sprintf("%d nodes, from a claim's answer until all others have it: ", nodes)
		all = append(all,
			Measurement{Name: name + "median", Value: milliseconds(middle), Unit: "ms"},
			Measurement{Name: name + "p99", Value: p99, Unit: "ms"},
			Measurement{Name: name + "longest", Value: milliseconds(share(1, times)), Unit: "ms"})
	}
	return all, nil
}

func (w *suite) spread(ctx context.Context, nodes int) (_ []time.Duration, err error) {
	c, err := w.federation(ctx, fmt.Sprintf("spread-%d", nodes), nodes)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	claims, err := w.corpus.claims(ctx, 0, w.Spread+spreadFirst)
	if err != nil {
		return nil, err
	}
	clients, closeIdle, err := clientsOf(c)
	if err != nil {
		return nil, err
	}
	defer closeIdle()
	if err := warmUp(ctx, clients, claims[:spreadFirst]); err != nil {
		return nil, err
	}
	claims = claims[spreadFirst:]
	times := make([]time.Duration, len(claims))
	group, ctx := errgroup.WithContext(ctx)
	tick := time.NewTicker(time.Duration(nodes) * spreadPause)
	defer tick.Stop()
	for i, claim := range claims {
		select {
		case <-ctx.Done():
			return nil, group.Wait()
		case <-tick.C:
		}
		group.Go(func() (err error) {
			times[i], err = reach(ctx, clients, i%nodes, claim)
			return err
		})
	}
	return times, group.Wait()
}

// reach submits a claim to one node, and returns how long after the answer the last of the others
// had it.
func reach(ctx context.Context, nodes []*client.Client, home int, claim *protocol.Claim) (time.Duration, error) {
	kept, err := nodes[home].SubmitClaim(ctx, claim.Raw())
	if err != nil {
		return 0, err
	}
	if kept.Duplicate {
		return 0, errors.New("a new claim was not taken as new")
	}
	answered := time.Now()
	group, ctx := errgroup.WithContext(ctx)
	for i, node := range nodes {
		if i == home {
			continue
		}
		group.Go(func() error { return await(ctx, node, claim.ID()) })
	}
	err = group.Wait()
	return time.Since(answered), err
}

// await asks for a claim until the node has it.
func await(ctx context.Context, node *client.Client, id string) error {
	ctx, cancel := context.WithTimeout(ctx, spreadPatience)
	defer cancel()
	for began := time.Now(); ; {
		_, err := node.Claim(ctx, id)
		if refusal, ok := errors.AsType[*client.Error](err); !ok || refusal.Status != http.StatusNotFound {
			return err
		}
		if !wait.For(ctx, max(spreadLook, time.Since(began)/5)) {
			return fmt.Errorf("%s is not there after %v: %w", id, spreadPatience, ctx.Err())
		}
	}
}
